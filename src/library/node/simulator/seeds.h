// Runs the seeds of a GoogleTest in the suite Seeded.
#pragma once
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "node/simulator/run.h"
#include "node/simulator/swarm.h"

namespace raft::node::simulator {

using Seeds = std::pair<std::uint64_t, std::uint64_t>;  // the first and the last
using Runner = Outcome (*)(std::uint64_t seed);

// Reads FIRST..LAST. Returns nothing unless that is a rising range.
std::optional<Seeds> seedsIn(std::string_view text);

// RAFTLAB_SEED repeats one seed, and prints its story. Without it, RAFTLAB_SEEDS=FIRST..LAST runs
// those seeds, until five have failed. Without both, it runs the `usual` number, by RAFTLAB_EFFORT.
// Those must reach each row of the profile, and `expectMore` gets the sums of their counters.
// RAFTLAB_ROWS=NAME,NAME adds rows to every run.
void runChosenSeeds(
    Runner run, Profile profile, std::uint64_t usual = 250,
    const std::function<void(Counters&)>& expectMore = [](Counters&) {});

}  // namespace raft::node::simulator
