// The rules about terms, votes and leaders.
#include <algorithm>
#include <format>

#include "autograder/judge/judge.h"
#include "autograder/words.h"

namespace raft::autograder {
namespace {

bool isMoreUpToDate(const Terms& one, const Terms& other) { return endOf(one) > endOf(other); }

bool staysInRole(const Step& step) {
  return step.before.role == step.after.role && step.before.term == step.after.term;
}

// For a leader that has kept its role in a new term.
Advice adviceOnStayingLeader(const Step& step) {
  if (step.cause == Step::Cause::Message)
    return "A server that sees a newer term becomes a follower.";
  return "A server leads only the term in which it was elected.";
}

// A vote of an earlier term from a server outside `voters`, which the server of `step` has got in
// its present term, within the first `events`. Null if there is none.
const Message* oldVoteFor(const Record& record, std::size_t events, const Step& step,
                          const ServerSet& voters) {
  for (std::size_t i = events; i-- > 0;) {
    const auto* earlier = std::get_if<Step>(&record.events[i].what);
    if (!earlier || earlier->server != step.server) continue;
    if (earlier->before.term != step.after.term) break;
    if (earlier->cause != Step::Cause::Message) continue;
    const Message& message = record.messages[earlier->message];
    const Step& sending = record.stepOf(message);
    const bool answersCandidate =
        sending.cause == Step::Cause::Message &&
        record.stepOf(record.messages[sending.message]).after.role == RoleName::Candidate;
    if (answersCandidate && sending.after.votedFor == step.server &&
        sending.after.term < step.after.term && !voters.contains(message.from)) {
      return &message;
    }
  }
  return nullptr;
}

// A sentence to append and its advice, for a message that has made a leader, although its sender
// has not voted for it.
std::pair<std::string, Advice> whyNoVote(const Record& record, const Message& message) {
  const Step& sending = record.stepOf(message);
  const ServerId asker =
      sending.cause == Step::Cause::Message ? record.messages[sending.message].from : message.to;
  if (asker != message.to) {
    return {std::format(" The last message is what {} sent when it heard from {}.", message.from,
                        asker),
            Advice("An answer goes to the sender of the request.")};
  }
  const std::string sentence = std::format(
      " The last message came from {}, whose `votedFor` is not {}.", message.from, message.to);
  const std::optional<Rpc>& rpc = record.lineOf(message).rpc;
  if (rpc && rpc->accepted) {
    return {sentence, Advice("A server that grants its vote records it in `votedFor`.")};
  }
  return {sentence, Advice("An answer counts only if its sender has voted for the candidate, and "
                           "has recorded that in `votedFor`.")};
}

// Whether an earlier step among the first `events` has got the same message in this term.
bool isRepeated(const Record& record, std::size_t events, const Step& step,
                const Message& message) {
  return std::ranges::any_of(std::span(record.events).first(events), [&](const Event& event) {
    const auto* earlier = std::get_if<Step>(&event.what);
    if (!earlier || earlier == &step || earlier->cause != Step::Cause::Message) return false;
    const Message& other = record.messages[earlier->message];
    return other.to == message.to && other.from == message.from &&
           earlier->after.term == step.after.term &&
           record.lineOf(other).body == record.lineOf(message).body;
  });
}

}  // namespace

std::string endText(const Terms& log) {
  return log.empty() ? "is empty"
                     : std::format("ends with entry {} of term {}", log.size(), log.back());
}

void Judge::trackRoles(const Step& step) {
  const ReportedState& before = step.before;
  const ReportedState& after = step.after;
  if (before.term != after.term || before.votedFor != after.votedFor) {
    historyOf(step.server).termOrVoteChanges.push_back(judged());
  }
  // Before it left its role in this step, a candidate may have won, and a leader may have appended
  // entries that it has deleted since.
  if (before.term && !staysInRole(step)) {
    if (before.role == RoleName::Candidate) trackPossibleWin(step.server, *before.term);
    if (before.role == RoleName::Leader) terms_[*before.term].mayBeLonger = true;
  }
  if (!after.term) return;
  for (const ReportedState* state : {&before, &after}) {
    const bool hidesRole = !after.role && state->votedFor == step.server;
    if (hidesRole && state->term) trackPossibleWin(step.server, *state->term);
  }
  if (after.role == RoleName::Leader) {
    TermFacts& term = terms_[*after.term];
    term.mayHaveLed.insert(step.server);
    const bool isLonger =
        after.log && (!term.leaderLog || after.log->size() > term.leaderLog->size());
    if (isLonger) term.leaderLog = after.log;
  } else if (after.log && (after.role == RoleName::Candidate || after.votedFor == step.server)) {
    std::shared_ptr<const Terms>& best = terms_[*after.term].candidates[step.server];
    // The candidate may have asked for votes before its log changed.
    for (const auto& log : {before.log, after.log}) {
      if (log && (!best || isMoreUpToDate(*log, *best))) best = log;
    }
  }
}

void Judge::trackPossibleWin(ServerId candidate, std::uint64_t term) {
  ServerSet& mayHaveLed = terms_[term].mayHaveLed;
  if (!mayHaveLed.contains(candidate) && isMajority(votersOf(candidate, term))) {
    mayHaveLed.insert(candidate);
  }
}

void Judge::checkTerm(const Step& step) {
  if (!step.before.term || !step.after.term || *step.after.term >= *step.before.term) return;
  reportViolation(rule::termsGrow, {step.server},
                  std::format("{} went back from term {} to term {}.", step.server,
                              *step.before.term, *step.after.term),
                  "A term never falls. Adopt the term of a message only if it is newer.");
}

void Judge::checkVote(const Step& step) {
  if (!step.after.term) return;
  const std::uint64_t term = *step.after.term;
  ServerHistory& history = historyOf(step.server);
  if (history.vote.term != term) history.vote = {.term = term};
  // A candidate that started a term itself has voted for itself, whatever it reports.
  const bool startedTerm =
      step.before.term && *step.before.term < term && history.highestTermHeard < term;
  if (startedTerm && step.after.role == RoleName::Candidate) history.vote.candidate = step.server;
  const ServerId candidate = step.after.votedFor.value_or(0);
  if (candidate == ServerId(0)) {
    history.vote.forgotten |= history.vote.candidate != ServerId(0);
    return;
  }
  if (!isNewVote(step, term, candidate)) return;
  if (history.vote.candidate != ServerId(0)) return checkSecondVote(step, history.vote, candidate);
  history.vote.candidate = candidate;
  if (candidate == step.server) return;
  checkTermOfCandidate(step, term, candidate);
  checkUpToDate(step, term, candidate);
}

// By the vector clock, the voter has heard from the candidate only in older terms.
void Judge::checkTermOfCandidate(const Step& step, std::uint64_t term, ServerId candidate) {
  const std::size_t known = vectorClock()[candidate];
  if (known == 0 || step.before.term != term) return;
  const std::uint64_t theirs = stepAt(known).after.term.value_or(term);
  if (theirs >= term) return;
  reportViolation(rule::oldTerm, {step.server, candidate},
                  std::format("{}, in term {}, voted for the candidate {} of term {}.", step.server,
                              term, candidate, theirs),
                  "Refuse requests of older terms.");
}

// Some programs put the known leader into `votedFor`, and some leave an old vote there.
bool Judge::isNewVote(const Step& step, std::uint64_t term, ServerId candidate) {
  if (candidate == historyOf(step.server).vote.candidate) return false;
  if (candidate != step.server && terms_[term].mayHaveLed.contains(candidate)) return false;
  if (step.before.votedFor != candidate) return true;
  const Message* message = received(step);
  return step.before.term != term && message && message->from == candidate;
}

void Judge::checkSecondVote(const Step& step, const Vote& first, ServerId second) {
  const ServerId voter = step.server;
  const ServerSet servers = {voter, first.candidate, second};
  if (first.candidate == voter && step.before.role == RoleName::Candidate &&
      step.before.votedFor != voter) {
    return reportViolation(
        rule::oneVote, servers,
        std::format("{} is a candidate in term {} and voted for {}.", voter, first.term, second),
        "A candidate votes for itself, and a server has one vote in a term.");
  }
  const auto named = [&](ServerId id) { return id == voter ? "itself" : nameOf(id); };
  if (second == voter && step.cause == Step::Cause::Time && step.before.term == step.after.term) {
    return reportViolation(
        rule::oneVote, servers,
        std::format("{} voted for {} in term {}, and then for itself in the same term.", voter,
                    first.candidate, first.term),
        "A server that starts an election moves to a new term first.");
  }
  if (first.forgotten) {
    return reportViolation(
        rule::oneVote, servers,
        std::format("{} voted for {}, forgot it, and voted for {}, all in term {}.", voter,
                    named(first.candidate), named(second), first.term),
        "Only a new term clears a vote.");
  }
  reportViolation(rule::oneVote, servers,
                  std::format("{} voted for {} and for {} in term {}.", voter,
                              named(first.candidate), named(second), first.term),
                  "A server has one vote in a term.");
}

void Judge::checkUpToDate(const Step& step, std::uint64_t term, ServerId candidate) {
  TermFacts& facts = terms_[term];
  const auto theirs = facts.candidates.find(candidate);
  if (!step.before.log || !step.after.log || theirs == facts.candidates.end()) return;
  // After the vote, only a leader of this term can have changed the log.
  if (!facts.mayHaveLed.empty() && *step.before.log != *step.after.log) return;
  const Terms& own = *step.after.log;
  const Terms& other = *theirs->second;
  if (!isMoreUpToDate(own, other)) return;
  const ServerId voter = step.server;
  const auto say = [&](const std::string& sentence, Advice advice) {
    if (step.after.snapshotIndex > 0U) advice.text += " The entries in a snapshot count, too.";
    advice.text.insert(0, "Vote only for a log that is at least as up to date");
    reportViolation(rule::upToDate, {voter, candidate}, sentence, std::move(advice));
  };
  if (other.empty()) {
    say(std::format("{} has {} and voted for {}, which has none.", voter, entriesOrNone(own.size()),
                    candidate),
        ": compare the last terms, and then the lengths.");
  } else if (own.back() != other.back()) {
    say(std::format("The log of {0} ends in term {1}, that of {2} in term {3}, and {0} "
                    "voted for {2}.",
                    voter, own.back(), candidate, other.back()),
        ". Compare the last terms first.");
  } else {
    say(std::format("Both logs end in term {}. {} has {} and voted for {}, which has {}.",
                    own.back(), voter, entriesOrNone(own.size()), candidate, other.size()),
        ". If the last terms are equal, the longer log wins.");
  }
}

void Judge::checkLeader(const Step& step) {
  if (step.after.role != RoleName::Leader || !step.after.term) return;
  const std::uint64_t term = *step.after.term;
  const ServerId other = std::exchange(terms_[term].leader, step.server);
  if (other == step.server) return;
  if (other != ServerId(0) && step.before.role == RoleName::Leader) {
    return reportViolation(rule::in("§5.1", rule::oneLeader), {other, step.server},
                           std::format("{} and {} both lead term {}.", other, step.server, term),
                           adviceOnStayingLeader(step));
  }
  checkElected(step, term);
  if (other != ServerId(0)) {
    reportViolation(rule::oneLeader, {other, step.server},
                    std::format("{} and {} both lead term {}.", other, step.server, term),
                    "A term has one leader at most, because each server has one vote in it.");
  }
  checkLeaderCompleteness(step, term);
}

void Judge::checkElected(const Step& step, std::uint64_t term) {
  const ServerId leader = step.server;
  const ServerSet votes = votersOf(leader, term);
  if (isMajority(votes)) return;
  std::string sentence = std::format("{} leads term {} with the {} of {}: {} of {}.", leader, term,
                                     votes.size() == 1 ? "vote" : "votes", namesOf(votes),
                                     votes.size(), record_.servers);
  if (step.before.role == RoleName::Leader) {
    return reportViolation(rule::in("§5.1", rule::elected), votes, sentence,
                           adviceOnStayingLeader(step));
  }
  if (const std::string late = lateMessageNote(step); !late.empty()) {
    return reportViolation(rule::in("§5.1", rule::elected), votes, sentence + late,
                           "Only votes of the present term count.");
  }
  const Message* message = received(step);
  if (message && votes.contains(message->from) && isRepeated(record_, judged(), step, *message)) {
    return reportViolation(rule::elected, votes,
                           sentence + std::format(" The vote of {} arrived twice.", message->from),
                           "Count the voters, not their messages.");
  }
  if (const Message* old = oldVoteFor(record_, judged(), step, votes)) {
    return reportViolation(
        rule::in("§5.1", rule::elected), votes,
        sentence + std::format(" Before that, it got the vote of {} from term {}.", old->from,
                               record_.stepOf(*old).after.term.value_or(0)),
        "Only votes of the present term count.");
  }
  if (message && !votes.contains(message->from)) {
    const auto [more, advice] = whyNoVote(record_, *message);
    return reportViolation(rule::elected, votes, sentence + more, advice);
  }
  reportViolation(rule::elected, votes, sentence,
                  "A leader needs the votes of more than half of all servers, each counted once "
                  "and all of this election.");
}

ServerSet Judge::votersOf(ServerId candidate, std::uint64_t term) const {
  return those(allServers(), [&](ServerId voter) {
    return voter == candidate || mayHaveVoted(voter, candidate, term);
  });
}

// Considers only the steps that happened before the present one, by the vector clock.
bool Judge::mayHaveVoted(ServerId voter, ServerId candidate, std::uint64_t term) const {
  const std::size_t last = vectorClock()[voter];
  if (last != 0 && !stepAt(last).after.term) return true;
  for (const std::size_t number : historyOf(voter).termOrVoteChanges) {
    if (number > last) break;
    const Step& step = stepAt(number);
    if (step.after.term == term && step.after.votedFor.value_or(candidate) == candidate)
      return true;
    // A step that passes through the term does not show its vote.
    const bool passes = step.before.term <= term && term < step.after.term;
    const std::size_t candidateStep = clocks_[number - 1][candidate];
    if (passes && candidateStep != 0 && stepAt(candidateStep).after.term >= term) return true;
  }
  return false;
}

}  // namespace raft::autograder
