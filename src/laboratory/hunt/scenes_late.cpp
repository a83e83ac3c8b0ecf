// Scenes in which messages are late but not lost, so that a server acts on what is no longer true.
#include "hunt/scenes.h"

namespace raft::hunt {

using scenario::Target;
using Verb = ServerAction::Verb;

namespace {

// Somebody asks one of the two for a read or a command.
void askEither(Plan& plan, const Target& old, const Target& successor) {
  const Target& whom = plan.draws.percent(60) ? old : successor;
  if (plan.draws.percent(whom == old ? 80 : 20)) {
    plan.add(scenario::ReadKey{.key = "k1", .from = whom});
  } else {
    plan.propose(whom);
  }
  plan.wait(1, 15);
}

}  // namespace

// For a while, all messages to a leader are late, and it may be paused or lose its own. Meanwhile
// another server is elected. Requests go to both all the time, so they overlap.
void leaderHearsLate(Plan& plan) {
  const auto [one, other, third] = plan.anyThree();
  plan.elect(one, 10, 40);
  const std::uint64_t count = plan.draws.from(3, 20);
  const Duration late = plan.draws.ms(30, 200);
  plan.arrange(others, one, std::vector<sim::Carriage>(count, {.latency = late}));
  for (std::uint64_t i = plan.draws.from(1, 3); i > 0; --i) askEither(plan, one, other);
  const std::uint64_t fault = plan.draws.below(3);
  if (fault == 0) plan.cut(one, others);
  if (fault == 1) plan.add(Verb::Pause, one);
  plan.elect(other);
  if (fault == 1) plan.add(Verb::Resume, one);
  for (std::uint64_t i = plan.draws.from(3, 10); i > 0; --i) askEither(plan, one, other);
  plan.heal();
}

// Several servers ask for votes at almost the same time. Some requests, or their copies, arrive
// when the election is over, and a server may crash in between.
void crowdedElection(Plan& plan) {
  const std::uint64_t first = plan.anyNumber();
  const std::uint64_t candidates = plan.draws.from(2, 3);
  for (std::uint64_t i = 0; i < candidates; ++i) {
    sim::Carriage request{.latency = plan.draws.ms(1, 5)};
    request.copyLatency = plan.draws.ms(6, 60);
    if (plan.draws.percent(30)) request = {.latency = *request.copyLatency};
    plan.arrange(plan.server(first + i), others, {request});
    plan.elect(plan.server(first + i), 0, 1);
  }
  plan.wait(0, 30);
  if (plan.draws.percent(50)) return;
  const Target victim = plan.anyServer();
  plan.add(Verb::Crash, victim);
  plan.wait(0, 4);
  plan.add(Verb::Restart, victim);
}

}  // namespace raft::hunt
