// Rules for Servers (Figure 2).
//
// Roles change rarely, so the become…() functions are not inlined into each step.
#include <algorithm>

#include "raft/beyond_figure2.h"
#include "raft/quorum.h"
#include "raft/tell.h"

namespace raft {

std::optional<ServerId> Figure2::leader() const {
  if (is<Leader>()) return id;
  if (const Follower* follower = as<Follower>()) return follower->leaderId;
  return std::nullopt;
}

// All Servers: if RPC request or response contains term T > currentTerm: set currentTerm = T,
// convert to follower (§5.1).
void Figure2::on(const Envelope& envelope, Time now, Effects& out) {
  if (beyond().isAstray(envelope)) return out.tell(Ignored::Astray);
  const auto take = [&](const auto& rpc) {
    // Nearly all messages are of the current term, and a call of their own makes them faster.
    if (rpc.term == currentTerm) return beyond().receive(envelope.from, rpc, now, out);
    if (rpc.term > currentTerm) {
      if (beyond().isTooFar(rpc.term)) return out.tell(Ignored::FarTerm);
      if (!beyond().disregards(rpc, now)) becomeFollower(rpc.term, envelope.from, now, out);
    }
    beyond().receive(envelope.from, rpc, now, out);
  };
  visitMessage(envelope.message, take);
}

void Figure2::on(const Timeout&, Time now, Effects& out) {
  if (now < beyond().nextDeadline() || beyond().mustStepDown(now, out)) return;
  // Leaders: send heartbeats during idle periods to prevent election timeouts (§5.2). This leader
  // sends them in busy periods, too.
  if (is<Leader>()) {
    broadcastAppendEntries(now, out);
    return beyond().continueTransfer(now, out);
  }
  // Followers: if election timeout elapses without receiving AppendEntries RPC from current leader
  // or granting vote to candidate: convert to candidate (§5.2).
  // Candidates: if election timeout elapses: start new election (§5.2).
  if (electionTimeoutElapsed(now)) {
    out.tell([&] { return timedOut(*this); });
    if (beyond().beginsPreVote(now, out)) return;
    return becomeCandidate(now, out);
  }
  // Servers retry RPCs if they do not receive a response in a timely manner (§5.1).
  if (Candidate* candidate = as<Candidate>()) {
    candidate->retryDeadline = now + settings.heartbeatInterval;
    return sendRequestVotes(out);
  }
  beyond().repeatPreVotes(now, out);
}

bool Figure2::electionTimeoutElapsed(Time now) const {
  const Candidate* candidate = as<Candidate>();
  return now >= (candidate ? candidate->electionDeadline : as<Follower>()->electionDeadline);
}

// Leaders: if command received from client: append entry to local log, respond after entry applied
// to state machine (§5.3). The host responds when it finds the entry in Effects::apply. A proposal
// may have several commands. The leader counts its own entries once they are durable
// (durability.cpp).
void Figure2::on(const Propose& proposal, Time, Effects& out) {
  // If a client contacts a follower, the follower redirects it to the leader (§5.1).
  if (!is<Leader>()) {
    out.proposed = NotLeader{.leaderId = leader()};
    return;
  }
  if (beyond().refuses(proposal, out)) return;
  const Index first = log.lastIndex() + 1;
  out.proposed = Accepted{.index = first, .term = currentTerm};
  beyond().noteProposal(first, proposal);
  for (const Command& command : proposal.commands) log.append({currentTerm, command});
  out.tell([&] { return appended(*this, first, Source::Client); });
  for (ServerId peer : configuration.members()) {
    if (peer != id) sendMissingEntries(peer, as<Leader>()->of(peer), out);
  }
}

[[gnu::noinline]] void Figure2::becomeFollower(Term term, ServerId from, Time now, Effects& out) {
  RAFT_ASSERT(term > currentTerm, "a newer term makes a follower");
  out.tell(TermAdopted{.termBefore = currentTerm, .from = from});
  if (!is<Follower>()) {
    out.tell(BecameFollower{.was = roleOf(*this), .newerTerm = true, .from = from});
  }
  currentTerm = term;
  votedFor.reset();
  beyond().leaveTerm(out);
  // The election timer continues: only a heartbeat or a granted vote resets it. A leader has none,
  // so it sets one.
  if (Follower* follower = as<Follower>()) {
    follower->leaderId.reset();
  } else {
    const Candidate* candidate = as<Candidate>();
    const Time deadline = candidate ? candidate->electionDeadline : electionDeadline(now, out);
    role = Follower{.electionDeadline = deadline};
  }
}

// Candidates: on conversion to candidate, start election: increment currentTerm, vote for self,
// reset election timer, send RequestVote RPCs to all other servers (§5.2). The candidate counts its
// own vote once that is durable (durability.cpp). A leadership transfer sets `more`.
[[gnu::noinline]] void Figure2::becomeCandidate(Time now, Effects& out, CandidateExtensions more) {
  RAFT_ASSERT(!is<Leader>(), "a leader starts no election");
  if (!beyond().mayStand()) return beyond().standAside(now, out);
  out.tell([&] { return candidacy(*this, more); });
  ++currentTerm;
  beyond().drawTerm();
  votedFor = id;
  beyond().leaveTerm(out);
  role = Candidate{.votesResponded = {id},
                   .votesGranted = {id},
                   .electionDeadline = electionDeadline(now, out),
                   .retryDeadline = now + settings.heartbeatInterval,
                   .beyond = more};
  sendRequestVotes(out);
}

// Leaders: upon election: send initial empty AppendEntries RPCs (heartbeat) to each server; repeat
// during idle periods to prevent election timeouts (§5.2).
[[gnu::noinline]] void Figure2::becomeLeader(Time now, Effects& out) {
  RAFT_ASSERT(is<Candidate>(), "only a candidate is elected");
  out.tell([&] { return elected(*this); });
  // nextIndex[]: initialized to leader last log index + 1. matchIndex[]: initialized to 0.
  const ServerId last = std::max(configuration.members().last(), id);  // it may be no member (§6)
  const Progress unknown{.nextIndex = log.lastIndex() + 1};
  role = Leader{.progress = std::vector<Progress>(last.value, unknown)};
  beyond().beginLeading(now, out);  // may append a no-op (§8), which the first RPCs then carry
  broadcastAppendEntries(now, out);
}

// Leaders: if there exists an N such that N > commitIndex, a majority of matchIndex[i] >= N, and
// log[N].term == currentTerm: set commitIndex = N (§5.3, §5.4).
void Figure2::advanceCommitIndex(Index newMatchIndex, Effects& out) {
  if (newMatchIndex <= commitIndex) return;  // it cannot bring a new N
  const Progress* const progress = as<Leader>()->progress.data();
  const auto matchIndex = [&](ServerId i) { return progress[i.value - 1].matchIndex; };
  // The highest such N decides, because terms never fall along a log.
  const Index n = majorityIndex(configuration, matchIndex);
  if (n <= commitIndex) return;
  if (log.term(n) != currentTerm) return out.tell([&] { return heldBack(*this, n); });
  setCommitIndex(n, out);
}

// All Servers: if commitIndex > lastApplied: increment lastApplied, apply log[lastApplied] to state
// machine (§5.3).
void Figure2::setCommitIndex(Index n, Effects& out) {
  out.tell([&] { return commitAdvanced(*this, n); });
  commitIndex = n;
  // The host applies all entries that one step commits together.
  const Index first = out.apply.entries.empty() ? lastApplied + 1 : out.apply.first;
  out.apply = {.first = first, .entries = log.between(first, n)};
  lastApplied = n;
  beyond().noteApplied(out);
}

// Election timeouts are chosen randomly from a fixed interval, so that split votes are rare and are
// resolved quickly (§5.2).
Time Figure2::electionDeadline(Time now, Effects& out) {
  const Duration timeout = random.between(settings.electionTimeoutMin, settings.electionTimeoutMax);
  out.tell([&] { return ElectionTimerSet{.deadline = now + timeout}; });
  return now + timeout;
}

}  // namespace raft
