#include "spec/raft.h"

#include <algorithm>
#include <iterator>

namespace raft::spec {

Raft::Raft(Server servers)
    : currentTerm(servers, 1),
      state(servers, Follower),
      votedFor(servers, Nil),
      log(servers),
      commitIndex(servers, 0),
      votesResponded(servers),
      votesGranted(servers),
      nextIndex(servers, Sequence<Index>(servers, 1)),
      matchIndex(servers, Sequence<Index>(servers, 0)),
      stable(servers),
      voters(servers),
      votersIndex(servers) {
  std::set<Server> all;
  for (Server i = 1; i <= servers; ++i) all.insert(i);
  std::ranges::fill(voters, Voters{all});
}

// Quorum. "The only important property is that every quorum overlaps with every other."
bool Raft::isQuorum(Server i, const std::set<Server>& servers) const {
  return std::ranges::all_of(voters[i], [&](const std::set<Server>& each) {
    const auto isIn = [&](Server k) { return servers.contains(k); };
    return static_cast<std::uint64_t>(std::ranges::count_if(each, isIn)) * 2 > each.size();
  });
}

void Raft::Send(const Message& m) { ++messages[m]; }

void Raft::Discard(const Message& m) {
  const auto found = messages.find(m);
  if (found != messages.end() && --found->second == 0) messages.erase(found);
}

void Raft::Reply(const Message& response, const Message& request) {
  Send(response);
  Discard(request);
}

// Define state transitions

// Server i restarts from stable storage.
// snapshots: what a snapshot stands for was committed when it was taken, and stays so.
Unmet Raft::Restart(Server i, Index snapshot) {
  if (snapshot > (allowed.snapshots ? commitIndex[i] : 0)) return "{i} had not committed so much";
  state[i] = Follower;
  votesResponded[i] = {};
  votesGranted[i] = {};
  std::ranges::fill(nextIndex[i], 1);
  std::ranges::fill(matchIndex[i], 0);
  commitIndex[i] = snapshot;
  return {};
}

// Server i times out and starts a new election.
Unmet Raft::Timeout(Server i) {
  if (state[i] == Leader) return "{i} leads already";
  state[i] = Candidate;
  currentTerm[i] = currentTerm[i] + 1;
  votedFor[i] = Nil;
  votesResponded[i] = {};
  votesGranted[i] = {};
  return {};
}

// Candidate i sends j a RequestVote request.
Unmet Raft::RequestVote(Server i, Server j) {
  if (state[i] != Candidate) return "{i} is no candidate";
  if (votesResponded[i].contains(j)) return "{j} has answered {i} in this election";
  Send({.mtype = RequestVoteRequest,
        .mterm = currentTerm[i],
        .msource = i,
        .mdest = j,
        .mlastLogTerm = LastTerm(log[i]),
        .mlastLogIndex = Len(log[i])});
  return {};
}

// Leader i sends j an AppendEntries request containing up to 1 entry.
// anyEntries: containing up to `most`, which counts as one request for each of them.
Unmet Raft::AppendEntries(Server i, Server j, Index most) {
  if (i == j) return "{i} sends to itself";
  if (state[i] != Leader) return "{i} does not lead";
  if (most != 1 && !allowed.anyEntries) return "{i} does not send 1 entry";
  const Index prevLogIndex = nextIndex[i][j] - 1;
  const Term prevLogTerm = prevLogIndex > 0 ? log[i][prevLogIndex].term : 0;
  const Index lastEntry = std::min(Len(log[i]), prevLogIndex + most);
  const auto at = [&](Index index) { return log[i].begin() + static_cast<std::ptrdiff_t>(index); };
  Send({.mtype = AppendEntriesRequest,
        .mterm = currentTerm[i],
        .msource = i,
        .mdest = j,
        .mprevLogIndex = prevLogIndex,
        .mprevLogTerm = prevLogTerm,
        .mentries = Log(at(prevLogIndex), at(lastEntry)),
        .mcommitIndex = std::min(commitIndex[i], lastEntry)});
  return {};
}

// Candidate i transitions to leader.
Unmet Raft::BecomeLeader(Server i) {
  if (state[i] != Candidate) return "{i} is no candidate";
  if (!isQuorum(i, votesGranted[i])) return "no majority has granted {i} its vote";
  state[i] = Leader;
  std::ranges::fill(nextIndex[i], Len(log[i]) + 1);
  std::ranges::fill(matchIndex[i], 0);
  return {};
}

// Leader i receives a client request to add v to the log.
Unmet Raft::ClientRequest(Server i, Value v) {
  if (state[i] != Leader) return "{i} does not lead";
  log[i].push_back({.term = currentTerm[i], .value = v});
  return {};
}

// The set of servers that agree up through index.
// lateWrites: i counts itself when its own disk has the entry, as the others do.
std::set<Server> Raft::Agree(Server i, Index index) const {
  std::set<Server> agree;
  if (!allowed.lateWrites || stable[i].lastIndex >= index) agree.insert(i);
  for (Server k = 1; k <= state.size(); ++k) {
    if (matchIndex[i][k] >= index) agree.insert(k);
  }
  return agree;
}

// Leader i advances its commitIndex.
// lateCommits: to `most` at the highest. The rest stays for a later step.
Unmet Raft::AdvanceCommitIndex(Server i, Index most) {
  if (state[i] != Leader) return "{i} does not lead";
  if (most < Len(log[i]) && !allowed.lateCommits) return "{i} commits less than it could";
  Index agreeIndex = std::min(Len(log[i]), most);  // Max(agreeIndexes); 0: there is none
  while (agreeIndex > 0 && !isQuorum(i, Agree(i, agreeIndex))) --agreeIndex;
  if (agreeIndex > 0 && log[i][agreeIndex].term == currentTerm[i]) set(commitIndex[i], agreeIndex);
  return {};
}

// Message handlers

// The first conjunct that keeps i from granting its vote.
Unmet Raft::grant(Server i, Server j, const Message& m) const {
  const bool logOk = m.mlastLogTerm > LastTerm(log[i]) ||
                     (m.mlastLogTerm == LastTerm(log[i]) && m.mlastLogIndex >= Len(log[i]));
  if (m.mterm != currentTerm[i]) return "{j} asks for another term than that of {i}";
  if (!logOk) return "the log of {i} is more up-to-date than that of {j}";
  if (votedFor[i] != Nil && votedFor[i] != j) return "{i} has voted for another server";
  return {};
}

// Server i receives a RequestVote request from server j with m.mterm <= currentTerm[i].
Unmet Raft::HandleRequestVoteRequest(Server i, Server j, const Message& m) {
  if (m.mterm > currentTerm[i]) return "{i} has not taken over the term of {j}";
  const bool granted = !grant(i, j, m);
  if (granted) votedFor[i] = j;
  Reply({.mtype = RequestVoteResponse,
         .mterm = currentTerm[i],
         .msource = i,
         .mdest = j,
         .mvoteGranted = granted},
        m);
  return {};
}

// Server i receives a RequestVote response from server j with m.mterm = currentTerm[i].
Unmet Raft::HandleRequestVoteResponse(Server i, Server j, const Message& m) {
  if (m.mterm != currentTerm[i]) return "{j} answers in another term than that of {i}";
  votesResponded[i].insert(j);
  if (m.mvoteGranted) votesGranted[i].insert(j);
  Discard(m);
  return {};
}

// Server i receives an AppendEntries request from server j with m.mterm <= currentTerm[i].
Unmet Raft::HandleAppendEntriesRequest(Server i, Server j, const Message& m) {
  if (m.mterm > currentTerm[i]) return "{i} has not taken over the term of {j}";
  if (m.mterm == currentTerm[i] && state[i] == Leader) return "{i} leads the term of {j}";
  const auto reply = [&](bool success, Index matchIndex) {
    Reply({.mtype = AppendEntriesResponse,
           .mterm = currentTerm[i],
           .msource = i,
           .mdest = j,
           .msuccess = success,
           .mmatchIndex = matchIndex},
          m);
  };
  const bool logOk = m.mprevLogIndex == 0 || (m.mprevLogIndex <= Len(log[i]) &&
                                              m.mprevLogTerm == log[i][m.mprevLogIndex].term);
  const Index index = m.mprevLogIndex + 1;
  if (m.mterm < currentTerm[i] || (state[i] == Follower && !logOk)) {  // reject request
    reply(false, 0);
  } else if (state[i] == Candidate) {  // return to follower state
    state[i] = Follower;
  } else if (m.mentries.empty() ||
             (Len(log[i]) >= index && log[i][index].term == m.mentries[1].term)) {
    // already done with request
    set(commitIndex[i], m.mcommitIndex);
    reply(true, m.mprevLogIndex + Len(m.mentries));
  } else if (Len(log[i]) >= index) {  // conflict: remove 1 entry
    log[i].pop_back();
  } else {  // no conflict: append entry
    log[i].push_back(m.mentries[1]);
  }
  return {};
}

// Server i receives an AppendEntries response from server j with m.mterm = currentTerm[i].
Unmet Raft::HandleAppendEntriesResponse(Server i, Server j, const Message& m) {
  if (m.mterm != currentTerm[i]) return "{j} answers in another term than that of {i}";
  if (m.msuccess) {
    nextIndex[i][j] = m.mmatchIndex + 1;
    set(matchIndex[i][j], m.mmatchIndex);
  } else {
    nextIndex[i][j] = std::max(nextIndex[i][j] - 1, Index{1});
  }
  Discard(m);
  return {};
}

// risingIndexes: what is committed, or matches the log of a leader, does so for the whole term.
void Raft::set(Index& variable, Index to) const {
  variable = allowed.risingIndexes ? std::max(variable, to) : to;
}

// Any RPC with a newer term causes the recipient to advance its term first.
Unmet Raft::UpdateTerm(Server i, Server /*j*/, const Message& m) {
  if (m.mterm <= currentTerm[i]) return "the term of {j} is no newer than that of {i}";
  currentTerm[i] = m.mterm;
  state[i] = Follower;
  votedFor[i] = Nil;
  return {};
}

// Responses with stale terms are ignored.
Unmet Raft::DropStaleResponse(Server i, Server /*j*/, const Message& m) {
  if (m.mterm >= currentTerm[i]) return "the response of {j} is not stale";
  Discard(m);
  return {};
}

// Receive a message. At most one of the actions is possible.
Unmet Raft::Receive(const Message& m) {
  const Server i = m.mdest, j = m.msource;
  if (!UpdateTerm(i, j, m)) return {};
  if (m.mtype == RequestVoteRequest) return HandleRequestVoteRequest(i, j, m);
  if (m.mtype == AppendEntriesRequest) return HandleAppendEntriesRequest(i, j, m);
  if (!DropStaleResponse(i, j, m)) return {};
  if (m.mtype == RequestVoteResponse) return HandleRequestVoteResponse(i, j, m);
  return HandleAppendEntriesResponse(i, j, m);
}

// Network state transitions

Unmet Raft::DuplicateMessage(const Message& m) { return Send(m), Unmet{}; }

Unmet Raft::DropMessage(const Message& m) { return Discard(m), Unmet{}; }

// Defines how the variables may transition.
std::vector<Raft> Next(const Raft& raft, const std::vector<Value>& values) {
  std::vector<Raft> next;
  const auto either = [&](auto action, const auto&... of) {
    Raft successor = raft;
    if (!(successor.*action)(of...)) next.push_back(std::move(successor));
  };
  for (Server i = 1; i <= raft.state.size(); ++i) {
    either(&Raft::Restart, i, 0);
    either(&Raft::Timeout, i);
    either(&Raft::BecomeLeader, i);
    either(&Raft::AdvanceCommitIndex, i, ~Index{0});
    for (Value v : values) either(&Raft::ClientRequest, i, v);
    for (Server j = 1; j <= raft.state.size(); ++j) {
      either(&Raft::RequestVote, i, j);
      either(&Raft::AppendEntries, i, j, 1);
    }
  }
  for (const auto& [m, count] : raft.messages) {
    either(&Raft::Receive, m);
    either(&Raft::DuplicateMessage, m);
    either(&Raft::DropMessage, m);
  }
  return next;
}

}  // namespace raft::spec
