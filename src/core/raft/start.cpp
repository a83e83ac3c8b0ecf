// Starting a server. The core relies on the host's arguments from then on, so it checks them here.
#include "raft/start.h"

#include <algorithm>
#include <initializer_list>

#include "raft/assert.h"
#include "raft/server.h"

namespace raft {

namespace {

struct Requirement {
  const char* sentence;
  bool holds;
};

const char* firstThatFails(std::initializer_list<Requirement> all) {
  const auto failing = std::ranges::find(all, false, &Requirement::holds);
  return failing == all.end() ? nullptr : failing->sentence;
}

// Without these a server cannot run at all.
const char* impossible(const Settings& s) {
  const Duration none(0);
  const Duration longest = std::chrono::years(100);  // deadlines are sums, which must not overflow
  return firstThatFails(
      {{"electionTimeoutMin and heartbeatInterval are above 0",
        none < s.electionTimeoutMin && none < s.heartbeatInterval},
       {"electionTimeoutMin is at most electionTimeoutMax",
        s.electionTimeoutMin <= s.electionTimeoutMax},
       {"writeTimeout and catchUpPatience are 0 or more",
        none <= s.beyond.writeTimeout && none <= s.beyond.catchUpPatience},
       {"no setting is longer than 100 years (writeTimeout 0: a write takes as long as it likes)",
        std::max({s.electionTimeoutMax, s.heartbeatInterval, s.beyond.writeTimeout,
                  s.beyond.catchUpPatience}) <= longest},
       {"maxMessagesInFlight and snapshotChunkBytes are at least 1",
        s.beyond.maxMessagesInFlight >= 1 && s.beyond.snapshotChunkBytes >= 1}});
}

// Whether terms begin with 1 and never fall (§5.3), and all configurations can be decoded.
bool isInOrder(const Log& log) {
  Term previous = std::max(log.baseTerm(), Term{1});
  return std::ranges::all_of(log.from(log.baseIndex() + 1), [&](const Entry& entry) {
    const bool rises = previous <= entry.term;
    previous = entry.term;
    return rises && (entry.type != EntryType::Configuration || decode(entry.command));
  });
}

void require(const char* problem, int line) {
  if (problem == nullptr) return;
  assertionBroken({"problem(...) == nullptr", problem, __FILE__, line});
}

}  // namespace

const char* problem(const Settings& s) {
  if (const char* sentence = impossible(s)) return sentence;
  return firstThatFails(
      {{"heartbeatInterval is below electionTimeoutMin, or followers start elections under a "
        "leader that lives (§5.6)",
        s.heartbeatInterval < s.electionTimeoutMin},
       {"leases come with leaderStickiness on all servers, or another leader may be elected while "
        "one lasts (thesis §6.4.1)",
        !s.beyond.leases || s.beyond.leaderStickiness},
       {"catchUpRounds and catchUpPatience are above 0, or no server can become a voter",
        s.beyond.catchUpRounds > 0 && s.beyond.catchUpPatience > Duration(0)},
       {"clockDriftBound is below 1,000,000 parts per million",
        s.beyond.clockDriftBound < 1'000'000}});
}

const char* problem(ServerId id, const Configuration& base, const Persistent& durable) {
  const Snapshot& snapshot = durable.snapshot;
  const Log& log = durable.log;
  return firstThatFails(
      {{"a server has a number from 1 to 256", ServerSet::canHold(id)},
       {"the configuration that the cluster began with is empty, or has voters, none of whom is a "
        "learner",
        base.mayBegin()},
       {"votedFor is a server from 1 to 256",
        !durable.votedFor || ServerSet::canHold(*durable.votedFor)},
       {"currentTerm is not near 2^64, and indexes are below 2^63",
        durable.currentTerm <= Term{farthest + farthest / 2} && log.lastIndex() <= Index{farthest}},
       {"the log begins where the snapshot ends (Log::restore cuts it)",
        log.baseIndex() == snapshot.lastIncludedIndex &&
            log.baseTerm() == snapshot.lastIncludedTerm},
       {"the snapshot's configuration has voters, none of whom is a learner",
        snapshot.configuration.mayBegin()},
       {"along the log terms never fall, and each configuration can be read", isInOrder(log)},
       {"no entry has a term above currentTerm", log.lastTerm() <= durable.currentTerm}});
}

void perform(const Write& write, Persistent& durable) {
  durable.currentTerm = write.currentTerm;
  durable.votedFor = write.votedFor;
  if (write.snapshot) {
    durable.snapshot = *write.snapshot;
    durable.log.restore(durable.snapshot.lastIncludedIndex, durable.snapshot.lastIncludedTerm);
  }
  if (write.from != Index{0}) {
    durable.log.truncateFrom(write.from);
    durable.log.append(write.entries);
  }
  durable.log.takeChange();  // the log is already on the disk
}

Server Server::start(ServerId id, const Configuration& base, const Settings& settings,
                     std::uint64_t seed, Time now, Persistent durable) {
  require(problem(settings), __LINE__);
  require(problem(id, base, durable), __LINE__);
  return startUnchecked(id, base, settings, seed, now, std::move(durable));
}

Server Server::startUnchecked(ServerId id, const Configuration& base, const Settings& settings,
                              std::uint64_t seed, Time now, Persistent durable) {
  require(impossible(settings), __LINE__);
  Server server;
  server.id = id;
  server.configuration = server.baseConfiguration = base;
  server.settings = settings;
  server.busy = settings.beyond.leases || settings.beyond.tellFates;
  server.random = {.seed = seed};
  server.currentTerm = durable.currentTerm;
  server.votedFor = durable.votedFor;
  server.log = std::move(durable.log);
  server.log.takeChange();
  server.durableIndex = server.log.lastIndex();
  server.clock.latest = now;
  // A restarted server continues from its snapshot and the log after it (§7).
  server.snapshot = std::move(durable.snapshot);
  server.commitIndex = server.lastApplied = server.snapshot.lastIncludedIndex;
  RAFT_ASSERT(server.log.baseIndex() == server.snapshot.lastIncludedIndex &&
                  server.log.baseTerm() == server.snapshot.lastIncludedTerm,
              "the log begins where the snapshot ends");
  if (server.snapshot.exists()) server.baseConfiguration = server.snapshot.configuration;
  server.useLatestConfiguration();
  // When servers start up, they begin as followers (§5.2).
  Effects none;
  server.role = Follower{.electionDeadline = server.electionDeadline(now, none)};
  // Unless this is its first start, it may have heard from its leader just before it crashed.
  if (settings.beyond.leaderStickiness && server.currentTerm != Term{0}) {
    server.as<Follower>()->beyond.withholdVotesUntil = now + settings.electionTimeoutMin;
  }
  return server;
}

}  // namespace raft
