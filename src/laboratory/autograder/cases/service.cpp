// The tests of an MIT key-value lab. As in the course's network, no message arrives twice.
#include <algorithm>
#include <format>
#include <map>

#include "autograder/cases/cases.h"
#include "autograder/clerks.h"

namespace raft::autograder {
namespace {

constexpr std::uint32_t clerkCount = 4;
constexpr std::size_t largeValueBytes = 1000;  // the adapter's maxraftstate

// Begins calls. Only finish() and await() wait for them.
class Clerks {
 public:
  // ErrMaybe fits any history, and only a write before the first fault shows that it is needless.
  explicit Clerks(Trial& trial) : trial_(trial) {
    if (!hasVersions()) return;
    get(1, "first");
    finish();
    put(1, "first");
    finish();
  }

  ServerSet node() const { return {clerksNodeOf(trial_.record())}; }
  ServerSet servers() const { return trial_.all() - node(); }
  bool hasVersions() const { return trial_.record().parts.clerks == Parts::Clerks::Versions; }
  bool isIdle(std::uint32_t clerk) const {
    const auto last = lastCalls_.find(clerk);
    return last == lastCalls_.end() || trial_.cluster().requests().repliesTo(last->second) != 0;
  }

  void get(std::uint32_t clerk, const std::string& key) { call(clerk, "Get " + key); }
  // With versions, it names the highest that a clerk has learned.
  void put(std::uint32_t clerk, const std::string& key, std::size_t bytes = 0) {
    const std::string version = hasVersions() ? std::format(" {}", knownVersion(key)) : "";
    call(clerk, std::format("Put {} {:.<{}}{}", key, newValue(), std::max(bytes, 1UZ), version));
  }
  // A lab with versions has no Append.
  void append(std::uint32_t clerk, const std::string& key) {
    hasVersions() ? put(clerk, key) : call(clerk, std::format("Append {} {}", key, newValue()));
  }
  void putOldVersion(std::uint32_t clerk, const std::string& key) {
    call(clerk, std::format("Put {} {} 0", key, newValue()));
  }

  void await(std::uint32_t clerk) {
    trial_.runUntil(trial_.timeouts(1), [&] { return isIdle(clerk); });
  }
  // Demands that all calls return. Returns the leader, if there is one.
  ServerId finish() {
    trial_.demand(Demand::Answers);
    return trial_.leaderOf(servers()).value_or(1);
  }
  // Each clerk learns who leads.
  ServerId findLeader() {
    for (std::uint32_t clerk = 1; clerk <= clerkCount; ++clerk)
      get(clerk, clerk % 2 == 0 ? "x" : "y");
    return finish();
  }
  // Ends all faults, and reads all keys. Returns whether a Get has seen a write.
  bool readAll() {
    trial_.heal();
    trial_.restart(servers());
    finish();
    findLeader();
    return std::ranges::any_of(
        calls(), [](const ClerkCall& each) { return each.reads() && !each.value.empty(); });
  }

 private:
  std::vector<ClerkCall> calls() const {
    return clerkCallsIn(trial_.record(), trial_.record().events.size());
  }
  std::string newValue() const { return std::format("[{}]", trial_.record().commands.size() + 1); }

  std::uint64_t knownVersion(const std::string& key) const {
    std::uint64_t known = 0;
    for (const ClerkCall& each : calls()) {
      if (each.key == key && each.isConfirmed())
        known = std::max(known, each.version.value_or(0) + (each.reads() ? 0 : 1));
    }
    return known;
  }

  void call(std::uint32_t clerk, const std::string& what) {
    trial_.offer(node().last(), {std::format("c{} {}", clerk, what)});
    lastCalls_[clerk] = trial_.record().commands.size();
  }

  Trial& trial_;
  std::map<std::uint32_t, std::uint64_t> lastCalls_;  // their ids
};

// Gives the idle clerks random calls, so many times.
void work(Trial& trial, Clerks& clerks, int rounds, std::uint32_t longestPause) {
  for (int round = 0; round < rounds; ++round) {
    for (std::uint32_t clerk = 1; clerk <= clerkCount; ++clerk) {
      if (!clerks.isIdle(clerk)) continue;
      const std::string key = trial.random().below(3) == 0 ? "y" : "x";
      const std::uint64_t choice = trial.random().below(10);
      choice < 4   ? clerks.get(clerk, key)
      : choice < 9 ? clerks.append(clerk, key)
                   : clerks.put(clerk, key);
    }
    trial.wait(trial.ms(randomBetween(trial, 1, longestPause)));
  }
}

// c1 writes to x, and the leader's reply is lost. It retries when its call fails, which leaves more
// than a timeout for other things. Only `group` is connected afterwards.
void loseReply(Trial& trial, Clerks& clerks, const ServerSet& group, bool puts = false) {
  trial.cutAll({clerks.findLeader()}, clerks.node());
  puts ? clerks.put(1, "x") : clerks.append(1, "x");
  trial.wait(trial.ms(150));
  trial.heal();
  trial.partition({group});
}

// After this, the servers have a snapshot with all earlier writes. Then the clerks are stopped.
void forceSnapshot(Trial& trial, Clerks& clerks) {
  for (int i = 0; i < 2; ++i) {
    clerks.put(2, "large", largeValueBytes);
    clerks.await(2);
  }
  trial.stop(clerks.node());
  trial.wait(trial.ms(100));
}

// The clerks reach both sides.
void splitServers(Trial& trial, const ServerSet& some, const ServerSet& others) {
  trial.cutAll(some, others);
  trial.cutAll(others, some);
}

bool testOneClerk(Trial& trial) {
  Clerks clerks(trial);
  clerks.get(1, "x");
  clerks.finish();
  for (std::uint32_t clerk = 1; clerk < clerkCount; ++clerk) {
    for (const char* key : {"x", "y"}) {
      clerk == 2 ? clerks.put(clerk, key) : clerks.append(clerk, key);
      clerks.finish();
    }
    clerks.get(clerk + 1, "y");  // it does not know who leads
    clerks.finish();
  }
  if (clerks.hasVersions()) clerks.putOldVersion(1, "x");
  return clerks.readAll();
}

bool testManyClerks(Trial& trial) {
  Clerks clerks(trial);
  clerks.findLeader();
  work(trial, clerks, 12, 30);
  return clerks.readAll();
}

// The retry comes after another clerk's write, then to the next leader, and then by chance.
bool testLostReply(Trial& trial) {
  Clerks clerks(trial);
  for (const bool puts : {false, true}) {
    loseReply(trial, clerks, trial.all(), puts);
    clerks.get(2, "x");
    clerks.await(2);
    clerks.append(2, "x");
    clerks.finish();
  }
  const ServerSet leader = {clerks.findLeader()};
  loseReply(trial, clerks, trial.all() - leader);
  clerks.readAll();
  trial.changeLinks({.lossPerMillion = 100'000});
  work(trial, clerks, 10, 300);
  trial.restoreLinks();
  return clerks.readAll();
}

// The old leader gets calls after the new one has committed at their indexes, and then learns that.
bool testDeposedService(Trial& trial) {
  Clerks clerks(trial);
  for (const bool reads : {true, false}) {
    const ServerSet old = {clerks.findLeader()};
    trial.partition({trial.all() - old});
    for (int i = 0; i < 4; ++i) {
      clerks.append(4, "x");
      clerks.finish();
    }
    trial.partition({old | clerks.node(), clerks.servers() - old});
    clerks.append(1, "y");
    reads ? clerks.get(2, "x") : clerks.append(2, "x");
    trial.wait(trial.ms(20));
    clerks.readAll();
  }
  return clerks.readAll();
}

bool testServiceRestart(Trial& trial) {
  Clerks clerks(trial);
  clerks.append(2, "y");
  clerks.finish();
  loseReply(trial, clerks, trial.all());
  reboot(trial, clerks.servers(), trial.ms(20));
  clerks.get(3, "y");
  for (int i = 0; i < 2; ++i) {
    clerks.finish();
    const ServerSet leader = {clerks.findLeader()};
    work(trial, clerks, 1, 15);
    reboot(trial, i == 0 ? leader : clerks.servers(), trial.ms(20));
  }
  return clerks.readAll();
}

bool testServiceFaults(Trial& trial) {
  Clerks clerks(trial);
  const ServerSet servers = clerks.servers();
  clerks.findLeader();
  work(trial, clerks, 3, 60);
  trial.changeLinks({.lossPerMillion = 50'000});
  for (int round = 0; round < 6; ++round) {
    trial.heal();
    const ServerSet leader = {trial.leaderOf(servers).value_or(1)};
    const ServerSet some = randomSubset(trial, servers, servers.size() / 2);
    switch (trial.random().below(4)) {
      case 0: splitServers(trial, leader, servers - leader); break;
      case 1: splitServers(trial, some, servers - some); break;
      case 2: reboot(trial, some | leader, trial.ms(20)); break;
      default: break;
    }
    work(trial, clerks, 6, 300);
  }
  trial.restoreLinks();
  return clerks.readAll();
}

// A server gets a write only in a snapshot, and then the retry of that write in its log.
bool testServiceSnapshot(Trial& trial) {
  Clerks clerks(trial);
  const ServerId laggard = randomServer(trial, clerks.servers() - ServerSet{clerks.findLeader()});
  const ServerSet others = trial.all() - ServerSet{laggard};
  trial.partition({others});
  clerks.append(2, "y");
  clerks.finish();
  loseReply(trial, clerks, others);
  forceSnapshot(trial, clerks);
  trial.heal();
  trial.wait(trial.timeouts(4));
  trial.resume(clerks.node());
  clerks.finish();
  trial.wait(trial.ms(100));
  elect(trial, laggard, clerks.servers(), 4);
  return clerks.readAll();
}

bool testServiceSnapshotRestart(Trial& trial) {
  Clerks clerks(trial);
  clerks.append(2, "y");
  clerks.finish();
  for (int i = 0; i < 2; ++i) {  // the second snapshot builds on one that was restored
    loseReply(trial, clerks, trial.all());
    forceSnapshot(trial, clerks);
    reboot(trial, clerks.servers(), trial.ms(20));
    trial.resume(clerks.node());
    clerks.finish();
  }
  return clerks.readAll();
}

bool testServiceSize(Trial& trial) {
  Clerks clerks(trial);
  clerks.append(2, "y");
  for (std::size_t bytes = 0; bytes < maxStoredGrowth; bytes += largeValueBytes) {
    clerks.put(1, "large", largeValueBytes);
    clerks.finish();
  }
  trial.demand(Demand::SmallStore);
  return clerks.readAll();
}

}  // namespace

std::vector<TestCase> serviceTests() {
  using enum Stage;
  return {
      {"kv-calls", "Clerks write and read, one at a time", Service, testOneClerk},
      {"kv-clerks", "Clerks work at the same time", Service, testManyClerks},
      {"kv-retry", "A clerk retries after a lost reply", Service, testLostReply},
      {"kv-deposed", "A deposed leader gets reads and writes", Service, testDeposedService},
      {"kv-restart", "Servers restart while clerks wait", Service, testServiceRestart},
      {"kv-faults", "Clerks work among faults", Service, testServiceFaults},
      {"kv-install", "A server that has installed a snapshot leads", ServiceSnapshots,
       testServiceSnapshot},
      {"kv-restore", "All servers restart from snapshots", ServiceSnapshots,
       testServiceSnapshotRestart},
      {"kv-size", "Many writes need little room", ServiceSnapshots, testServiceSize, 3},
      {"kv-snapshot-faults", "Clerks work among faults and snapshots", ServiceSnapshots,
       testServiceFaults},
  };
}

}  // namespace raft::autograder
