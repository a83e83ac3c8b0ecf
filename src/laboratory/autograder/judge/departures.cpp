#include "autograder/judge/departures.h"

#include <algorithm>
#include <format>

#include "autograder/words.h"

namespace raft::autograder {
namespace {

constexpr std::string_view timerRule =
    "Figure 2 says: \"If election timeout elapses without receiving AppendEntries RPC from current "
    "leader or granting vote to candidate: convert to candidate\".";

bool changesRoleOrTerm(const Step& step) {
  return step.before.role != step.after.role || step.before.term != step.after.term;
}

// Whether its timer has run out. A pre-candidate keeps its role and its term, but asks the others.
bool standsForElection(const Step& step) {
  if (step.cause != Step::Cause::Time || step.before.role == RoleName::Leader) return false;
  return changesRoleOrTerm(step) ? step.after.role == RoleName::Candidate : step.sent.size() > 1;
}

// Whether the leader has sent it when it was woken, with one message for each follower.
bool isHeartbeat(const Record& record, const Message& message) {
  const Step& step = record.stepOf(message);
  const auto isForIt = [&](std::uint64_t id) { return record.messages[id].to == message.to; };
  return step.cause == Step::Cause::Time && step.before.role == RoleName::Leader &&
         !changesRoleOrTerm(step) && step.sent.size() + 1 == record.servers &&
         std::ranges::count_if(step.sent, isForIt) == 1;
}

bool isResponse(const Record& record, const Message& message) {
  const Step& step = record.stepOf(message);
  return step.cause == Step::Cause::Message && record.messages[step.message].from == message.to &&
         step.sent.size() == 1 && !changesRoleOrTerm(step);
}

// Whether the step answers a message in which the leader of its term passes on a new command.
bool answersNewEntry(const Record& record, const Step& step) {
  if (step.sent.empty() || !isResponse(record, record.messages[step.sent[0]])) return false;
  const Message& request = record.messages[step.message];
  const Step& sending = record.stepOf(request);
  return sending.cause == Step::Cause::Command && sending.after.role == RoleName::Leader &&
         sending.after.term == step.after.term &&
         record.lineOf(request).body.contains(record.commands[sending.message - 1]);
}

}  // namespace

std::optional<Finding> Departures::in(const Event& event) {
  now_ = event.time;
  if (const auto* resume = std::get_if<Resume>(&event.what)) {
    servers_[resume->server.value - 1] = {.since = now_, .reset = now_, .hasSent = true};
  }
  const auto* step = std::get_if<Step>(&event.what);
  if (!step || step->linesBeforeCrash || !step->after.role || !step->after.term) return {};
  Watch& watch = servers_[step->server.value - 1];
  std::optional<Finding> found;
  if (step->before.role) {
    found = checkTimer(*step, watch)
                .or_else([&] { return checkRole(*step, watch); })
                .or_else([&] { return checkSameVote(*step, watch); })
                .or_else([&] { return checkCommit(*step); });
  }
  track(*step, watch);
  return found;
}

const Message* Departures::received(const Step& step) const {
  return step.cause == Step::Cause::Message ? &record_.messages[step.message] : nullptr;
}

// The first message of a run shows a timeout, in case the program has not told its own.
Duration Departures::longestTimeout() const {
  if (record_.messages.empty()) return record_.timeout;
  return std::max(record_.timeout, record_.messages[0].sent.sinceOrigin());
}

Duration Departures::shortestTimeout() const {
  const Ready ready = std::get<Step>(record_.events[0].what).answer.ready.value_or(Ready());
  const Duration told = ready.shortestTimeout.value_or(record_.timeout / 2);
  return record_.messages.empty() ? told : std::min(told, record_.messages[0].sent.sinceOrigin());
}

std::optional<Finding> Departures::checkTimer(const Step& step, const Watch& watch) const {
  if (!standsForElection(step)) return {};
  const auto say = [&](ServerId other, std::string sentence, Advice advice) {
    advice.text += std::format(" {}", timerRule);
    return findingOf(rule::timer, now_, {step.server, other}, std::move(sentence),
                     std::move(advice));
  };
  const std::optional<Heard>& heard = watch.noReason;
  if (heard && now_ - watch.reset > 4 * longestTimeout() &&
      now_ - heard->time < 2 * longestTimeout()) {
    return say(heard->from,
               std::format("{} began no election for {}, while it got only stale requests, the "
                           "last from {}.",
                           step.server, spanText(now_ - watch.reset), heard->from),
               "Neither a refused request for a vote nor a request of an older term resets the "
               "timer.");
  }
  // A program that queues its input may look at its timer first.
  const Duration queued = std::max<Duration>(record_.timeout / 15, std::chrono::milliseconds(20));
  const auto isJustBefore = [&](const std::optional<Heard>& reason) {
    return reason && changesRoleOrTerm(step) && step.before.role == RoleName::Follower &&
           now_ - reason->time > queued && now_ - reason->time < shortestTimeout() / 3;
  };
  const auto after = [&](const Heard& reason, std::string_view what) {
    return std::format("{} began an election only {} after {} {}.", step.server,
                       spanText(now_ - reason.time), what, reason.from);
  };
  if (watch.vote && isJustBefore(watch.vote)) {
    return say(watch.vote->from, after(*watch.vote, "it voted for"),
               "A granted vote resets the timer.");
  }
  if (!watch.heartbeat || !isJustBefore(watch.heartbeat)) return {};
  return say(watch.heartbeat->from, after(*watch.heartbeat, "a heartbeat of its leader"),
             "Each request of the present leader resets the timer, even one that is refused.");
}

std::optional<Finding> Departures::checkRole(const Step& step, const Watch& watch) const {
  if (changesRoleOrTerm(step)) return {};
  const std::uint64_t term = step.after.term.value_or(0);
  const auto isOld = [&](const Heard& heard) { return now_ - heard.time >= record_.timeout / 3; };
  const auto stays = [&](ServerId leader, const std::string& when) {
    return findingOf(
        rule::stepsDown, now_, {step.server, leader},
        std::format("{} is still a candidate in term {}, {} of that term's leader {}.", step.server,
                    term, when, leader),
        "Figure 2 says: \"If AppendEntries RPC received from new leader: convert to follower\". "
        "That holds even if the entries do not fit.");
  };
  if (step.after.role == RoleName::Candidate && watch.heartbeat && isOld(*watch.heartbeat)) {
    return stays(watch.heartbeat->from,
                 spanText(now_ - watch.heartbeat->time) + " after a heartbeat");
  }
  if (step.after.role == RoleName::Candidate && answersNewEntry(record_, step)) {
    return stays(record_.messages[step.message].from, "after it answered the entries");
  }
  if (watch.newerTerm && isOld(*watch.newerTerm)) {
    return findingOf(
        rule::stepsDown, now_, {step.server, watch.newerTerm->from},
        std::format("{} is still in term {}, {} after {} answered it in term {}.", step.server,
                    term, spanText(now_ - watch.newerTerm->time), watch.newerTerm->from,
                    watch.newerTerm->term),
        "Figure 2 says: \"If RPC request or response contains term T > currentTerm: set "
        "currentTerm = T, convert to follower\".");
  }
  if (step.after.role != RoleName::Leader || watch.hasSent || record_.servers == 1 ||
      now_ - watch.since <=
          std::max<Duration>(record_.timeout / 10, std::chrono::milliseconds(20))) {
    return {};
  }
  return findingOf(rule::firstHeartbeat, now_, {step.server},
                   std::format("{} sent nothing for {} after its election.", step.server,
                               spanText(now_ - watch.since)),
                   "Figure 2 says: \"Upon election: send initial empty AppendEntries RPCs "
                   "(heartbeat) to each server\".");
}

// Only messages of the paper's form show a refusal.
std::optional<Finding> Departures::checkSameVote(const Step& step, const Watch& watch) const {
  const Message* message = received(step);
  if (!message || !record_.paperMessages || step.sent.size() != 1 || !watch.vote) return {};
  const std::optional<Rpc>& request = record_.lineOf(*message).rpc;
  const std::optional<Rpc>& response = record_.lineOf(record_.messages[step.sent[0]]).rpc;
  const bool isRefused = request && request->kind == Rpc::Kind::RequestVote && response &&
                         response->formatError.empty() && !response->accepted;
  // With a reason to reset its timer after the vote, it may have heard from a leader.
  const bool isSame = message->from == watch.vote->from && watch.reset == watch.vote->time &&
                      record_.stepOf(*message).after.term == step.after.term;
  if (!isRefused || !isSame || request->term != step.after.term) return {};
  return findingOf(rule::sameVote, now_, {step.server, message->from},
                   std::format("{} voted for {} in term {}, and refused a copy of that request.",
                               step.server, message->from, request->term),
                   "Figure 2 says: \"If votedFor is null or candidateId, and candidate's log is at "
                   "least as up-to-date as receiver's log, grant vote\".");
}

// Figure 2 itself lowers the index if a late request has a higher `leaderCommit` and few entries.
std::optional<Finding> Departures::checkCommit(const Step& step) const {
  const Message* message = received(step);
  const std::optional<std::uint64_t>& before = step.before.committed;
  if (!message || !before || step.after.committed >= before) return {};
  if (record_.stepOf(*message).after.committed > before) return {};
  return findingOf(rule::commitGrows, now_, {step.server},
                   std::format("{} lowered its commit index from {} to {}.", step.server, *before,
                               step.after.committed.value_or(0)),
                   "Figure 2 changes it only \"if leaderCommit > commitIndex\".");
}

void Departures::track(const Step& step, Watch& watch) const {
  if (changesRoleOrTerm(step)) {
    watch = {.since = now_, .reset = now_, .beganTerm = step.before.term < step.after.term};
  } else if (step.cause == Step::Cause::Time && !step.sent.empty()) {
    // The server may have begun a pre-vote, or handled queued input.
    watch = {.since = watch.since, .reset = now_, .newerTerm = watch.newerTerm};
  }
  watch.hasSent |= !step.sent.empty();
  if (const Message* message = received(step)) trackMessage(step, *message, watch);
}

void Departures::trackMessage(const Step& step, const Message& message, Watch& watch) const {
  const ReportedState& own = step.after;
  const ReportedState& sender = record_.stepOf(message).after;
  const Heard heard{now_, message.from, sender.term.value_or(0)};
  const bool isSameTerm = sender.term == own.term;
  const bool hasItsVote = isSameTerm && own.votedFor.value_or(message.from) == message.from;
  const bool isFromCandidate = sender.role == RoleName::Candidate;
  if (isFromCandidate ? !hasItsVote : sender.role == RoleName::Leader && sender.term < own.term) {
    watch.noReason = heard;
  } else {
    watch.reset = now_;
    watch.noReason.reset();
  }
  const bool votes = isFromCandidate && isSameTerm && own.votedFor == message.from &&
                     (step.before.votedFor != own.votedFor || changesRoleOrTerm(step));
  if (votes && !step.sent.empty()) watch.vote = heard;
  // Times alone do not show that a leader was heard after a vote of the same instant.
  const bool isFromLeader = isSameTerm && sender.role == RoleName::Leader;
  if (isFromLeader && watch.vote && watch.vote->time == now_) watch.vote.reset();
  const bool keepsFirst = own.role == RoleName::Candidate && watch.heartbeat;
  if (isSameTerm && isHeartbeat(record_, message) && !keepsFirst) watch.heartbeat = heard;
  const bool hasAsked =
      own.role == RoleName::Leader || (own.role == RoleName::Candidate && watch.beganTerm);
  if (hasAsked && !watch.newerTerm && sender.term > own.term && isResponse(record_, message)) {
    watch.newerTerm = heard;
  }
}

}  // namespace raft::autograder
