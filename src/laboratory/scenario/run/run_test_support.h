// Runs of scenarios that stand in a test.
#pragma once
#include <string>

#include <gtest/gtest.h>

#include "scenario/run/run.h"
#include "scenario/yaml.h"

namespace raft::scenario {

inline const std::string three =
    "servers: [A, B, C]\nno-op: off\nfirst election timeout: {A: 10 ms}\nnetwork: 2 ms\n";

inline Scenario read(const std::string& text) {
  Read read = readYaml(text);
  for (const Mistake& mistake : read.mistakes) {
    ADD_FAILURE() << mistake.at.line << ":" << mistake.at.column << ": " << mistake.message << "\n"
                  << text;
  }
  return read.scenario.value_or(Scenario{});
}

inline Result play(const std::string& text, const RunOptions& options = {}) {
  const Scenario scenario = read(text);
  scenario::Run run(scenario, options);
  run.finish();
  for (const properties::Violation& violation : run.result().violations) {
    ADD_FAILURE() << properties::nameOf(violation.property) << "\n" << text;
  }
  return run.result();
}

inline std::string failuresOf(const Result& result) {
  std::string out;
  for (const Failure& failure : result.failures) {
    out += failure.expected + " | " + failure.instead + "\n";
  }
  return out;
}

inline void expectHolds(const std::string& text) { EXPECT_EQ(failuresOf(play(text)), "") << text; }

}  // namespace raft::scenario
