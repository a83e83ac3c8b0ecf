// Why there is a leader or none, and how a server came to its role, its vote and its term.
#include <algorithm>

#include "explain/why_world.h"
#include "raft/quorum.h"

namespace raft::explain {

using namespace trace;

namespace {

// Whether it asks for pre-votes.
bool canvasses(const Server& server) {
  const Follower* follower = server.as<Follower>();
  return follower && follower->beyond.canvass;
}

// The state of the election of a candidate, or of a follower that asks for pre-votes.
void sayCandidacy(const Server& server, Sentences& answer) {
  if (const Candidate* candidate = server.as<Candidate>()) {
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

// A server that has just heard from its leader votes for no other server.
void sayContentment(const Server& server, Sentences& answer) {
  const Follower* follower = server.as<Follower>();
  const Time now = answer.view.clocks[server.id.value - 1];
  if (!follower || follower->beyond.withholdVotesUntil <= now) return;
  answer.say("% % from % within the last %, and %", server.id,
             follower->leaderId ? "has heard" : "may have heard",
             follower->leaderId ? answer.view.phrase("leader %", follower->leaderId) : "a leader",
             server.settings.electionTimeoutMin,
             server.settings.beyond.leaderStickiness
                 ? "votes for no other server (thesis §4.2.3)."
                 : "refuses pre-votes to others (thesis §9.6).");
}

// The server whose election timeout elapses next.
std::optional<ServerId> nextToStand(const View& view) {
  std::optional<ServerId> next;
  for (ServerId id : running(view)) {
    if (view[id].isLeader() || !view[id].mayStand()) continue;
    if (!next || view.due[id.value - 1] < view.due[next->value - 1]) next = id;
  }
  return next;
}

// A leader is possible. Tells the state of the elections.
void sayHowElectionsStand(Sentences& answer) {
  const View& view = answer.view;
  const ServerSet up = running(view);
  const ServerSet asking = those(up, [&](ServerId id) { return canvasses(view[id]); });
  for (ServerId id : up - asking) sayCandidacy(view[id], answer);
  for (ServerId id : asking) sayCandidacy(view[id], answer);
  Term highest;
  for (ServerId id : up) highest = std::max(highest, view[id].currentTerm);
  std::string votes;
  ServerSet votedFor;
  for (ServerId id : up) {
    const Server& server = view[id];
    if (server.currentTerm != highest || !server.votedFor) continue;
    votes += (votes.empty() ? "" : ", ") + view.phrase("% for %", id, server.votedFor);
    votedFor.insert(*server.votedFor);
  }
  if (votedFor.size() > 1) answer.say("The votes of term % are split: %.", highest, votes);
  if (const std::optional<ServerId> next = nextToStand(view)) {
    answer.say("The next election timeout, that of %, elapses at %.", next,
               view.due[next->value - 1]);
  }
}

// No server reaches a majority: too few run, or too few reach each other.
void sayHowFewMeet(Sentences& answer) {
  const View& view = answer.view;
  const Configuration needed = configurationOf(view);
  const ServerSet up = running(view) & votersOf(view);
  ServerSet largest;
  for (ServerId id : up) {
    const ServerSet with = company(view, id);
    if (with.size() > largest.size()) largest = with;
  }
  if (up.empty()) {
    answer.say("No leader: no server runs.");
  } else if (!isMajority(up, needed)) {
    answer.say("No leader: only % {runs|run}, % (§5.2).", up, shareAndMajority(up, needed));
  } else if (largest.size() == 1) {
    answer.say("No leader: no two servers reach each other (§5.2).");
  } else {
    answer.say("No leader: at most % reach each other, % (§5.2).", largest,
               shareAndMajority(largest, needed));
  }
}

// The part in elections of a server that may start one and does not lead.
void sayWhatItDoes(const Server& server, Sentences& answer) {
  const Follower* follower = server.as<Follower>();
  if (follower && follower->leaderId) {
    answer.say("% follows %, the leader of term % (§5.2).", server.id, follower->leaderId,
               server.currentTerm);
  } else if (!follower || canvasses(server)) {
    sayCandidacy(server, answer);
  } else {
    answer.say("% is a follower and starts an election when its timeout elapses, at % (§5.2).",
               server.id, answer.view.due[server.id.value - 1]);
  }
}

void sayWhoRefuses(const Server& server, Sentences& answer) {
  const View& view = answer.view;
  const ServerSet with = company(view, server.id);
  const ServerSet willing = wouldVote(view, server.id);
  if (!isMajority(with, server.configuration)) {
    answer.say("It % (§5.2).", reachOf(view, server.id));
  } else if (!isMajority(willing, server.configuration)) {
    answer.say("% would refuse to vote for it, because its log is less up-to-date (§5.4.1).",
               with - willing);
  }
  for (ServerId id : with) {
    if (id != server.id && server.leader() != view[id].leader()) sayContentment(view[id], answer);
  }
}

// A server with a higher priority than its leader waits for a leadership transfer.
void sayPriority(const Server& server, Sentences& answer) {
  const View& view = answer.view;
  const Server* leader = leaderOf(view);
  if (!leader || leader->settings.beyond.priority >= server.settings.beyond.priority) return;
  const LeaderExtensions& its = leader->as<Leader>()->beyond;
  const std::string silence = whyNoTalk(view, leader->id, server.id);
  const Progress* known = progressOf(view, server.id);
  const Duration wait = its.yieldNotBefore - view.clocks[leader->id.value - 1];
  const std::string what =
      its.transfer && its.transfer->to == server.id ? "is transferring leadership to it"
      : !silence.empty()                            ? "cannot transfer leadership: " + silence
      : known && known->matchIndex < leader->commitIndex
          ? view.phrase("will transfer leadership once % has all committed entries", server.id)
      : wait > Duration(0)
          ? view.phrase("has failed to transfer leadership and tries again in % at the earliest",
                        wait)
          : view.phrase("will transfer leadership once % could win an election", server.id);
  answer.say("Leader % has the lower priority, % < %, and % (thesis §3.10).", leader->id,
             leader->settings.beyond.priority, server.settings.beyond.priority, what);
}

}  // namespace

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
  answer.append(whyElectionsFail(view));
  const ServerSet up = running(view);
  const ServerSet able = electable(view);
  const ServerSet inCompany =
      those(up, [&](ServerId id) { return isMajority(company(view, id), view[id].configuration); });
  const ServerSet asking =
      those(up, [&](ServerId id) { return view[id].is<Candidate>() || canvasses(view[id]); });
  const std::optional<ServerId> next = nextToStand(view);
  const bool possible = answer.empty() && !able.empty();
  const bool waits = possible && asking.empty() && next && able.contains(*next);
  if (waits) {
    answer.say("No leader yet: the next election timeout, that of %, elapses at % (§5.2).", next,
               view.due[next->value - 1]);
  } else if (possible) {
    answer.say("No leader yet, but % could win an election (§5.2).", able);
  } else if (answer.empty() && !inCompany.empty()) {
    answer.say("No leader: no server reaches a majority that would vote for it (§5.4.1).");
  } else if (answer.empty()) {
    sayHowFewMeet(answer);
  }
  if (possible) answer.append(whyElectionsRepeat(view));
  if (!waits && !inCompany.empty()) sayHowElectionsStand(answer);
  sayWhoIsMissing(answer);
  return answer;
}

Answer whyNoVote(const View& view, ServerId voter, ServerId candidate) {
  Sentences answer(view);
  const Server& v = view[voter];
  const Server& c = view[candidate];
  const auto whom = [&](ServerId id) { return id == voter ? "itself" : view.names.of(id); };
  if (v.currentTerm == c.currentTerm && v.votedFor == candidate) {
    return answer.say("% has voted for % in term %.", voter, whom(candidate), v.currentTerm);
  }
  if (!c.is<Candidate>()) {
    answer.say("% is a % in term % and asks for no votes.", candidate, nameOf(roleOf(c)),
               c.currentTerm);
  }
  if (voter == candidate) return answer;
  const std::string silence = whyNoTalk(view, candidate, voter);
  if (!silence.empty()) answer.say("They cannot reach each other: %.", silence);
  if (v.currentTerm > c.currentTerm) {
    answer.say("% is in term % and ignores the older term % (§5.1).", voter, v.currentTerm,
               c.currentTerm);
  } else if (v.currentTerm == c.currentTerm && v.votedFor) {
    answer.say("% has already voted for % in term % (§5.2).", voter, whom(*v.votedFor),
               v.currentTerm);
  }
  if (!v.isUpToDate(c.log.lastIndex(), c.log.lastTerm())) {
    answer.say("% (§5.4.1).",
               moreUpToDate(view.names.of(voter), placeIn(v.log, v.log.lastIndex()),
                            view.names.of(candidate), placeIn(c.log, c.log.lastIndex())));
  }
  sayContentment(v, answer);
  if (answer.empty()) {
    answer.say("% has not been asked yet and would vote for % (§5.2).", voter, candidate);
  }
  return answer;
}

Answer whyRole(const View& view, ServerId server) {
  Sentences answer(view);
  const Server& s = view[server];
  if (!view.up.contains(server)) return answer.say("% is down.", server);
  if (s.isLeader()) {
    answer.say("% leads term %: a majority voted for it (§5.2). % still {knows|know} that.", server,
               s.currentTerm, those(view.all(), [&](ServerId id) {
                 return view[id].currentTerm == s.currentTerm && view[id].votedFor == server;
               }));
    const Server* newest = leaderOf(view);
    if (!newest || newest->currentTerm <= s.currentTerm) return answer;
    return answer.say("It does not know yet that % leads the newer term % (§5.1).", newest->id,
                      newest->currentTerm);
  }
  if (!s.settings.beyond.canLead) {
    return answer.say("% is set not to lead, so it starts no election.", server);
  }
  const std::string outside = whyNoMember(view, server);
  if (!outside.empty()) answer.push_back(outside);
  if (!s.mayStand()) {
    return answer.say("% has no vote and never starts an election (thesis §4.2.1).", server);
  }
  if (!outside.empty()) {
    answer.say("% does not know that it was removed, and starts elections in vain.", server);
  }
  if (view.paused.contains(server)) answer.say("% is paused.", server);
  if (view.badDisks.contains(server)) {
    answer.say(
        "%'s disk stalls or fails: it asks for votes only once its own vote is durable (§5.2).",
        server);
  }
  sayWhatItDoes(s, answer);
  sayWhoRefuses(s, answer);
  sayPriority(s, answer);
  return answer;
}

Answer whyInTerm(const View& view, ServerId server) {
  Sentences answer(view);
  const Server& s = view[server];
  const Follower* follower = s.as<Follower>();
  answer.say("% is in term %, %.", server, s.currentTerm,
             s.currentTerm == Term{0} ? "because it has heard of no election yet (§5.1)"
             : s.votedFor == server   ? "because it started an election in it (§5.2)"
             : follower && follower->leaderId
                 ? view.phrase("the term of its leader % (§5.1)", follower->leaderId)
             : s.votedFor ? view.phrase("in which it has voted for % (§5.2)", s.votedFor)
                          : "learned from a message or its disk (§5.1)");
  const Term newest =
      (*std::ranges::max_element(view.servers, {}, &Server::currentTerm))->currentTerm;
  if (newest > s.currentTerm) {
    answer.say("There is a newer term %, but no message of it has reached % (§5.1).", newest,
               server);
  }
  if (const std::string outside = whyNoMember(view, server); !outside.empty()) {
    answer.push_back(outside);
  }
  if (s.currentTerm > Term{1}) answer.append(whyElectionsRepeat(view));
  return answer;
}

}  // namespace raft::explain
