// The clients of a run, each on a thread. A client stays with one server, whatever happens to it.
#pragma once
#include <cstdint>
#include <thread>
#include <vector>

#include "torment/ledger.h"
#include "torment/tally.h"
#include "torment/testbed.h"

namespace raft::torment {

constexpr const char* incrementsName = "increments";  // in the tally

// They stop when the threads are destroyed.
std::vector<std::jthread> startClients(std::uint64_t seed, const Testbed& testbed, Trial& trial,
                                       Ledger& ledger, Tally& tally);

// Whether each kind of operation has succeeded often enough for a verdict.
bool haveClientsDoneEnough(const Tally& tally);

}  // namespace raft::torment
