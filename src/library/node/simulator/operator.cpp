// Each run draws how likely each step is, and then draws the steps one by one (swarm testing).
#include "node/simulator/operator.h"

#include <algorithm>
#include <format>
#include <iterator>
#include <utility>

#include "node/offline/retiring_recovery.h"
#include "node/simulator/run.h"
#include "node/words.h"

namespace raft::node::simulator {

namespace {

constexpr std::uint32_t addressesInPool = 6;

// Snapshots are frequent, so that they fall between two copies.
Settings drawOperatorsSettings(Random random) {
  return {.snapshotAfterBytes = std::uint64_t{200} << random.below(5),
          .segmentBytes = std::uint64_t{1024} << random.below(3),
          .blockBytes = 512,
          .reserveBytes = 0};
}

}  // namespace

Operator::Operator(std::uint64_t seed)
    : cluster_(seed, 0, drawOperatorsSettings(Random::stream(seed, 2, 0))),
      swarm_(cluster_, seed, Profile::Operator) {
  while (pool_.size() < addressesInPool) pool_.push_back(cluster_.newAddress());
  plan_.assign(pool_.begin(), pool_.begin() + drawFounders(seed, Profile::Operator));
  configurations_[0].list = plan_;
  configurations_[1].list = drawList();
  constexpr std::array passwords{"", "one", "other"};
  for (const Side side : {Side::Production, Side::Staging}) {
    Configuration& configuration = configurations_[std::to_underlying(side)];
    if (swarm_.has("password")) configuration.password = timeline_.oneOf(passwords);
    for (const std::string& address : configuration.list) newVolume(side, address);
  }
  constexpr std::array weights{1, 2, 6};
  for (const Step& step : swarm_.actionsOf<Volume&>(*this))
    steps_.insert(steps_.end(), timeline_.oneOf(weights), step);
  if (swarm_.strikes("odd starts")) oddStarts_ = timeline_.oneOf(weights);
}

void Operator::play() {
  keepCalling();
  for (Volume* volume : volumesOf(Side::Production)) start(*volume);
  wait(2s);
  for (const auto& sequence : swarm_.actionsOf(*this)) sequence();
  for (std::uint64_t left = 3 + timeline_.random.below(14); left > 0 && !isOver(); --left) {
    if (timeline_.oneIn(8)) sufferFaults();
    takeRandomStep();
    wait(timeline_.upTo(timeline_.oneIn(2) ? 300ms : 2s));
  }
  if (isOver()) return;
  const std::vector<Volume*> serving = repair();
  if (serving.size() > 1 && swarm_.strikes("reverted only voter")) revertOnlyVoter(serving);
}

void Operator::wait(Duration duration) {
  timeline_.runUntil([this] { return judge_.isOver(); }, duration);
}

// A step is for one member, or for all of a side. Mostly the operator starts those afterwards.
void Operator::takeRandomStep() {
  const Step& take = timeline_.oneOf(steps_);
  std::vector<Volume*> chosen = volumesOf(timeline_.oneIn(4) ? Side::Staging : Side::Production);
  if (chosen.empty()) return;
  if (!timeline_.oneIn(3)) chosen = {timeline_.oneOf(chosen)};
  for (Volume* volume : chosen) take(*volume);
  if (timeline_.oneIn(std::exchange(isStopMeant_, false) ? 2 : 5)) return;
  for (Volume* volume : chosen) {
    start(*volume);
    if (timeline_.oneIn(4)) wait(timeline_.upTo(1500ms));
  }
}

// The next steps meet what these leave behind, such as a torn log.
void Operator::sufferFaults() {
  if (swarm_.actionsOf(nemesis_).empty()) return;
  for (SimulatedMember& member : cluster_.members) {
    if (member.isUp()) continue;  // no start has synced a copy there, so the kernel must have
    for (const auto& [name, bytes] : member.folder.files()) member.folder.put(name, bytes);
  }
  nemesis_.begin(timeline_.now() + 1s, 1s);
  wait(1s);
}

void Operator::keepCalling() {
  timeline_.after(timeline_.upTo(100ms), [this] {
    const Volume& volume = timeline_.oneOf(volumes_);
    using enum ClientRequest::Kind;
    if (volume.member.isUp()) judge_.call(volume, timeline_.oneIn(3) ? Read : Append, [](bool) {});
    keepCalling();
  });
}

Operator::Configuration& Operator::configurationOf(const Volume& volume) {
  return configurations_[std::to_underlying(volume.lineage.side)];
}

std::vector<Volume*> Operator::volumesOf(Side side) {
  std::vector<Volume*> all;
  for (Volume& volume : volumes_) {
    if (volume.lineage.side == side) all.push_back(&volume);
  }
  return all;
}

Volume& Operator::newVolume(Side side, const std::string& address) {
  SimulatedMember& member = cluster_.newMember();
  member.settings.address = address;
  // The judge makes these checks, since it can tell the clusters apart.
  member.isChecked = false;
  member.mayStop = true;
  // Directories change members, so all run one program.
  member.keepsState = swarm_.has("stores on disk");
  return volumes_.emplace_back(Volume{member, {side}});
}

std::vector<std::string> Operator::drawList() {
  std::set<std::string> list;
  for (int i = 0; i < 3; ++i) list.insert(timeline_.oneOf(pool_));
  return {list.begin(), list.end()};
}

bool Operator::isFree(const std::string& address) const {
  return std::ranges::none_of(volumes_, [&](const Volume& each) {
    return each.member.isUp() && each.member.settings.address == address;
  });
}

// A clone at its original's address is that member with a new password.
bool Operator::mayPassForOriginal(Volume& volume) {
  const auto file = readRosterFile(volume.member.folder).value_or(std::nullopt);
  if (!file || isRepairing_) return false;
  const std::uint64_t identity = file->roster.self.identity;
  const Side side = volume.lineage.side;
  places_.try_emplace({identity, file->roster.self.address}, side);
  return places_.try_emplace({identity, volume.member.settings.address}, side).first->second !=
         side;
}

// With the settings that it has.
void Operator::launch(Volume& volume) {
  SimulatedMember& member = volume.member;
  if (isOver() || !isFree(member.settings.address) || mayPassForOriginal(volume)) return;
  const auto listOf = [](const char* name, const std::vector<std::string>& list) {
    std::string text = list.empty() ? "" : name;
    for (const std::string& address : list) text += " " + address;
    return text;
  };
  const Settings& settings = member.settings;
  timeline_.note(std::format("{} is for {}, password '{}'{}{}{}", member.name(),
                             volume.lineage.side == Side::Staging ? "staging" : "production",
                             member.password, listOf(", bootstrap", settings.bootstrap),
                             listOf(", cluster", settings.cluster),
                             listOf(", join", settings.join)));
  const bool isEmpty = !readRosterFile(member.folder).value_or(std::nullopt);
  if (isEmpty && volume.lineage.lacksFile) swarm_.causes.onMixUp();
  if (isEmpty && readRosterFile(member.folder))
    volume.lineage = {volume.lineage.side};  // as after a wipe
  if (isEmpty && !settings.cluster.empty()) swarm_.causes.onCopy(member);
  const bool isAsPlanned = volume.lineage.side == Side::Production && settings.bootstrap == plan_;
  if (!isAsPlanned) swarm_.causes.onMixUp();
  if (const Result<> started = member.start(); !started)
    return judge_.refused(volume, started.error().code, started.error().message);
  Lineage& lineage = volume.lineage;
  if (isEmpty)
    lineage = {
        .side = lineage.side, .hasGivenId = !settings.cluster.empty(), .directory = ++directories_};
  if (member.status().id == ServerId{0}) lineage.entries.clear();
  judge_.started(volume);
  judge_.retirements().started(volume);
  mayPassForOriginal(volume);
}

const Operator::Copy& Operator::takeCopy(Volume& volume) {
  judge_.noteAdmission(volume);
  timeline_.note(
      std::format("{}'s directory becomes copy {}", volume.member.name(), copies_.size()));
  volume.lineage.isCopied = true;
  copies_.push_back({&volume, volume.member.folder.files(), volume.lineage, volume.member.store});
  return copies_.back();
}

void Operator::overwrite(Volume& volume, const Copy& copy) {
  wipe(volume);
  wal::MemoryFolder& folder = volume.member.folder;
  for (const auto& [name, bytes] : copy.files)
    swarm_.strikes("unsynced copies") ? folder.putUnsynced(name, bytes) : folder.put(name, bytes);
  volume.member.store = copy.store;
  swarm_.causes.onCopy(volume.member);
  if (copy.lineage.lacksFile) swarm_.causes.onDamage(volume.member);
  volume.lineage = copy.lineage;
  volume.lineage.hasGivenId = true;
  volume.lineage.directory = ++directories_;
  timeline_.note(std::format("{} gets copy {}", volume.member.name(), &copy - copies_.data()));
}

bool Operator::tryToRecover(Volume& volume, bool mustRetire) {
  stop(volume);
  const auto machine = volume.member.newMachine();
  wal::Result<Survivor> survivor = readSurvivor(volume.member.folder, *machine);
  if (!survivor) {
    const bool hasPromisedEntries = volume.lineage.promises.entries.size() > 1;
    if (hasPromisedEntries || survivor.error().isDamage())
      judge_.refused(volume, codeOf(survivor.error()), survivor.error().message);
    return false;
  }
  const Roster old = survivor->roster;
  const bool retires = old.cluster != 0 && (mustRetire || timeline_.oneIn(2));
  if (retires) wait(1s);  // after a power cut, the survivor still seems to answer for a moment
  const auto done = (retires ? recoverAndRetire : recoverAlone)(
      volume.member.folder, std::move(*survivor), timeline_.random.next());
  if (!done) timeline_.fail(volume.member.name() + " is not recovered: " + done.error().message);
  if (done && retires) judge_.retirements().ordered(old, volume.lineage.side, *done);
  timeline_.note(
      std::format("{} is recovered{}", volume.member.name(), retires ? ", as the successor" : ""));
  ++timeline_.counters["recoveries"];
  swarm_.causes.onCopy(volume.member);  // the old cluster has this member, too
  // The cluster is new, but the directory keeps the identity that its copies have.
  volume.lineage.entries = {StoredEntry{}};
  volume.lineage.promises = {};
  volume.lineage.lastStep = 0;
  volume.lineage.lacksFile = false;
  return true;
}

// The alphabet.

void Operator::stop(Volume& volume) {
  SimulatedMember& member = volume.member;
  if (!member.isUp()) return;
  if (timeline_.oneIn(2)) return member.crash(timeline_.oneIn(4) ? Crash::PowerCut : Crash::Kill);
  member.stop();
  timeline_.runUntil([&] { return !member.isUp() || judge_.isOver(); }, 5s);
  if (!member.isUp()) return;
  if (!isOver()) timeline_.fail(member.name() + " does not stop");
  member.crash(Crash::Kill);
}

void Operator::stopForLong(Volume& volume) {
  stop(volume);
  isStopMeant_ = true;
}

// A member that is already up restarts with the new settings.
void Operator::start(Volume& volume) {
  const auto& [list, password] = configurationOf(volume);
  Settings settings = volume.member.settings;
  settings.bootstrap = settings.cluster = settings.join = {};
  switch (timeline_.random.below(8) < oddStarts_ ? timeline_.random.below(5) : 5) {
    case 0: settings.cluster = list; break;
    case 1: settings.join = list; break;
    case 2: break;  // the member waits for an add()
    case 3:
    case 4: settings.cluster = {settings.address}; break;
    default: settings.bootstrap = list;
  }
  SimulatedMember& member = volume.member;
  if (member.isUp() && member.settings.bootstrap == list && member.password == password) return;
  stop(volume);
  member.settings = settings;
  member.password = password;
  launch(volume);
}

void Operator::copy(Volume& volume) {
  if (timeline_.oneIn(3)) stop(volume);
  takeCopy(volume);
}

void Operator::putBack(Volume& volume) {
  const bool takesAny = timeline_.oneIn(8);
  std::vector<const Copy*> choice;
  for (const Copy& each : copies_) {
    if (takesAny || each.origin == &volume) choice.push_back(&each);
  }
  if (choice.empty()) return copy(volume);
  overwrite(volume, *timeline_.oneOf(choice));
  ++timeline_.counters["copies put back"];
}

void Operator::wipe(Volume& volume) {
  stop(volume);
  timeline_.note(volume.member.name() + " is wiped");
  swarm_.causes.onMixUp();
  std::ignore = volume.member.folder.sync();  // so that no removed file returns
  for (const auto& [name, bytes] : volume.member.folder.files()) volume.member.folder.erase(name);
  volume.member.store.commits = {Contents()};
  volume.lineage = {volume.lineage.side};
}

void Operator::deleteFile(Volume& volume) {
  if (timeline_.oneIn(2)) stop(volume);
  const auto files = volume.member.folder.files();
  if (files.empty()) return;
  const auto place = static_cast<std::int64_t>(timeline_.random.below(files.size()));
  const std::string& name = std::next(files.begin(), place)->first;
  timeline_.note(std::format("{} loses {}", volume.member.name(), name));
  volume.member.folder.erase(name);
  volume.lineage.lacksFile = true;
  swarm_.causes.onDamage(volume.member);
  ++timeline_.counters["files deleted"];
}

void Operator::move(Volume& volume) {
  const std::string& address = timeline_.oneOf(pool_);
  if (!isFree(address)) return;
  stop(volume);
  volume.member.settings.address = address;
  swarm_.causes.onMixUp();
}

// An empty directory or any copy. Only another password tells a clone from a move.
void Operator::startElsewhere(Volume& volume) {
  const std::string& address = timeline_.oneOf(pool_);
  if (!isFree(address) || volumes_.size() == maxVolumes) return;
  const Side side = volume.lineage.side;
  Volume& added = newVolume(side, address);
  swarm_.causes.onMixUp();
  if (!copies_.empty() && !timeline_.oneIn(3)) overwrite(added, timeline_.oneOf(copies_));
  const auto& [one, other] = configurations_;
  if (!one.password.empty() && !other.password.empty() && one.password != other.password)
    added.lineage.side = side;
  start(added);
}

void Operator::changeList(Volume& volume) {
  std::set<std::string> own;
  for (const Volume* each : volumesOf(volume.lineage.side))
    own.insert(each->member.settings.address);
  configurationOf(volume).list =
      timeline_.oneIn(2) ? drawList() : std::vector(own.begin(), own.end());
  timeline_.note("the list of " + volume.member.name() + " changes");
}

void Operator::changePassword(Volume& volume) {
  // Else a later clone could share the old password with members that have not restarted.
  if (configurations_[0].password == configurations_[1].password) return;
  std::string& password = configurationOf(volume).password;
  if (password.empty()) return;
  password = std::format("new{}", ++passwords_);
  timeline_.note("the password of " + volume.member.name() + " changes");
}

void Operator::remove(Volume& volume) {
  if (!volume.member.isUp()) return;
  const std::vector<MemberStatus> members = volume.member.status().members;
  if (members.empty()) return;
  const ServerId id = timeline_.oneOf(members).id;
  judge_.noteRemoval(volume, id);
  volume.member.remove(id, 1s);
}

void Operator::recover(Volume& volume) { tryToRecover(volume); }

Outcome runOperator(std::uint64_t seed) {
  Operator run(seed);
  return outcomeOf(run.timeline(), [&] { run.play(); });
}

}  // namespace raft::node::simulator
