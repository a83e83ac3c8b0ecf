// Why there is no leader: what keeps a server from winning, and how the elections stand.
#include <algorithm>
#include <optional>
#include <string>

#include "explain/why_world.h"
#include "raft/quorum.h"

namespace raft::explain {

namespace {

Term highestTerm(const View& view) {
  Term highest;
  for (const ServerId id : running(view)) highest = std::max(highest, view[id].currentTerm);
  return highest;
}

// The servers that have voted for it in its term, also if it does not know that yet.
ServerSet backers(const View& view, const Server& server) {
  const auto* candidate = server.as<Candidate>();
  if (candidate == nullptr) return {};
  return candidate->votesGranted | those(view.all(), [&](ServerId id) {
           return view[id].currentTerm == server.currentTerm && view[id].votedFor == server.id;
         });
}

ServerSet inCompany(const View& view) {
  return those(running(view),
               [&](ServerId id) { return isMajority(company(view, id), view[id].configuration); });
}

// Those that ask for votes or pre-votes.
ServerSet asking(const View& view) {
  return those(running(view),
               [&](ServerId id) { return view[id].is<Candidate>() || canvasses(view[id]); });
}

// No server reaches a majority: too few run, or too few reach each other.
void sayHowFewMeet(Sentences& answer) {
  const View& view = answer.view;
  const Configuration needed = configurationOf(view);
  const ServerSet up = running(view) & votersOf(view);
  const bool allVote = up == running(view);
  ServerSet largest;
  for (const ServerId id : up) {
    const ServerSet with = company(view, id);
    if (with.size() > largest.size()) largest = with;
  }
  if (up.empty()) {
    answer.say("No leader: no % runs.", allVote ? "server" : "voter");
  } else if (!isMajority(up, needed)) {
    answer.say("No leader: %only % {runs|run}, % (§5.2).", allVote ? "" : "of the voters, ", up,
               shareAndMajority(up, needed));
  } else if (isMajority(largest, needed)) {
    answer.say("No leader: no server reaches a majority of the voters that it knows (§6).");
  } else if (largest.size() <= 1) {
    answer.say("No leader: no two % reach each other (§5.2).", allVote ? "servers" : "voters");
  } else {
    answer.say("No leader: at most % reach each other, % (§5.2).", largest,
               shareAndMajority(largest, needed));
  }
}

void sayWhyNoneCanWin(Sentences& answer) {
  const View& view = answer.view;
  const auto mayLead = [&](ServerId id) { return view[id].settings.beyond.canLead; };
  const ServerSet meeting = inCompany(view);
  const ServerSet standing = those(meeting, [&](ServerId id) { return view[id].mayStand(); });
  const ServerSet barred = meeting - those(meeting, mayLead);
  if (those(votersOf(view), mayLead).empty()) {
    answer.say("No leader: no voter may lead, because `can lead` is off for %.", votersOf(view));
    return;
  }
  if (meeting.empty()) return sayHowFewMeet(answer);
  answer.push_back(standing.empty()
                       ? "No leader: no server that may lead reaches a majority (§5.2)."
                       : "No leader: no server that may lead has a log that is up-to-date enough "
                         "for a majority that it reaches (§5.4.1).");
  for (const ServerId id : standing) sayOldLog(id, answer);
  if (!barred.empty()) answer.say("% {is|are} set not to lead.", barred);
  const ServerSet inTheWay = those(barred, [&](ServerId id) { return view[id].inTheWay != 0; });
  if (!inTheWay.empty()) answer.say("% will stand in after a few election timeouts.", inTheWay);
}

// Whether servers have voted for different candidates in the newest term. If so, tells it.
bool saySplit(const ServerSet& candidates, Sentences& answer) {
  const View& view = answer.view;
  const Term term = highestTerm(view);
  std::string votes;
  ServerSet votedFor;
  ServerSet undecided;
  for (const ServerId id : running(view)) {
    const std::optional<ServerId> vote = view[id].votedFor;
    if (view[id].currentTerm != term || !vote) {
      undecided.insert(id);
      continue;
    }
    votes += (votes.empty() ? "" : ", ") + view.phrase("% for %", id, vote);
    votedFor.insert(*vote);
  }
  if (votedFor.size() < 2 || candidates.empty()) return false;
  answer.say("No leader yet: the votes of term % are split: % (§5.2).", term, votes);
  const auto mayWin = [&](ServerId id) {
    return isMajority(backers(view, view[id]) | undecided, view[id].configuration);
  };
  if (those(candidates, mayWin).empty()) {
    answer.say("The running servers have too few votes left for a majority in this term.");
  }
  return true;
}

// Whether the votes of the newest term, or a crash of its leader, say why. If so, tells it.
bool sayHowTheTermStands(Sentences& answer) {
  const View& view = answer.view;
  const Term term = highestTerm(view);
  const ServerSet candidates = those(running(view), [&](ServerId id) {
    return view[id].is<Candidate>() && view[id].currentTerm == term;
  });
  for (const ServerId id : view.all() - running(view)) {
    if (!view[id].isLeader() || view[id].currentTerm < term) continue;
    answer.say("No leader: %, the leader of term %, is %.", id, view[id].currentTerm,
               view.up.contains(id) ? "paused" : "down");
    return true;
  }
  for (const ServerId id : candidates) {
    const ServerSet votes = backers(view, view[id]);
    if (!isMajority(votes, view[id].configuration)) continue;
    answer.say(
        "No leader yet: % {has|have} voted for % in term %, a majority, but % has not "
        "counted all of these votes (§5.2).",
        votes, id, term, id);
    return true;
  }
  return saySplit(candidates, answer);
}

// Some server could win, judged by logs and links.
void sayWhyNoneHasWon(Sentences& answer) {
  const View& view = answer.view;
  const ServerSet able = those(electable(view) - view.badDisks, [&](ServerId id) {
    return isMajority(wouldVote(view, id) - view.badDisks, view[id].configuration);
  });
  if (able.empty()) {
    answer.say(
        "No leader yet: each possible election needs a server whose disk stalls or fails, "
        "and a vote counts only once it is durable (§5.2).");
  }
  const bool isTold = sayHowTheTermStands(answer);
  for (const ServerId id : asking(view)) sayOldLog(id, answer);
  if (answer.empty() && asking(view).empty()) {
    answer.say("No leader yet: no server asks for votes before its election timeout (§5.2).");
  } else if (answer.empty()) {
    answer.say("No leader yet: % {asks|ask} for votes, and no majority has agreed so far (§5.2).",
               asking(view));
  } else if (!isTold && !able.empty()) {
    answer.say("% could win an election.", able);
  }
  answer.append(whyElectionsRepeat(view));
}

}  // namespace

bool canvasses(const Server& server) {
  const auto* follower = server.as<Follower>();
  return follower != nullptr && follower->beyond.canvass &&
         !follower->beyond.canvass->leadershipTransfer;
}

void sayCandidacy(const Server& server, Sentences& answer) {
  if (const auto* candidate = server.as<Candidate>()) {
    const ServerSet& votes = candidate->votesGranted;
    answer.say("% is a candidate in term % with the votes of %: % (§5.2).", server.id,
               server.currentTerm, votes, shareAndMajority(votes, server.configuration));
  } else if (canvasses(server)) {
    const ServerSet& votes = server.as<Follower>()->beyond.canvass->granted;
    answer.say("% asks who would vote for it in term %: so far % would, % (thesis §9.6).",
               server.id, server.currentTerm + 1, votes,
               shareAndMajority(votes, server.configuration));
  }
}

bool sayOldLog(ServerId id, Sentences& answer) {
  const View& view = answer.view;
  const Server& server = view[id];
  const ServerSet willing = wouldVote(view, id) | backers(view, server);
  if (!isMajority(company(view, id), server.configuration)) return false;
  if (isMajority(willing, server.configuration)) return false;
  const ServerSet unwilling = company(view, id) - willing;
  const auto* candidate = server.as<Candidate>();
  const ServerSet refused =
      candidate != nullptr ? unwilling & candidate->votesResponded : ServerSet();
  const Server& one = view[*(refused.empty() ? unwilling : refused).begin()];
  answer.say(
      "% cannot win an election with its present log: % to vote for it. % (§5.4.1).", id,
      refused == unwilling ? view.phrase("% {has|have} refused", refused)
                           : view.phrase("% would refuse", unwilling),
      trace::moreUpToDate(view.names.of(one.id), trace::placeIn(one.log, one.log.lastIndex()),
                          view.names.of(id), trace::placeIn(server.log, server.log.lastIndex())));
  return true;
}

void sayWhatComesNext(Sentences& answer) {
  const View& view = answer.view;
  const std::optional<Forecast> next = view.forecast ? view.forecast() : std::nullopt;
  if (!next) return;
  if (next->isElected) {
    answer.say("If nothing intervenes, % becomes leader at %.", next->server, next->time);
    return;
  }
  const bool allStand =
      those(running(view), [&](ServerId id) { return !view[id].mayStand(); }).empty();
  answer.say("If nothing intervenes, the next election timeout%, that of %, elapses at %.",
             allStand ? "" : " of a server that may lead", next->server, next->time);
}

Answer whyNoLeader(const View& view) {
  Sentences answer(view);
  if (const Server* leader = leaderOf(view)) {
    const ServerId id = leader->id;
    const Term term = leader->currentTerm;
    const ServerSet with = company(view, id);
    if (isMajority(with, leader->configuration)) return answer.say("% leads term %.", id, term);
    const ServerSet others = with - ServerSet{id};
    answer.say("% leads term % but cannot commit: % it has % (§5.3).", id, term,
               others.empty() ? "alone" : "with " + view.names.of(others),
               shareAndMajority(with, leader->configuration));
    sayWhoIsMissing(answer);
    return answer;
  }
  const bool isPossible = !electable(view).empty();
  answer.append(whyElectionsFail(view));
  if (answer.empty()) isPossible ? sayWhyNoneHasWon(answer) : sayWhyNoneCanWin(answer);
  if (isPossible) {
    for (const ServerId id : asking(view)) sayCandidacy(view[id], answer);
    sayWhatComesNext(answer);
  }
  sayWhoIsMissing(answer);
  return answer;
}

}  // namespace raft::explain
