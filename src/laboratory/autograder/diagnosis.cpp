// The causes of a stall that show in roles, terms and votes.
#include "autograder/diagnosis.h"

#include <algorithm>
#include <format>
#include <map>

#include "autograder/story/phrases.h"
#include "autograder/words.h"

namespace raft::autograder {
namespace {

constexpr std::int64_t timeoutsOfIdleness = 10;  // after so many, a timer has surely not run out

Finding noLeader(const Stall& stall, const ServerSet& servers, std::string sentence,
                 Advice advice) {
  return findingOf(rule::aLeader, stall.now, servers, std::move(sentence), std::move(advice));
}

bool asksForVote(const Seen& seen) {
  return seen.sending && seen.sender != seen.server && startsElection(*seen.sending);
}

// A leader that does not stay.

// For a server that starts `election`, although `leader` leads its term.
Finding whyDisrupted(const Stall& stall, const Seen& election, ServerId leader) {
  const ServerId server = election.server;
  const Steps heard = where(stepsOf(stall.record(), {server}), [&](const Seen& each) {
    return each.sender == leader && each.time <= election.time;
  });
  const Duration silence =
      election.time - std::max(stall.begin, heard.empty() ? Time() : heard.back().time);
  if (const std::optional<Advice> advice = adviceOnSnapshot(stall, server, leader)) {
    return noLeader(stall, {server, leader},
                    std::format("{} started an election while {} led, although nothing failed.",
                                server, leader),
                    {advice->text + " A snapshot restarts the election timer, like a heartbeat.",
                     advice->place});
  }
  if (heard.empty() || silence >= stall.record().timeout / 3) {
    return findingOf(rule::in("§5.6", rule::aLeader), stall.now, {server, leader},
                     std::format("{} heard nothing from leader {} for {}, although nothing failed.",
                                 server, leader, spanText(silence)),
                     "A leader sends heartbeats to all others, again and again: several within "
                     "the shortest election timeout.");
  }
  const std::string sentence =
      std::format("{} started an election {} after it heard from its leader {}.", server,
                  spanText(silence), leader);
  if (election.before().role == RoleName::Candidate) {
    return noLeader(stall, {server, leader}, sentence + " It was still a candidate.",
                    "A candidate that hears from the leader of its term becomes a follower, and "
                    "restarts its election timer.");
  }
  return noLeader(stall, {server, leader}, sentence,
                  "Each heartbeat restarts the election timer, for a whole election timeout.");
}

// Explains the latest step that ended a leader's time.
std::optional<Finding> whyDeposed(const Stall& stall, const Steps& steps) {
  std::map<std::uint64_t, ServerId> leaders;
  std::optional<Seen> latest;
  for (const Seen& each : steps) {
    if (each.after().role == RoleName::Leader) leaders[each.term()] = each.server;
    const bool stepsDown = each.before().role == RoleName::Leader &&
                           each.after().role == RoleName::Follower && each.after().term &&
                           each.before().term == each.after().term;
    const bool disrupts =
        startsElection(*each.step) && leaders.contains(each.before().term.value_or(0));
    if (stepsDown || disrupts) latest = each;
    if (stepsDown) leaders.erase(each.term());
  }
  if (!latest) return {};
  const ServerId server = latest->server;
  const std::uint64_t term = latest->before().term.value_or(0);
  if (latest->before().role != RoleName::Leader) return whyDisrupted(stall, *latest, leaders[term]);
  if (startsElection(*latest->step)) {
    return noLeader(stall, {server},
                    std::format("{} led term {}, and started a new election itself.", server, term),
                    "A leader has no election timeout. It leads until it sees a newer term.");
  }
  return noLeader(
      stall, {server},
      std::format("{} stepped down within its term {}, although nothing failed.", server, term),
      "A leader leads until it sees a term that is newer than its own.");
}

Finding whyNoLeaderStays(const Stall& stall, const Steps& steps) {
  const ServerSet leaders = stall.inRole(RoleName::Leader);
  const Steps deaf = where(steps, [&](const Seen& each) {
    return leaders.contains(each.server) && each.sending && each.after().role == RoleName::Leader &&
           each.after().term == stall.cluster.state(each.server).term &&
           each.sending->after.term > each.after().term;
  });
  if (deaf.size() >= 3) {
    const Seen& last = deaf.back();
    return findingOf(
        rule::in("§5.1", rule::aLeader), stall.now, {last.server, last.sender},
        std::format("{} still leads term {}, although it got a message from {} in term {}.",
                    last.server, last.term(), last.sender, last.sending->after.term.value_or(0)),
        "A server that sees a newer term becomes a follower.");
  }
  if (leaders.size() > 1) {
    return findingOf(rule::in("§5.1", rule::aLeader), stall.now, leaders,
                     std::format("{} still say that they lead, after {} on a good network.",
                                 namesOf(leaders), spanText(stall.span())),
                     "A leader sends heartbeats to all others, and a server that sees a newer "
                     "term becomes a follower.");
  }
  if (std::optional<Finding> finding = whyDeposed(stall, steps)) return *std::move(finding);
  return noLeader(stall, {}, "No leader stays, although nothing failed.",
                  "A leader sends heartbeats, and leads until it sees a newer term.");
}

// No leader at all.

// The servers that hear such heartbeats start no election.
std::optional<Finding> whyLulled(const Stall& stall, const Steps& steps) {
  const Time lately = stall.now - stall.record().timeout * 3;
  const Steps strays = where(strayHeartbeatsIn(stall.record()), [&](const Seen& each) {
    return each.time > lately && stall.group.contains(each.server);
  });
  if (strays.size() < 3) return {};
  const Seen& last = strays.back();
  const bool areOthersQuiet = std::ranges::none_of(steps, [&](const Seen& each) {
    return each.time > lately && each.server != last.server && startsElection(*each.step);
  });
  if (!areOthersQuiet) return {};
  return noLeader(stall, {last.server},
                  strayHeartbeatText(stall.record(), last) +
                      " It keeps sending, and the others start no election.",
                  onlyLeadersSend);
}

// A server that neither starts an election nor votes, for long.
std::optional<Finding> whyIdle(const Stall& stall, ServerId server) {
  const Steps own = stepsOf(stall.record(), {server});
  Time since = stall.begin;
  std::optional<Seen> change;  // the step that changed the role
  for (const Seen& each : own) {
    const ServerId vote = each.after().votedFor.value_or(0);
    const bool votes = each.before().term != each.after().term
                           ? !each.after().votedFor || vote != ServerId(0)
                           : each.before().votedFor != each.after().votedFor;
    if (each.before().role != each.after().role) change = each;
    if (votes || each.before().role != each.after().role) since = std::max(since, each.time);
  }
  if (stall.now - since < stall.record().timeout * timeoutsOfIdleness) return {};
  const std::string span = spanText(stall.now - since);
  const ReportedState& state = stall.cluster.state(server);
  if (state.role == RoleName::Candidate) {
    return noLeader(stall, {server},
                    std::format("{} has been a candidate in term {} for {}.", server,
                                state.term.value_or(0), span),
                    "After each timeout, a candidate starts a new election in a new term.");
  }
  const bool hasLed = change && change->before().role == RoleName::Leader;
  const std::string sentence =
      hasLed ? std::format("{} stepped down at {}, and never stood for election again.", server,
                           story::timeText(change->time))
             : std::format("{} neither stood for election nor voted in {}.", server, span);
  const std::optional<Time> wake = own.back().step->wake;
  if (wake && *wake - stall.now > stall.record().timeout * timeoutsOfIdleness) {
    return noLeader(stall, {server}, sentence + " Nobody leads, and it has no timer that is due.",
                    hasLed ? Advice("A leader that steps down starts its election timer again.")
                           : Advice("A follower's election timer always runs."));
  }
  return noLeader(stall, {server}, sentence + " Nobody leads.",
                  "A follower starts an election when a timeout passes in which it neither hears "
                  "from a leader nor grants a vote.");
}

std::optional<Finding> whyVoteIsKept(const Stall& stall, const Steps& steps) {
  const Steps kept = where(steps, [](const Seen& each) {
    const ServerId vote = each.after().votedFor.value_or(0);
    return each.sending && each.before().term < each.after().term &&
           each.after().role == RoleName::Follower && vote != ServerId(0) &&
           each.before().votedFor == vote && vote != each.sender;
  });
  if (kept.empty()) return {};
  const Seen& last = kept.back();
  return noLeader(stall, {last.server, last.sender},
                  std::format("{} still has its vote of term {} in term {}, and nobody wins.",
                              last.server, last.before().term.value_or(0), last.term()),
                  "A new term begins without a vote.");
}

// A candidate that hears from a majority of voters, and does not lead.
std::optional<Finding> whyUncounted(const Stall& stall, const Steps& steps) {
  std::map<std::pair<std::uint64_t, ServerId>, ServerSet> voters;
  Steps wins;
  for (const Seen& each : steps) {
    if (!each.sending || each.after().role != RoleName::Candidate) continue;
    const ReportedState& voter = each.sending->after;
    if (voter.votedFor != each.server || voter.term != each.after().term) continue;
    ServerSet& all = voters[{each.term(), each.server}];
    all = all | ServerSet{each.server, each.sender};
    if (2 * all.size() > stall.record().servers) wins.push_back(each);
  }
  if (wins.empty() || wins.front().term() == wins.back().term()) return {};
  const Seen& last = wins.back();
  if (last.rpc && last.rpc->kind == Rpc::Kind::VoteResponse && !last.rpc->accepted) {
    return noLeader(stall, {last.server, last.sender},
                    std::format("{} voted for {} in term {}, but its answer is a refusal.",
                                last.sender, last.server, last.term()),
                    "The answer to a candidate says `voteGranted` if it gets the vote.");
  }
  const ServerSet& all = voters[{last.term(), last.server}];
  return noLeader(stall, {last.server, last.sender},
                  std::format("{} voted for {} in term {}: {} of {}. Their answers arrived, but {} "
                              "did not become leader.",
                              namesOf(all), last.server, last.term(), all.size(),
                              stall.record().servers, last.server),
                  "A voter tells its vote to the candidate. With more than half of the votes, its "
                  "own included, the candidate leads.");
}

std::optional<Finding> whyTermIsOld(const Stall& stall, const Steps& steps) {
  const Steps deaf = where(steps, [](const Seen& each) {
    return asksForVote(each) && each.receivers.contains(each.sender) && each.after().term &&
           each.after().term < each.sending->after.term;
  });
  if (deaf.size() < 5) return {};
  const Seen& last = deaf.back();
  return findingOf(
      rule::in("§5.1", rule::aLeader), stall.now, {last.server, last.sender},
      std::format("{} answered {}, a candidate in term {}, and stayed in term {}.", last.server,
                  last.sender, last.sending->after.term.value_or(0), last.term()),
      "A server that sees a newer term adopts it, and becomes a follower.");
}

// A follower that raises its term by itself.
std::optional<Finding> whyNoCandidate(const Stall& stall, const Steps& steps) {
  if (!electionsIn(stall.record(), steps).empty()) return {};
  const Steps raised = where(steps, [](const Seen& each) {
    return each.step->cause == Step::Cause::Time && each.before().term < each.after().term;
  });
  if (raised.size() < 5) return {};
  const Seen& last = raised.back();
  return noLeader(stall, {last.server},
                  std::format("Nobody became a candidate in {}. {} was woken and moved to term {}, "
                              "but says that it is a follower.",
                              spanText(stall.span()), last.server, last.term()),
                  "A server that starts an election becomes a candidate.");
}

Finding whyNoCandidateWins(const Stall& stall, const Steps& steps) {
  std::optional<Finding> finding = whyLulled(stall, steps);
  if (!finding) finding = whyVoteIsKept(stall, steps);
  if (!finding) finding = whyNoExchange(stall);
  if (!finding) finding = whyNoCandidate(stall, steps);
  if (!finding) finding = whyUncounted(stall, steps);
  if (!finding) finding = whyTermIsOld(stall, steps);
  if (!finding) finding = whyRefused(stall, rule::aLeader);
  for (const ServerId id : stall.group) {
    if (!finding) finding = whyIdle(stall, id);
  }
  if (finding) return *std::move(finding);
  const std::size_t elections = electionsIn(stall.record(), steps).size();
  return noLeader(stall, {},
                  std::format("The servers started {} in {}, and nobody won.",
                              text::counted(elections, "election"), spanText(stall.span())),
                  "A server votes for the first candidate of a term, and a candidate with the "
                  "votes of a majority leads.");
}

}  // namespace

std::optional<Finding> whyRefused(const Stall& stall, const Rule& broken) {
  const Steps refusals = where(stepsOf(stall), [](const Seen& each) {
    return asksForVote(each) && each.after().term == each.sending->after.term &&
           each.after().role == RoleName::Follower && each.after().votedFor == ServerId(0) &&
           each.after().log && each.sending->after.log &&
           endOf(*each.sending->after.log) >= endOf(*each.after().log);
  });
  if (refusals.size() < 5) return {};
  const Seen& last = refusals.back();
  const auto say = [&](const std::string& what, Advice advice) {
    return findingOf(rule::in("§5.4.1", broken), stall.now, {last.server, last.sender}, what,
                     std::move(advice));
  };
  const Terms& own = *last.after().log;
  const Terms& theirs = *last.sending->after.log;
  const std::string sentence =
      std::format("{} had not voted in term {}, and did not vote for {}. ", last.server,
                  last.term(), last.sender) +
      (own == theirs ? "Their logs are equal."
                     : std::format("Its log {}, and that of {} {}.", endText(own), last.sender,
                                   endText(theirs)));
  if (!last.rpc) {  // the mistake may be on either side
    return say(
        sentence,
        "A candidate tells the index and the term of its last entry. A server that has not voted "
        "compares the last terms, and then the lengths. It votes for a log that is at least as up "
        "to date, and records that in `votedFor`.");
  }
  return say(
      sentence,
      theirs.size() < own.size()
          ? Advice("Compare the last terms first. Length counts only if they are equal.")
          : Advice("A server that has not voted in a term votes for a candidate whose log is at "
                   "least as up to date, and records that in `votedFor`."));
}

Finding whyNoLeader(const Stall& stall) {
  const Steps steps = stepsOf(stall);
  // A leader at the beginning may be one that was deposed before.
  const Time lately = stall.now - stall.record().timeout * timeoutsOfIdleness;
  const bool hasLed = std::ranges::any_of(steps, [&](const Seen& each) {
    return each.time >= lately && each.after().role == RoleName::Leader;
  });
  const bool hasWon = hasLed || !stall.inRole(RoleName::Leader).empty();
  return hasWon ? whyNoLeaderStays(stall, steps) : whyNoCandidateWins(stall, steps);
}

}  // namespace raft::autograder
