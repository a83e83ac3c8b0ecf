// A server's actions in a step besides receiving a message, and its state afterwards.
#include "properties/conformance.h"

#include <algorithm>

#include "properties/entry_table.h"

namespace raft::properties {

namespace {

spec::Server numberOf(const std::optional<ServerId>& server) {
  return server ? server->value : spec::Nil;
}

spec::Voters votersOf(const Configuration& configuration) {
  const auto all = [](const ServerSet& servers) {
    std::set<spec::Server> out;
    for (ServerId each : servers) out.insert(each.value);
    return out;
  };
  spec::Voters out = {all(configuration.voters)};
  if (configuration.isJoint()) out.push_back(all(configuration.nextVoters));
  return out;
}

bool isConfiguration(const spec::Entry& entry) { return entry.value % 2 == 1; }

spec::State stateOf(const Server& server) {
  if (server.is<Leader>()) return spec::Leader;
  return server.is<Candidate>() ? spec::Candidate : spec::Follower;
}

Position positionOf(Index index, const Log& log) {
  const bool stands = log.baseIndex() <= index && index <= log.lastIndex();
  return {index, stands ? log.term(index) : Term{0}};
}

}  // namespace

Conformance::Conformance(std::uint32_t servers, const spec::Generalisations& allowed)
    : raft_(servers), writing_(servers), firstVoters_(servers) {
  raft_.allowed = allowed;
}

void Conformance::report(const trace::Step& step, const char* what, const char* action,
                         spec::Unmet unmet, ServerId other, Position entry) {
  Checker::report(step.time, step.after,
                  {.property = Property::Conformance,
                   .servers = {other},
                   .entries = {entry},
                   .sentence = std::string("{s1} ") + what + ", which raft.tla does not allow (" +
                               action + "): " + unmet});
}

// The specification's value for an entry: odd for configurations, even for all others.
spec::Value Conformance::valueOf(const Entry& entry) {
  const spec::Value value = chainWith(0, entry) & ~spec::Value{1};
  if (entry.type != EntryType::Configuration) return value;
  const std::optional<Configuration> configuration = decode(entry.command);
  voters_.try_emplace(value + 1, votersOf(configuration.value_or(Configuration{})));
  return value + 1;
}

// A server always uses the latest configuration in its log (thesis §4.1). The log has not changed
// up to `unchanged`.
void Conformance::useLatestVoters(spec::Index unchanged) {
  const spec::Log& log = raft_.log[i_];
  spec::Index at = Len(log);
  const spec::Index known = raft_.votersIndex[i_];
  while (at > unchanged && !isConfiguration(log[at])) --at;
  if (at <= unchanged && known <= unchanged) return;
  while (at > 0 && !isConfiguration(log[at])) --at;
  raft_.votersIndex[i_] = at;
  raft_.voters[i_] = at == 0 ? firstVoters_[i_ - 1] : voters_[log[at].value];
}

void Conformance::started(Time now, const Server& server, bool again) {
  if (violation()) return;
  i_ = server.id.value;
  const spec::Index base = server.log.baseIndex().value;
  spec::Log log = raft_.log[i_];
  log.resize(std::min<spec::Index>(log.size(), base));
  if (log.size() < base) log.resize(base, {.term = server.log.baseTerm().value, .value = 0});
  for (Index at = server.log.baseIndex() + 1; at <= server.log.lastIndex(); ++at) {
    log.push_back({server.log[at].term.value, valueOf(server.log[at])});
  }
  const Effects none;
  const trace::Step start{now, Timeout{}, none, server};
  if (!again) {
    raft_.log[i_] = log;
    raft_.currentTerm[i_] = server.currentTerm.value;
    raft_.votedFor[i_] = numberOf(server.votedFor);
    raft_.commitIndex[i_] = server.commitIndex.value;
    raft_.voters[i_] = firstVoters_[i_ - 1] = votersOf(server.baseConfiguration);
  } else if (const spec::Unmet unmet =
                 raft_.LoseWrites(i_, server.currentTerm.value, numberOf(server.votedFor), log)) {
    return report(start, "restarts with less than it had", "Restart", unmet);
  } else if (const spec::Unmet wrong = raft_.Restart(i_, base)) {
    return report(start, "restarts with a snapshot", "Restart", wrong);
  }
  writing_[i_ - 1].clear();
  raft_.stable[i_] = {raft_.currentTerm[i_], raft_.votedFor[i_], Len(raft_.log[i_])};
  useLatestVoters(0);
}

// The loss of a disk is not a mistake of the protocol. Other properties check its effects.
void Conformance::changed(Time, ServerId server, const trace::WorldChange& change) {
  if (std::holds_alternative<trace::DiskLost>(change)) raft_.stable[server.value] = {};
}

void Conformance::stepped(const trace::Step& step) {
  if (violation()) return;
  i_ = step.after.id.value;
  std::vector<Writing>& writing = writing_[i_ - 1];
  raft_.messages.clear();
  unchanged_ = Len(raft_.log[i_]);
  if (const auto* written = std::get_if<Written>(&step.input)) {
    const auto isDone = [&](const Writing& each) { return each.id <= written->id; };
    const auto left = std::ranges::find_if_not(writing, isDone);
    if (left != writing.begin()) raft_.stable[i_] = std::prev(left)->stable;
    writing.erase(writing.begin(), left);
  } else if (const auto* failed = std::get_if<WriteFailed>(&step.input)) {
    std::erase_if(writing, [&](const Writing& each) { return each.id >= failed->id; });
  } else if (const auto* envelope = std::get_if<Envelope>(&step.input)) {
    std::visit([&](const auto& rpc) { receive(step, envelope->from, rpc); }, envelope->message);
  }
  if (!violation() && stateOf(step.after) != spec::Follower) stand(step);
  if (!violation() && raft_.state[i_] == spec::Leader) lead(step);
  if (!violation()) compare(step);
  if (!violation()) noteWrite(step);
  if (!violation()) checkPromises(step);
}

// Timeout, RequestVote and BecomeLeader. A candidate votes for itself as for others: by messages,
// and the response waits for its disk.
void Conformance::stand(const trace::Step& step) {
  if (step.after.currentTerm.value == raft_.currentTerm[i_] + 1) {
    if (const spec::Unmet unmet = raft_.Timeout(i_)) {
      return report(step, "starts an election", "Timeout", unmet);
    }
    raft_.RequestVote(i_, i_);
    raft_.Receive(spec::Message(raft_.messages.begin()->first));
  }
  const Specification::Stable& stable = raft_.stable[i_];
  const bool voted = stable.currentTerm == raft_.currentTerm[i_] && stable.votedFor == i_;
  if (raft_.state[i_] == spec::Candidate && (voted || !raft_.allowed.lateWrites)) {
    spec::Message vote = messageFrom(i_, spec::RequestVoteResponse, raft_.currentTerm[i_]);
    vote.mvoteGranted = true;
    raft_.Receive(vote);
  }
  for (const Send& send : step.effects.send) {
    const auto* request = std::get_if<RequestVote::Request>(&send.envelope.message);
    if (!request) continue;
    const spec::Server j = send.envelope.to.value;
    raft_.messages.clear();
    if (const spec::Unmet unmet = raft_.RequestVote(i_, j)) {
      return report(step, "asks {s2} for its vote", "RequestVote", unmet, j);
    }
    const spec::Message& allowed = raft_.messages.begin()->first;
    if (request->term.value != allowed.mterm ||
        request->lastLogTerm.value != allowed.mlastLogTerm ||
        request->lastLogIndex.value != allowed.mlastLogIndex) {
      return report(step, "asks {s2} for its vote", "RequestVote",
                    "the request does not carry the term and the last entry of {i}", j);
    }
  }
  if (!step.after.isLeader() || raft_.state[i_] == spec::Leader) return;
  const spec::Unmet unmet = raft_.BecomeLeader(i_);
  if (unmet) report(step, "becomes leader of term {term}", "BecomeLeader", unmet);
}

// ClientRequest, AdvanceCommitIndex and AppendEntries.
void Conformance::lead(const trace::Step& step) {
  const Server& server = step.after;
  const Index commitBefore = raft_.commitIndex[i_];
  for (Index at = Len(raft_.log[i_]) + 1; at <= server.log.lastIndex(); ++at) {
    append(step, server.log[at]);
  }
  const spec::Index committed = server.commitIndex.value;
  if (committed > raft_.commitIndex[i_]) {
    spec::Unmet unmet = raft_.AdvanceCommitIndex(i_, committed);
    if (!unmet && raft_.commitIndex[i_] != committed) {
      unmet = raft_.isQuorum(i_, raft_.Agree(i_, committed)) ? "the entry is not from its term"
                                                             : "no majority has the entry";
    }
    const Position last = positionOf(committed, server.log);
    if (unmet) return report(step, "commits {e1}", "AdvanceCommitIndex", unmet, {}, last);
  }
  for (const Send& send : step.effects.send) {
    const ServerId to = send.envelope.to;
    const Message& message = send.envelope.message;
    if (const auto* entries = std::get_if<AppendEntries::Request>(&message)) {
      this->send(step, to, *entries, commitBefore);
    } else if (const auto* snapshot = std::get_if<InstallSnapshot::Request>(&message)) {
      this->send(step, to, *snapshot);
    }
  }
}

// The old voters may commit earlier entries in the same step.
void Conformance::append(const trace::Step& step, const Entry& entry) {
  const spec::Value value = valueOf(entry);
  if (!isConfiguration({.term = 0, .value = value})) {
    raft_.ClientRequest(i_, value);
    return;
  }
  if (step.after.commitIndex.value > raft_.commitIndex[i_]) {
    raft_.AdvanceCommitIndex(i_, step.after.commitIndex.value);
  }
  const spec::Voters next = voters_[value];
  if (const spec::Unmet unmet = raft_.ChangeVoters(i_, value, next)) {
    report(step, "changes the voters", "ClientRequest", unmet);
  }
}

void Conformance::compare(const trace::Step& step) {
  const Server& server = step.after;
  if (server.currentTerm.value != raft_.currentTerm[i_]) {
    return report(step, "is in term {term}", "UpdateTerm",
                  "it has received no message of that term");
  }
  if (server.is<Follower>() && raft_.state[i_] != spec::Follower) {
    const spec::Unmet unmet = raft_.StepDown(i_);
    if (unmet) return report(step, "steps down", "UpdateTerm", unmet);
  }
  if (stateOf(server) != raft_.state[i_]) {
    return report(step, "is a candidate in term {term}", "Timeout",
                  "it has started no election in this term, or has heard from its leader");
  }
  if (numberOf(server.votedFor) != raft_.votedFor[i_]) {
    return report(step, "changes its vote in term {term}", "HandleRequestVoteRequest",
                  "it has granted no such vote");
  }
  compareLogs(step);
  if (violation()) return;
  if (server.commitIndex.value != raft_.commitIndex[i_]) {
    return report(step, "treats {e1} as committed", "HandleAppendEntriesRequest",
                  "no leader has reported that for an entry that matches", {},
                  positionOf(server.commitIndex, server.log));
  }
  const Leader* leader = server.as<Leader>();
  for (spec::Server j = 1; leader && j <= leader->progress.size(); ++j) {
    if (j == i_) continue;  // of itself, the specification knows what is on its disk
    const spec::Index matched = leader->of(j).matchIndex.value;
    if (matched > raft_.matchIndex[i_][j]) {
      return report(step, "treats {e1} as held by {s2}", "HandleAppendEntriesResponse",
                    "{j} has not acknowledged it", j, positionOf(matched, server.log));
    }
    // It may be lower, for example after a server is added again.
    raft_.matchIndex[i_][j] = matched;
  }
}

void Conformance::compareLogs(const trace::Step& step) {
  const Log& log = step.after.log;
  const spec::Log& allowed = raft_.log[i_];
  const std::optional<Write>& write = step.effects.write;
  Index from = unchanged_ + 1;
  if (write && write->from != Index{0}) from = std::min(from, write->from);
  bool same = log.lastIndex().value == Len(allowed);
  for (Index at = std::max(from, log.baseIndex() + 1); same && at <= log.lastIndex(); ++at) {
    same =
        log[at].term.value == allowed[at.value].term && valueOf(log[at]) == allowed[at.value].value;
  }
  if (same && log.lastTerm().value == spec::LastTerm(allowed)) return;
  const bool leads = step.after.isLeader();
  report(step, "has a log that ends in {e1}",
         leads ? "ClientRequest" : "HandleAppendEntriesRequest",
         leads ? "a leader only appends entries of its own term"
               : "no leader has sent these entries, or the server has not stored them",
         {}, {log.lastIndex(), log.lastTerm()});
}

// lateWrites: a step writes all its changes.
void Conformance::noteWrite(const trace::Step& step) {
  std::vector<Writing>& writing = writing_[i_ - 1];
  const auto shorten = [&](Specification::Stable& stable) {
    stable.lastIndex = std::min(stable.lastIndex, unchanged_);
  };
  shorten(raft_.stable[i_]);
  for (Writing& each : writing) shorten(each.stable);
  useLatestVoters(unchanged_);
  const bool inLog = raft_.votersIndex[i_] > step.after.log.baseIndex().value;
  if (step.after.configurationIndex.value != (inLog ? raft_.votersIndex[i_] : 0)) {
    return report(step, "does not use the latest configuration", "Quorum",
                  "a later entry of its log sets the voters");
  }
  Specification::Stable latest = writing.empty() ? raft_.stable[i_] : writing.back().stable;
  if (const std::optional<Write>& write = step.effects.write) {
    if (write->snapshot) {
      latest.lastIndex = std::max(latest.lastIndex, write->snapshot->lastIncludedIndex.value);
    }
    if (write->from != Index{0} && write->from.value <= latest.lastIndex + 1) {
      latest.lastIndex = write->from.value - 1 + write->entries.size();
    }
    latest.currentTerm = write->currentTerm.value;
    latest.votedFor = numberOf(write->votedFor);
    writing.push_back({write->id, latest});
  }
  const Specification::Stable now{raft_.currentTerm[i_], raft_.votedFor[i_], Len(raft_.log[i_])};
  if (latest == now) return;
  report(step, "does not write all that it has changed", "Restart",
         latest.lastIndex == now.lastIndex ? "term and vote must not be lost"
                                           : "entries of the log must not be lost");
}

// lateWrites: messages that others rely on leave when the disk has the write.
void Conformance::checkPromises(const trace::Step& step) {
  for (const Send& send : step.effects.send) {
    Specification::Stable promised{};
    if (const auto* request = std::get_if<RequestVote::Request>(&send.envelope.message)) {
      promised = {request->term.value, i_, 0};
    } else if (const auto* vote = std::get_if<RequestVote::Response>(&send.envelope.message)) {
      promised = {vote->term.value, vote->voteGranted ? send.envelope.to.value : spec::Nil, 0};
    } else if (const auto* entries = std::get_if<AppendEntries::Response>(&send.envelope.message)) {
      promised = {entries->term.value, spec::Nil, entries->matchIndex.value};
    } else if (const auto* all = std::get_if<InstallSnapshot::Response>(&send.envelope.message)) {
      promised = {all->term.value, spec::Nil, all->matchIndex.value};
    }
    const auto holds = [&](const Specification::Stable& stable) {
      return stable.currentTerm >= promised.currentTerm && stable.lastIndex >= promised.lastIndex &&
             (promised.votedFor == spec::Nil || stable.votedFor == promised.votedFor);
    };
    if (holds(raft_.stable[i_])) continue;
    const auto first = std::ranges::find_if(writing_[i_ - 1], holds, &Writing::stable);
    if (first != writing_[i_ - 1].end() && first->id <= send.after) continue;
    return report(step, "tells {s2} something that is not on its disk yet", "Restart",
                  "{i} may lose it in a crash", send.envelope.to);
  }
}

// A server's received and sent messages, as messages of raft.tla.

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
