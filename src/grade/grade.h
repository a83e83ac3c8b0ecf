// Grades a Raft in any language (docs/grading.md): runs its tests, and finds a failure to show.
#pragma once
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "grade/record.h"
#include "scenario/language/value.h"

namespace raft::grade {

inline constexpr std::uint64_t defaultSeeds = 12;

// The words for Options::topic: "challenge", "paper", then the name of each test.
std::vector<std::string> topics();

struct Options {
  std::vector<std::string> command = {};  // the program and its arguments
  std::string topic = {};                 // one of topics(); empty: all tests
  std::uint64_t firstSeed = 1;
  std::uint64_t lastSeed = defaultSeeds;
  std::optional<Duration> longestTimeout = {};  // of elections, instead of that of `ready`
  std::uint32_t threads = 1;                    // the result does not depend on them
  std::function<bool()> stop = {};              // called regularly, on any thread
  // Called one at a time, with a test's name or "shrinking", and the runs done of all.
  std::function<void(const std::string& doing, std::uint64_t done, std::uint64_t all)> progress =
      {};
};

enum class Outcome : std::uint8_t {
  Passed,
  Failed,
  Inconclusive,  // its fault took effect in no run
  Skipped,       // it does not apply to this program
  NotRun,        // because of an earlier failure or an interruption
};

struct TestResult {
  std::string name;   // "split-vote"
  std::string part;   // "challenge" or "paper"
  std::string title;  // "A leader is elected after a split vote"
  Outcome outcome = Outcome::NotRun;
  std::uint64_t runs = 0;
  std::uint64_t tookEffect = 0;         // the runs in which its fault did
  std::string note = {};                // why it is skipped or inconclusive, as a sentence
  std::optional<Finding> finding = {};  // of its first run that failed
  std::uint64_t seed = 0;               // of that run
};

struct Failure {
  std::string test;
  Record record;  // has the finding
  // The file that repeats it, shrunk. Empty if the program's runs differ: show the transcript.
  std::string scenario = {};
};

struct Report {
  // Nothing was graded: the program does not start. With its last words.
  std::optional<Finding> cannotStart = {};
  bool interrupted = false;
  int level = 1;
  std::vector<TestResult> tests = {};        // those of the topic, in order
  std::optional<bool> solvesChallenge = {};  // absent: its tests have not all had a result
  std::optional<Failure> failure = {};
  std::vector<std::string> notes = {};  // sentences, such as that two runs of one seed differ
};

Report grade(const Options& options);

struct Replayed {
  std::vector<scenario::Mistake> mistakes = {};  // of the file; then nothing else is set
  Report report = {};                            // with one test, and the file as its scenario
  Record record = {};                            // also of a run that passes
};

// Plays the text of Failure::scenario. Ignores the topic and the seeds.
Replayed replay(const Options& options, const std::string& text);

}  // namespace raft::grade
