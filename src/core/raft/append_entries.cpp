// AppendEntries RPC (Figure 2, §5.2, §5.3).
#include <algorithm>

#include "raft/beyond_figure2.h"
#include "raft/tell.h"

namespace raft {

// Receiver implementation.
void Figure2::receive(ServerId from, const AppendEntries::Request& m, Time now, Effects& out) {
  // 1. Reply false if term < currentTerm (§5.1).
  if (m.term < currentTerm) return send(from, AppendEntries::Response{.term = currentTerm}, out);

  if (!beyond().isFromLeader(from, m.leaderId, out)) return;
  // Candidates: if AppendEntries RPC received from new leader: convert to follower (§5.2).
  follow(m.leaderId, now, out);
  if (beyond().refusesHistory(from, m, out)) return;

  // 2. Reply false if log doesn't contain an entry at prevLogIndex whose term matches prevLogTerm
  //    (§5.3).
  if (!log.matches(m.prevLogIndex, m.prevLogTerm)) {
    reply(from, m, false, 0, out);
    return beyond().addHint(m, out);
  }

  if (!storeEntries(from, m, out)) return;

  // 5. If leaderCommit > commitIndex, set commitIndex = min(leaderCommit, index of last new entry).
  //    The log may be longer: its later entries may conflict with the leader's.
  const Index lastNew = m.prevLogIndex + m.entries.size();
  const Index known = std::min(m.leaderCommit, lastNew);
  if (known > commitIndex) setCommitIndex(known, out);
  reply(from, m, true, lastNew, out);
}

void Figure2::follow(ServerId leaderId, Time now, Effects& out) {
  if (leader() != leaderId) {
    tellLeader(*this, leaderId, out);
    if (!is<Follower>()) role = Follower{};
    as<Follower>()->leaderId = leaderId;
  }
  Follower& follower = *as<Follower>();
  follower.electionDeadline = electionDeadline(now, out);
  beyond().heardLeader(follower, now);
}

// Returns false, and stores nothing, if no leader of this cluster can have sent these entries.
bool Figure2::storeEntries(ServerId from, const AppendEntries::Request& m, Effects& out) {
  const Entry* fresh = m.entries.begin();
  Index index = m.prevLogIndex;  // the logs match up to here
  while (fresh != m.entries.end() && log.matches(index + 1, fresh->term)) ++fresh, ++index;
  if (fresh == m.entries.end()) return true;
  const NewEntries kind = beyond().inspect(from, m, fresh, index, out);
  if (kind == NewEntries::Refused) return false;

  // 3. If an existing entry conflicts with a new one (same index but different terms), delete the
  //    existing entry and all that follow it (§5.3).
  if (index < log.lastIndex()) {
    out.tell(
        EntriesTruncated{index + 1, log.lastIndex(), log.term(index + 1), fresh->term, m.leaderId});
    log.truncateFrom(index + 1);
  }

  // 4. Append any new entries not already in the log.
  log.append(fresh, m.entries.end());
  out.tell([&] { return appended(*this, index + 1, Source::Leader, m.leaderId); });
  beyond().noteStored(kind, index, out);
  return true;
}

// Followers: respond to RPCs from candidates and leaders (§5.2).
void Figure2::reply(ServerId to, const AppendEntries::Request& m, bool success, Index matchIndex,
                    Effects& out) {
  out.addSend(id, to, [&] {
    return AppendEntries::Response{.term = currentTerm,
                                   .success = success,
                                   .prevLogIndex = m.prevLogIndex,
                                   .matchIndex = matchIndex};
  });
  beyond().extendResponseTo(m, out);
}

void Figure2::receive(ServerId from, const AppendEntries::Response& m, Time now, Effects& out) {
  Leader* const leader = as<Leader>();
  if (!leader || m.term != currentTerm) return out.tell(Ignored::LeadershipOver);
  Progress* const progress = beyond().heardFrom(from, *leader, m.round, now, out);
  if (!progress) return;  // the response does not count
  progress->beyond.canLead = m.canLead;

  if (m.success) {
    noteMatch(from, *progress, m.matchIndex, out);
  } else {
    noteMismatch(from, *progress, m, out);
  }
  beyond().noticeLoss(from, *progress, m, out);
  // Leaders: retry AppendEntries RPCs indefinitely until all followers eventually store all log
  // entries (§5.3).
  sendMissingEntries(from, *progress, out);
  beyond().considerTransfer(from, m, now, out);
}

// Leaders: if successful: update nextIndex and matchIndex for follower (§5.3). A late response
// lowers neither, and only a forged one acknowledges more than the log has.
void Figure2::noteMatch(ServerId from, Progress& progress, Index matchIndex, Effects& out) {
  if (matchIndex > log.lastIndex()) return out.tell(Ignored::BeyondLog);
  const bool raised = matchIndex > progress.matchIndex;
  if (raised) {
    out.tell(
        MatchIndexRaised{.follower = from, .before = progress.matchIndex, .after = matchIndex});
    progress.matchIndex = matchIndex;
    if (matchIndex >= progress.nextIndex) continueFrom(matchIndex + 1, progress);
  }
  beyond().noteSuccess(from, progress, out);
  if (raised) advanceCommitIndex(matchIndex, out);
}

// Leaders: if AppendEntries fails because of log inconsistency: decrement nextIndex and retry
// (§5.3). Only a refusal of the current nextIndex counts, and entries that match stay matched.
void Figure2::noteMismatch(ServerId from, Progress& progress, const AppendEntries::Response& m,
                           Effects& out) {
  if (beyond().endPipelining(from, progress, m, out)) return;
  const bool stale = m.prevLogIndex != progress.nextIndex - 1;
  if (stale || progress.nextIndex <= progress.matchIndex + 1) return out.tell(Ignored::Late);
  Index next = progress.nextIndex - 1;
  beyond().skipConflicts(progress, m, next);
  out.tell(NextIndexLowered{.follower = from, .before = progress.nextIndex, .after = next});
  continueFrom(next, progress);
}

// The response has arrived, so the leader may send that follower entries again.
void Figure2::continueFrom(Index next, Progress& progress) {
  progress.nextIndex = next;
  progress.beyond.waiting = false;
}

void Figure2::broadcastAppendEntries(Time now, Effects& out) {
  as<Leader>()->heartbeatDeadline = now + settings.heartbeatInterval;
  beyond().beginHeartbeats(now);
  for (ServerId peer : configuration.members()) {
    if (peer == id) continue;
    Progress& progress = as<Leader>()->of(peer);
    beyond().noteSilence(peer, progress, out);
    if (!sendMissingEntries(peer, progress, out)) sendHeartbeat(peer, progress, out);
  }
}

void Figure2::sendHeartbeat(ServerId to, const Progress& progress, Effects& out) {
  const Index next = beyond().nextAtHeartbeat(progress);
  sendEntries(to, next, next - 1, out);
}

// Leaders: if last log index >= nextIndex for a follower: send AppendEntries RPC with log entries
// starting at nextIndex (§5.3). By default, the leader waits for the response before it sends that
// follower more entries. The hooks noticeLoss() and noteSilence() end the wait for a lost one.
// Returns false if there is nothing to send, or not yet.
bool Figure2::sendMissingEntries(ServerId to, Progress& progress, Effects& out) {
  if (progress.beyond.waiting || log.lastIndex() < progress.nextIndex) return false;
  if (beyond().sendsOtherwise(to, progress, out)) return true;
  progress.beyond.waiting = true;
  sendEntries(to, progress.nextIndex, beyond().lastToSend(progress), out);
  return true;
}

// Sends log[first … last], or a heartbeat if first > last.
void Figure2::sendEntries(ServerId to, Index first, Index last, Effects& out) const {
  const Index prevLogIndex = first - 1;
  out.addSend(id, to, [&] {
    AppendEntries::Request request{.term = currentTerm,
                                   .leaderId = id,
                                   .prevLogIndex = prevLogIndex,
                                   .prevLogTerm = log.term(prevLogIndex),
                                   .entries = log.between(first, last),
                                   .leaderCommit = commitIndex};
    beyond().extend(request);
    return request;
  });
}

}  // namespace raft
