// The state of the extensions. Each struct of figure2.h has a member `beyond` with its part, and a
// server inherits the struct Extensions. Each extension has its functions in a source of its own.
#pragma once
#include <cstdint>
#include <optional>
#include <vector>

#include "raft/configuration.h"
#include "raft/log.h"
#include "raft/rare.h"
#include "raft/server_set.h"
#include "raft/snapshot.h"
#include "raft/types.h"

namespace raft {

// The state of a pre-vote: a server asks whether it could win an election (thesis §9.6).
struct Canvass {
  ServerSet responded = {};         // the servers that answered, itself included
  ServerSet granted = {};           // … and of these, those that would vote for it
  Time retryDeadline = {};          // when to ask the others again
  bool leadershipTransfer = false;  // for its leader: it starts no election (transfer.cpp)
};
struct FollowerExtensions {
  Time withholdVotesUntil = {};  // it refuses its vote until then, because it heard from its leader
  Rare<Canvass> canvass = {};
};

struct CandidateExtensions {
  bool leadershipTransfer = false;  // its leader told it to start the election (transfer.cpp)
};

// The unacknowledged messages with entries from a leader to a peer.
struct Window {
  struct InFlight {
    Index last;               // the last entry of the message
    std::uint64_t bytes = 0;  // of its entries, if the setting maxBytesInFlight bounds them
  };
  std::vector<InFlight> messages = {};  // in order
  std::uint64_t bytes = 0;              // the sum of theirs
};
struct ProgressExtensions {
  // Answers of the peer (read_index.cpp, leadership.cpp).
  Round since = 0;    // answers to earlier rounds do not count
  Round round = 0;    // the latest round that it answered
  Time heardAt = {};  // with checkQuorum: the time of its last answer, or of the election

  // How entries are sent to it (flow.cpp).
  Round sent = 0;        // of the last entries or chunk: lost if a later round is answered first
  bool waiting = false;  // the leader sends no entries until those in flight are answered or lost
  std::uint32_t unanswered = 0;  // heartbeats since the last answer, while entries are in flight
  // Set while the leader pipelines: the logs match up to matchIndex, and the entries from there to
  // nextIndex are in flight. Otherwise the leader sends one message at a time.
  Rare<Window> window = {};

  bool canLead = true;  // its setting, as its last answer named it (can_lead.cpp)
  Index announced = 0;  // with announceCommits: the commitIndex that it was last told (flow.cpp)

  bool isUnderWay() const { return waiting || (window && !window->messages.empty()); }
};

// The reads that a leader has taken and cannot answer yet, and its lease (read_index.cpp).
struct Reads {
  Round round = 0;            // a majority must answer this round …
  ReadId asked = 0;           // … to confirm the reads up to here; 0: none waits
  Round leaseRound = 0;       // once a majority has answered this round (0: there is none) …
  Time leaseRoundBegan = {};  // … the lease is counted from here
  std::optional<Time> leaseFrom = {};
};
// A leader transfers its leadership (transfer.cpp).
struct Transfer {
  ServerId to;
  Time deadline = {};  // if `to` does not lead by then, the leader aborts the transfer
  bool told = false;   // the leader has sent TimeoutNow since the last heartbeat
};
// A membership change that waits until new voters have caught up (membership.cpp).
struct CatchUp {
  struct Newcomer {
    ServerId id;
    Time heardAt;  // when it last acknowledged something new: an entry, or a part of a snapshot
    Index matchIndex = 0;
    std::uint64_t snapshotBytes = 0;
  };
  Configuration target;  // the last configuration of the change
  std::vector<Newcomer> newcomers;
  Index goal;  // a round ends when all of them have the entries up to here
  Time roundBegan;
  std::uint32_t round = 1;
};
// Entries that a snapshot has replaced, and that a follower still needs (backlog.cpp).
struct Backlog {
  Log log = {};             // ends where the server's log begins
  std::uint64_t bytes = 0;  // as the setting maxBacklogBytes counts them
};
struct LeaderExtensions {
  Round round = 0;  // of the AppendEntries that it sends
  Reads reads = {};
  std::vector<SnapshotTransfer> transfers = {};  // the snapshots that it sends (§7)
  std::optional<Transfer> transfer = {};
  bool mayBeReplaced = false;  // it has sent a TimeoutNow, which makes voters ignore its lease
  Time yieldNotBefore = {};    // when it may transfer for priority again, after a failure
  Time askNotBefore = {};      // when it may ask the servers of higher priority again
  bool changing = false;       // a membership change is in progress (membership.cpp)
  bool changeAsked = false;    // its host asked for that change, and waits for the outcome
  Rare<CatchUp> catchUp = {};

  // The bytes of log[after + 1 … last], as last counted (flow.cpp).
  struct Counted {
    Index after = 0;
    Index last = 0;
    std::uint64_t bytes = 0;
  };
  Counted uncommitted = {};

  ServerSet asked = {};  // whether they could win, until askNotBefore (priority.cpp)
  std::optional<ServerId> givenUp = {};  // the target of the last transfer that failed
  ServerSet catchingUp = {};             // the followers for which it keeps a backlog
  Rare<Backlog> backlog = {};
};

struct Extensions {
  // Writes that this server asked for and that are not durable yet (durability.cpp).
  struct Writing {
    WriteId id = 0;
    Index lastIndex = 0;    // the log is durable up to here once `id` is
    Time asked = {};        // when this server asked for it
    bool snapshot = false;  // whether it brings a new one
    bool promise = false;   // whether it brings a new term or vote
  };
  WriteId lastWrite = 0;              // the last write that it asked for
  std::vector<Writing> writing = {};  // in order
  Index durableIndex = 0;             // the log is durable up to here

  // The configuration (membership.cpp).
  Index configurationIndex = 0;          // the entry that holds it; 0: it is baseConfiguration
  Configuration baseConfiguration = {};  // in force before the first entry of the log

  // Snapshots (install_snapshot.cpp).
  Snapshot snapshot = {};                // replaces the log up to log.baseIndex()
  Rare<PartialSnapshot> receiving = {};  // from the leader of currentTerm
  Index compactionAsked = 0;             // lastApplied when a snapshot was last asked for

  // Reads (read_index.cpp).
  ReadId lastRead = 0;    // the last that this server has accepted, as leader of any term
  ReadId readsEnded = 0;  // the host knows that reads up to here may be answered, or are lost

  // How the server follows the host's clock (clock.cpp).
  struct Clock {
    Time latest = {};       // of the last step
    Duration setBack = {};  // how far it went back, in all
    // `latest` has no effect unless the clock goes back.
    bool operator==(const Clock& other) const { return setBack == other.setBack; }
  };
  Clock clock = {};

  // Commands log[first … last] of `term` that this server accepted as leader and whose outcome it
  // has not reported yet (fate.cpp).
  struct Pending {
    Term term;
    Index first;
    Index last;
    bool unknown = false;  // the host was told that the outcome is unknown
  };
  std::vector<Pending> pending = {};

  // Whether reads, leases, outcomes or a membership change need work after a step (goOn()).
  bool busy = false;

  // Without the setting canLead (can_lead.cpp): 1 once it has refused a candidate for its log,
  // and one more for each election timeout since then. 0 when it knows a leader.
  std::uint32_t inTheWay = 0;

  // When it may claim leadership by its priority (priority.cpp).
  struct Preference {
    Time from = {};
    std::uint32_t setbacks = 0;  // the elections that it has cost the cluster lately
  };
  Preference preference = {};
};

}  // namespace raft
