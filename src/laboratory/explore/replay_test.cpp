#include "explore/replay.h"

#include <set>
#include <tuple>

#include <gmock/gmock.h>

#include "scenario/run/run.h"
#include "scenario/yaml.h"

namespace raft::explore::replay_test {

// Without times, rounds and the numbers of writes.
auto essenceOf(const Server& server) {
  std::vector<std::tuple<Index, Index, bool>> progress;
  if (const Leader* leader = server.as<Leader>()) {
    for (const Progress& each : leader->progress) {
      progress.emplace_back(each.nextIndex, each.matchIndex, each.beyond.waiting);
    }
  }
  const Candidate* candidate = server.as<Candidate>();
  return std::tuple(server.currentTerm, server.votedFor, server.log, server.commitIndex,
                    server.durableIndex, server.writing.size(), server.leader(), progress,
                    candidate ? candidate->votesResponded : ServerSet());
}

// Timeouts and crashes are rare, so that leaders have time to work.
std::vector<Move> walk(Model& model, State& state, Random& random) {
  std::vector<Move> path;
  for (std::uint64_t steps = random.below(70); steps != 0; --steps) {
    std::vector<Model::Successor> all;
    model.eachSuccessor(state, [&](const Model::Successor& next) {
      const bool isRare = next.by->action == Action::TimeOut || next.by->action == Action::Crash;
      all.insert(all.end(), isRare ? 1 : 8, next);
    });
    if (all.empty()) break;
    const Model::Successor& next = all[random.below(all.size())];
    EXPECT_EQ(next.violated, std::nullopt);
    path.push_back(model.moveOf(*next.by));
    state = next.state;
  }
  return path;
}

TEST(Replay, AnyPathLeadsTheSimulatorToTheSameServers) {
  std::set<Action> actions;
  for (std::uint64_t seed = 0; seed < 400; ++seed) {
    Bounds bounds{.terms = 4, .commands = 3, .crashes = 2, .heartbeats = maxHeartbeats};
    bounds.slowDisks = (seed & 1) != 0;
    bounds.duplicates = (seed & 2) != 0;
    bounds.noop = (seed & 4) != 0;
    if ((seed & 8) != 0) bounds.inFlight = 3;
    Model model(bounds, {}, {.symmetry = false});
    State state = model.initial();
    Random random{seed};
    const std::vector<Move> path = walk(model, state, random);
    for (const Move& move : path) actions.insert(move.choice.action);

    const std::string text = scenarioOf(path, bounds);
    const scenario::Read read = scenario::readYaml(text);
    if (!read.scenario) FAIL() << text << read.mistakes[0].message;
    scenario::Run run(*read.scenario);
    run.finish();
    ASSERT_TRUE(run.result().passed()) << text;
    for (const Id host : state.cluster.hosts) {
      const Server& server = model.server(host);
      ASSERT_TRUE(essenceOf(run.world().server(server.id)) == essenceOf(server)) << text;
    }
    EXPECT_FALSE(confirms(*read.scenario, {}, {.violated = Property::ElectionSafety}));
  }
  EXPECT_EQ(actions.size(), enumeratorCount<Action>);
}

}  // namespace raft::explore::replay_test
