#include "explain/electable.h"

#include "explain/why_world.h"

namespace raft::explain {
namespace {

std::string prospectOf(const View& view, ServerId id) {
  const Server& server = view[id];
  if (!running(view).contains(id)) return whyNoTalk(view, id, id) + ".";
  if (!server.mayStand()) {
    return view.phrase("% starts no election: it is %.", id,
                       server.settings.beyond.canLead ? "no voter" : "set not to lead");
  }
  const Index last = server.log.lastIndex();
  const ServerSet votes = wouldVote(view, id);
  const ServerSet refusals = company(view, id) - votes;
  const ServerSet cutOff = (server.configuration.allVoters() & running(view)) - company(view, id);
  return view.phrase(
      "% (%) %: % would vote for it, %.%%", id,
      last == Index{0} ? "empty log" : "last entry " + trace::placeIn(server.log, last),
      electable(view).contains(id) ? "could win" : "cannot win", votes,
      shareAndMajority(votes, server.configuration),
      refusals.empty() ? "" : view.phrase(" % would refuse.", refusals),
      cutOff.empty() ? "" : view.phrase(" % {is|are} out of its reach.", cutOff));
}

}  // namespace

Prospects prospectsOf(const View& view, const ServerSet& candidates) {
  Sentences answer(view);
  for (const ServerId id : candidates | (view.all() - running(view)))
    answer.push_back(prospectOf(view, id));
  answer.say(
      "A voter refuses if its own last entry (index^term) has a later term than the candidate's, "
      "or the same term and a higher index (§5.4.1).");
  if (!view.badDisks.empty())
    answer.say("The vote of % counts only once the disk works again.", view.badDisks);
  if (leaderOf(view) == nullptr) sayWhatComesNext(answer);
  return {electable(view) & candidates, answer};
}

}  // namespace raft::explain
