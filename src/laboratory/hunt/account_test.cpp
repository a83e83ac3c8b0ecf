// Facts and state cannot drift apart (raft/account_test_support.h): in no world that is hunted and
// in no scenario that ships.
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>

#include <gtest/gtest.h>

#include "hunt/generate.h"
#include "hunt/running.h"
#include "raft/account_test_support.h"
#include "raft/effort_test_support.h"
#include "scenario/run/run.h"
#include "scenario/yaml.h"

namespace raft::hunt::account_test {
namespace {

// Keeps each server as it was before its step, and compares.
class Accountant : public trace::Narrator {
 public:
  Accountant() : Narrator(unread_) {}

  void started(Time time, const Server& server, bool again) override {
    before_[server.id] = server;
    Narrator::started(time, server, again);
  }
  void stepped(const trace::Step& step) override {
    Server& before = before_[step.after.id];
    if (wrong.empty()) wrong = unaccounted(before, step.input, step.effects, step.after);
    before = step.after;
  }
  std::string wrong;  // the first difference

 private:
  struct Unread : trace::FactSink {
    void told(const trace::Fact&) override {}
  };
  Unread unread_;
  std::map<ServerId, Server> before_;
};

std::string unaccountedIn(const scenario::Scenario& scenario) {
  scenario::Run run(scenario, {.skipsImpossible = true});
  Accountant accountant;
  run.finish(&accountant, [&] { return !accountant.wrong.empty(); });
  return accountant.wrong;
}

TEST(Accounts, FactsAccountForEachChangeInHuntedWorlds) {
  for (std::uint64_t seed = 1; seed <= scaled(1000); ++seed) {
    ASSERT_EQ(unaccountedIn(generate(seed)), "") << "seed " << seed;
  }
}

TEST(Accounts, FactsAccountForEachChangeInShippedScenarios) {
  std::uint64_t runs = 0;
  for (const auto& file : std::filesystem::recursive_directory_iterator(RAFTLAB_SCENARIOS_DIR)) {
    if (file.path().extension() != ".yaml") continue;
    std::ifstream in(file.path());
    const scenario::Read read = scenario::readYaml({std::istreambuf_iterator<char>(in), {}});
    ASSERT_TRUE(read.scenario) << file.path();
    ASSERT_EQ(unaccountedIn(*read.scenario), "") << file.path();
    ++runs;
  }
  EXPECT_GT(runs, 90u);
}

}  // namespace
}  // namespace raft::hunt::account_test
