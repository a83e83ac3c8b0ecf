// The rules about terms, votes and leaders.
#include <algorithm>

#include "grade/judge/judge.h"
#include "grade/words.h"

namespace raft::grade {
namespace {

std::uint64_t lastTermOf(const Terms& log) { return log.empty() ? 0 : log.back(); }

bool isAhead(const Terms& one, const Terms& other) {
  return std::pair(lastTermOf(one), one.size()) > std::pair(lastTermOf(other), other.size());
}

bool staysInRole(const Step& step) {
  return step.before.role == step.after.role && step.before.term == step.after.term;
}

}  // namespace

void Judge::noteRoles(const Step& step) {
  const State& before = step.before;
  const State& after = step.after;
  if (before.term != after.term || before.votedFor != after.votedFor) {
    member(step.server).turns.push_back(judged());
  }
  // Before it gave up its role, it may have won, or have made entries that it has deleted since.
  if (before.term && !staysInRole(step)) {
    if (before.role == RoleName::Candidate) noteUnseenWin(step.server, *before.term);
    if (before.role == RoleName::Leader) terms_[*before.term].mayBeLonger = true;
  }
  if (!after.term) return;
  for (const State* state : {&before, &after}) {
    const bool hidesRole = !after.role && state->votedFor == step.server;
    if (hidesRole && state->term) noteUnseenWin(step.server, *state->term);
  }
  if (after.role == RoleName::Leader) {
    TermFacts& term = terms_[*after.term];
    term.mayHaveLed.insert(step.server);
    const bool isLonger =
        after.log && (!term.leadersLog || after.log->size() > term.leadersLog->size());
    if (isLonger) term.leadersLog = after.log;
  } else if (after.log && (after.role == RoleName::Candidate || after.votedFor == step.server)) {
    std::shared_ptr<const Terms>& best = terms_[*after.term].candidates[step.server];
    // It may have asked for votes before its log changed.
    for (const auto& log : {before.log, after.log}) {
      if (log && (!best || isAhead(*log, *best))) best = log;
    }
  }
}

void Judge::noteUnseenWin(ServerId candidate, std::uint64_t term) {
  ServerSet& mayHaveLed = terms_[term].mayHaveLed;
  if (!mayHaveLed.contains(candidate) && isMajority(votersOf(candidate, term))) {
    mayHaveLed.insert(candidate);
  }
}

void Judge::checkTerm(const Step& step) {
  if (!step.before.term || !step.after.term || *step.after.term >= *step.before.term) return;
  accuse(rule::termsGrow, {step.server},
         fmt::format("{} went back from term {} to term {}.", step.server, *step.before.term,
                     *step.after.term),
         "A term never falls. Adopt the term of a message only if it is newer.");
}

void Judge::checkVote(const Step& step) {
  if (!step.after.term) return;
  const std::uint64_t term = *step.after.term;
  Member& its = member(step.server);
  if (its.vote.term != term) its.vote = {.term = term};
  // A candidate that has itself begun a term has voted for itself, whatever it tells.
  const bool begins = step.before.term && *step.before.term < term && its.heardTerm < term;
  if (begins && step.after.role == RoleName::Candidate) its.vote.candidate = step.server;
  const ServerId candidate = step.after.votedFor.value_or(0);
  if (candidate == ServerId(0)) {
    its.vote.forgotten |= its.vote.candidate != ServerId(0);
    return;
  }
  if (!isNewVote(step, term, candidate)) return;
  if (its.vote.candidate != ServerId(0)) return checkSecondVote(step, its.vote, candidate);
  its.vote.candidate = candidate;
  if (candidate != step.server) checkUpToDate(step, term, candidate);
}

// Some programs put the known leader into `votedFor`, and some leave an old vote there.
bool Judge::isNewVote(const Step& step, std::uint64_t term, ServerId candidate) {
  if (candidate == member(step.server).vote.candidate) return false;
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
    return accuse(
        rule::oneVote, servers,
        fmt::format("{} is a candidate in term {} and voted for {}.", voter, first.term, second),
        "A candidate votes for itself, and a server has one vote in a term.");
  }
  const auto named = [&](ServerId id) { return id == voter ? "itself" : nameOf(id); };
  if (first.forgotten) {
    return accuse(rule::oneVote, servers,
                  fmt::format("{} voted for {}, forgot it, and voted for {}, all in term {}.",
                              voter, named(first.candidate), named(second), first.term),
                  "Only a new term clears a vote.");
  }
  accuse(rule::oneVote, servers,
         fmt::format("{} voted for {} and for {} in term {}.", voter, named(first.candidate),
                     named(second), first.term),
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
  if (!isAhead(own, other)) return;
  const ServerId voter = step.server;
  std::string sentence;
  std::string advice = "Vote only for a log that is at least as up to date";
  if (other.empty()) {
    sentence = fmt::format("{} has {} and voted for {}, which has none.", voter,
                           entriesOrNone(own.size()), candidate);
    advice += ": compare the last terms, and then the lengths.";
  } else if (own.back() != other.back()) {
    sentence = fmt::format(
        "The log of {0} ends in term {1}, that of {2} in term {3}, and {0} "
        "voted for {2}.",
        voter, own.back(), candidate, other.back());
    advice += ". Compare the last terms first.";
  } else {
    sentence = fmt::format("Both logs end in term {}. {} has {} and voted for {}, which has {}.",
                           own.back(), voter, entriesOrNone(own.size()), candidate, other.size());
    advice += ". If the last terms are equal, the longer log wins.";
  }
  accuse(rule::upToDate, {voter, candidate}, sentence, advice);
}

void Judge::checkLeader(const Step& step) {
  if (step.after.role != RoleName::Leader || !step.after.term) return;
  const std::uint64_t term = *step.after.term;
  const ServerId other = std::exchange(terms_[term].leader, step.server);
  if (other == step.server) return;
  if (other != ServerId(0) && step.before.role == RoleName::Leader) {
    return accuse(rule::in("§5.1", rule::oneLeader), {other, step.server},
                  fmt::format("{} and {} both lead term {}.", other, step.server, term),
                  "A server that sees a newer term becomes a follower.");
  }
  checkElected(step, term);
  if (other != ServerId(0)) {
    accuse(rule::oneLeader, {other, step.server},
           fmt::format("{} and {} both lead term {}.", other, step.server, term),
           "A term has one leader at most, because each server has one vote in it.");
  }
  checkComplete(step, term);
}

void Judge::checkElected(const Step& step, std::uint64_t term) {
  const ServerId leader = step.server;
  const ServerSet votes = votersOf(leader, term);
  if (isMajority(votes)) return;
  std::string sentence = fmt::format("{} leads term {} with the {} of {}: {} of {}.", leader, term,
                                     votes.size() == 1 ? "vote" : "votes", namesOf(votes),
                                     votes.size(), record_.servers);
  if (step.before.role == RoleName::Leader) {
    return accuse(rule::in("§5.1", rule::elected), votes, sentence,
                  "A server that sees a newer term becomes a follower.");
  }
  if (const std::string late = lateMessage(step); !late.empty()) {
    return accuse(rule::in("§5.1", rule::elected), votes, sentence + late,
                  "Only votes of the present term count.");
  }
  const Message* message = received(step);
  const auto isSameMessage = [&](const Event& event) {
    const auto* earlier = std::get_if<Step>(&event.what);
    const Message* its = earlier && earlier != &step ? received(*earlier) : nullptr;
    return its && its->to == leader && its->from == message->from && earlier->after.term == term &&
           record_.lineOf(*its).body == record_.lineOf(*message).body;
  };
  const auto begin = record_.events.begin();
  if (message && std::any_of(begin, begin + static_cast<std::ptrdiff_t>(judged()), isSameMessage)) {
    return accuse(rule::elected, votes,
                  sentence + fmt::format(" The vote of {} arrived twice.", message->from),
                  "Count the voters, not their messages.");
  }
  accuse(rule::elected, votes, sentence,
         "A leader needs more than half of the votes, all of this election. A voter records its "
         "vote in `votedFor`.");
}

ServerSet Judge::votersOf(ServerId candidate, std::uint64_t term) const {
  return those(everybody(), [&](ServerId voter) {
    return voter == candidate || mayHaveVoted(voter, candidate, term);
  });
}

// In a step of which the present one can know.
bool Judge::mayHaveVoted(ServerId voter, ServerId candidate, std::uint64_t term) const {
  const std::size_t last = known()[voter];
  if (last != 0 && !stepAt(last).after.term) return true;
  for (const std::size_t number : member(voter).turns) {
    if (number > last) break;
    const Step& step = stepAt(number);
    if (step.after.term == term && step.after.votedFor.value_or(candidate) == candidate)
      return true;
    // A step that passes through the term does not show its vote.
    const bool passes = step.before.term <= term && term < step.after.term;
    const std::size_t asked = clocks_[number - 1][candidate];
    if (passes && asked != 0 && stepAt(asked).after.term >= term) return true;
  }
  return false;
}

}  // namespace raft::grade
