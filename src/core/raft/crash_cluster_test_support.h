// A cluster as a value, with disks and a network, so that a crash can be tried in a copy.
#pragma once
#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "raft/quorum.h"
#include "raft/raft_test_support.h"
#include "raft/random.h"

namespace raft::crashes {

inline constexpr std::uint32_t servers = 3;

// What the cluster replicates: the text says all that was applied.
inline std::string after(std::string state, const Entries& entries) {
  for (const Entry& entry : entries) {
    for (const char each : entry.command.bytes()) state.push_back(each);
    state.push_back(';');
  }
  return state;
}

// A server with its disk, and what waits for the disk.
struct Host {
  Server server;
  std::string state = {};
  Persistent disk = {};
  std::vector<Write> failed = {};  // of which a crash may find any first part on the disk
  std::vector<Write> writes = {};  // asked for, not durable yet, in order
  std::vector<Send> gated = {};    // to be sent when their write is durable

  void performButLog(const Write& write) {
    disk.currentTerm = write.currentTerm;
    disk.votedFor = write.votedFor;
    if (write.snapshot) disk.snapshot = *write.snapshot;
  }
  void finishCut() {
    if (disk.snapshot.lastIncludedIndex == disk.log.baseIndex()) return;
    disk.log.restore(disk.snapshot.lastIncludedIndex, disk.snapshot.lastIncludedTerm);
    disk.log.takeChange();
  }
  void perform(const Write& write) { raft::perform(write, disk); }
  // What a crash leaves of it that tears it: its first entries.
  void performTorn(Write write, std::uint64_t entries) {
    const Log all(write.entries);
    write.entries = all.between(1, entries);
    perform(write);
  }
  // The first write under way fails, and with it the others.
  WriteId fail() {
    const WriteId first = writes.front().id;
    failed.insert(failed.end(), writes.begin(), writes.end());
    writes.clear();
    return first;
  }
};

// What was promised: once true, true for ever.
struct History {
  std::map<std::uint64_t, ServerId> leaders;  // by term
  std::vector<Entry> committed;               // from index 1
  std::vector<std::string> states = {""};     // of the state machine, from index 0
};

struct Cluster {
  std::vector<Host> hosts;
  std::vector<Envelope> network;  // delivered in any order
  std::size_t inNetwork = 0;      // how many of them were there before the last step
  History history;
  Random random;
  std::uint32_t failuresPerMillion = 0;  // of the disks
  Time now = ms(0);

  Cluster(std::uint64_t seed, const Settings& its) : random(Random::stream(seed, 1, 1)) {
    Random beyond = Random::stream(seed, 1, 2);
    for (std::uint32_t id = 1; id <= servers; ++id) {
      const Settings settings = seed % 2 == 0 ? its : settingsOf(its, beyond);
      hosts.push_back({.server = Server::start(id, ServerSet::firstServers(servers), settings,
                                               random.next(), now)});
    }
  }
  // What lies beyond Figure 2 is on or off, at each server.
  static Settings settingsOf(Settings settings, Random& chance) {
    settings.beyond.preVote = chance.chance(700'000);
    settings.beyond.leaderStickiness = chance.chance(700'000);
    settings.beyond.checkQuorum = chance.chance(700'000);
    settings.beyond.priority = static_cast<std::uint32_t>(chance.below(3));
    return settings;
  }
  Host& of(ServerId id) { return hosts[id.value - 1]; }

  // An input for a server, and all effects of its step: writes and gated messages begin to wait.
  void step(ServerId id, const Input& input) {
    Host& host = of(id);
    inNetwork = network.size();
    const bool led = host.server.is<Leader>();
    const Effects effects = stepChecked(host.server, now, input);
    if (effects.write) host.writes.push_back(*effects.write);
    for (const Send& send : effects.send) {
      if (send.after == WriteId{0}) {
        network.push_back(send.envelope);
      } else {
        host.gated.push_back(send);
      }
    }
    if (!led && host.server.is<Leader>()) checkLeader(host.server);
    if (effects.more->restore) host.state = effects.more->restore->data.bytes();
    checkApplied(effects.apply);
    host.state = after(host.state, effects.apply.entries);
    EXPECT_EQ(host.state, history.states[host.server.lastApplied.value]) << "another state";
    if (effects.more->compaction == Compaction::Wanted) {
      step(id, Compact{host.server.lastApplied, std::string_view(host.state)});
    }
  }

  // Figure 3, Election Safety and Leader Completeness.
  void checkLeader(const Server& leader) {
    const auto [known, fresh] = history.leaders.emplace(leader.currentTerm.value, leader.id);
    EXPECT_TRUE(fresh || known->second == leader.id)
        << "two leaders of term " << leader.currentTerm.value;
    EXPECT_TRUE(contains(leader.log))
        << "a leader lacks what is committed: " << testing::PrintToString(leader);
  }
  bool contains(const Log& log) const {
    if (log.lastIndex() < Index{history.committed.size()}) return false;
    const auto base = static_cast<long>(log.baseIndex().value);  // its snapshot is checked apart
    if (log.baseIndex() >= Index{history.committed.size()}) return true;
    const Entries all = log.from(log.baseIndex() + 1);
    return std::equal(history.committed.begin() + base, history.committed.end(), all.begin());
  }

  // Figure 3, State Machine Safety.
  void checkApplied(const Apply& apply) {
    Index index = apply.first;
    for (const Entry& entry : apply.entries) {
      const std::uint64_t at = index.value - 1;
      if (at < history.committed.size()) {
        EXPECT_EQ(history.committed[at], entry) << "another entry is applied at " << index.value;
      } else {
        EXPECT_EQ(at, history.committed.size());
        history.committed.push_back(entry);
        history.states.push_back(after(history.states.back(), {entry}));
      }
      ++index;
    }
  }

  // By the configuration that is committed, or one after it: a leader commits by the one that it
  // has appended. All may have appended the next one since.
  bool isDurable(const ServerSet& holders) const {
    return std::ranges::any_of(hosts, [&](const Host& host) {
      const Server& server = host.server;
      Configuration used = server.baseConfiguration;
      bool durable = false;
      for (Index index = server.log.baseIndex() + 1; index <= server.log.lastIndex(); ++index) {
        if (index > server.commitIndex) durable |= isMajority(holders, used);
        const Entry& entry = server.log[index];
        if (entry.type == EntryType::Configuration) used = *decode(entry.command);
      }
      return durable || isMajority(holders, used);
    });
  }

  // Figure 3, Log Matching; and what is committed is on the disks of a majority.
  void checkLogs() {
    ServerSet holders;
    for (const Host& host : hosts) {
      if (contains(host.disk.log)) holders.insert(host.server.id);
      const Snapshot& snapshot = host.disk.snapshot;
      EXPECT_EQ(snapshot.data, Command(history.states[snapshot.lastIncludedIndex.value]));
    }
    EXPECT_TRUE(isDurable(holders)) << "what is committed is not durable on a majority";
    for (const Host& a : hosts) {
      for (const Host& b : hosts) {
        Index last = std::min(a.server.log.lastIndex(), b.server.log.lastIndex());
        const Index base = std::max(a.server.log.baseIndex(), b.server.log.baseIndex());
        while (last > base && a.server.log.term(last) != b.server.log.term(last)) last = last - 1;
        if (last <= base) continue;  // of what a snapshot stands for nothing is left to compare
        EXPECT_EQ(a.server.log.between(base + 1, last), b.server.log.between(base + 1, last));
      }
    }
  }

  // The disk has performed `count` writes and the first `messages` of what waited for them left.
  void performWrites(Host& host, std::size_t count, std::size_t messages) {
    for (std::size_t i = 0; i < count; ++i) host.perform(host.writes[i]);
    if (count > 0) host.failed.clear();  // they were performed in place of these
    const WriteId done = count == 0 ? WriteId{0} : host.writes[count - 1].id;
    host.writes.erase(host.writes.begin(), host.writes.begin() + static_cast<long>(count));
    std::erase_if(host.gated, [&](const Send& send) {
      if (send.after > done || messages == 0) return false;
      --messages;
      network.push_back(send.envelope);
      return true;
    });
  }
  static std::size_t released(const Host& host, std::size_t writes) {
    if (writes == 0) return 0;
    const WriteId done = host.writes[writes - 1].id;
    return static_cast<std::size_t>(
        std::ranges::count_if(host.gated, [&](const Send& send) { return send.after <= done; }));
  }

  void restart(ServerId id) {
    Host& host = of(id);
    host.failed.clear();
    host.writes.clear();
    host.gated.clear();
    host.finishCut();
    host.state = host.disk.snapshot.data.bytes();
    host.server = Server::start(id, ServerSet::firstServers(servers), host.server.settings,
                                random.next(), now, host.disk);
  }

  // A command that was never proposed before, so that two entries of one place differ.
  void propose(ServerId id) {
    const std::string text = std::to_string(random.next());
    step(id, Propose{{Command(std::string_view(text))}});
  }

  void transfer(ServerId id) { step(id, TransferLeadership{.to = id.value % servers + 1}); }

  // Any of them may come to vote or to learn; all stay members.
  void changeMembers(ServerId id) {
    ChangeConfiguration wish;
    for (const Host& host : hosts) {
      (random.chance(600'000) ? wish.voters : wish.learners).insert(host.server.id);
    }
    step(id, wish);
  }

  // One event, by chance: a message (now and then lost or doubled), a disk, or a timeout.
  // Returns who took a step.
  ServerId advance(std::uint32_t lossPerMillion) {
    now += Duration(500);
    for (Host& host : hosts) {  // overdue
      if (host.server.deadline() <= now && random.chance(300'000)) {
        step(host.server.id, Timeout{});
        return host.server.id;
      }
    }
    Host& host = hosts[random.below(servers)];
    if (!host.writes.empty() && random.chance(failuresPerMillion)) {
      step(host.server.id, WriteFailed{host.fail()});
      return host.server.id;
    }
    if (!host.writes.empty() && random.chance(400'000)) {
      const WriteId id = host.writes.front().id;
      performWrites(host, 1, released(host, 1));
      step(host.server.id, Written{id});
      return host.server.id;
    }
    if (!network.empty()) {
      const std::uint64_t at = random.below(network.size());
      const Envelope envelope = network[at];
      if (!random.chance(lossPerMillion / 2))
        network.erase(network.begin() + static_cast<long>(at));
      if (random.chance(lossPerMillion)) return 0;
      step(envelope.to, envelope);
      return envelope.to;
    }
    // Without faults no disk is slower than an election timeout.
    const bool idle = std::ranges::all_of(hosts, [](const Host& h) { return h.writes.empty(); });
    if (host.writes.empty() && (idle || lossPerMillion > 0)) {
      now = std::max(now, host.server.deadline());
    }
    return 0;
  }

  // The cluster without faults commits and applies a command on all servers.
  void expectProgress() {
    const std::size_t before = history.committed.size();
    failuresPerMillion = 0;
    Index goal = 0;
    for (int i = 0; i < 4000; ++i) {
      const ServerId who = advance(0);
      if (who != 0 && of(who).server.is<Leader>() && goal == 0) {
        propose(who);
        goal = of(who).server.log.lastIndex();
      }
      const auto applied = [&](const Host& host) { return host.server.lastApplied >= goal; };
      if (goal > 0 && std::ranges::all_of(hosts, applied) && history.committed.size() > before)
        return;
      if (i % 500 == 499) goal = 0;  // it may have been lost with its leader
    }
    ADD_FAILURE() << "no progress after the crash";
    for (const Host& host : hosts) ADD_FAILURE() << testing::PrintToString(host.server);
  }
};

}  // namespace raft::crashes
