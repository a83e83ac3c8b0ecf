// The members, why a server has no vote yet, and the results of operators' requests.
#include "explain/why_world.h"

namespace raft::explain {

using namespace trace;

std::string whyNoMember(const View& view, ServerId id) {
  const Configuration now = configurationOf(view);
  if (now.contains(id)) return {};
  const Server* leader = leaderOf(view);
  if (leader && leader->id == id) {
    return view.phrase("% is no longer a member: it leads only to commit % (thesis §4.2.2).", id,
                       now);
  }
  // Whether it was a member in the leader's log, or in its own.
  bool was = false;
  for (const Server* server : {&view[id], leader ? leader : &view[id]}) {
    was = was || server->baseConfiguration.contains(id) || server->configuration.contains(id);
    for (const Entry& entry : server->log.from(server->log.baseIndex() + 1)) {
      if (entry.type != EntryType::Configuration) continue;
      was = was || decode(entry.command).value_or(Configuration()).contains(id);
    }
  }
  return view.phrase("% is % a member: ", id, was ? "no longer" : "not") +
         (leader
              ? view.phrase("leader % uses the configuration % and sends it nothing (thesis §4.1).",
                            leader->id, now)
              : view.phrase("the latest configuration is % (thesis §4.1).", now));
}

Answer whyChange(const View& view) {
  if (!view.journal->change()) return {"No membership change was requested."};
  const ChangeRequest& request = *view.journal->change();
  Sentences answer(view);
  answer.push_back(
      Phrase(view.names)
          .of("$server {state=refused?refused|started} at $time to $wish"
              "{state=refused?: {outcome=notLeader?it was not the leader, and {leaderId?named "
              "$leaderId|knew of none}|outcome=contradictory?the request gave two roles to $servers"
              "|outcome=inFlight?another change was not complete yet (thesis §4.1)"
              "|outcome=handingOver?it was transferring leadership (thesis §3.10)"
              "|outcome=tooEarly?it had committed no entry of its term $term yet, and an earlier "
              "leader's change might still have been committed (thesis §4.1, as corrected in 2015)"
              "|outcome=noneCanLead?none of the voters that would have been left may lead"
              "|outcome=noVoter?no voter would have been left|nothing would have changed}"
              "|state=givenUp? and aborted that at $since: $servers did not catch up (thesis "
              "§4.2.1)|state=lost? and lost its leadership at $since, before that was complete"
              "|state=complete? and completed that at $since}.",
              {Texts{{"wish", wishText(request.wish, view.names)}}, request}));
  if (request.state == RequestState::Lost) {
    answer.say("A later leader knows only what is in its log: ask it again (thesis §4.1).");
  }
  return request.state == RequestState::UnderWay ? answer.append(whyChangeNotComplete(view))
                                                 : answer;
}

Answer whyTransfer(const View& view) {
  if (!view.journal->transfer()) return {"No transfer was requested."};
  const TransferRequest& request = *view.journal->transfer();
  Sentences answer(view);
  answer.push_back(
      Phrase(view.names)
          .of("$server {state=refused?refused|started} at $time to transfer leadership to $to"
              "{state=refused?: {answer=notLeader?it was not the leader (thesis §3.10)"
              "|answer=notAVoter?$to had no vote and could not be elected"
              "|answer=cannotLead?$to is set not to lead"
              "|answer=toItself?it was the leader already"
              "|it was transferring leadership to another server (thesis §3.10)}"
              "|state=givenUp? and aborted that at $since: $to did not become leader in time "
              "(thesis §3.10)|state=lost?, but another server was elected at $since"
              "|state=complete?, and $to was elected at $since}.",
              {request}));
  return request.state == RequestState::UnderWay ? answer.append(whyRole(view, request.wish.to))
                                                 : answer;
}

Answer whyChangeNotComplete(const View& view) {
  Sentences answer(view);
  const Server* server = leaderOf(view);
  if (!server) {
    answer.say("Only a leader can complete a membership change (thesis §4.1).");
    return answer.append(whyNoLeader(view));
  }
  const ServerId id = server->id;
  const Configuration& configuration = server->configuration;
  const LeaderExtensions& leader = server->as<Leader>()->beyond;
  if (!leader.changing) {
    return answer.say("Leader % has no membership change in progress and uses %.", id,
                      configuration);
  }
  if (server->configurationIndex > server->commitIndex) {
    answer.say("Leader % uses %, which it has not committed yet%.", id, configuration,
               configuration.isJoint()
                   ? ": that needs a majority of the old voters and one of the new (thesis §4.3)"
                   : " (thesis §4.1)");
    return answer.append(whyNotCommitted(view, server->configurationIndex));
  }
  if (!leader.catchUp && leader.transfer) {
    return answer.say(
        "Leader % first transfers leadership to %, and appends no configuration until then (thesis "
        "§3.10).",
        id, leader.transfer->to);
  }
  if (!leader.catchUp) return answer;
  for (const CatchUp::Newcomer& newcomer : leader.catchUp->newcomers) {
    answer.say(
        "% must catch up before it votes: in round % it has acknowledged index % of % (thesis "
        "§4.2.1).",
        newcomer.id, leader.catchUp->round, server->as<Leader>()->of(newcomer.id).matchIndex,
        leader.catchUp->goal);
    const std::string silence = whyNoTalk(view, id, newcomer.id);
    if (!silence.empty()) answer.say("It cannot catch up: %.", silence);
  }
  return answer;
}

Answer whyNoVoter(const View& view, ServerId server) {
  const Server* leader = leaderOf(view);
  if (!leader || leader->as<Leader>()->beyond.changing) return whyChangeNotComplete(view);
  Sentences answer(view);
  if (leader->configuration.isVoter(server)) return answer.say("% is a voter.", server);
  // An operator asked to add or remove it.
  const std::optional<ChangeRequest>& last = view.journal->change();
  const bool asked =
      last && (last->wish.voters.contains(server) || last->wish.removed.contains(server));
  const char* is = leader->configuration.contains(server) ? "a learner" : "not a member";
  if (asked) return answer.say("% is %.", server, is).append(whyChange(view));
  return answer.say("% is %, and leader % is not making it a voter.", server, is, leader->id);
}

}  // namespace raft::explain
