// The parts of a View that the answers need. Internal to why.
#pragma once
#include "explain/why.h"

namespace raft::explain {

inline ServerSet running(const View& view) { return view.up - view.paused; }
// The voters of the configuration in use.
ServerSet votersOf(const View& view);
// The running voters of its own configuration that can exchange messages with `id`, itself
// included. Empty if it does not run.
ServerSet company(const View& view, ServerId id);
// The voters of its own configuration that would vote for `id`, judged by the logs alone (§5.4.1).
ServerSet wouldVote(const View& view, ServerId id);
// The running servers that could win an election, judged by logs and links.
ServerSet electable(const View& view);
// The running leader with the highest term. Null if there is none.
const Server* leaderOf(const View& view);
// The last entry that its state machine has finished.
inline Index finishedBy(const View& view, ServerId id) {
  return view.applied.empty() ? view[id].lastApplied : view.applied[id.value - 1];
}
// The leader's record of a member. Null if it is not one, or if there is no leader.
const Progress* progressOf(const View& view, ServerId id);
// The servers that are up and have the leader's whole log, and entries of an older term after it.
ServerSet withSurplus(const View& view);

// Sentences and parts of them.

// "3 of 5 servers, a majority" or "2 of 5 servers; a majority is 3". For a joint configuration, "2
// of 3 old and 1 of 3 new voters; a majority of each is needed".
std::string shareAndMajority(const ServerSet& servers, const Configuration& configuration);
// "reaches only B, too few for a majority". Requires that it reaches no majority.
std::string reachOf(const View& view, ServerId id);
// Adds "C and D are down" or "E is paused". Adds nothing if all servers run.
void sayWhoIsMissing(Sentences& answer);
// Whether it asks for pre-votes, to start an election of its own.
bool canvasses(const Server& server);
// The state of the election of a candidate, or of a follower that asks for pre-votes.
void sayCandidacy(const Server& server, Sentences& answer);
// Whether `id` reaches a majority, but its log is too old for them (§5.4.1). If so, tells it.
bool sayOldLog(ServerId id, Sentences& answer);
// The next election timeout or leader, if the view has a forecast.
void sayWhatComesNext(Sentences& answer);
// Whether `id` has lost entries that it has acknowledged to the leader. If so, tells it.
bool sayForgotten(ServerId id, Sentences& answer);
// Tells what the entries wait for that any of these servers has after the leader's whole log.
void saySurplus(const ServerSet& servers, Sentences& answer);
// "C is down", "A's messages to C are cut off" … Empty if the two can communicate.
std::string whyNoTalk(const View& view, ServerId from, ServerId to);
// The timing requirement (§5.6), as far as the view knows the times: why every election must fail,
// and why elections are frequent although one can succeed. Both may be empty.
Answer whyElectionsFail(const View& view);
Answer whyElectionsRepeat(const View& view);

}  // namespace raft::explain
