// Which servers count for "a majority has …".
#include <string>

#include <gtest/gtest.h>

#include "scenario/run/run_test_support.h"

namespace raft::scenario::majority_test {
namespace {

TEST(MajorityHas, AServerThatIsDownCountsWithItsDisk) {
  const std::string steps = R"(
steps:
  - when: A is leader
  - at: 100 ms
    cut: A -> C
    propose: SetX=1
  - when: B has SetX=1
    expect: a majority has SetX=1
    crash: B
  - after: 1 ms
    expect: )";
  expectHolds(three + steps + "[a majority has SetX=1]\n");
  expectHolds(three + "disk latency: {B: 20 ms}" + steps + "no majority has SetX=1\n");
}

TEST(MajorityHas, DifferentEntriesAtOneIndexDoNotAddUp) {
  expectHolds(R"(
start:
  A: {term: 3, log: [1, 2]}
  B: {term: 3, log: [1, 3]}
  C: {term: 3, log: [1]}
steps:
  - at: 1 ms
    expect: [a majority has entry 1, no majority has entry 2]
)");
}

TEST(MajorityHas, AJointConfigurationNeedsAMajorityOfEachHalf) {
  expectHolds(R"(
servers: [A, B, C, D, E]
members: [A, B, C]
first election timeout: {A: 10 ms}
network: 2 ms
steps:
  - when: an entry commits
    members: {add: [D, E], remove: [B, C]}
  - when: A has entry 3
    crash: [D, E]
    propose: SetX=1
  - after: 100 ms
    expect: ["A, B and C have SetX=1", no majority has SetX=1]
    restart: D
  - when: D has SetX=1
    expect: a majority has SetX=1
)");
}

}  // namespace
}  // namespace raft::scenario::majority_test
