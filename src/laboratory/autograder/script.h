// A run of the grader as a scenario, and as the file that repeats it (docs/grading-protocol.md).
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "scenario/language/scenario.h"

namespace raft::autograder {

// A liveness requirement: what a connected majority must achieve on a good network.
enum class Demand : std::uint8_t {
  Leader,        // the cluster elects a leader
  StableLeader,  // the cluster elects a leader and keeps it
  Command,       // one of its servers applies a new command
  Progress,      // all of them do
  LastCommand,   // all of them apply the last command, and get no further one
  FewMessages,   // they apply commands without much more traffic than they need
  SmallStore,    // they apply a new command, and then store little
  Answers,       // they answer a command, its retry, and a read
};

// A fault: earlier messages to a server are delivered again, including those that were lost.
struct Copies {
  ServerId to;
  ServerId from = 0;  // 0: anybody
};
// The scenario language has no such action, so a note encodes it.
scenario::Note noteOf(const Copies& copies);
std::optional<Copies> copiesIn(const scenario::Action& action);

// A request to a program that has announced clients. A note encodes it, too.
struct Request {
  enum class Kind : std::uint8_t { Read, Retry };
  Kind kind = Kind::Read;
  std::string what;  // a key, or a command that is offered again with its id
  ServerId to;
};
scenario::Note noteOf(const Request& request);
std::optional<Request> requestIn(const scenario::Action& action);

struct Script {
  std::string test;
  bool challenge = false;  // only the challenge's rules are checked
  // Each step has a time and one action. A crash's `whole` is the number of output lines that take
  // effect.
  scenario::Scenario scenario = {};
  std::optional<Demand> demand = {};  // checked after the scenario's `until`
  bool strict = false;                // a note ends the run

  enum class RandomStream : std::uint8_t {
    Test,
    Starts
  };  // for the test's choices; for the servers' seeds
};

// Each test gets different random numbers from the same seed.
inline Random streamOf(const Script& script, Script::RandomStream purpose) {
  return Random::stream(script.scenario.world.seed, hashOf(script.test),
                        static_cast<std::uint64_t>(purpose));
}

// The servers n1, n2 …, on links that neither lose nor reorder.
Script emptyScript(std::string test, bool challenge, std::uint32_t servers, std::uint64_t seed,
                   Duration latency);

// The script as YAML. `about` is a description for people.
std::string textOf(const Script& script, const std::string& about);

struct ReadScript {
  std::optional<Script> script = {};  // absent after a mistake
  std::vector<scenario::Mistake> mistakes = {};
};
// Also reads any scenario whose steps have times, and faults that apply to a foreign program.
ReadScript readScript(const std::string& text);

}  // namespace raft::autograder
