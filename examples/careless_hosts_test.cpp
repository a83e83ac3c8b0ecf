// docs/embedding.md asks a host for a few promises. Here a host keeps all of them and nothing
// breaks; and for each promise there is one that ignores it, and something does.
//
// A cluster by chance: messages are lost, doubled and late, disks take their time and fail, servers
// crash.
#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <ostream>
#include <string>
#include <vector>

#include <gtest/gtest.h>
#include <raftlab/kv/machine.h>
#include <raftlab/raft/random.h>

#include "file.h"

namespace {

enum class Neglect {
  Nothing,
  SendsBeforeTheDiskHasIt,
  SaysWrittenBeforeTheDiskHasIt,
  RestartsWithAnEmptyDisk,
  WritesInAnyOrder,
  LeavesSnapshotsOutOfItsFile,
  IgnoresRestore,
  AppliesAgainAfterACrash,
  AppliesCommandsAlone,
  RepliesByIndexAlone,
  ReadsAtOnce,
  BeginsWithAnotherConfiguration,
  SharesItsNumber,
};

struct Waiting {
  raft::Term term;
  raft::Command command;
};

struct Host {
  raft::Server server;
  raft::kv::Machine machine = raft::kv::Machine();
  raft::Persistent disk = {};
  std::vector<raft::Write> writing = {};
  std::vector<raft::Send> held = {};
  raft::WriteId durable = 0;
  std::map<raft::Index, Waiting> clients = {};
  std::map<raft::ReadId, std::size_t> readers = {};  // and what they must see at least
};

class Cluster {
 public:
  Cluster(Neglect neglect, std::uint64_t seed) : neglect_(neglect), chance_{seed} {
    for (const std::uint32_t id : {1, 2, neglects(Neglect::SharesItsNumber) ? 2 : 3}) {
      hosts_.push_back({.server = start(id, {})});
    }
  }

  // What breaks within some thousand events; nothing, if all is well.
  std::string run() {
    try {
      for (int i = 0; i < 3000 && broken_.empty(); ++i) happen();
    } catch (const raft::BrokenAssertion& broken) {
      broken_ = broken.meaning;
    }
    return broken_;
  }

 private:
  bool neglects(Neglect what) const { return neglect_ == what; }
  void breaks(const char* what) {
    if (broken_.empty()) broken_ = what;
  }

  raft::Server start(raft::ServerId id, const raft::Persistent& disk) {
    const bool alone = neglects(Neglect::BeginsWithAnotherConfiguration) && id == 1;
    const raft::ServerSet voters = alone ? raft::ServerSet{1} : raft::ServerSet{1, 2, 3};
    const raft::Settings settings{
        .beyond = {
            .leases = true, .compactAfter = 5, .leaderStickiness = true, .checkQuorum = true}};
    return raft::Server::start(id, voters, settings, chance_.next(), now_, disk);
  }

  void happen() {
    Host& host = hosts_[chance_.below(3)];
    const std::uint64_t what = chance_.below(100);
    if (what < 50 && !network_.empty()) return deliver(chance_.below(network_.size()), what);
    if (what < 69 && !host.writing.empty()) return finishWrite(host);
    if (what < 70 && !host.writing.empty()) return failWrite(host);
    if (what < 76) return propose(host);
    if (what < 84) return read(host);
    if (what < 85) return crash(host);
    if (what < 86) {
      cutOff_ = static_cast<std::uint32_t>(chance_.below(6)) + 1;  // above 3: nobody
      return;
    }
    // Mostly the next to be due; the others may have been cut off.
    const auto due = [](const Host& each) { return each.server.deadline(); };
    Host& next = chance_.below(4) == 0 ? host : *std::ranges::min_element(hosts_, {}, due);
    now_ = std::max(now_, due(next));
    step(next, raft::Timeout{});
  }

  void deliver(std::size_t place, std::uint64_t how) {
    const raft::Envelope message = network_[place];
    if (how > 2) network_.erase(network_.begin() + static_cast<std::ptrdiff_t>(place));
    const auto isMeant = [&](const Host& host) { return host.server.id == message.to; };
    const auto to = std::ranges::find_if(hosts_, isMeant);
    const bool lost = how <= 5 || message.from == cutOff_ || message.to == cutOff_;
    if (!lost && to != hosts_.end()) {
      step(isMeant(hosts_[2]) && chance_.below(2) == 0 ? hosts_[2] : *to, message);
    }
  }

  void step(Host& host, const raft::Input& input) {
    raft::Effects effects;
    host.server.step(now_, input, effects);
    perform(host, effects);
  }

  void perform(Host& host, const raft::Effects& effects) {
    for (const raft::Send& each : effects.send) {
      const bool may = each.after <= host.durable || neglects(Neglect::SendsBeforeTheDiskHasIt);
      may ? network_.push_back(each.envelope) : host.held.push_back(each);
    }
    if (effects.more->restore && !neglects(Neglect::IgnoresRestore))
      restore(host, *effects.more->restore);
    apply(host, effects.apply);
    for (const auto& [id, least] : host.readers) {
      if (id <= effects.more->readable) answer(host, least);
    }
    std::erase_if(host.readers, [&](const auto& reader) {
      return reader.first <= std::max(effects.more->readable, effects.more->readsLost);
    });
    if (effects.write) {
      host.writing.push_back(*effects.write);
      if (neglects(Neglect::SaysWrittenBeforeTheDiskHasIt)) tellWritten(host, effects.write->id);
    }
    if (effects.more->compaction == raft::Compaction::Wanted) {
      const std::string all = host.machine.save();
      step(host, raft::Compact{host.machine.lastApplied(), std::string_view(all)});
    }
  }

  void finishWrite(Host& host) {
    const bool any = neglects(Neglect::WritesInAnyOrder);
    const std::size_t place = any ? chance_.below(host.writing.size()) : 0;
    raft::Write write = host.writing[place];
    host.writing.erase(host.writing.begin() + static_cast<std::ptrdiff_t>(place));
    if (neglects(Neglect::LeavesSnapshotsOutOfItsFile)) write.snapshot.reset();
    raft::perform(write, host.disk);
    if (!neglects(Neglect::SaysWrittenBeforeTheDiskHasIt)) tellWritten(host, write.id);
  }
  // A write fails, and with it all later ones. The server asks for a new one instead.
  void failWrite(Host& host) {
    const std::size_t place = chance_.below(host.writing.size());
    const raft::WriteId id = host.writing[place].id;
    if (place == 0) leavePart(host);
    host.writing.resize(place);
    step(host, raft::WriteFailed{id});
  }
  // After a failure or a crash, the disk may have the beginning of a write: term and vote, then the
  // snapshot, then the log up to some entry.
  void leavePart(Host& host) {
    if (host.writing.empty()) return;
    raft::Write part = host.writing.front();
    const std::uint64_t parts = chance_.below(4);
    if (parts == 0) return;
    if (parts == 1) part.snapshot.reset();
    if (parts <= 2) part.from = 0;
    part.entries = raft::Log(part.entries).between(1, chance_.below(part.entries.size() + 1));
    raft::perform(part, host.disk);
  }
  void tellWritten(Host& host, raft::WriteId id) {
    host.durable = std::max(host.durable, id);
    for (raft::Send& each : std::exchange(host.held, {})) {
      each.after <= host.durable ? network_.push_back(each.envelope) : host.held.push_back(each);
    }
    step(host, raft::Written{id});
  }

  void crash(Host& host) {
    leavePart(host);
    if (neglects(Neglect::RestartsWithAnEmptyDisk)) host.disk = {};
    Host next{.server = start(host.server.id, host.disk), .disk = host.disk};
    restore(next, next.disk.snapshot);
    if (neglects(Neglect::AppliesAgainAfterACrash)) next.machine = host.machine;
    host = std::move(next);
  }
  void restore(Host& host, const raft::Snapshot& snapshot) {
    host.clients.clear();
    if (snapshot.exists()) {
      host.machine = raft::kv::Machine::load(snapshot.data.bytes()).value();
    }
  }

  void propose(Host& host) {
    const raft::Command command = std::string_view("append x " + std::to_string(++proposals_));
    raft::Effects effects;
    const raft::Proposed answer = host.server.propose(now_, {command}, effects);
    if (const auto* accepted = std::get_if<raft::Accepted>(&answer)) {
      host.clients[accepted->index] = {accepted->term, command};
    }
    perform(host, effects);
  }

  void apply(Host& host, const raft::Apply& apply) {
    raft::Index index = apply.first;
    for (const raft::Entry& entry : apply.entries) {
      const auto [first, isNew] = committed_.try_emplace(index, entry);
      if (!isNew && first->second != entry) breaks("two entries are committed at one index");
      const bool left =
          neglects(Neglect::AppliesCommandsAlone) && entry.type != raft::EntryType::Command;
      if (!left) reply(host, index, entry, host.machine.apply(index, entry).reply);
      ++index;
    }
    const auto [first, isNew] =
        states_.try_emplace(host.machine.lastApplied(), host.machine.digest());
    if (!isNew && first->second != host.machine.digest()) breaks("two state machines differ");
  }

  void reply(Host& host, raft::Index index, const raft::Entry& entry,
             const raft::kv::Reply& reply) {
    const auto client = host.clients.extract(index);
    if (!client) return;
    const Waiting& waits = client.mapped();
    if (waits.term != entry.term && !neglects(Neglect::RepliesByIndexAlone)) return;
    if (waits.command != entry.command) breaks("a client is told that its command is done");
    acknowledged_ = std::max(acknowledged_, reply.value.bytes().size());
  }

  void read(Host& host) {
    raft::Effects effects;
    host.server.step(now_, raft::Read{}, effects);
    if (const auto* accepted = std::get_if<raft::ReadAccepted>(&*effects.more->read)) {
      host.readers[accepted->id] = acknowledged_;
      if (neglects(Neglect::ReadsAtOnce)) answer(host, acknowledged_);
    }
    perform(host, effects);
  }
  void answer(const Host& host, std::size_t least) {
    const raft::Command* value = host.machine.find("x");
    if ((value ? value->bytes().size() : 0) < least) breaks("a reader sees what is over");
  }

  Neglect neglect_;
  raft::Random chance_;
  raft::Time now_ = {};
  raft::ServerId cutOff_ = 0;  // its messages are lost, and those to it
  std::vector<Host> hosts_ = {};
  std::vector<raft::Envelope> network_ = {};
  std::uint64_t proposals_ = 0;
  std::size_t acknowledged_ = 0;  // how long x was when a client was last told
  std::map<raft::Index, raft::Entry> committed_ = {};
  std::map<raft::Index, std::uint64_t> states_ = {};  // digests of machines, by what they applied
  std::string broken_ = {};
};

// The first thing that breaks in a hundred runs.
std::string whatBreaks(Neglect neglect) {
  const raft::AssertionHandler before =
      raft::setAssertionHandler([](const raft::BrokenAssertion& broken) { throw broken; });
  std::string broken;
  for (std::uint64_t seed = 1; seed <= 100 && broken.empty(); ++seed) {
    broken = Cluster(neglect, seed).run();
  }
  raft::setAssertionHandler(before);
  return broken;
}

TEST(CarelessHosts, AHostThatKeepsEachPromiseBreaksNothing) {
  EXPECT_EQ(whatBreaks(Neglect::Nothing), "");
}

TEST(CarelessHosts, AHostThatIgnoresOneOfThemBreaksSomething) {
  for (int i = 1; i <= static_cast<int>(Neglect::SharesItsNumber); ++i) {
    EXPECT_NE(whatBreaks(static_cast<Neglect>(i)), "") << "number " << i << " of enum Neglect";
  }
}

}  // namespace
