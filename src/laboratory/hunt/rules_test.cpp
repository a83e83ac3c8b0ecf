// Hunts under rules of one's own: what examples/own_rules.cpp shows, piece by piece.
#include "sim/rules.h"

#include <gtest/gtest.h>

#include "hunt/generate.h"
#include "hunt/hunt.h"
#include "hunt/shrink.h"
#include "raft/effort_test_support.h"
#include "scenario/language/print.h"
#include "scenario/yaml.h"
#include "sim/world.h"

namespace raft::hunt::rules_test {
namespace {

// The longest command so far. It may not become longer than it is allowed to.
struct Longest {
  std::string text;
  std::string apply(std::string_view command) {
    if (command.size() > text.size()) text = command;
    return text;
  }
  std::string save() const { return text; }
  void load(std::string_view bytes) { text = bytes; }
};

class Bounded : public sim::Rules {
 public:
  explicit Bounded(std::size_t most) : most_(most) {}
  sim::AnyStateMachine machine() const override { return Longest{}; }
  // Like nothing that YAML would leave as it is, and like a command of the key-value store.
  std::string command(Random& chance) const override {
    return "put x \"" + std::string(chance.below(20), ':') + "}\\ \n#\"";
  }
  std::optional<sim::Broken> broken(const sim::World& world) const override {
    for (std::uint32_t id = 1; id <= world.size(); ++id) {
      if (world.machine(id).as<Longest>()->text.size() <= most_) continue;
      return sim::Broken{"{s1} has too long a text", {id}};
    }
    return std::nullopt;
  }
  const char* property() const override { return "Bounded"; }

 private:
  std::size_t most_;
};

TEST(OwnRules, HaveTheirOwnProposals) {
  const Bounded rules(50);
  std::size_t proposals = 0;
  for (std::uint64_t seed = 1; seed <= scaled(60); ++seed) {
    Scenario scenario = under(&rules, generate(seed));
    EXPECT_TRUE(scenario == under(&rules, generate(seed)));
    const scenario::Read read =
        scenario::readYaml(textOf(scenario), scenario::Contradictions::AreLeftToTheRun);
    ASSERT_TRUE(read.scenario) << textOf(scenario);
    scenario.rules = nullptr;  // which no file tells
    EXPECT_TRUE(*read.scenario == scenario);
    for (const scenario::Step& step : scenario.steps) {
      const auto* proposal = step.actions[0].what.as<scenario::Propose>();
      if (!proposal) continue;
      ++proposals;
      EXPECT_TRUE(proposal->commands[0].ends_with("}\\ \n#\"")) << proposal->commands[0];
    }
  }
  EXPECT_GT(proposals, scaled(10));
}

TEST(OwnRules, ThatHoldFindNothing) {
  const Bounded rules(50);
  EXPECT_EQ(hunt({.first = 1, .last = 40, .threads = 2, .rules = &rules}).findingCount(), 0u);
}

TEST(OwnRules, ThatAreBrokenAreFoundByTheirNameAndShrunk) {
  const Bounded rules(20);
  const Tally tally = hunt({.first = 1, .last = 20, .rules = &rules});
  ASSERT_EQ(tally.findings.size(), 1u);
  const FindingClass& kind = tally.findings[0];
  EXPECT_EQ(kind.finding.kind, "Bounded");
  const Shrunk shrunk = shrink(under(&rules, generate(kind.seed)), kind.finding);
  EXPECT_EQ(shrunk.finding.kind, "Bounded");
  EXPECT_TRUE(shrunk.finding.sentence.ends_with(" has too long a text")) << shrunk.finding.sentence;
  EXPECT_EQ(run(shrunk.scenario).finding, shrunk.finding);
  EXPECT_EQ(run(under(nullptr, shrunk.scenario)).finding, std::nullopt);
}

TEST(OwnRules, AreNotAskedIfOnlyInvariantsJudge) {
  const Bounded rules(20);
  const Tally tally =
      hunt({.first = 1, .last = 20, .rules = &rules, .judges = {.properties = false}});
  EXPECT_EQ(tally.runs, 20u);
  EXPECT_EQ(tally.findingCount(), 0u);
}

// Without the proposals, which break the rules, the lost disk breaks another property. The first
// candidate of the shrinker is that one.
TEST(Shrink, TakesNoFindOfAnotherKind) {
  const Bounded rules(2);
  Scenario scenario = *scenario::readYaml(R"(servers: 1
steps:
  - {at: 1 s, propose: "long"}
  - {at: 1 s, propose: "longer"}
  - {at: 1 s, disk: {A: is lost}}
  - {at: 1 s, restart: all}
until: 2 s
)")
                           .scenario;
  scenario.rules = &rules;
  const RunOutcome other = run(without(scenario, {0, 1}));
  ASSERT_TRUE(other.finding);
  ASSERT_NE(other.finding->kind, "Bounded");

  const RunOutcome outcome = run(scenario);
  ASSERT_TRUE(outcome.finding);
  ASSERT_EQ(outcome.finding->kind, "Bounded");
  const Shrunk shrunk = shrink(scenario, *outcome.finding);
  EXPECT_EQ(shrunk.finding.kind, "Bounded");
  EXPECT_EQ(shrunk.scenario.steps.size(), 1u) << textOf(shrunk.scenario);
}

}  // namespace
}  // namespace raft::hunt::rules_test
