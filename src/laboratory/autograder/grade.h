// Grades a Raft in any language (docs/grading.md): runs its tests, and finds a failure to show.
#pragma once
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "autograder/process/user.h"
#include "autograder/record.h"
#include "scenario/language/value.h"

namespace raft::autograder {

inline constexpr std::uint64_t defaultSeeds = 12;

// The words for Options::topics: the parts, such as "challenge", then the name of each test.
std::vector<std::string> topics();
std::vector<std::string> testNames();

struct Options {
  std::vector<std::string> command = {};  // the program and its arguments
  std::vector<std::string> topics = {};   // of topics(); empty: all tests
  std::vector<std::uint32_t> sizes = {};  // of the clusters; empty: each test's own
  std::uint64_t firstSeed = 1;
  std::uint64_t lastSeed = defaultSeeds;
  std::optional<Duration> longestTimeout = {};  // overrides the election timeout in `ready`
  std::uint32_t threads = 1;                    // the result does not depend on them
  std::function<bool()> stop = {};              // called regularly, on any thread
  // Called one at a time, with a test's name or "shrinking", and the runs done of all.
  std::function<void(const std::string& doing, std::uint64_t done, std::uint64_t all)> progress =
      {};
  bool keepGoing = false;  // runs all tests, also after a failure in the challenge
  bool strict = false;     // a note fails
  Confinement confinement = {};
  bool isLab = false;  // the program is the adapter of grading/mit/
  // Reporting less earns no more: a test passes only with the whole state, and no other optional
  // report or assumption changes its rules.
  bool fair = false;
  bool keepsPassedRun = false;  // see Report::passedRun
};

enum class Outcome : std::uint8_t {
  Passed,
  Failed,
  Inconclusive,  // no run produced its situation, or Options::fair lacks a report
  Skipped,       // the test does not apply to this program
  NotRun,        // because of an earlier failure or an interruption
};

struct TestResult {
  std::string name;          // "split-vote"
  std::string part;          // such as "challenge" or "paper"
  std::string title;         // "A leader is elected after a split vote"
  std::string labPart = {};  // such as "A"; empty unless the program is an MIT lab
  bool isExtra = false;      // its part is optional, and no topic has chosen it
  Outcome outcome = Outcome::NotRun;
  std::uint64_t runs = 0;
  std::uint64_t tookEffect = 0;         // the runs that produced the situation that it tests
  std::string note = {};                // why it neither passed nor failed, as a sentence
  std::optional<Finding> finding = {};  // from the first run that failed
  std::uint64_t seed = 0;               // that run's seed
};

struct Failure {
  std::string test;
  Record record;  // has the finding
  // The shrunk scenario that reproduces it. Empty if the program is not deterministic: then show
  // the transcript.
  std::string scenario = {};
};

struct Report {
  // Set if the program does not start. Then nothing was graded.
  std::optional<Finding> cannotStart = {};
  bool interrupted = false;
  int level = 1;  // what the grader sees. 1: commands, 2: also state, 3: also messages
  // Those of the topic, in order. Without a topic, only those of the parts that it has announced.
  std::vector<TestResult> tests = {};
  std::optional<bool> solvesChallenge = {};  // absent: some of its tests have no result
  std::optional<Failure> failure = {};
  std::vector<std::string> notes = {};  // sentences, such as that two runs of one seed differ
  bool testsEnded = false;              // an interruption, if any, cut only the shrinking short
  std::string lastTest = {};            // the last test that began
  // With Options::keepsPassedRun: the first run that passed, if possible one whose fault took
  // effect.
  Record passedRun = {};
};

// Runs the tests. Throws std::system_error if the system gives no temporary folder or thread.
Report grade(const Options& options);

// The tests of a program that cannot be built.
std::vector<TestResult> testsNotRun(const Options& options);

struct Replayed {
  std::vector<scenario::Mistake> mistakes = {};  // if the file has any, nothing else is set
  Report report = {};                            // with one test, and the file as its scenario
  Record record = {};                            // also of a run that passes
};

// Plays the text of Failure::scenario. Ignores the topics and the seeds.
Replayed replay(const Options& options, const std::string& text);

}  // namespace raft::autograder
