// raft.tla, executable: a port of Diego Ongaro's TLA+ specification of Raft, to be read beside it
// (https://github.com/ongardie/raft.tla; copyright 2014 Diego Ongaro, licensed under the Creative
// Commons Attribution 4.0 International License).
//
// A Raft is one state: its members are the variables of the specification, and each action is a
// function of the same name. Variables that only a proof needs (elections, allLogs, voterLog, mlog)
// are left out. Next() returns all successors of a state, for exhaustive exploration.
//
// Implementations do more than raft.tla describes. Each generalisation is named where it widens a
// guard in raft.cpp, with the reason why the properties of Figure 3 of the paper still follow.
#pragma once
#include <compare>
#include <cstdint>
#include <map>
#include <set>
#include <vector>

namespace raft::spec {

using Server = std::uint32_t;  // 1, 2, 3 …
constexpr Server Nil = 0;
using Term = std::uint64_t;
using Index = std::uint64_t;
using Value = std::uint64_t;

enum State : std::uint8_t { Follower, Candidate, Leader };

// As in TLA+, the first element of a sequence is [1]. A function of the servers is one as well.
template <class T>
struct Sequence : std::vector<T> {
  using std::vector<T>::vector;
  T& operator[](std::uint64_t i) { return this->begin()[static_cast<std::ptrdiff_t>(i - 1)]; }
  const T& operator[](std::uint64_t i) const {
    return this->begin()[static_cast<std::ptrdiff_t>(i - 1)];
  }
};

struct Entry {
  Term term;
  Value value;
  auto operator<=>(const Entry&) const = default;
};
using Log = Sequence<Entry>;
inline Index Len(const Log& log) { return log.size(); }
inline Term LastTerm(const Log& log) { return log.empty() ? 0 : log.back().term; }

enum MessageType : std::uint8_t {
  RequestVoteRequest,
  RequestVoteResponse,
  AppendEntriesRequest,
  AppendEntriesResponse,
};
struct Message {
  MessageType mtype;
  Term mterm;
  Server msource;
  Server mdest;
  // RequestVoteRequest
  Term mlastLogTerm = 0;
  Index mlastLogIndex = 0;
  // RequestVoteResponse
  bool mvoteGranted = false;
  // AppendEntriesRequest
  Index mprevLogIndex = 0;
  Term mprevLogTerm = 0;
  Log mentries = {};
  Index mcommitIndex = 0;
  // AppendEntriesResponse
  bool msuccess = false;
  Index mmatchIndex = 0;
  auto operator<=>(const Message&) const = default;
};

// The result of an action. Null: the action happened. Otherwise nothing changed, and this is the
// first false conjunct of its guard, as a sentence about {i} and {j}.
using Unmet = const char*;

// Each can be allowed separately. Without any, a Raft does exactly what raft.tla does.
struct Generalisations {
  bool anyEntries = false;     // a request carries any run of the leader's log
  bool risingIndexes = false;  // a late message does not lower commitIndex or matchIndex
  bool lateCommits = false;    // a leader commits less than it could
  bool lateWrites = false;     // a write takes time, and a crash may prevent it
  bool snapshots = false;      // a restarted server knows that its snapshot is committed
  bool refusedVotes = false;   // a server may refuse its vote for other reasons
  bool stepDown = false;       // a candidate or leader steps down within its term
  bool newVoters = false;      // the set of voters changes
  auto operator<=>(const Generalisations&) const = default;
};
using Voters = std::vector<std::set<Server>>;  // a majority of each set decides: joint consensus

struct Raft {
  explicit Raft(Server servers);  // Init

  std::map<Message, std::uint32_t> messages = {};  // a bag: the number of copies of each

  Sequence<Term> currentTerm;
  Sequence<State> state;
  Sequence<Server> votedFor;

  Sequence<Log> log;
  Sequence<Index> commitIndex;

  Sequence<std::set<Server>> votesResponded;
  Sequence<std::set<Server>> votesGranted;

  Sequence<Sequence<Index>> nextIndex;
  Sequence<Sequence<Index>> matchIndex;

  Unmet Restart(Server i, Index snapshot = 0);
  Unmet Timeout(Server i);
  Unmet RequestVote(Server i, Server j);
  Unmet AppendEntries(Server i, Server j, Index most = 1);
  Unmet BecomeLeader(Server i);
  Unmet ClientRequest(Server i, Value v);
  Unmet AdvanceCommitIndex(Server i, Index most = ~Index{0});

  // i = recipient, j = sender, m = message
  Unmet HandleRequestVoteRequest(Server i, Server j, const Message& m);
  Unmet HandleRequestVoteResponse(Server i, Server j, const Message& m);
  Unmet HandleAppendEntriesRequest(Server i, Server j, const Message& m);
  Unmet HandleAppendEntriesResponse(Server i, Server j, const Message& m);
  Unmet UpdateTerm(Server i, Server j, const Message& m);
  Unmet DropStaleResponse(Server i, Server j, const Message& m);
  Unmet Receive(const Message& m);

  Unmet DuplicateMessage(const Message& m);
  Unmet DropMessage(const Message& m);

  bool isQuorum(Server i, const std::set<Server>& servers) const;
  std::set<Server> Agree(Server i, Index index) const;
  Unmet grant(Server i, Server j, const Message& m) const;

  // Beyond raft.tla.
  Generalisations allowed = {};
  struct Stable {  // the variables on i's disk
    Term currentTerm;
    Server votedFor;
    Index lastIndex;
    auto operator<=>(const Stable&) const = default;
  };
  Sequence<Stable> stable;
  Sequence<Voters> voters;      // those of the latest configuration in log[i] …
  Sequence<Index> votersIndex;  // … and its index

  auto operator<=>(const Raft&) const = default;

 private:
  void set(Index& variable, Index to) const;
  void Send(const Message& m);
  void Discard(const Message& m);
  void Reply(const Message& response, const Message& request);
};

// All states after one action, with repetitions. `values` are the possible requests of clients.
std::vector<Raft> Next(const Raft& raft, const std::vector<Value>& values);

}  // namespace raft::spec
