// A unit test for a state machine (docs/runtime.md).
#include <array>

#include <gtest/gtest.h>
#include <raftlab/runtime/check_machine.h>

#include "bank2.h"

namespace {

std::string nextCommand(raft::Random& random) {
  const std::array<std::string, 3> accounts = {" ann", " bob", " eve"};
  const std::string amount = std::to_string(random.below(2000));
  const std::string& account = accounts.at(random.below(3));
  if (random.below(2) == 0) return "deposit " + amount + account;
  return "move " + amount + account + accounts.at(random.below(3));
}

TEST(Bank, KeepsAllRules) {
  const raft::Result<> checked = raft::checkMachine<Bank>([] { return Bank(); }, nextCommand, 1);
  EXPECT_TRUE(checked) << checked.error().message;
}

TEST(Bank, KeepsThemInBothVersions) {
  const raft::Result<> checked = raft::checkMachine<Bank2>([] { return Bank2(); }, nextCommand, 1);
  EXPECT_TRUE(checked) << checked.error().message;
}

}  // namespace
