// A host of the protocol core: it gives servers each kind of input and reads each kind of effect.
#include <chrono>
#include <cstdint>
#include <deque>
#include <string>
#include <variant>
#include <vector>

#include <raftlab/raft/codec.h>
#include <raftlab/raft/invariants.h>
#include <raftlab/raft/server.h>

#include "expect.h"

namespace {

using namespace std::chrono_literals;

struct Host {
  raft::Server server;
  raft::Persistent disk = {};
  std::string state = {};  // all applied commands
  raft::Index applied = 0;
  raft::Index committed = 0;  // as the outcomes of its own proposals say
  raft::ReadId readable = 0;
  bool wantsSnapshot = false;
  bool restored = false;
  bool changed = false;
  bool toldElection = false;
};

// Four servers, of which the last is no member yet. Only the first two start elections, and the
// first has the shorter timeout, so it leads whatever the seeds are.
class Cluster {
 public:
  Cluster() {
    for (std::uint32_t id = 1; id <= 4; ++id) {
      const raft::Configuration base = id == 4 ? raft::Configuration{} : raft::ServerSet{1, 2, 3};
      hosts_.push_back({raft::Server::start(id, base, settingsOf(id), id, now_)});
    }
  }
  Host& operator[](raft::ServerId id) { return hosts_[id.value - 1]; }
  raft::Time now() const { return now_; }

  raft::Effects give(raft::ServerId id, const raft::Input& input) {
    Host& host = (*this)[id];
    const raft::Vitals before = raft::Vitals::of(host.server);
    raft::Effects effects;
    effects.listening = true;
    host.server.step(now_, input, effects);
    EXPECT(raft::brokenInvariant(before, host.server, effects) == nullptr);
    perform(host, effects);
    return effects;
  }

  void run(raft::Duration duration) {
    for (const raft::Time end = now_ + duration; now_ < end; now_ += 1ms) {
      for (Host& host : hosts_) {
        if (now_ >= host.server.deadline()) give(host.server.id, raft::Timeout{});
      }
      for (; !network_.empty(); network_.pop_front()) {
        const raft::Decoded<raft::Envelope> message = raft::decodeEnvelope(network_.front());
        EXPECT(message.has_value());
        give(message->to, *message);
      }
    }
  }

 private:
  static raft::Settings settingsOf(std::uint32_t id) {
    return {.electionTimeoutMin = id == 1 ? 150ms : 400ms,
            .electionTimeoutMax = id == 1 ? 200ms : 500ms,
            .beyond = {.compactAfter = 3, .canLead = id <= 2, .tellFates = true}};
  }

  void perform(Host& host, const raft::Effects& effects) {
    if (effects.write) raft::perform(*effects.write, host.disk);
    for (const raft::Send& each : effects.send) {
      EXPECT(each.envelope.from == host.server.id);
      raft::encode(each.envelope, network_.emplace_back());
    }
    apply(host, effects);
    note(host, effects);
    if (effects.write) give(host.server.id, raft::Written{effects.write->id});
  }

  static void apply(Host& host, const raft::Effects& effects) {
    if (const std::optional<raft::Snapshot>& snapshot = effects.more->restore) {
      host.state = snapshot->data.bytes();
      host.applied = snapshot->lastIncludedIndex;
      host.restored = true;
    }
    EXPECT(effects.apply.entries.empty() || effects.apply.first == host.applied + 1);
    for (const raft::Entry& entry : effects.apply.entries) {
      if (entry.type == raft::EntryType::Command) host.state += entry.command.bytes();
      ++host.applied;
    }
  }

  static void note(Host& host, const raft::Effects& effects) {
    EXPECT(!effects.more->stranger && effects.more->readsLost == raft::ReadId{0});
    if (effects.more->readable > host.readable) host.readable = effects.more->readable;
    host.wantsSnapshot |= effects.more->compaction == raft::Compaction::Wanted;
    if (const std::optional<raft::Change>& change = effects.more->change) {
      host.changed |= change->outcome == raft::Change::Outcome::Complete;
    }
    for (const raft::Fate& fate : effects.more->fates) {
      EXPECT(fate.outcome == raft::Fate::Outcome::Committed && fate.first <= fate.last);
      host.committed = fate.last;
    }
    for (const raft::Fact& fact : effects.facts) {
      if (const auto* won = fact.as<raft::BecameLeader>()) {
        host.toldElection = won->votes.contains(host.server.id) && won->need <= won->of;
      }
    }
  }

  raft::Time now_ = raft::Time(0);
  std::vector<Host> hosts_;
  std::deque<std::string> network_;
};

void elect(Cluster& cluster) {
  cluster.run(300ms);
  const raft::Server& leader = cluster[1].server;
  EXPECT(leader.isLeader() && leader.is<raft::Leader>() && cluster[1].toldElection);
  EXPECT(leader.currentTerm == raft::Term{1} && leader.votedFor == raft::ServerId{1});
  EXPECT(leader.as<raft::Leader>()->of(2).matchIndex == raft::Index{1});
  EXPECT(leader.as<raft::Leader>()->of(2).nextIndex == raft::Index{2});
  EXPECT(leader.isUpToDate(1, 1) && !leader.isUpToDate(0, 0));
  EXPECT(cluster[2].server.leader() == raft::ServerId{1});
  EXPECT(std::get<raft::Follower>(cluster[2].server.role).leaderId == raft::ServerId{1});
}

void propose(Cluster& cluster) {
  const raft::Proposed answer = present(cluster.give(1, raft::Propose{{"a", "b", "c"}}).proposed);
  EXPECT(std::get<raft::Accepted>(answer).index == raft::Index{2});
  EXPECT(std::get<raft::Accepted>(answer).term == raft::Term{1});
  raft::Server follower = cluster[2].server;
  EXPECT(follower == cluster[2].server);
  raft::Effects effects;
  const raft::Proposed refusal = follower.propose(cluster.now(), {"d"}, effects);
  EXPECT(std::get<raft::NotLeader>(refusal).leaderId == raft::ServerId{1});
  cluster.run(200ms);
  EXPECT(cluster[3].state == "abc" && cluster[1].committed == raft::Index{4});
  EXPECT(cluster[3].server.commitIndex == raft::Index{4});
  EXPECT(cluster[3].server.lastApplied == raft::Index{4});
}

void read(Cluster& cluster) {
  const raft::ReadAnswer answer = present(cluster.give(1, raft::Read{}).more->read);
  cluster.run(100ms);
  EXPECT(cluster[1].readable == std::get<raft::ReadAccepted>(answer).id);
}

void compactAndAddAServer(Cluster& cluster) {
  EXPECT(cluster[1].wantsSnapshot);
  const raft::Compact compact{.index = 4, .data = "abc"};
  EXPECT(cluster.give(1, raft::Compact{9, "x"}).more->compaction == raft::Compaction::NotApplied);
  EXPECT(cluster.give(1, compact).more->compaction == raft::Compaction::Done);
  EXPECT(cluster.give(1, compact).more->compaction == raft::Compaction::Already);
  const raft::ChangeConfiguration wish{.voters = {4}, .learners = {}, .removed = {3}};
  const raft::Change refusal = present(cluster.give(2, wish).more->change);
  EXPECT(refusal.outcome == raft::Change::Outcome::NotLeader && refusal.leaderId == 1U);
  EXPECT(present(cluster.give(1, wish).more->change).outcome == raft::Change::Outcome::Begun);
  cluster.run(1s);
  EXPECT(cluster[1].changed && cluster[4].restored && cluster[4].state == "abc");
  EXPECT(cluster[4].server.configuration.voters == raft::ServerSet{1, 2, 4});
}

void transfer(Cluster& cluster) {
  const auto to = [&](raft::ServerId heir) {
    return cluster.give(1, raft::TransferLeadership{.to = heir}).more->transferred;
  };
  EXPECT(to(1) == raft::Transferred::ToItself && to(9) == raft::Transferred::NotAVoter);
  EXPECT(to(2) == raft::Transferred::Begun);
  const raft::Proposed answer = present(cluster.give(1, raft::Propose{.commands = {"d"}}).proposed);
  EXPECT(std::get<raft::Transferring>(answer).to == raft::ServerId{2});
  cluster.run(100ms);
  EXPECT(cluster[2].server.isLeader() && to(2) == raft::Transferred::NotLeader);
}

void restart(Cluster& cluster) {
  const raft::Persistent& disk = cluster[1].disk;
  const raft::ServerSet base{1, 2, 3};
  EXPECT(raft::problem(1, base, disk) == nullptr && raft::problem(0, base, disk) != nullptr);
  const raft::Server again = raft::Server::start(1, base, {}, 9, cluster.now(), disk);
  EXPECT(again == raft::Server::startUnchecked(1, base, {}, 9, cluster.now(), disk));
  EXPECT(again.currentTerm == raft::Term{2} && again.snapshot.data == raft::Command("abc"));
  EXPECT(again.log.lastIndex() == cluster[1].server.log.lastIndex());
}

void failAWrite() {
  raft::Server server = raft::Server::start(1, raft::ServerSet{1, 2, 3}, {}, 7, raft::Time(0));
  const raft::Time now = server.deadline();
  raft::Effects effects = server.step(now, raft::Timeout{});
  const raft::Write write = present(effects.write);
  EXPECT(server.is<raft::Candidate>() && effects.send.at(0).after == write.id);
  EXPECT(write.currentTerm == raft::Term{1} && write.votedFor == raft::ServerId{1});
  server.step(now, raft::WriteFailed{write.id}, effects);
  EXPECT(present(effects.write).id > write.id);
  effects.clear();
  EXPECT(!effects.write && effects.send.empty());
}

void limitUncommittedBytes() {
  const raft::Settings settings{.beyond = {.maxUncommittedBytes = 4}};
  raft::Server server = raft::Server::start(1, raft::ServerSet{1}, settings, 7, raft::Time(0));
  const raft::Time now = server.deadline();
  raft::Effects effects = server.step(now, raft::Timeout{});
  while (effects.write) effects = server.step(now, raft::Written{.id = effects.write->id});
  EXPECT(std::holds_alternative<raft::Accepted>(server.propose(now, {"abc"}, effects)));
  EXPECT(std::get<raft::TooMuchUncommitted>(server.propose(now, {"de"}, effects)).bytes == 3);
}

struct Asserted {
  int line;
};

void handleAnAssertion() {
  const raft::AssertionHandler before =
      raft::setAssertionHandler([](const raft::BrokenAssertion& broken) {
        EXPECT(broken.condition && broken.meaning && broken.file);
        throw Asserted{broken.line};
      });
  int line = 0;
  try {
    RAFT_ASSERT(line == 1, "the line is 1");
  } catch (const Asserted& asserted) {
    line = asserted.line;
  }
  EXPECT(line > 0 && raft::setAssertionHandler(before) != before);
}

}  // namespace

int main() try {
  Cluster cluster;
  elect(cluster);
  propose(cluster);
  read(cluster);
  compactAndAddAServer(cluster);
  transfer(cluster);
  restart(cluster);
  failAWrite();
  limitUncommittedBytes();
  handleAnAssertion();
} catch (...) {
  EXPECT(!"nothing throws");
}
