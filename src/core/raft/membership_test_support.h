// A cluster whose members change, for the tests of chapter 4 of the thesis.
#pragma once
#include <cstdint>
#include <vector>

#include "raft/raft_test_support.h"

namespace raft {

// `voters` led by s1 in term 2, which has committed 2^2, and beside them fresh servers that know of
// no cluster, up to `all`.
struct ChangingCluster : TestCluster {
  std::vector<Change> changes = {};

  explicit ChangingCluster(std::uint32_t all, const ServerSet& voters = three) {
    for (ServerId id : ServerSet::firstServers(all)) {
      servers.push_back(id == 1               ? leaderOf(id, 2, logOf({1, 2}), voters)
                        : voters.contains(id) ? followerOf(id, 2, logOf({1, 2}), voters)
                                              : Server::start(id, {}, plain, 1, now));
    }
    watch = [this](const Server&, const Server&, const Effects& effects) {
      if (effects.more->change) changes.push_back(*effects.more->change);
    };
    beat();
    beat();
  }
  void beat() { timeOut(1); }
  std::vector<Change::Outcome> outcomes() const {
    std::vector<Change::Outcome> all;
    for (const Change& change : changes) all.push_back(change.outcome);
    return all;
  }
  void elect(ServerId id) {
    stand(id);
    ASSERT_TRUE(of(id).is<Leader>()) << testing::PrintToString(of(id));
  }
  // Until nothing changes any more.
  void settle(ServerId leader) {
    for (int i = 0; i < 12 && of(leader).is<Leader>(); ++i) timeOut(leader);
  }
};

// All configurations of a log, in order.
inline std::vector<Configuration> configurationsOf(const Log& log) {
  std::vector<Configuration> all;
  for (const Entry& entry : log.from(1)) {
    if (entry.type == EntryType::Configuration) all.push_back(*decode(entry.command));
  }
  return all;
}

using Configurations = std::vector<Configuration>;

}  // namespace raft
