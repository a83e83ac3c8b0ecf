// Servers and messages, each on one line.
#include "trace/notation.h"
#include "trace/phrase.h"

namespace raft::trace {

namespace {

std::string roleText(const Server& server, const Names& names) {
  const Phrase say(names);
  if (const Follower* follower = server.as<Follower>()) {
    if (follower->leaderId) return say("follower of %", follower->leaderId);
    if (!follower->beyond.canvass) return "follower";
    return say("follower  pre-votes %", Configuration(follower->beyond.canvass->granted));
  }
  if (const Candidate* candidate = server.as<Candidate>()) {
    return say("candidate  votes %", Configuration(candidate->votesGranted));
  }
  const Leader& leader = *server.as<Leader>();
  std::string out = "leader";
  for (ServerId peer : server.configuration.members()) {
    if (peer == server.id || peer.value > leader.progress.size()) continue;
    const Progress& progress = leader.of(peer);
    out += say("  % matches %, next %", peer, progress.matchIndex, progress.nextIndex);
  }
  const auto& transfer = leader.beyond.transfer;
  return transfer ? out + say("  transfers leadership to %", transfer->to) : out;
}

// In the order of the types in Message.
constexpr std::string_view texts[] = {
    "RequestVote term $term, {lastLogIndex?log ends in $lastLogIndex^$lastLogTerm|empty log}"
    "{leadershipTransfer?, by transfer}",
    "{voteGranted?vote|no vote}, term $term",
    "{sent?AppendEntries|heartbeat} term $term, after $prevLogIndex^$prevLogTerm{sent?: $sent}"
    ", commit $leaderCommit",
    "{success?matches up to $matchIndex|prevLogIndex?no match at $prevLogIndex|refusal}"
    ", term $term",
    "InstallSnapshot term $term, up to $lastIncludedIndex^$lastIncludedTerm"
    ": bytes $offset to $end{done?, the last}",
    "{matchIndex?has all up to $matchIndex"
    "|lastIncludedIndex?has $stored byte{|s} of the snapshot up to $lastIncludedIndex|refusal}"
    ", term $term",
    "PreVote term $term, {lastLogIndex?log ends in $lastLogIndex^$lastLogTerm|empty log}"
    "{leadershipTransfer?, by transfer}",
    "{voteGranted?would vote|would not vote} in term $requestTerm, term $term",
    "TimeoutNow term $term{askFirst?, to ask first}",
};
static_assert(std::size(texts) == std::variant_size_v<Message>);

}  // namespace

std::string wishText(const ChangeConfiguration& wish, const Names& names) {
  return Phrase(names).of(
      "{voters?add $voters as {a voter|voters}}"
      "{learners?{voters? and }make $learners {a learner|learners}}"
      "{removed?{voters? and |learners? and }remove $removed}"
      "{voters?|learners?|removed?|change nothing}",
      {wish});
}

Phrase::Fields fieldsOf(const Message& message) {
  return std::visit([](const auto& rpc) { return Phrase::Fields(rpc); }, message);
}

std::string_view messageName(const Message& message) {
  if (const auto* m = std::get_if<RequestVote::Response>(&message)) {
    return m->voteGranted ? "vote" : "refusal to vote";
  }
  if (const auto* m = std::get_if<AppendEntries::Request>(&message)) {
    return m->entries.empty() ? "heartbeat" : "AppendEntries";
  }
  if (const auto* m = std::get_if<AppendEntries::Response>(&message)) {
    return m->success ? "acknowledgement" : "refusal";
  }
  if (const auto* m = std::get_if<InstallSnapshot::Response>(&message)) {
    return m->matchIndex == Index{0} ? "answer" : "acknowledgement";
  }
  if (const auto* m = std::get_if<PreVote::Response>(&message)) {
    return m->voteGranted ? "pre-vote" : "pre-vote refusal";
  }
  if (std::holds_alternative<InstallSnapshot::Request>(message)) return "InstallSnapshot";
  if (std::holds_alternative<PreVote::Request>(message)) return "PreVote";
  return std::holds_alternative<TimeoutNow::Request>(message) ? "TimeoutNow" : "RequestVote";
}

std::string stateText(const Server& server, const Names& names) {
  return Phrase(names)("%@% %  log %  commit %", server.id, server.currentTerm,
                       roleText(server, names), logText(server.log), server.commitIndex);
}

std::string messageText(const Message& message, const Names& names) {
  Texts more;
  if (const auto* m = std::get_if<AppendEntries::Request>(&message)) {
    const Index first = m->prevLogIndex + 1;
    if (!m->entries.empty()) more = {{"sent", entriesText(first, m->entries, 6)}};
  }
  if (const auto* m = std::get_if<InstallSnapshot::Request>(&message)) {
    more = {{"end", text(m->offset + m->data.bytes().size())}};
  }
  return Phrase(names).of(texts[message.index()], {more, fieldsOf(message)});
}

std::string messageText(const Envelope& envelope, const Names& names) {
  return Phrase(names)("% → %  %", envelope.from, envelope.to,
                       messageText(envelope.message, names));
}

}  // namespace raft::trace
