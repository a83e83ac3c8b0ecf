// Scenes about what a server must remember: its votes, and the entries that it has acknowledged.
//
// They divide the cluster into two halves and one server between them, which makes a majority with
// either (of four servers, only with the near one). It first helps a leader of the near half, then
// one of the far half. If it has forgotten a vote, there are two leaders in a term. If it has lost
// an entry, or never had it, the far half elects a leader without it.
#include "hunt/scenes.h"

namespace raft::hunt {

using scenario::Target;
using Verb = ServerAction::Verb;

namespace {

struct Halves {
  Target between;
  std::vector<Target> near = {};
  std::vector<Target> far = {};
};

Halves halvesOf(Plan& plan) {
  const std::uint64_t first = plan.anyNumber();
  Halves out{.between = plan.server(first)};
  for (std::uint64_t i = 1; i < plan.cluster.servers; ++i) {
    (i % 2 == 1 ? out.near : out.far).push_back(plan.server(first + i));
  }
  return out;
}

void joinTo(std::vector<Target> half, const Target& between, Plan& plan) {
  half.push_back(between);
  plan.add(scenario::Partition{.groups = {half, {others}}});
}

void restart(const Target& server, Plan& plan) {
  plan.add(Verb::Crash, server);
  plan.wait(0, 3);
  plan.add(Verb::Restart, server);
}

void proposeSome(const Target& to, Plan& plan) {
  const std::uint64_t count = plan.draws.from(1, 5);
  for (std::uint64_t i = 0; i < count; ++i) plan.propose(to);
}

// The near half and the server between elect a leader. That server installs a snapshot afterwards.
void voteBeforeASnapshot(const Halves& its, Plan& plan) {
  const Target& old = its.far[0];
  plan.elect(old);
  plan.isolate(its.between);
  proposeSome(old, plan);
  plan.wait(5, 25);
  plan.add(Verb::Snapshot, all);
  joinTo(its.near, its.between, plan);
  restart(old, plan);  // so that it can stand again
  plan.elect(its.near[0], 10, 60);
}

// The server between leads, and hears of the next term from an answer. So it knows the term before
// it is asked for its vote. Then it crashes.
void voteInAKnownTerm(const Halves& its, Plan& plan) {
  const std::uint64_t late = plan.draws.from(10, 30);
  plan.elect(its.between);
  joinTo(its.near, its.between, plan);
  plan.arrange(its.near[0], its.between, {{.latency = std::chrono::milliseconds(late)}});
  plan.add(Verb::TimeOut, its.near[0]);
  plan.add(scenario::ReadKey{.key = "k1", .from = its.between});  // which others must confirm
  plan.wait(late, late + 12);
  restart(its.between, plan);
}

// The server between leads, and has entries that nobody else ever gets.
void leadInVain(const Halves& its, Plan& plan) {
  plan.elect(its.between);
  if (plan.draws.percent(50)) plan.add(Verb::Snapshot, all);
  if (plan.draws.percent(50)) {
    plan.changeDisk(its.between, {.verb = scenario::DiskAction::Verb::Stall});
  }
  if (plan.draws.percent(50)) {
    plan.isolate(its.between);
  } else {
    plan.cut(its.between, others);
  }
  proposeSome(its.between, plan);
}

// The first entries of the cluster arrive twice. In between, their receiver crashes, and no longer
// knows which entries are committed.
void firstEntriesTwice(const Halves& its, Plan& plan) {
  std::vector<sim::Carriage> twice(plan.draws.from(2, 4));
  for (sim::Carriage& each : twice) {
    each.latency = plan.draws.ms(1, 4);
    each.copyLatency = plan.draws.ms(20, 45);
  }
  plan.arrange(its.near[0], its.between, std::move(twice));
  plan.elect(its.near[0]);
  joinTo(its.near, its.between, plan);
  proposeSome(its.near[0], plan);
  plan.wait(3, 10);
  restart(its.between, plan);
  plan.wait(15, 45);
}

void entriesInPlaceOfOthers(const Halves& its, Plan& plan) {
  if (plan.draws.percent(70)) leadInVain(its, plan);
  plan.elect(its.near[0]);
  const std::uint64_t every = plan.draws.from(1, 4);
  plan.changeDisk(its.between, {.verb = scenario::DiskAction::Verb::Fail,
                                .failing = {.every = every},
                                .span = plan.draws.ms(10, 60)});
  plan.heal();
  joinTo(its.near, its.between, plan);
  proposeSome(its.near[0], plan);
  plan.wait(3, 80);
  restart(its.between, plan);
  plan.wait(0, 40);
}

}  // namespace

// The server between votes for a candidate of the near half. One of the far half, which has not
// heard of that election, stands in the same term.
void secondVote(Plan& plan) {
  const Halves its = halvesOf(plan);
  plan.draws.percent(50) ? voteBeforeASnapshot(its, plan) : voteInAKnownTerm(its, plan);
  joinTo(its.far, its.between, plan);
  plan.elect(its.far[0]);
  plan.heal();
}

// The server between acknowledges entries of a leader of the near half, perhaps in place of its own
// and while its disk fails. It crashes, and then the far half elects a leader.
void newEntriesForOld(Plan& plan) {
  const bool begins = plan.steps.empty();
  const Halves its = halvesOf(plan);
  if (begins) {
    firstEntriesTwice(its, plan);
  } else {
    entriesInPlaceOfOthers(its, plan);
  }
  joinTo(its.far, its.between, plan);
  plan.elect(its.far[0]);
  plan.heal();
}

// A leader crashes before its entries are durable, and leads again with others in their place. Then
// it receives an answer about the lost ones, from the server between.
void answerOfAnEarlierTerm(Plan& plan) {
  const Halves its = halvesOf(plan);
  const Target& one = its.near[0];
  plan.elect(one);
  plan.changeDisk(one, {.verb = scenario::DiskAction::Verb::Stall});
  joinTo(its.near, its.between, plan);
  std::vector<sim::Carriage> late(plan.draws.from(2, 4));
  for (sim::Carriage& each : late) each.latency = plan.draws.ms(30, 120);
  late[0].latency = plan.draws.ms(1, 5);  // the next request has the other entries
  plan.arrange(its.between, one, std::move(late));
  proposeSome(one, plan);
  plan.wait(3, 20);
  restart(one, plan);
  plan.changeDisk(one, {.verb = scenario::DiskAction::Verb::Mend});
  plan.heal();
  plan.cut(one, its.between);
  plan.elect(one);
  plan.add(scenario::Cut{.arrows = {{.from = {one}, .to = its.far}}});
  proposeSome(one, plan);
  plan.wait(10, 80);
  joinTo(its.far, its.between, plan);
  plan.elect(its.far[0]);
  plan.heal();
}

}  // namespace raft::hunt
