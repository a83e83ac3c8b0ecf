// Progress: after a long enough time without faults, a connected majority has a leader, keeps it,
// and commits the commands that the leader accepts (§5.6). Transfers of leadership come to an end,
// and so do the snapshots that a follower needs.
//
// progress_bound.cpp and progress_settling.cpp say when this is guaranteed, and after which time.
#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "properties/violation.h"
#include "raft/assert.h"
#include "raft/server.h"

namespace raft::properties {

struct ProgressSettings {
  trace::Link link = {};                  // every link, until the network changes
  Duration diskLatencyMax = Duration(0);  // the slowest write of any server
  bool disksQueue = false;  // writes wait for earlier ones, so no progress is guaranteed
  // The time without faults after which progress is due. 0: computed from the servers' settings,
  // the links and the disks, so that a correct cluster misses it once in 10^12 times.
  Duration bound = Duration(0);
};

// Reports a violation only where Raft guarantees progress. A majority of servers must run. All
// links between them must be up, without loss, and fast compared with their election timeouts.
// Their timeouts must be random, and their disks must not stall or fail. No other running server
// may be able to send to them. A cluster that never settles is found under weaker conditions.
class Progress final : public Checker {
 public:
  explicit Progress(const ProgressSettings& settings = {})
      : settings_(settings), slowestLink_(settings.link.latencyMax) {}

  // Checks the time up to `now`. Call it when the run ends.
  void finish(Time now) { judge(now); }
  // The time within which progress is due from now on, without further faults. Nothing if Raft does
  // not guarantee progress now. If the run ends earlier, missing progress is no violation.
  std::optional<Duration> bound() const;

  void started(Time, const Server&, bool again) override;
  void stepped(const trace::Step&) override;
  void intervened(Time, Duration effect) override;
  void crashed(Time, const Server&, bool losesDisk) override;
  void changed(Time, ServerId, const trace::WorldChange&) override;

  bool operator==(const Progress&) const = default;

 private:
  // What has happened to a server again and again since the last fault.
  struct Repeats {
    std::vector<Time> takeovers = {};  // its latest elections that transfers began in vain
    Term snapshotTerm = 0;             // of the leader that sent its last snapshot
    Index goal = 0;                    // the end of that leader's log when it arrived
    std::uint32_t snapshots = 0;       // in a row, without reaching the goal in between
  };
  struct Seen {
    bool runs = false;
    bool flawed = false;     // its disk stalls or fails
    std::int32_t drift = 0;  // of its clock, in parts of a million
    Settings settings = {};
    ServerSet together = {};           // the servers in its groups of the partition
    std::uint32_t writes = 0;          // in progress
    Configuration configuration = {};  // that it uses
    Index configurationIndex = 0;
    bool stands = false;     // Server::mayStand, if it could lead
    Position last = {};      // of its log
    Term leaderOf = 0;       // the term that it leads now; 0: none
    bool handsOver = false;  // to another server (thesis §3.10)
    Index commitIndex = 0;
    // Since when its commitIndex should have risen: a leader has uncommitted entries of its own
    // term, or a follower's leader has committed more. max: it need not rise.
    Time waiting = Time::max();
    std::uint64_t gap = 0;      // how many messages a leader may first need for a follower
    Position uncommitted = {};  // of a leader: the last entry to commit
    Position committed = {};    // of a leader: the last committed entry

    // A write is bad if it fails, or lasts for the write timeout or an election timeout.
    Time badAt = Time::max();  // when its oldest write becomes bad, by its own clock
    bool hadBadWrite = false;  // since it started
    Term takeover = 0;         // the last term in which a transfer made it a candidate
    bool failed = false;       // it has not led since then, or its disk ended its last leadership
    Repeats repeats = {};
    std::uint64_t firstGap = 0;  // `gap` of a follower when it began to wait
  };
  enum class Phase : std::uint8_t {
    Disturbed,  // until `calm`
    Idle,       // Raft guarantees nothing
    Waiting,    // for a leader in `core`, until `due`
    Led,        // `leader` leads and must keep its role
  };

  Seen& seen(ServerId server) { return const_cast<Seen&>(std::as_const(*this).seen(server)); }
  const Seen& seen(ServerId server) const {
    const Seen* its = servers_.data() + (server.value - 1);
    RAFT_ASSERT(its < std::to_address(servers_.end()), "a server starts before its first step");
    return *its;
  }
  trace::Link link(ServerId from, ServerId to) const;
  ServerSet running() const;
  ServerSet reaching(ServerId server, const ServerSet& running) const;
  bool connected(const ServerSet& servers) const;
  ServerSet wouldVote(ServerId candidate, const ServerSet& servers) const;
  bool mayGetToLead(ServerId candidate, const ServerSet& standing) const;
  bool canAgree(const ServerSet& servers) const;
  void noteConfiguration(const trace::Step& step);
  ServerSet connectedMajority() const;
  Duration slowest(const ServerSet& servers) const;
  bool timely(const ServerSet& servers) const;
  std::optional<Duration> boundFor(const ServerSet& servers) const;

  void networkChanged(const trace::WorldChange&);
  void disturbed(Time now);
  void beginCalm(Time now);
  void judge(Time now);
  void begin();
  void judgeLeader();
  void judgeCommit();
  Time dueOf(const Seen& known) const;
  void noteLeader(const trace::Step& step, Seen& known, bool moved);
  void noteFollower(Time now, ServerId follower, const Server* leader);
  void leadershipChanged(Time now, ServerId server, Term termBefore);
  void report(ServerId first, Violation violation);

  // progress_settling.cpp
  void noteWrites(const trace::Step& step, Seen& known);
  void noteTakeover(const trace::Step& step, Seen& known);
  bool keepsBacklog(ServerId leader, ServerId follower) const;
  void noteSnapshot(const trace::Step& step, Seen& known);
  void judgePreference(Time now, const Server& leader);
  bool couldTakeOver(ServerId heir, const Server& leader) const;

  ProgressSettings settings_;
  std::vector<Seen> servers_ = {};                                      // by id
  std::map<std::pair<ServerId, ServerId>, trace::Link> oddLinks_ = {};  // unlike settings_.link
  bool partitioned_ = false;
  Duration slowestLink_;  // the longest time that a message in flight may take
  Phase phase_ = Phase::Disturbed;
  Time calm_ = {};          // the time of the last disturbance
  Time due_ = Time::max();  // when progress is due
  ServerSet core_ = {};     // the connected majority
  Duration bound_ = {};     // how long it may take
  Duration round_ = {};     // the longest time of a request and its response
  ServerId leader_ = 0;
  bool followersWatched_ = false;  // whether their distance from the leader is known
  Time lastFault_ = {};
  Time idleSince_ = {};  // no log, leader or membership has changed since then
};

}  // namespace raft::properties
