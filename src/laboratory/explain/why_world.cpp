#include "explain/why_world.h"

#include <algorithm>

#include "raft/quorum.h"

namespace raft::explain {

using namespace trace;
using trace::text;  // not the namespace

namespace {

bool isUpToDate(const View& view, ServerId candidate, ServerId voter) {
  const Log& log = view[candidate].log;
  return view[voter].isUpToDate(log.lastIndex(), log.lastTerm());
}

// The server with the most up-to-date log (§5.4.1). Requires that `among` is not empty.
ServerId mostUpToDate(const View& view, const ServerSet& among) {
  ServerId best = *among.begin();
  for (ServerId id : among) {
    if (!isUpToDate(view, best, id)) best = id;
  }
  return best;
}

// Leader election works as long as the system satisfies the timing requirement (§5.6):
//
//   broadcastTime ≪ electionTimeout ≪ MTBF
//
// The shortest time for an election: messages go there and back, and a vote must be durable before
// it counts.
struct ElectionTime {
  ServerId candidate = 0;
  Duration messages = {};
  Duration writes = {};
  Duration sum() const { return messages + writes; }
};

// Of each server that a majority would vote for, the fastest first.
std::vector<ElectionTime> electionTimes(const View& view) {
  std::vector<ElectionTime> out;
  for (ServerId id : electable(view)) {
    std::vector<std::pair<ElectionTime, ServerId>> votes;
    for (ServerId voter : wouldVote(view, id) - ServerSet{id}) {
      const Duration messages =
          view.latency[id.value - 1][voter.value - 1] + view.latency[voter.value - 1][id.value - 1];
      votes.push_back({{id, messages, view.writeTime[voter.value - 1]}, voter});
    }
    std::ranges::sort(votes, {}, [](const auto& vote) { return vote.first.sum(); });
    ElectionTime& slowest = out.emplace_back(ElectionTime{.candidate = id});
    ServerSet have{id};
    for (const auto& [time, voter] : votes) {
      if (isMajority(have, view[id].configuration)) break;
      have.insert(voter);
      slowest = time;
    }
    slowest.writes += view.writeTime[id.value - 1];
  }
  std::ranges::stable_sort(out, {}, &ElectionTime::sum);
  return out;
}

std::string timeoutText(const Settings& settings) {
  const std::string least = text(settings.electionTimeoutMin);
  if (settings.electionTimeoutMin == settings.electionTimeoutMax) return least;
  return least + " to " + text(settings.electionTimeoutMax);
}

// "n election takes at least 120 ms (100 ms for messages, 20 ms for writes), and …".
std::string electionText(const View& view, const ElectionTime& time) {
  return view.phrase("n election takes at least %%, and an election timeout is %.", time.sum(),
                     time.messages == Duration(0) ? " for writes"
                     : time.writes == Duration(0) ? " for messages"
                                                  : view.phrase(" (% for messages, % for writes)",
                                                                time.messages, time.writes),
                     timeoutText(view[time.candidate].settings));
}

}  // namespace

ServerId authority(const View& view) {
  if (const Server* leader = leaderOf(view)) return leader->id;
  return running(view).empty() ? ServerId{1} : mostUpToDate(view, running(view));
}

Configuration configurationOf(const View& view) {
  if (const Server* leader = leaderOf(view)) return leader->configuration;
  for (const ServerSet& some : {running(view), view.all()}) {
    const ServerSet members =
        those(some, [&](ServerId id) { return !view[id].configuration.voters.empty(); });
    if (!members.empty()) return view[mostUpToDate(view, members)].configuration;
  }
  return view.all();
}

ServerSet company(const View& view, ServerId id) {
  if (!running(view).contains(id)) return {};
  return those(running(view) & view.reaches[id.value - 1], [&](ServerId other) {
    return view[id].configuration.isVoter(other) && view.reaches[other.value - 1].contains(id);
  });
}

ServerSet wouldVote(const View& view, ServerId id) {
  return those(company(view, id), [&](ServerId voter) { return isUpToDate(view, id, voter); });
}

ServerSet electable(const View& view) {
  return those(running(view), [&](ServerId id) {
    return view[id].mayStand() && isMajority(wouldVote(view, id), view[id].configuration);
  });
}

ServerSet votersOf(const View& view) {
  const Configuration configuration = configurationOf(view);
  return configuration.allVoters() & view.all();
}

const Server* leaderOf(const View& view) {
  const Server* found = nullptr;
  for (ServerId id : running(view)) {
    if (!view[id].isLeader()) continue;
    if (!found || view[id].currentTerm > found->currentTerm) found = &view[id];
  }
  return found;
}

const Progress* progressOf(const View& view, ServerId id) {
  const Server* leader = leaderOf(view);
  return leader && leader->configuration.contains(id) ? &leader->as<Leader>()->of(id) : nullptr;
}

std::string shareAndMajority(const ServerSet& servers, const Configuration& configuration) {
  const bool enough = isMajority(servers, configuration);
  const std::string share = shareText(servers, configuration);
  if (configuration.isJoint()) {
    return share + (enough ? ", a majority of each" : "; a majority of each is needed");
  }
  return share + " servers" +
         (enough ? ", a majority"
                 : "; a majority is " + text(majority(configuration.voters.size())));
}

std::string reachOf(const View& view, ServerId id) {
  const ServerSet others = company(view, id) - ServerSet{id};
  if (others.empty()) return "reaches no other server";
  return view.phrase("reaches only %, too few for a majority", others);
}

void sayWhoIsMissing(Sentences& answer) {
  const View& view = answer.view;
  const ServerSet down = view.all() - view.up;
  const ServerSet paused = view.paused & view.up;
  if (!down.empty()) answer.say("% {is|are} down.", down);
  if (!paused.empty()) answer.say("% {is|are} paused.", paused);
  if (view.badDisks.empty()) return;
  answer.say(
      "The disk of % stalls or fails, which delays all that depends on a write (thesis §3.8).",
      view.badDisks);
}

bool sayForgotten(ServerId id, Sentences& answer) {
  const View& view = answer.view;
  const Progress* known = progressOf(view, id);
  if (!known) return false;
  const Server& leader = *leaderOf(view);
  if (leader.id == id || firstDifference(view[id].log, leader.log) > known->matchIndex)
    return false;
  const std::optional<Time> lost = view.journal->of(id).lostDisk;
  // The leader of a newer term may have replaced the entry.
  if (!lost && view[id].currentTerm > leader.currentTerm) return false;
  answer.say("% has acknowledged % to leader % and % (thesis §3.8).", id,
             placeIn(leader.log, known->matchIndex), leader.id,
             lost ? "lost it with its disk at " + text(*lost) : "no longer has it");
  answer.say("% does not know that, so it does not send it again in term %.", leader.id,
             leader.currentTerm);
  answer.say(
      "A server that has lost its disk is a new one: remove % and add a server with another name.",
      id);
  return true;
}

std::string whyNoTalk(const View& view, ServerId from, ServerId to) {
  if (!view.up.contains(to)) return view.phrase("% is down", to);
  if (view.paused.contains(to)) return view.phrase("% is paused", to);
  const bool there = view.reaches[from.value - 1].contains(to);
  const bool back = view.reaches[to.value - 1].contains(from);
  if (!there && !back) return view.phrase("the links between % and % are down", from, to);
  if (!there) return view.phrase("%'s messages do not reach %", from, to);
  return back ? "" : view.phrase("%'s answers do not reach %", to, from);
}

Answer whyElectionsFail(const View& view) {
  const std::vector<ElectionTime> elections = electionTimes(view);
  const auto isSlow = [&](const ElectionTime& its) {
    const bool isClockSlow = view.clocks[its.candidate.value - 1] < view.now;  // it waits longer
    return !isClockSlow && its.sum() >= view[its.candidate].settings.electionTimeoutMax;
  };
  const ServerSet slowDisks = those(electable(view), [&](ServerId id) {
    const Duration bound = view[id].settings.beyond.writeTimeout;
    return bound != Duration(0) && view.writeTime[id.value - 1] > bound;
  });
  const bool fail = std::ranges::all_of(elections, [&](const ElectionTime& its) {
    return isSlow(its) || slowDisks.contains(its.candidate);
  });
  if (elections.empty() || !fail) return {};
  Sentences answer(view);
  answer.say("No leader: the timing requirement fails (§5.6).");
  if (std::ranges::any_of(elections, isSlow)) {
    answer.say("A%", electionText(view, elections[0]));
    answer.say("So each candidate starts its next election before a majority has voted.");
  }
  if (!slowDisks.empty()) {
    const ServerId one = *slowDisks.begin();
    answer.say("A write takes at least % on %, and the write timeout is %.",
               view.writeTime[one.value - 1], slowDisks, view[one].settings.beyond.writeTimeout);
    answer.say("So each candidate returns to follower before its own vote is durable.");
  }
  return answer;
}

Answer whyElectionsRepeat(const View& view) {
  Sentences answer(view);
  const std::vector<ElectionTime> elections = electionTimes(view);
  if (!elections.empty() &&
      elections[0].sum() >= view[elections[0].candidate].settings.electionTimeoutMin) {
    answer.say("The timing requirement fails (§5.6): a%", electionText(view, elections[0]));
  }
  const ServerSet voters = running(view) & votersOf(view);
  for (ServerId leader : voters) {
    const Duration interval = view[leader].settings.heartbeatInterval;
    for (ServerId follower : voters) {
      const Settings& its = view[follower].settings;
      if (leader == follower || interval < its.electionTimeoutMin) continue;
      return answer.say(
          "The timing requirement fails (§5.6): a leader sends heartbeats every %, "
          "but a follower starts an election after % without one.",
          interval, timeoutText(its));
    }
  }
  return answer;
}

}  // namespace raft::explain
