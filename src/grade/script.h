// A run of the grader as a scenario, and as the file that repeats it (docs/grading-protocol.md).
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "scenario/language/scenario.h"

namespace raft::grade {

// What a connected majority must achieve on a good network.
enum class Demand : std::uint8_t {
  Leader,        // it has one
  StableLeader,  // and keeps it
  Command,       // one of its servers applies a new command
  Progress,      // all of them do
};

// A server gets copies of messages that were sent to it, also of lost ones.
struct Copies {
  ServerId to;
  ServerId from = 0;  // 0: anybody
};
// In a scenario, a note stands for the one fault that its language lacks.
scenario::Note noteOf(const Copies& copies);
std::optional<Copies> copiesIn(const scenario::Action& action);

struct Script {
  std::string test;
  bool challenge = false;  // only its rules judge
  // Each step has a time and one action. `whole` of a crash counts the lines of a step.
  scenario::Scenario scenario = {};
  std::optional<Demand> demand = {};  // from the scenario's `until` on

  enum class Chance : std::uint8_t { Test, Starts };  // the purposes of random numbers
};

// Each test draws other numbers from a seed.
inline Random streamOf(const Script& script, Script::Chance purpose) {
  return Random::stream(script.scenario.world.seed, hashOf(script.test),
                        static_cast<std::uint64_t>(purpose));
}

// The servers n1, n2 …, on links that neither lose nor reorder.
Script emptyScript(std::string test, bool challenge, std::uint32_t servers, std::uint64_t seed,
                   Duration latency);

// `about` is for people.
std::string textOf(const Script& script, const std::string& about);

struct ReadScript {
  std::optional<Script> script = {};  // absent after a mistake
  std::vector<scenario::Mistake> mistakes = {};
};
// Also reads any scenario whose steps have times, and faults that apply to a foreign program.
ReadScript readScript(const std::string& text);

}  // namespace raft::grade
