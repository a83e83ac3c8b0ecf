// Settings and servers for the tests of Progress.
#pragma once
#include "properties/check_test_support.h"
#include "properties/progress.h"

namespace raft::properties::progress_test {

constexpr ProgressSettings quick{.link = {.latencyMin = ms(1), .latencyMax = ms(1)}};
constexpr ProgressSettings within(Duration bound) { return {.link = quick.link, .bound = bound}; }
constexpr Settings randomised{};  // 150 to 300 ms, heartbeats each 50 ms

inline Server follower(ServerId id, Term term, const Settings& settings = randomised) {
  return {
      {{.id = id, .configuration = {{1, 2, 3}}, .settings = settings, .currentTerm = term}, {}}};
}

inline Server leader(ServerId id, Term term, Index commitIndex = 0, Log log = {}) {
  Server server = follower(id, term);
  server.votedFor = id;
  server.log = std::move(log);
  server.commitIndex = server.lastApplied = commitIndex;
  Leader role;
  role.progress.assign(3, {.nextIndex = server.log.lastIndex() + 1});
  for (ServerId each : server.configuration.voters)
    role.of(each).matchIndex = server.log.lastIndex();
  server.role = role;
  return server;
}

}  // namespace raft::properties::progress_test
