// What ships and what the documentation shows: all of it can be read, and holds on many seeds.
#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>

#include <gtest/gtest.h>

#include "raft/effort_test_support.h"
#include "scenario/language/print.h"
#include "scenario/run/run.h"
#include "scenario/yaml.h"
#include "trace/fact_list_test_support.h"

namespace raft::scenario::shipped_test {
namespace {

std::string contentsOf(const std::filesystem::path& path) {
  std::ifstream in(path, std::ios::binary);
  return {std::istreambuf_iterator<char>(in), std::istreambuf_iterator<char>()};
}

std::vector<std::filesystem::path> scenariosIn(const char* folder) {
  std::vector<std::filesystem::path> out;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(folder)) {
    if (entry.path().extension() == ".yaml") out.push_back(entry.path());
  }
  std::sort(out.begin(), out.end());
  return out;
}

struct Example {
  std::string yaml;
  bool whole;  // it can be run
};

std::vector<Example> examplesOfTheReference() {
  const std::string text = contentsOf(RAFTLAB_SOURCE_DIR "/docs/scenarios.md") +
                           contentsOf(RAFTLAB_SOURCE_DIR "/docs/conditions.md") +
                           contentsOf(RAFTLAB_SOURCE_DIR "/tests/scenario_examples.md");
  std::vector<Example> out;
  for (std::size_t at = text.find("```yaml"); at != text.npos; at = text.find("```yaml", at)) {
    const std::size_t begin = text.find('\n', at) + 1;
    const std::size_t end = text.find("\n```", begin) + 1;
    out.push_back(
        {text.substr(begin, end - begin), text.substr(at, begin - at) == "```yaml run\n"});
    at = end;
  }
  return out;
}

void expectReadable(const std::string& name, const Read& read) {
  for (const Mistake& mistake : read.mistakes) {
    ADD_FAILURE() << name << ":" << mistake.at.line << ":" << mistake.at.column << ": "
                  << mistake.message;
  }
}

void expectHolds(const std::string& name, const Scenario& scenario, std::uint64_t seed) {
  scenario::Run run(scenario, {.seed = seed});
  run.finish();
  for (const Failure& failure : run.result().failures) {
    ADD_FAILURE() << name << ":" << failure.at.line << ", seed " << seed << ", at "
                  << failure.time.count() << " us, expected: " << failure.expected << "\n"
                  << failure.instead;
  }
  for (const properties::Violation& violation : run.result().violations) {
    ADD_FAILURE() << name << ", seed " << seed << ": " << properties::nameOf(violation.property)
                  << ": " << properties::tell(violation, run.names());
  }
  EXPECT_EQ(run.result().stepsLeft, 0u) << name;
}

TEST(Shipped, AllScenariosHold) {
  const std::vector<std::filesystem::path> shipped = scenariosIn(RAFTLAB_SCENARIOS_DIR);
  EXPECT_GE(shipped.size(), 3u);
  for (const std::filesystem::path& path : shipped) {
    const Read read = readYaml(contentsOf(path));
    expectReadable(path.string(), read);
    if (!read.scenario) continue;
    EXPECT_FALSE(read.scenario->title.empty()) << path;
    EXPECT_FALSE(read.scenario->about.empty()) << path;
    for (std::uint64_t seed = 1; seed <= scaled(20); ++seed) {
      expectHolds(path.string(), *read.scenario, seed);
    }
  }
}

// Hunts advance by steps of the scenario, and `raftlab run` replays a finding event by event.
TEST(Shipped, ARunByWholeStepsHasTheSameFacts) {
  for (const std::filesystem::path& path : scenariosIn(RAFTLAB_SCENARIOS_DIR)) {
    const Scenario scenario = readYaml(contentsOf(path)).scenario.value();
    const auto factsBy = [&](auto advance) {
      scenario::Run run(scenario, {.until = Time{} + std::chrono::milliseconds(scaled(3000))});
      trace::FactList list;
      trace::Narrator narrator(list, run.names());
      while (!run.done()) (run.*advance)(&narrator);
      return list.facts;
    };
    EXPECT_TRUE(factsBy(&scenario::Run::advanceByStep) == factsBy(&scenario::Run::advance)) << path;
  }
}

// Each shows a mistake of tests/mutants/; without the mistake it holds.
TEST(Shipped, StoriesOfMutantsHoldWithoutTheirMistake) {
  const auto stories = scenariosIn(RAFTLAB_SOURCE_DIR "/tests/mutants/stories");
  EXPECT_GE(stories.size(), 10u);
  for (const std::filesystem::path& path : stories) {
    EXPECT_TRUE(
        std::filesystem::exists(path.parent_path().parent_path() / path.stem().concat(".patch")))
        << path;
    const Read read = readYaml(contentsOf(path));
    expectReadable(path.string(), read);
    if (!read.scenario) continue;
    for (std::uint64_t seed : {1, 2, 3}) expectHolds(path.string(), *read.scenario, seed);
  }
}

TEST(Shipped, EveryExampleOfTheReferenceIsReadAndEveryWholeOneHolds) {
  const std::vector<Example> examples = examplesOfTheReference();
  EXPECT_GE(examples.size(), 25u);
  for (const auto& [yaml, whole] : examples) {
    const Read read = readYaml(yaml);
    expectReadable(yaml, read);
    if (!read.scenario || !whole) continue;
    for (std::uint64_t seed : {1, 2, 3}) expectHolds(yaml, *read.scenario, seed);
  }
}

TEST(Shipped, AllIsTheSameScenarioWhenItIsPrintedAndReadAgain) {
  std::vector<std::string> texts;
  for (const char* folder : {RAFTLAB_SCENARIOS_DIR, RAFTLAB_SOURCE_DIR "/tests/mutants/stories"}) {
    for (const std::filesystem::path& path : scenariosIn(folder)) texts.push_back(contentsOf(path));
  }
  for (const Example& each : examplesOfTheReference()) texts.push_back(each.yaml);
  for (const std::string& text : texts) {
    const std::optional<Scenario> scenario = readYaml(text).scenario;
    if (!scenario) continue;  // other tests say so
    const std::string printed = textOf(*scenario);
    const Read again = readYaml(printed);
    expectReadable(printed, again);
    if (!again.scenario) continue;
    EXPECT_EQ(*again.scenario == *scenario, true) << text << "\n-- printed:\n" << printed;
    EXPECT_EQ(textOf(*again.scenario), printed);
  }
}

}  // namespace
}  // namespace raft::scenario::shipped_test
