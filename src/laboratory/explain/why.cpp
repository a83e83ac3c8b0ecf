// How a server came to its role, its vote and its term.
#include <algorithm>

#include "explain/why_world.h"
#include "raft/quorum.h"

namespace raft::explain {

using namespace trace;

namespace {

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

// The leader that it follows, or does not know of.
void sayWhoLeads(const Server& server, Sentences& answer) {
  const View& view = answer.view;
  const Server* leader = leaderOf(view);
  const std::optional<ServerId> its = server.leader();
  const bool follows = leader && its == leader->id && leader->currentTerm == server.currentTerm;
  if (leader && !follows && leader->currentTerm >= server.currentTerm) {
    const std::string silence = whyNoTalk(view, leader->id, server.id);
    answer.say("% leads term %, but % does not know that% (§5.2).", leader->id, leader->currentTerm,
               server.id, silence.empty() ? "" : ": " + silence);
  }
  if (!its) return;
  const bool leads = view[*its].isLeader() && view[*its].currentTerm == server.currentTerm;
  answer.say("% follows %, the leader of term %% (§5.2).", server.id, its, server.currentTerm,
             !view.up.contains(*its)      ? ", which is down"
             : view.paused.contains(*its) ? ", which is paused"
             : !leads                     ? ", which has lost that role"
                                          : "");
}

// Whether its links or its log keep it from winning. If so, tells it.
bool sayWhatItLacks(const Server& server, Sentences& answer) {
  const View& view = answer.view;
  if (isMajority(company(view, server.id), server.configuration)) {
    return sayOldLog(server.id, answer);
  }
  answer.say("% % (§5.2).", server.id, reachOf(view, server.id));
  return true;
}

// Requires a server that runs and may start elections, and no leader.
void sayWhyItHasNotWon(const Server& server, Sentences& answer) {
  const View& view = answer.view;
  if (electable(view).empty() || !sayWhatItLacks(server, answer)) {
    answer.append(whyNoLeader(view));
    return sayWhoLeads(server, answer);
  }
  sayCandidacy(server, answer);
  sayWhoLeads(server, answer);
  sayWhatComesNext(answer);
  sayWhoIsMissing(answer);
}

// The same while another server leads.
void sayWhyAnotherLeads(const Server& server, Sentences& answer) {
  const View& view = answer.view;
  sayWhoLeads(server, answer);
  sayWhatItLacks(server, answer);
  sayCandidacy(server, answer);
  if (server.is<Follower>() && !server.leader() && !canvasses(server)) {
    answer.say(
        "% is a follower. Its election timer is set to %, and a heartbeat restarts it (§5.2).",
        server.id, view.due[server.id.value - 1]);
  }
  for (ServerId id : company(view, server.id)) {
    if (id != server.id && server.leader() != view[id].leader()) sayContentment(view[id], answer);
  }
}

// Whether it starts no election. Tells why, and if it is no member.
bool sayWhyItStandsAside(const Server& server, Sentences& answer) {
  const View& view = answer.view;
  const ServerId id = server.id;
  if (server.standsIn()) {
    answer.say("% is set not to lead, but has entries that other candidates lack.", id);
  } else if (!server.settings.beyond.canLead) {
    answer.say("% is set not to lead, so it starts no election.", id);
    return true;
  }
  const std::string outside = whyNoMember(view, id);
  if (!outside.empty()) answer.push_back(outside);
  if (!server.mayStand()) {
    answer.say("% % (thesis §4.2.1).", id,
               configurationOf(view).isVoter(id)
                   ? "does not know yet that it is a voter, so it starts no election"
                   : "has no vote and never starts an election");
    return true;
  }
  if (!outside.empty() && server.configuration.isVoter(id)) {
    answer.say("% does not know that it was removed, and starts elections.", id);
  } else if (!outside.empty()) {
    answer.say("% starts elections until it knows that this is committed (thesis §4.2.2).", id);
  }
  if (view.paused.contains(id)) answer.say("% is paused.", id);
  return view.paused.contains(id);
}

// Why the voter has not answered a candidate with its vote, if nothing else says why.
void sayWhyNotYet(const Server& voter, const Server& candidate, Sentences& answer) {
  if (!candidate.configuration.isVoter(voter.id)) {
    answer.say("% is no voter for %, which therefore does not ask it (§6).", voter.id,
               candidate.id);
  } else if (candidate.as<Candidate>()->votesResponded.contains(voter.id)) {
    answer.say("% has answered already, and % does not ask it again in term % (§5.2).", voter.id,
               candidate.id, candidate.currentTerm);
  } else {
    answer.say("% would vote for % if its request arrived now (§5.2).", voter.id, candidate.id);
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
      : its.changing ? "transfers no leadership during a membership change"
      : known && known->matchIndex < leader->commitIndex
          ? view.phrase("transfers leadership only once % has all committed entries", server.id)
      : wait > Duration(0)
          ? view.phrase("has failed to transfer leadership and waits at least % more by its clock",
                        wait)
          : view.phrase("transfers leadership only once % could win an election", server.id);
  answer.say("Leader % has the lower priority, % < %, and % (thesis §3.10).", leader->id,
             leader->settings.beyond.priority, server.settings.beyond.priority, what);
}

}  // namespace

Answer whyNoVote(const View& view, ServerId voter, ServerId candidate) {
  Sentences answer(view);
  const Server& v = view[voter];
  const Server& c = view[candidate];
  const auto whom = [&](ServerId id) { return id == voter ? "itself" : view.names.of(id); };
  if (v.currentTerm == c.currentTerm && v.votedFor == candidate) {
    return answer.say("% has voted for % in term %.", voter, whom(candidate), v.currentTerm);
  }
  for (ServerId id : {voter, candidate}) {
    if (!view.up.contains(id)) return answer.say("% is down.", id);
  }
  if (!c.is<Candidate>()) {
    answer.say("% is a % in term % and asks for %.", candidate, nameOf(roleOf(c)), c.currentTerm,
               canvasses(c) ? "pre-votes only" : "no votes");
  }
  if (voter == candidate) return answer;
  const std::string silence = whyNoTalk(view, candidate, voter);
  if (!silence.empty()) answer.say("They cannot reach each other: %.", silence);
  if (v.currentTerm > c.currentTerm) {
    answer.say("% is in term % and refuses requests of the older term % (§5.1).", voter,
               v.currentTerm, c.currentTerm);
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
  if (answer.empty()) sayWhyNotYet(v, c, answer);
  return answer;
}

Answer whyRole(const View& view, ServerId server) {
  Sentences answer(view);
  const Server& s = view[server];
  if (!view.up.contains(server)) return answer.say("% is down.", server);
  if (s.isLeader()) {
    answer.say("% leads term %: a majority voted for it (§5.2). % still {knows|know} that.", server,
               s.currentTerm, those(view.up, [&](ServerId id) {
                 return view[id].currentTerm == s.currentTerm && view[id].votedFor == server;
               }));
    if (view.paused.contains(server)) answer.say("It is paused.");
    const Server* newest = leaderOf(view);
    if (!newest || newest->currentTerm <= s.currentTerm) return answer;
    return answer.say("It does not know yet that % leads the newer term % (§5.1).", newest->id,
                      newest->currentTerm);
  }
  if (sayWhyItStandsAside(s, answer)) return answer;
  if (view.badDisks.contains(server)) {
    answer.say(
        "%'s disk stalls or fails: it asks for votes only once its own vote is durable (§5.2).",
        server);
  }
  leaderOf(view) ? sayWhyAnotherLeads(s, answer) : sayWhyItHasNotWon(s, answer);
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
  if (!running(view).contains(server)) {
    answer.say("It is %.", view.up.contains(server) ? "paused" : "down");
  } else if (newest > s.currentTerm && s.settings.beyond.leaderStickiness) {
    answer.say(
        "There is a newer term %, but % adopts none from a RequestVote while it hears a "
        "leader, and has learned it in no other way (thesis §4.2.3).",
        newest, server);
  } else if (newest > s.currentTerm) {
    answer.say("There is a newer term %, but % has not learned of it (§5.1).", newest, server);
  }
  if (const std::string outside = whyNoMember(view, server); !outside.empty()) {
    answer.push_back(outside);
  }
  if (s.currentTerm > Term{1}) answer.append(whyElectionsRepeat(view));
  return answer;
}

}  // namespace raft::explain
