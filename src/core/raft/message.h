// The RPCs of Figure 2: one struct per box, Request = Arguments, Response = Results.
//
// Each is a message in one direction. A response may be lost, duplicated or late, so it carries the
// fields by which its receiver recognises that, as in raft.tla.
#pragma once
#include <algorithm>
#include <cstdint>
#include <variant>

#include "raft/configuration.h"
#include "raft/log.h"
#include "raft/types.h"

namespace raft {

// Invoked by candidates to gather votes (§5.2).
struct RequestVote {
  struct Request {
    Term term;                        // candidate's term
    ServerId candidateId;             // candidate requesting vote
    Index lastLogIndex;               // index of candidate's last log entry (§5.4)
    Term lastLogTerm;                 // term of candidate's last log entry (§5.4)
    bool leadershipTransfer = false;  // Not in Figure 2: its leader told it to (thesis §4.2.3)
  };
  struct Response {
    Term term;                 // currentTerm, for candidate to update itself
    bool voteGranted = false;  // true means candidate received vote
    Term requestTerm = 0;      // Not in Figure 2: of the request, so that a stale response is known
  };
};

// Beyond Figure 2: the part of a follower's log that may match the leader's (§5.3). It ends with
// log[first … last], a run of entries of one term. If no entry may match: term 0, first 1, last 0.
struct ConflictHint {
  Term term = 0;
  Index first = 0;  // 0: there is no hint
  Index last = 0;
  bool given() const { return first != Index{0}; }
};

// Invoked by leader to replicate log entries (§5.3); also used as heartbeat (§5.2).
struct AppendEntries {
  struct Request {
    Term term;               // leader's term
    ServerId leaderId;       // so follower can redirect clients
    Index prevLogIndex;      // index of log entry immediately preceding new ones
    Term prevLogTerm;        // term of prevLogIndex entry
    Entries entries = {};    // log entries to store (empty for heartbeat)
    Index leaderCommit = 0;  // leader's commitIndex
    Round round = 0;         // Not in Figure 2: the response repeats it
  };
  struct Response {
    Term term;             // currentTerm, for leader to update itself
    bool success = false;  // true if follower contained entry matching prevLogIndex, prevLogTerm
    // The fields below are not in Figure 2. A refusal for an old term has none of them.
    Index prevLogIndex = 0;      // of the request, so that a stale refusal is known
    Index matchIndex = 0;        // last entry known to match, if success (raft.tla)
    Round round = 0;             // of the request
    std::uint32_t priority = 0;  // of the follower (transfer.cpp)
    bool writing = false;        // the follower's disk still writes, so it may hold back responses
    bool couldWin = false;       // a majority would vote for the follower
    ConflictHint hint = {};      // only in a refusal, with the setting conflictHints
    bool canLead = true;         // the follower's setting; from codec version 3 on
  };
};

// Beyond Figure 2.

// Invoked by leader to send chunks of a snapshot to a follower. Leaders always send chunks in order
// (Figure 13, §7).
struct InstallSnapshot {
  struct Request {
    Term term;                // leader's term
    ServerId leaderId;        // so follower can redirect clients
    Index lastIncludedIndex;  // the snapshot replaces all entries up through and including this
    Term lastIncludedTerm;    // term of lastIncludedIndex
    Configuration configuration = {};  // the latest as of lastIncludedIndex (thesis §5.1)
    std::uint64_t offset = 0;          // byte offset where chunk is positioned in the snapshot file
    Command data = {};                 // raw bytes of the snapshot chunk, starting at offset
    bool done = false;                 // true if this is the last chunk
    Round round = 0;                   // Not in Figure 13: as in AppendEntries
  };
  struct Response {
    Term term;  // currentTerm, for leader to update itself
    // The fields below are not in Figure 13. A refusal for an old term has none of them.
    // Of the request, so that a stale response is known:
    Index lastIncludedIndex = 0;
    std::uint64_t offset = 0;
    // How many bytes the follower has. The leader continues from there.
    std::uint64_t stored = 0;
    // The last entry known to match, once the follower has the snapshot. 0: not yet.
    Index matchIndex = 0;
    Round round = 0;      // of the request
    bool canLead = true;  // as in AppendEntries
  };
};

// Invoked by a server before an election, to learn whether it could win (thesis §9.6).
struct PreVote {
  struct Request {
    Term term;                        // the term of that election: its own plus one
    ServerId candidateId;             // the server that asks
    Index lastLogIndex;               // index of its last log entry
    Term lastLogTerm;                 // term of its last log entry
    bool leadershipTransfer = false;  // its leader told it to (thesis §4.2.3)
  };
  struct Response {
    Term term;                 // currentTerm, for the server that asked to update itself
    bool voteGranted = false;  // true means that it would receive the vote
    Term requestTerm = 0;      // of the request, to recognise a stale response
  };
};

// Invoked by leader to transfer its leadership (thesis §3.10).
struct TimeoutNow {
  struct Request {
    Term term;              // leader's term
    ServerId leaderId;      // leader that transfers leadership
    bool askFirst = false;  // only a pre-vote: the receiver reports whether it could win
  };
};

using Message =
    std::variant<RequestVote::Request, RequestVote::Response, AppendEntries::Request,
                 AppendEntries::Response, InstallSnapshot::Request, InstallSnapshot::Response,
                 PreVote::Request, PreVote::Response, TimeoutNow::Request>;

// Calls visit(rpc) with the RPC of the message, as std::visit does, and tests the two most frequent
// kinds first.
template <class Visit>
void visitMessage(const Message& message, const Visit& visit) {
  if (const auto* request = std::get_if<AppendEntries::Request>(&message)) return visit(*request);
  if (const auto* reply = std::get_if<AppendEntries::Response>(&message)) return visit(*reply);
  std::visit(visit, message);
}

struct Envelope {
  ServerId from;
  ServerId to;
  Message message;
};

// The sender's current term.
inline Term termOf(const Message& message) {
  if (const auto* ask = std::get_if<PreVote::Request>(&message)) {
    return std::max(ask->term, Term{1}) - 1;  // a forged one may say 0
  }
  return std::visit([](const auto& rpc) { return rpc.term; }, message);
}

}  // namespace raft
