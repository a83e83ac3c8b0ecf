// A server's received and sent messages, as messages of raft.tla.
#include <algorithm>

#include "properties/conformance.h"

namespace raft::properties {

namespace {

// The first answer of this kind to that server, or null.
template <class Rpc>
const Rpc* answerTo(ServerId server, const Effects& effects) {
  for (const Send& send : effects.send) {
    if (send.envelope.to != server) continue;
    if (const Rpc* answer = std::get_if<Rpc>(&send.envelope.message)) return answer;
  }
  return nullptr;
}

}  // namespace

// UpdateTerm, by any RPC. A server that does not adopt the term drops the message.
void Conformance::hearTerm(const trace::Step& step, ServerId from, Term term) {
  if (step.after.currentTerm < term) return;
  raft_.UpdateTerm(i_, from.value, {spec::AppendEntriesResponse, term.value, from.value, i_});
}

void Conformance::receive(const trace::Step& step, ServerId from, const RequestVote::Request& m) {
  const spec::Server j = from.value;
  spec::Message request = messageFrom(from, spec::RequestVoteRequest, m.term);
  request.mlastLogTerm = m.lastLogTerm.value;
  request.mlastLogIndex = m.lastLogIndex.value;
  hearTerm(step, from, m.term);
  const auto* answer = answerTo<RequestVote::Response>(from, step.effects);
  if (!answer) return;
  const spec::Unmet refusal = raft_.grant(i_, j, request);
  const bool refuses = !answer->voteGranted && (!refusal || raft_.currentTerm[i_] < m.term.value);
  const spec::Unmet unmet =
      refuses ? raft_.RefuseVote(i_, j, request) : raft_.HandleRequestVoteRequest(i_, j, request);
  if (unmet)
    return report(step, "refuses to vote for {s2}", "HandleRequestVoteRequest", unmet, from);
  if (answer->voteGranted && refusal) {
    return report(step, "votes for {s2} in term {term}", "HandleRequestVoteRequest", refusal, from);
  }
  if (answer->term.value == raft_.currentTerm[i_]) return;
  report(step, "answers {s2}", "HandleRequestVoteRequest", "the answer does not carry its term",
         from);
}

void Conformance::receive(const trace::Step& step, ServerId from, const RequestVote::Response& m) {
  spec::Message response = messageFrom(from, spec::RequestVoteResponse, m.term);
  response.mvoteGranted = m.voteGranted;
  hearTerm(step, from, m.term);
  // DropMessage: the response to a request of an earlier term says nothing about this election.
  if (m.requestTerm == m.term) raft_.Receive(response);
}

// A candidate returns to follower state.
void Conformance::hearLeader(const trace::Step& step, const spec::Message& m) {
  hearTerm(step, m.msource, m.mterm);
  const bool follows = raft_.state[i_] == spec::Candidate && step.after.is<Follower>();
  if (follows && raft_.currentTerm[i_] == m.mterm) raft_.Receive(m);
}

// Several entries count as independent requests of one entry each, as raft.tla suggests. `entries`
// begins at m.mprevLogIndex + 1. Leaves the last reply among the messages.
void Conformance::takeEntries(spec::Message m, spec::Index last, const spec::Log& entries) {
  const spec::Index first = m.mprevLogIndex;
  const spec::Index leaderCommit = m.mcommitIndex;
  for (;;) {
    m.mentries.clear();
    if (m.mprevLogIndex < last) m.mentries.push_back(entries[m.mprevLogIndex - first + 1]);
    m.mcommitIndex = std::min(leaderCommit, m.mprevLogIndex + Len(m.mentries));
    raft_.messages.clear();
    while (raft_.messages.empty()) {
      if (raft_.Receive(m)) return;
      unchanged_ = std::min(unchanged_, Len(raft_.log[i_]));
    }
    if (m.mentries.empty() || !raft_.messages.begin()->first.msuccess) return;
    m.mprevLogIndex += 1;
    m.mprevLogTerm = m.mentries[1].term;
    if (m.mprevLogIndex == last) return;
  }
}

void Conformance::receive(const trace::Step& step, ServerId from, const AppendEntries::Request& m) {
  spec::Message request = messageFrom(from, spec::AppendEntriesRequest, m.term);
  request.mprevLogIndex = m.prevLogIndex.value;
  request.mprevLogTerm = m.prevLogTerm.value;
  request.mcommitIndex = m.leaderCommit.value;
  hearLeader(step, request);
  const auto* answer = answerTo<AppendEntries::Response>(from, step.effects);
  if (!answer) return;  // it drops the message
  spec::Log entries;
  for (const Entry& entry : m.entries) entries.push_back({entry.term.value, valueOf(entry)});
  takeEntries(request, m.prevLogIndex.value + m.entries.size(), entries);
  const char* const action = "HandleAppendEntriesRequest";
  if (raft_.messages.empty()) {
    return report(step, "answers {s2}", action, "it is not a follower in the term of {j}", from);
  }
  const spec::Message& allowed = raft_.messages.begin()->first;
  if (answer->success && !allowed.msuccess) {
    return report(step, "accepts entries from {s2}", action,
                  answer->term > m.term ? "the request is from an older term"
                                        : "its log has no entry that matches the one before them",
                  from);
  }
  if (answer->success != allowed.msuccess) {
    return report(step, "refuses entries from {s2}", action, "its log matches", from);
  }
  if (answer->matchIndex.value != allowed.mmatchIndex || answer->term.value != allowed.mterm) {
    report(step, "answers {s2}", action, "the answer names another term or last entry", from);
  }
}

// HandleAppendEntriesResponse, if it succeeded. A refusal changes only nextIndex.
void Conformance::acknowledged(const trace::Step& step, ServerId from, Term term,
                               Index matchIndex) {
  spec::Message response = messageFrom(from, spec::AppendEntriesResponse, term);
  response.msuccess = true;
  response.mmatchIndex = matchIndex.value;
  hearTerm(step, from, term);
  const Leader* leader = step.after.as<Leader>();
  const bool drops =
      leader && from.value <= leader->progress.size() && leader->of(from).matchIndex < matchIndex;
  if (matchIndex > Index{0} && !drops) raft_.Receive(response);
}

// A snapshot counts as a request with all entries that it replaces. They are committed, so its
// sender or another server has them in its log.
void Conformance::receive(const trace::Step& step, ServerId from,
                          const InstallSnapshot::Request& m) {
  spec::Message request = messageFrom(from, spec::AppendEntriesRequest, m.term);
  hearLeader(step, request);
  const auto* answer = answerTo<InstallSnapshot::Response>(from, step.effects);
  if (!answer || answer->matchIndex == Index{0}) return;  // not all of it has arrived
  const spec::Index included = m.lastIncludedIndex.value;
  const auto has = [&](const spec::Log& log) {
    return Len(log) >= included && log[included].term == m.lastIncludedTerm.value;
  };
  const auto found = has(raft_.log[from.value]) ? raft_.log.begin() + (from.value - 1)
                                                : std::ranges::find_if(raft_.log, has);
  if (found == raft_.log.end()) {
    return report(step, "installs a snapshot", "HandleAppendEntriesRequest",
                  "no log has its last entry", from);
  }
  // Committed entries need no second check.
  request.mprevLogIndex = std::min(raft_.commitIndex[i_], included);
  request.mprevLogTerm = request.mprevLogIndex == 0 ? 0 : raft_.log[i_][request.mprevLogIndex].term;
  request.mcommitIndex = included;
  const auto begin = found->begin();
  const spec::Log entries(begin + static_cast<std::ptrdiff_t>(request.mprevLogIndex),
                          begin + static_cast<std::ptrdiff_t>(included));
  takeEntries(request, included, entries);
  if (answer->matchIndex.value <= std::max(included, raft_.commitIndex[i_])) return;
  report(step, "answers {s2}", "HandleAppendEntriesRequest", "the answer names a later entry",
         from);
}

// AppendEntries. anyEntries: the leader may choose any nextIndex.
void Conformance::send(const trace::Step& step, ServerId to, const AppendEntries::Request& m,
                       Index commitBefore) {
  const spec::Server j = to.value;
  const spec::Index previous = m.prevLogIndex.value;
  const spec::Index last = previous + m.entries.size();
  const auto refuse = [&](spec::Unmet unmet) {
    report(step, "sends entries to {s2}", "AppendEntries", unmet, to);
  };
  if (last > Len(raft_.log[i_])) return refuse("its log ends earlier");
  if (raft_.allowed.anyEntries) raft_.nextIndex[i_][j] = previous + 1;
  raft_.messages.clear();
  if (const spec::Unmet unmet = raft_.AppendEntries(i_, j, m.entries.size())) return refuse(unmet);
  const spec::Message& allowed = raft_.messages.begin()->first;
  if (m.term.value != allowed.mterm) return refuse("the request does not carry its term");
  if (previous != allowed.mprevLogIndex || m.prevLogTerm.value != allowed.mprevLogTerm) {
    return refuse("the request does not name the entry before them");
  }
  for (std::uint64_t k = 0; k < m.entries.size(); ++k) {
    if (m.entries[k].term.value != allowed.mentries[k + 1].term ||
        valueOf(m.entries[k]) != allowed.mentries[k + 1].value) {
      return refuse("its log has other entries");
    }
  }
  // It may have sent them before it advanced its commitIndex, or between two such actions.
  const spec::Index committed = std::min(m.leaderCommit.value, last);
  if (committed > allowed.mcommitIndex || committed < std::min(commitBefore.value, last)) {
    refuse("the request does not carry its commitIndex");
  }
}

// A snapshot counts as its entries, as in receive().
void Conformance::send(const trace::Step& step, ServerId to, const InstallSnapshot::Request& m) {
  const spec::Index last = m.lastIncludedIndex.value;
  if (m.term.value == raft_.currentTerm[i_] && last <= raft_.commitIndex[i_] &&
      raft_.log[i_][last].term == m.lastIncludedTerm.value) {
    return;
  }
  report(step, "sends a snapshot to {s2}", "AppendEntries",
         "it covers entries that the leader has not committed", to);
}

}  // namespace raft::properties
