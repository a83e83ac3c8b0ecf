// The server of Figure 2: its state under the paper's names, and its rules.
//
// Read this header beside the figure. Each box has a source: rules.cpp (Rules for Servers),
// request_vote.cpp and append_entries.cpp. Each call of beyond() is a hook for the extensions, and
// each member `beyond` holds their state (extensions.h). beyond().receive() finds the receiver of
// any RPC, the two of the figure included. out.tell() reports a fact (fact.h) and changes nothing.
// A response repeats a part of its request, because it may be late (message.h). A host uses
// raft::Server (server.h).
#pragma once
#include <memory>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "raft/assert.h"
#include "raft/configuration.h"
#include "raft/effects.h"
#include "raft/extensions.h"
#include "raft/log.h"
#include "raft/message.h"
#include "raft/random.h"
#include "raft/start.h"
#include "raft/types.h"

namespace raft {

// The state that a server has only in one role. It ends with the role.

struct Follower {
  std::optional<ServerId> leaderId = {};  // the leader of currentTerm, once heard from
  Time electionDeadline = {};             // when the election timeout elapses
  FollowerExtensions beyond = {};
};

struct Candidate {
  ServerSet votesResponded = {};  // the servers that answered in this election, itself included
  ServerSet votesGranted = {};    // … and of these, those that voted for it
  Time electionDeadline = {};
  Time retryDeadline = {};  // when to ask the others again (§5.1)
  CandidateExtensions beyond = {};
};

// A leader's state for each server. For the leader itself, matchIndex is its last durable entry.
struct Progress {
  Index nextIndex = 1;   // index of the next log entry to send to that server
  Index matchIndex = 0;  // index of highest log entry known to be replicated on server
  ProgressExtensions beyond = {};
};

struct Leader {
  std::vector<Progress> progress = {};  // nextIndex[], matchIndex[]: reinitialized after election
  Time heartbeatDeadline = {};
  LeaderExtensions beyond = {};

  // Requires a member of the leader's configuration, or the leader itself.
  Progress& of(ServerId server) { return const_cast<Progress&>(std::as_const(*this).of(server)); }
  const Progress& of(ServerId server) const {
    const Progress* its = progress.data() + (server.value - 1);
    RAFT_ASSERT(its < std::to_address(progress.end()), "a leader keeps track of that server");
    return *its;  // by address, since the size of a vector costs a division
  }
};

using Role = std::variant<Follower, Candidate, Leader>;

struct Figure2 {
  ServerId id;
  Configuration configuration;  // the members of the cluster; without §6, all are voters
  Settings settings = {};       // election timeouts and the heartbeat interval (start.h)
  Random random = {};           // election timeouts are drawn from it

  // Persistent state on all servers (updated on stable storage before responding to RPCs).
  // After each step, durability.cpp asks to write the changes, and lets responses wait for that.
  Term currentTerm = 0;                   // latest term server has seen
  std::optional<ServerId> votedFor = {};  // candidate that received vote in current term
  Log log = {};                           // log entries

  // Volatile state on all servers.
  Index commitIndex = 0;  // index of highest log entry known to be committed
  Index lastApplied = 0;  // index of highest log entry applied to state machine, by the host
  Role role = Follower{};

  template <class R>
  bool is() const {
    return std::holds_alternative<R>(role);
  }
  template <class R>
  R* as() {
    return std::get_if<R>(&role);
  }
  template <class R>
  const R* as() const {
    return std::get_if<R>(&role);
  }
  // Whether this server is leader of currentTerm. A newer term may already have another leader.
  bool isLeader() const { return is<Leader>(); }
  // The leader of currentTerm, as far as this server knows: itself or another one.
  std::optional<ServerId> leader() const;
  // Whether a candidate's log is at least as up-to-date as this server's (§5.4.1).
  bool isUpToDate(Index lastLogIndex, Term lastLogTerm) const;

 protected:
  // Rules for Servers.
  void on(const Timeout&, Time now, Effects& out);
  void on(const Propose&, Time now, Effects& out);
  void on(const Envelope&, Time now, Effects& out);
  bool electionTimeoutElapsed(Time now) const;  // requires a follower or candidate
  void becomeFollower(Term term, ServerId from, Time now, Effects& out);
  void becomeCandidate(Time now, Effects& out, CandidateExtensions more = {});
  void becomeLeader(Time now, Effects& out);
  void advanceCommitIndex(Index newMatchIndex, Effects& out);
  void setCommitIndex(Index n, Effects& out);
  Time electionDeadline(Time now, Effects& out);

  // RequestVote RPC.
  void receive(ServerId from, const RequestVote::Request&, Time now, Effects& out);
  void receive(ServerId from, const RequestVote::Response&, Time now, Effects& out);
  void sendRequestVotes(Effects& out) const;
  void countVotes(Time now, Effects& out);

  // AppendEntries RPC.
  void receive(ServerId from, const AppendEntries::Request&, Time now, Effects& out);
  void receive(ServerId from, const AppendEntries::Response&, Time now, Effects& out);
  void follow(ServerId leaderId, Time now, Effects& out);
  bool storeEntries(ServerId from, const AppendEntries::Request&, Effects& out);
  void reply(ServerId to, const AppendEntries::Request&, bool success, Index matchIndex,
             Effects& out);
  void noteMatch(ServerId from, Progress&, Index matchIndex, Effects& out);
  void noteMismatch(ServerId from, Progress&, const AppendEntries::Response&, Effects& out);
  static void continueFrom(Index next, Progress&);
  void broadcastAppendEntries(Time now, Effects& out);
  void sendHeartbeat(ServerId to, const Progress&, Effects& out);
  bool sendMissingEntries(ServerId to, Progress&, Effects& out);
  void sendEntries(ServerId to, Index first, Index last, Effects& out) const;

  template <class Rpc>
  void send(ServerId to, Rpc rpc, Effects& out) const {
    out.addSend(id, to, [&] { return std::move(rpc); });
  }

  struct BeyondFigure2& beyond();
  const BeyondFigure2& beyond() const;
};

}  // namespace raft
