#include "explore/reductions.h"

#include <algorithm>

namespace raft::explore {
namespace {

Stage candidateIn(Term term) { return 3 * term.value; }
Stage leaderIn(Term term) { return 3 * term.value + 1; }
Stage followerIn(Term term) { return 3 * term.value + 2; }

// From here on, it means nothing that a server of `term` refuses an older AppendEntries. But any
// answer resets a leader's count of unanswered heartbeats.
Stage ignoresRefusalsIn(Term term, const Bounds& bounds) {
  return bounds.heartbeats == 0 ? candidateIn(term) : followerIn(term);
}

}  // namespace

bool isSymmetric(const Host& host, const Choice& choice, const Bounds& bounds) {
  const Outcome outcome = outcomeOf(host, choice, bounds);
  return std::all_of(renamings.begin() + 1, renamings.end(), [&](const Renaming& ids) {
    return outcomeOf(renamed(host, ids), renamed(choice, ids), bounds) == renamed(outcome, ids);
  });
}

Stage stageOf(const Host& host) {
  const Term term = host.disk.currentTerm;
  if (host.server.currentTerm != term || host.server.is<Follower>()) return followerIn(term);
  return host.server.isLeader() ? leaderIn(term) : candidateIn(term);
}

Expiry expiryOf(const Envelope& message, const Bounds& bounds) {
  const Term term = termOf(message.message);
  if (const auto* vote = std::get_if<RequestVote::Response>(&message.message)) {
    return {.receiver = vote->requestTerm == term ? leaderIn(term) : candidateIn(term)};
  }
  if (const auto* answer = std::get_if<AppendEntries::Response>(&message.message)) {
    const bool refusesOldTerm = *answer == AppendEntries::Response{.term = term};
    return {.receiver = refusesOldTerm ? ignoresRefusalsIn(term, bounds) : followerIn(term)};
  }
  // The refusal of an old request brings its sender a newer term, unless there can be none.
  const bool asksForVote = std::holds_alternative<RequestVote::Request>(message.message);
  const Term last = bounds.terms;
  return {.receiver = candidateIn(term + 1),
          .sender = asksForVote ? candidateIn(last) : ignoresRefusalsIn(last, bounds)};
}

std::optional<std::vector<Envelope>> auditExpired(Host receiver, const Envelope& message,
                                                  const Bounds& bounds) {
  receiver.held.clear();
  Outcome outcome = outcomeOf(receiver, {.action = Action::Deliver, .message = message}, bounds);
  std::vector<Envelope> replies = std::exchange(outcome.sent, {});
  for (Envelope& held : std::exchange(outcome.after.held, {})) replies.push_back(std::move(held));
  const bool repliesExpire = std::ranges::all_of(replies, [&](const Envelope& reply) {
    const Expiry its = expiryOf(reply, bounds);
    return reply.to == message.from && its.sender == 0 &&
           its.receiver <= expiryOf(message, bounds).sender;
  });
  if (!repliesExpire || outcome != Outcome{.after = std::move(receiver)}) return std::nullopt;
  return replies;
}

}  // namespace raft::explore
