#include "autograder/assignment.h"

#include <algorithm>
#include <array>
#include <format>

namespace raft::autograder {
namespace {

std::vector<std::uint32_t> sizesOf(const TestCase& test, const Options& options) {
  if (test.servers != 0) return {test.servers};
  if (!options.sizes.empty()) return options.sizes;
  return test.hasEvenSize ? std::vector<std::uint32_t>{3, 4, 5} : std::vector<std::uint32_t>{3, 5};
}

// With fewer than three seeds, each runs all sizes. So one seed repeats a failure.
std::uint64_t runsPerSeed(const TestCase& test, const Options& options) {
  return options.lastSeed - options.firstSeed < 2 ? sizesOf(test, options).size() : 1;
}

}  // namespace

std::string partOf(Stage stage) {
  switch (stage) {
    case Stage::Challenge: return "challenge";
    case Stage::Snapshots: return "snapshots";
    case Stage::Clients: return "clients";
    case Stage::Service: return "kv";
    case Stage::ServiceSnapshots: return "kv-snapshots";
    default: return "paper";
  }
}

std::string labPartOf(const TestCase& test) {
  switch (test.stage) {
    case Stage::Challenge:
      return test.run == testCommand || test.run == testStoppedLeader ? "B" : "A";
    case Stage::LogCheck:
    case Stage::PreviousEntry:
    case Stage::Commit:
    case Stage::Notes: return "B";
    case Stage::Storage:
    case Stage::Figure8: return "C";
    case Stage::Snapshots: return "D";
    case Stage::Service:
    case Stage::ServiceSnapshots: return partOf(test.stage);
    case Stage::Clients: break;
  }
  return {};
}

std::string whyNotAnnounced(const TestCase& test, const Parts& parts, bool isLab) {
  if (test.isOfService()) {
    if (!isLab || !parts.hasClerks())
      return "It needs MIT's key-value lab, with a clerk that calls the servers.";
    const bool lacks = test.stage == Stage::ServiceSnapshots && !parts.serviceSnapshots;
    return lacks ? "The service takes no snapshot when Raft's state passes maxraftstate." : "";
  }
  const bool lacks = test.stage == Stage::Snapshots
                         ? !parts.snapshots
                         : test.stage == Stage::Clients && !parts.clients;
  if (!lacks) return {};
  if (!isLab)
    return std::format("The program does not announce `{}` in `ready`.", partOf(test.stage));
  return test.stage == Stage::Snapshots
             ? "The lab's Raft has no method Snapshot that stores anything."
             : "A lab's clients are tested in the part kv.";
}

std::vector<const TestCase*> chosenTests(const Options& options, const Parts& parts) {
  std::vector<const TestCase*> tests;
  for (const TestCase& test : allTests()) {
    const auto namesIt = [&](const std::string& topic) {
      return topic == test.name || topic == partOf(test.stage) || topic == labPartOf(test);
    };
    const bool isChosen = options.topics.empty()
                              ? whyNotAnnounced(test, parts, options.isLab).empty()
                              : std::ranges::any_of(options.topics, namesIt);
    if (isChosen) tests.push_back(&test);
  }
  return tests;
}

TestResult emptyResultOf(const TestCase& test, const Options& options) {
  const std::string part = partOf(test.stage);
  return {.name = std::string(test.name),
          .part = part,
          .title = std::string(test.title),
          .labPart = options.isLab ? labPartOf(test) : "",
          .isExtra = options.topics.empty() && part != "challenge" && part != "paper"};
}

std::uint64_t runsOf(const TestCase& test, const Options& options) {
  return (options.lastSeed - options.firstSeed + 1) * runsPerSeed(test, options);
}

RunChoice runOf(const TestCase& test, const Options& options, std::uint64_t number) {
  const std::vector<std::uint32_t> sizes = sizesOf(test, options);
  const std::uint64_t perSeed = runsPerSeed(test, options);
  const std::uint64_t seed = options.firstSeed + number / perSeed;
  // Tests choose their variants by odd and even seeds, so two sizes do not simply take turns.
  constexpr std::array ofTwo = {1U, 0U, 1U, 1U, 0U, 0U};
  const std::uint64_t place =
      sizes.size() == 2 ? ofTwo.at(seed % ofTwo.size()) : seed % sizes.size() + sizes.size() - 1;
  return {seed, sizes[(place + number % perSeed) % sizes.size()]};
}

std::vector<std::string> topics() {
  std::vector<std::string> words = testNames();
  words.insert(words.begin(), {"challenge", "paper", "snapshots", "clients", "A", "B", "C", "D",
                               "kv", "kv-snapshots"});
  return words;
}

std::vector<std::string> testNames() {
  std::vector<std::string> names;
  for (const TestCase& test : allTests()) names.emplace_back(test.name);
  return names;
}

std::vector<TestResult> testsNotRun(const Options& options) {
  std::vector<TestResult> results;
  for (const TestCase* test : chosenTests(options, {}))
    results.push_back(emptyResultOf(*test, options));
  return results;
}

}  // namespace raft::autograder
