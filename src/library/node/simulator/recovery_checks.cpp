#include "node/simulator/recovery_checks.h"

#include <algorithm>
#include <format>
#include <tuple>

#include "node/directory/obsolete_files.h"
#include "node/offline/rescue.h"
#include "node/offline/rollback.h"
#include "node/offline/salvage.h"
#include "node/state/resume.h"
#include "raft/wire.h"
#include "wal/segment.h"

namespace raft::node::simulator {

namespace {

class RecoveryTrial {
 public:
  RecoveryTrial(const SimulatedMember& member, Timeline& timeline)
      : member_(member),
        timeline_(timeline),
        folder_({.seed = timeline.random.next()}),
        store_(member.store) {
    member.folder.copySyncedTo(folder_);
  }

  void run() {
    if (!addEntries()) return;
    wal::MemoryFolder intact;
    folder_.copySyncedTo(intact);
    if (timeline_.oneIn(2) && !damageLog()) return;
    const StoreFile store = store_;
    if (!require(read(endsInOverwrittenEntry(intact) ? folder_ : intact, stopBefore_),
                 "of the intact copy fails"))
      return;
    store_ = store;
    const auto expected = data();
    const auto files = folder_.files();
    recoverUnderFault();
    if (!isRecovered() && !require(recover(), "cannot be repeated")) return;
    cutPower();
    if (!require(start(), "leaves a member that cannot start")) return;
    if (!isRecovered() || data() != expected) fail("gives another state than the intact copy");
    if (stopBefore_ != Index{0}) checkLogIsKept(files);
  }

 private:
  using Files = std::map<std::string, std::string>;
  static constexpr std::uint64_t storeBytes = 60'000;
  static constexpr std::uint64_t roomWithoutCopy = storeBytes / 2;

  void fail(const std::string& what) {
    timeline_.fail(std::format("A recovery of {} {}", member_.name(), what));
  }
  template <class T>
  bool require(const wal::Result<T>& result, std::string_view what) {
    if (!result) fail(std::format("{}: {}", what, result.error().message));
    return result.has_value();
  }
  Contents data() const {
    return {.commands = contents_.commands,
            .values = contents_.values,
            .timeSets = contents_.timeSets,
            .firstState = contents_.firstState};
  }

  template <class M>
  machine::Machine& make(auto&... file) {
    machine_ = std::make_unique<machine::MachineOf<M>>([this, &file...] {
      return M(member_.knownVersion, contents_, [](const Applied&) {}, file...);
    });
    return *machine_;
  }
  machine::Machine& newMachine() {
    return member_.keepsState ? make<OnDisk<Store>>(store_) : make<Store>();
  }
  wal::Result<Survivor> read(wal::Folder& folder, Index stopBefore = 0) {
    return readSurvivor(folder, newMachine(), {}, stopBefore);
  }
  wal::Result<std::uint64_t> recover() {
    wal::Result<Survivor> survivor = read(folder_, stopBefore_);
    if (!survivor) return std::unexpected(survivor.error());
    return recoverAlone(folder_, std::move(*survivor), timeline_.random.next());
  }
  RosterFile rosterFile() {
    return readRosterFile(folder_).value_or(std::nullopt).value_or(RosterFile());
  }
  bool isRecovered() { return rosterFile().roster.cluster != oldCluster_; }
  // Reads what a start reads.
  wal::Result<Resumed> start() {
    const RosterFile file = rosterFile();
    if (file.marker != Marker::None) return std::unexpected(whyNoStart(folder_, file, {}));
    const auto log = readLog(folder_, file.roster, Settings().segmentBytes);
    if (!log) return std::unexpected(log.error());
    machine::ReplicatedState state(newMachine());
    return resume(Directory::list(folder_).value(), file.roster, log->state().log, log->index(),
                  state, {});
  }
  void cutPower() {
    folder_.crash();
    store_.commits.resize(1 + timeline_.random.below(store_.commits.size()));
  }

  static wal::Result<> appendCommand(wal::Log& log) {
    const Index index = log.state().log.lastIndex() + 1;
    const Term term = log.state().currentTerm;
    const std::string command = ClientRequest{ClientRequest::Kind::Append}.command(0);
    const std::string payload = wire::bytesOf(machine::Payload(machine::CommandBatch{
        .origin = 1, .incarnation = farthest, .sequence = index.value, .commands = {command}}));
    const std::string stamped = wire::bytesOf(machine::StampedPayload{.payload = payload});
    Log one;
    one.append({.term = term, .command = std::string_view(stamped)});
    const Write write{.id = 0, .currentTerm = term, .from = index, .entries = one.from(1)};
    return log.append({&write, 1});
  }

  // A clean stop leaves no entries. The store gets some of the new ones.
  bool addEntries() {
    // A member writes no entry before its start has removed these.
    if (!require(removeObsolete(folder_, {.keepsUnfinished = false}), "cannot be prepared"))
      return false;
    const Roster roster = rosterFile().roster;
    oldCluster_ = roster.cluster;
    wal::Result<wal::Log> log = readLog(folder_, roster, 700);
    if (!require(log, "finds no log")) return false;
    wholeUpTo_ = log->state().log.baseIndex();
    for (std::uint64_t left = timeline_.random.below(6); left > 0; --left) {
      if (!require(appendCommand(*log), "cannot be prepared")) return false;
      if (!member_.keepsState || !timeline_.oneIn(3)) continue;
      wal::Result<Survivor> applied = read(folder_);
      if (!require(applied, "is refused")) return false;
      wholeUpTo_ = applied->last;
      applied->state.commit(markOf(roster, wholeUpTo_, log->state().currentTerm));
    }
    store_.commits.erase(store_.commits.begin(), store_.commits.end() - 1);
    // A store that must load the snapshot has the size of that.
    const Mark stored = Mark::fromBytes(store_.commits.back().mark);
    if (stored.directory == markOf(roster, 0, 0).directory && stored.index >= wholeUpTo_)
      store_.commits.back().paddingBytes = storeBytes;
    return true;
  }

  // Follows the advice of the refusal. Returns whether anything is left to recover.
  bool damageLog() {
    std::vector<std::pair<std::string, std::uint64_t>> segments;
    for (const auto& [name, bytes] : folder_.files()) {
      if (wal::numberInName(wal::segmentPrefix, name))
        segments.emplace_back(name, bytes.find_last_not_of('\0') + 1);
    }
    const auto [name, size] = timeline_.oneOf(segments);
    const std::uint64_t kind = timeline_.random.below(4);
    if (kind == 0) {
      for (const auto& segment : segments) folder_.erase(segment.first);
    } else if (kind == 1) {
      folder_.erase(name);
    } else {
      folder_.flipBit(name,
                      timeline_.random.below(8 * (kind == 2 ? wal::SegmentHeader::bytes : size)));
    }
    const wal::Result<Survivor> plain = read(folder_);
    if (plain) return true;  // the reader repairs some flips, and run() compares the state
    const std::string advice = OptionNames().stopBefore + " to ";
    std::string_view text = plain.error().message;
    if (text.contains(advice)) {
      text.remove_prefix(text.find(advice) + advice.size());
      stopBefore_ = takeNumber(text);
      ++timeline_.counters["recoveries despite a damaged log"];
    }
    if (wholeUpTo_ != Index{0} && stopBefore_ <= wholeUpTo_)
      fail(std::format("refuses whole data up to entry {}: {}", wholeUpTo_, plain.error().message));
    return stopBefore_ > wholeUpTo_;
  }

  // If the lost part has replaced entries, what is left is this member's log of an earlier time.
  bool endsInOverwrittenEntry(wal::Folder& intact) {
    if (stopBefore_ == Index{0}) return false;
    const Roster roster = rosterFile().roster;
    const auto left = salvageLog(folder_, roster);
    const auto whole = salvageLog(intact, roster);
    if (!left || !whole) return false;
    const Log& earlier = left->log.state().log;
    const Log& later = whole->log.state().log;
    const Index last = earlier.lastIndex();
    if (last <= later.baseIndex() || later.matches(last, earlier.lastTerm())) return false;
    ++timeline_.counters["exempt: a recovery of entries that a lost segment had replaced"];
    return true;
  }

  void recoverUnderFault() {
    enum class Fault : std::uint8_t { SmallDisk, Write, Sync, PowerCut };
    wal::Result<Survivor> survivor = read(folder_, stopBefore_);
    if (!require(survivor, "is refused")) return;
    const auto before = std::tuple(folder_.files(), store_.commits.back());
    const wal::Result<std::string> memberFile = memberFileBytes(folder_);
    const auto fault = static_cast<Fault>(timeline_.random.below(4));
    const std::uint64_t room = timeline_.random.below(storeBytes);
    if (fault == Fault::SmallDisk) folder_.setCapacity(folder_.usedBytes() + room);
    if (fault == Fault::Write) folder_.failNextWrite(timeline_.random.below(12));
    if (fault == Fault::Sync) folder_.failNextSync(timeline_.random.below(12));
    if (fault == Fault::PowerCut) folder_.cutPowerAfter(timeline_.random.below(60));
    const auto done = recoverAlone(folder_, std::move(*survivor), timeline_.random.next());
    const bool isNotDone = !done && isUnchanged(folder_, memberFile);
    if (isNotDone) ++timeline_.counters["recoveries not done"];
    if (isNotDone && std::tuple(folder_.files(), store_.commits.back()) != before)
      fail("is not done, but has changed the disk");
    if (fault == Fault::SmallDisk && !isNotDone) require(done, "lacks room, and changes the disk");
    if (fault == Fault::SmallDisk && machine_->keepsState() && room >= roomWithoutCopy)
      require(done, "needs room for a copy of a store");
    folder_.cancelFailures();
    folder_.setCapacity(UINT64_MAX);
    if (fault == Fault::PowerCut || timeline_.oneIn(2)) cutPower();
    if (done && !isRecovered()) fail("is not durable");
    if (isNotDone && stopBefore_ == Index{0}) require(start(), "is not done, but bars a start");
  }

  void checkLogIsKept(const Files& before) {
    const Files now = folder_.files();
    for (const auto& [name, bytes] : before) {
      if (wal::numberInName(wal::segmentPrefix, name) &&
          std::ranges::count(now, bytes, &Files::value_type::second) == 0)
        fail("destroys " + name + " of a damaged log");
    }
  }

  const SimulatedMember& member_;
  Timeline& timeline_;
  wal::MemoryFolder folder_;
  StoreFile store_;
  Contents contents_;
  std::unique_ptr<machine::Machine> machine_;
  std::uint64_t oldCluster_ = 0;
  Index wholeUpTo_ = 0;  // in the snapshot or the store
  Index stopBefore_ = 0;
};

}  // namespace

void checkRecoveryUnderFaults(const SimulatedMember& member, Timeline& timeline) {
  RecoveryTrial(member, timeline).run();
}

}  // namespace raft::node::simulator
