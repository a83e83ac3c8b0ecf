#include "hunt/scenes.h"

#include <algorithm>
#include <string>

namespace raft::hunt {

using scenario::ChangeMembers;
using scenario::Target;
using Verb = ServerAction::Verb;

namespace {

// Two servers ask for votes in one term, because the second does not hear the first. In between, a
// voter crashes, and must remember its vote: a third server, or the first one itself.
void duel(Plan& plan) {
  const auto [one, other, third] = plan.anyThree();
  const Target voter = plan.draws.percent(50) ? one : third;
  plan.cut(one, other, true);
  plan.elect(one, 0, 12);
  plan.add(Verb::Crash, voter);
  plan.wait(0, 4);
  plan.add(Verb::Restart, voter);
  if (voter == one) plan.heal();
  plan.add(Verb::TimeOut, other);
}

void leadAWhile(Plan& plan, const Target& server) {
  plan.elect(server, 2, 30);
  if (plan.draws.percent(70)) plan.isolate(server);
  if (plan.cluster.changesMembers && plan.draws.percent(50)) {
    plan.add(plan.aChangeOfMembers());
  } else {
    plan.propose(server);
  }
  plan.wait(0, 6);
  plan.add(Verb::Crash, server);
  plan.heal();
}

// Figure 8: two leaders crash, mostly with an entry that only they have. The first leads again, and
// crashes while it copies its old entry. Then the second leads again. With changes of members, this
// was the mistake of 2015 (erratum of the thesis, §4.1).
void succession(Plan& plan) {
  const auto [one, other, third] = plan.anyThree();
  leadAWhile(plan, one);
  leadAWhile(plan, other);
  for (const Target& each : {one, other}) {
    plan.add(Verb::Restart, each);
    plan.elect(each, 2, 30);
    if (each == one) plan.add(Verb::Crash, each);
  }
}

// Scenes in which a server answers reads although another one leads. A leader must know better:
// from its followers' answers, or because its lease lasts (thesis §6.4).

void readFrom(Plan& plan, const Target& server, std::uint64_t times, std::uint64_t pace) {
  for (std::uint64_t i = 0; i < times; ++i) {
    plan.add(scenario::ReadKey{.key = "k1", .from = server});
    plan.wait(1, pace);
  }
}

// A leader loses its role and wins it again, while a message of its first term is on its way.
void leadTwice(Plan& plan, const Target& server) {
  readFrom(plan, server, plan.draws.from(1, 4), 10);
  const Duration late = plan.draws.ms(20, 150);
  const bool asks = plan.draws.percent(50);
  plan.arrange(asks ? server : others, asks ? others : server, {{.latency = late}});
  readFrom(plan, server, 1, 10);
  plan.add(Verb::Crash, server);
  plan.add(Verb::Restart, server);
  plan.elect(server, 20, 200);
}

// A leader is cut off and asked for a read, while another one leads. Some answers to its questions
// are old, or it has just begun to remove those who elect the other one.
void readFromADeposedLeader(Plan& plan) {
  const auto [one, other, third] = plan.anyThree();
  plan.elect(one);
  const bool removes = plan.cluster.changesMembers && plan.draws.percent(50);
  if (!removes) leadTwice(plan, one);
  plan.isolate(one);
  if (removes) plan.add(scenario::ChangeMembers{.all = {one}});
  plan.elect(other, 5, 40);
  plan.propose(other);
  plan.wait(5, 40);
  readFrom(plan, one, 1, 10);
  plan.heal();
}

// A lease begins when its heartbeats leave, so slow messages leave little of it.
void speedUpMessages(Plan& plan) {
  plan.add(scenario::ChangeNetwork{
      .patch = {.all = {.latencyMin = Duration(0), .latencyMax = plan.draws.ms(0, 4)}}});
}

// `other` does not hear the leader `one` and asks for votes. Then no server hears the leader, but
// its lease lasts, and the voters must wait: also `third`, which may have crashed since.
void cutOffUnderALease(Plan& plan, const Target& one, const Target& other, const Target& third) {
  plan.cut(one, other, true);
  plan.wait(100, 300);
  if (plan.draws.percent(50)) plan.arrange(others, one, {{.latency = plan.draws.ms(20, 150)}});
  plan.wait(0, 60);
  plan.cut(one, others);
  if (plan.draws.percent(50)) {
    plan.add(Verb::Crash, third);
    plan.add(Verb::Restart, third);
  }
}

void electionUnderALease(Plan& plan) {
  const auto [one, other, third] = plan.anyThree();
  speedUpMessages(plan);
  plan.transferTo(one, 20, 80);
  cutOffUnderALease(plan, one, other, third);
  readFrom(plan, one, 30, 12);
  plan.heal();
}

// A voter misses the first election, and then cannot write. After a crash it restarts in term 0,
// and votes at once. So it may help a leader to a lease only when that leader's term is durable.
void latecomerUnderALease(Plan& plan) {
  const auto [one, other, late] = plan.anyThree();
  speedUpMessages(plan);
  plan.add(Verb::Crash, late);
  plan.elect(one, 50, 100);  // an early timeout is safe before the first lease
  plan.add(Verb::Restart, late);
  plan.changeDisk(late, {.verb = scenario::DiskAction::Verb::Stall});
  plan.wait(0, 60);
  cutOffUnderALease(plan, one, other, late);
  plan.changeDisk(late, {.verb = scenario::DiskAction::Verb::Mend});
  readFrom(plan, one, 30, 12);
  plan.heal();
}

// A leader tells another server to start an election, which ends its lease. The order may arrive
// when the leader has given up, or when it leads again in a later term.
void transferUnderALease(Plan& plan) {
  const auto [one, other, third] = plan.anyThree();
  plan.transferTo(one, 20, 80);
  switch (plan.draws.below(3)) {
    case 0: {
      const Duration late = plan.draws.ms(150, 350);
      const Time arrives = plan.now + late;
      plan.arrange(one, other, {{.latency = late}});
      plan.transferTo(other, 20, 80);
      plan.wait(20, 60);  // the leader repeats the order with its next heartbeat
      plan.transferTo(one, 20, 80);
      plan.now = std::max(plan.now, arrives - plan.draws.ms(0, 20));
      break;
    }
    case 1:
      plan.add(Verb::Pause, other);
      plan.transferTo(other, 300, 400);
      break;
    default: plan.transferTo(other, 0, 5);
  }
  plan.cut(others, one);
  plan.add(Verb::Resume, other);
  readFrom(plan, one, 15, 10);
  plan.heal();
}

// The candidate soon becomes leader; or, if `patient`, any server after an election timeout. Only
// that works where voters wait for the last leader (thesis §4.2.3).
void elect(Plan& plan, const Target& candidate, bool patient) {
  if (patient) return plan.wait(150, 400);
  plan.elect(candidate, 2, 30);
}

void proposeToLeader(Plan& plan) {
  plan.propose(leader);
  plan.wait(5, 30);
}

// The server that was cut off truncates what it alone has, or installs a snapshot in place of it.
void reconnect(Plan& plan) {
  if (plan.draws.percent(50)) {
    proposeToLeader(plan);
    plan.add(Verb::Snapshot, leader);
  }
  plan.heal();
  plan.wait(20, 150);
}

// Two leaders change the members, each without the other's change. Four voters are the fewest that
// two changes of one voter can divide: without D, {A, B} are a majority, and without A, {C, D} are
// one. The first leader may ask for several changes at once. It may also hear of the second leader
// before that one changes the members, and then returns to the configuration before (thesis §4.1).
void rivalChanges(Plan& plan) {
  const std::uint64_t first = plan.anyNumber();
  const std::uint64_t count = std::min(plan.cluster.servers, 4U);
  std::vector<Target> voters;
  for (std::uint64_t i = 0; i < count; ++i) voters.push_back(plan.server((first + i) % count));
  const Target one = voters[0];
  const bool patient = plan.draws.percent(40);
  const bool proposes = plan.draws.percent(50);  // or a leader's first entry may be its change
  plan.heal();
  plan.add(Verb::Restart, all);
  elect(plan, one, patient);
  if (proposes) proposeToLeader(plan);
  plan.add(ChangeMembers{.all = voters});
  plan.wait(5, 80);
  if (patient) plan.add(scenario::TransferLeadership{.to = one});
  if (patient) plan.wait(10, 60);
  if (proposes) proposeToLeader(plan);

  plan.isolate(one);
  const std::size_t removed = plan.draws.percent(30) ? voters.size() - 1 : 1;
  for (std::size_t i = 1; i <= removed; ++i) {
    plan.add(ChangeMembers{.remove = {voters[voters.size() - i]}});
  }
  elect(plan, voters[2], patient);
  if (proposes) proposeToLeader(plan);
  if (plan.draws.percent(50)) reconnect(plan);
  plan.add(scenario::Partition{.groups = {{one, voters[1]}, {others}}});
  plan.add(ChangeMembers{.remove = {one}});
  plan.wait(5, 60);
  elect(plan, one, patient);
}

void proposeMany(Plan& plan, const Target& to) {
  const std::uint64_t count = plan.draws.percent(50) ? plan.draws.from(1, 5) : 400;
  scenario::Propose out = plan.aProposal(to);
  const std::string first = out.commands[0];
  for (std::uint64_t i = 1; i < count; ++i) out.commands.push_back(first + '.' + std::to_string(i));
  plan.add(std::move(out));
}

// One server alone can win the next election: the others that run lack its last entries, few or
// many. If it is the most patient one, the others always ask for votes before it.
void loneHeir(Plan& plan) {
  const std::uint64_t number = plan.cluster.heir;
  const Target heir = plan.server(number);
  plan.wait(500, 1500);
  plan.transferTo(heir, 10, 50);
  std::vector<Target> behind;  // a majority with the heir, but not without it
  for (std::uint64_t i = 1; i <= plan.cluster.servers / 2; ++i) {
    behind.push_back(plan.server(number + i));
  }
  plan.add(ServerAction{.verb = Verb::Crash, .targets = behind});
  if (plan.draws.percent(50)) plan.wait(300, 1000);  // for another leader, if that one is needed
  proposeMany(plan, leader);
  plan.wait(0, 30);
  plan.add(Verb::Crash, all);
  behind.push_back(heir);
  plan.add(ServerAction{.verb = Verb::Restart, .targets = behind});
}

// One server misses some messages, or reaches a newer term than the others.
void outsider(Plan& plan) {
  const Target one = plan.anyServer();
  plan.wait(500, 1500);
  if (plan.draws.percent(50)) plan.add(scenario::TransferLeadership{.to = one});
  plan.wait(0, 2);
  plan.isolate(one);
  plan.draws.percent(50) ? plan.wait(1, 30) : plan.wait(300, 1500);
  plan.heal();
}

// The leader `one` is cut off with an entry that no other server has. Its successor removes `one`,
// adds it again, and sends it a snapshot. The answer must not acknowledge that entry.
void formerLeaderRejoins(Plan& plan) {
  const Target one = plan.anyServer();
  plan.wait(500, 1500);
  proposeToLeader(plan);  // a leader commits an entry of its term before it changes members
  plan.add(ChangeMembers{.add = {all}});  // so that the others are a majority
  plan.wait(50, 100);
  plan.transferTo(one, 10, 50);
  plan.add(Verb::Snapshot, all);
  plan.isolate(one);
  plan.propose(one);
  plan.wait(300, 600);
  proposeToLeader(plan);
  plan.add(ChangeMembers{.remove = {one}});
  plan.wait(5, 30);
  plan.heal();
  plan.add(ChangeMembers{.add = {one}});
}

}  // namespace

void beginWithAScene(Plan& plan) {
  if (plan.cluster.hasLatecomer) latecomerUnderALease(plan);
}

Scene anyScene(Plan& plan) {
  const Cluster& cluster = plan.cluster;
  if (cluster.servers < 3) return nullptr;
  if (cluster.leases) return plan.draws.percent(50) ? electionUnderALease : transferUnderALease;
  if (cluster.hasRaces) return plan.draws.percent(50) ? leaderHearsLate : crowdedElection;
  if (cluster.changesMembers && plan.draws.percent(40)) return rivalChanges;
  constexpr Scene scenes[] = {duel,       succession,       readFromADeposedLeader,
                              secondVote, newEntriesForOld, answerOfAnEarlierTerm};
  return plan.draws.oneOf(scenes);
}

void endWithAScene(Plan& plan) {
  if (plan.cluster.handicap != Handicap::None) return beginHandicap(plan);
  if (!plan.cluster.awaitsProgress || plan.cluster.servers == 1) return;
  const std::uint64_t which = plan.draws.below(3);
  if (which == 0) loneHeir(plan);
  if (which == 1) outsider(plan);
  if (which == 2 && plan.cluster.changesMembers && plan.cluster.servers >= 3) {
    formerLeaderRejoins(plan);
  }
}

}  // namespace raft::hunt
