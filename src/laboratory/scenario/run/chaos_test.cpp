// Runs in which everything goes wrong that can, with every checker on.
#include <gtest/gtest.h>

#include "properties/checkers.h"
#include "raft/effort_test_support.h"
#include "raft/quorum.h"
#include "scenario/store/store.h"
#include "sim/chaos_test_support.h"

namespace raft::scenario::chaos_test {
namespace {

properties::ProgressSettings settingsOf(const sim::WorldSettings& world) {
  properties::ProgressSettings settings{.link = world.link};
  for (const sim::HostSettings& each : world.hosts) {
    settings.diskLatencyMax = std::max(settings.diskLatencyMax, each.disk.latencyMax);
  }
  return settings;
}

// The same with clients that have sessions and make operations up, more of them than sessions have
// room at times.
TEST(Chaos, NoSeedGivesACommandOfASessionASecondEffect) {
  std::uint64_t sessions = 0;
  for (std::uint64_t seed = 1; seed <= scaled(150); ++seed) {
    sim::WorldSettings settings = sim::chaoticSettings(seed);
    const sim::ClientSettings client{.timeout = std::chrono::milliseconds(150),
                                     .workload = StoreClient({.session = true, .keys = 3})};
    settings.clients = {client, client, client};
    settings.machine = Store({.sessions = seed % 3 == 0 ? 2u : 1000u});
    sim::World world(settings);
    properties::Checkers checkers(settingsOf(settings));
    checkers.conformance.emplace(world.size());
    sim::makeChaos(world, seed, checkers);
    sim::mend(world, checkers);
    checkers.finish(world.now());
    if (const properties::Violation* found = checkers.violation()) {
      ADD_FAILURE() << "seed " << seed << ": " << properties::nameOf(found->property) << " at "
                    << trace::text(found->time) << ": " << properties::tell(*found);
    }
    sessions += storeOf(world, 1)->sessions().all().size();
  }
  EXPECT_GT(sessions, scaled(300));
}

TEST(Chaos, NoSeedBreaksAnyProperty) {
  std::uint64_t owed = 0;
  std::uint64_t committed = 0;
  for (std::uint64_t seed = 1; seed <= scaled(300); ++seed) {
    const sim::WorldSettings settings = sim::chaoticSettings(seed);
    sim::World world(settings);
    properties::Checkers checkers(settingsOf(settings));
    checkers.conformance.emplace(world.size());
    sim::makeChaos(world, seed, checkers);
    sim::mend(world, checkers);
    // Long enough for progress to be judged: it is owed in most of these runs, but not to clusters
    // whose disks and links are too slow for their settings: pre-votes and quorums take time.
    const std::optional<Duration> bound = checkers.progress.bound();
    owed += bound.has_value();
    world.runUntil(world.now() + bound.value_or(Duration(0)) * 2, checkers);
    checkers.finish(world.now());
    if (const properties::Violation* found = checkers.violation()) {
      ADD_FAILURE() << "seed " << seed << ": " << properties::nameOf(found->property) << " at "
                    << trace::text(found->time) << ": " << properties::tell(*found);
    }
    std::uint64_t most = 0;
    for (std::uint32_t id = 1; id <= world.size(); ++id) {
      most = std::max(most, world.server(id).commitIndex.value);
    }
    committed += most;
  }
  EXPECT_GT(owed, scaled(150));
  EXPECT_GT(committed, scaled(10'000));
}

// Without any one of them, a step of the core is refused soon.
TEST(Chaos, NeedsEachGeneralisationOfTheSpecification) {
  using Allowed = spec::Generalisations;
  for (bool Allowed::* each :
       {&Allowed::anyEntries, &Allowed::risingIndexes, &Allowed::lateCommits, &Allowed::lateWrites,
        &Allowed::snapshots, &Allowed::refusedVotes, &Allowed::stepDown, &Allowed::newVoters}) {
    Allowed allowed = properties::everyGeneralisation;
    allowed.*each = false;
    bool refused = false;
    for (std::uint64_t seed = 1; !refused && seed <= 30; ++seed) {
      sim::World world(sim::chaoticSettings(seed));
      properties::Conformance conformance(world.size(), allowed);
      sim::makeChaos(world, seed, conformance);
      refused = conformance.violation();
    }
    EXPECT_TRUE(refused);
  }
}

}  // namespace
}  // namespace raft::scenario::chaos_test
