// The safety properties of Figure 3, checked over a whole run.
//
// This observer is cheap enough for every run: a step without changes costs a few comparisons, and
// an appended entry one hash. For a log that begins with a snapshot, it assumes the entries that it
// has seen before that index, and checks that all snapshots of one index are equal.
#pragma once
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "properties/entry_table.h"
#include "properties/violation.h"
#include "raft/assert.h"
#include "raft/server.h"

namespace raft::properties {

// The first logs on the servers' disks must meet the properties, too.
class Safety final : public Checker {
 public:
  void started(Time, const Server&, bool again) override;
  void stepped(const trace::Step&) override;
  void crashed(Time, const Server&, bool losesDisk) override;

  bool operator==(const Safety&) const = default;

 private:
  // The state that a server may find on its disk when it restarts.
  struct Durable {
    WriteId id;
    Term currentTerm;
    std::optional<ServerId> votedFor;
    Position last;  // the end of its log
    Chain chain;
    Index from = 0;  // the first entry of the write, of which a crash may leave a part
  };
  // The state of a server after its latest step.
  struct Seen {
    std::vector<Chain> log = {Chain{0}};  // the chain at each index, from that of the empty log on
    Term lastTerm = 0;
    Log logAtCrash = {};
    Term leaderOf = 0;  // the last term in which it was elected since it started
    Index base = 0;     // a snapshot replaces its log up to here
    Index commitIndex = 0;
    Index lastApplied = 0;
    Chain applied = 0;                // the chain of all entries applied since it started
    Durable durable = {};             // after the last Written
    std::vector<Durable> asked = {};  // after each later write, in order
    struct Vote {
      Term term = 0;
      ServerId candidate = 0;
      Time since = {};
    };
    Vote vote = {};  // its latest since it started

    Index lastIndex() const { return log.size() - 1; }
  };
  struct Leadership {
    Term term;
    ServerId server;
    Time since;
    Position last;  // the end of its log when it was elected
  };
  // Equal states are equal bytes, so any two snapshots of one index must be equal.
  struct KnownSnapshot {
    Chain state;  // the chain of its bytes
    Time since;
    ServerId server;
  };
  // A committed entry, and the earliest known term in which it was committed.
  struct Commit {
    Chain chain;
    Term term;  // never falls with the index, because a commit includes all earlier entries
    Time since;
    ServerId server;  // the first that committed it
  };

  Seen& seen(ServerId server) {
    Seen* its = servers_.data() + (server.value - 1);
    RAFT_ASSERT(its < std::to_address(servers_.end()), "a server starts before its first step");
    return *its;
  }
  Durable durableOf(const Server& server, const Seen& seen) const;

  void checkSnapshot(Time, const Server&, Seen&);
  void checkRestoredState(Time, const Server&, Seen&);
  void checkLog(Time, const Server&, Seen&, Index from);
  void checkVote(Time, const Server&, Seen&);
  void checkElected(Time, const Server&, Seen&);
  void checkHasCommitted(Time, const Leadership&, Index committed);
  void checkApplied(Time, const Server&, Seen&, const Apply&);
  void checkCommitted(Time, const Server&, Seen&);
  void checkRestored(Time, const Server&, const Seen&, const Durable& found);
  bool isPartOf(const Durable& write, const Durable& found) const;
  void checkCarried(Time, const Server&, Index first, const Entries&);

  // `verb` is what the server does with the entries: "applies" or "commits".
  void decide(Time, const Server&, Index first, Index last, const Chain* chains, const char* verb);
  void differentDecision(Time, const Server&, Index first, Index last, const Chain* chains,
                         const char* verb);
  void differentLogs(Time, const Server&, Index, Term termBefore, const EntryTable::Known& first);

  std::vector<Seen> servers_ = {};  // by id
  EntryTable entries_ = {};
  std::map<Term, Leadership> leaders_ = {};
  std::vector<Commit> commits_ = {};               // by index, from 1
  std::map<Index, KnownSnapshot> snapshots_ = {};  // by their last included index
};

}  // namespace raft::properties
