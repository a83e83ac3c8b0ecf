// The grader's limits. docs/grading-protocol.md tells those that a program can reach.
#pragma once
#include <chrono>
#include <cstddef>
#include <cstdint>

namespace raft::autograder {

// The cluster and its virtual time.

inline constexpr std::uint32_t maxServers = 9;
inline constexpr std::uint32_t smallestCluster = 3;  // of the tests
inline constexpr std::uint32_t largestCluster = 7;
inline constexpr std::chrono::milliseconds maxElectionTimeout = std::chrono::minutes(10);
inline constexpr std::chrono::days maxScriptLength{30};  // for a replayed file
inline constexpr std::chrono::days simulatedHorizon{365};
inline constexpr std::chrono::milliseconds maxWake{1'000'000'000'000};  // a later `wake` is this

// Liveness, in election timeouts. A correct program needs far less.
inline constexpr std::int64_t timeoutsToElect = 30;
inline constexpr std::int64_t timeoutsToStayLeader = 10;
inline constexpr std::int64_t timeoutsToApply = 40;  // plus one for each earlier command
// So many messages in one timeout end the wait for a command after timeoutsToStayLeader.
inline constexpr std::size_t stormMessages = 3'000;
// They end any run at once if each follows so many messages in a row that changed nothing.
inline constexpr std::uint64_t endlessHops = 100;

// Notes about waste. A leader needs 12 messages for each follower in an election timeout.
inline constexpr std::uint64_t maxCalmMessages = 48;
inline constexpr std::uint64_t maxCalmBytesGrowth = 3;  // times as many with a longer log

// Snapshots and clients.
inline constexpr std::uint32_t maxEntriesBetweenSnapshots = 100;
inline constexpr std::uint64_t maxStoredGrowth = 32'000;  // bytes, once all is applied
inline constexpr std::uint64_t firstReadId = 1'000'001;   // no record has room for so many commands

// One step of a process, in real time.

// How long a step may take. Only `wall` counts the time spent waiting for a processor.
struct StepTimes {
  std::chrono::milliseconds cpu;     // used by the process and its descendants
  std::chrono::milliseconds asleep;  // while all of them sleep
  std::chrono::milliseconds wall = std::chrono::minutes(10);
};

// A struct, so that tests can lower them.
struct StepLimits {
  // `go run` and `cargo run` compile in a process's first step.
  StepTimes first = {std::chrono::seconds(120), std::chrono::seconds(15)};
  StepTimes later = {std::chrono::seconds(10), std::chrono::seconds(5)};
  // These replace `later` once a step has hung, so that further hangs leave time for other tests.
  StepTimes afterHang = {std::chrono::seconds(1), std::chrono::seconds(1)};
  // The total length of all steps in which a process of the program was seen asleep.
  std::chrono::milliseconds sleepBudget = std::chrono::seconds(10);
  std::size_t lines = 100'000;  // the most in Answer::lines
  std::size_t protocolBytes = std::size_t{64} << 20;
  std::size_t bytes = std::size_t{256} << 20;  // including debug output
};

inline constexpr std::chrono::milliseconds watchdogInterval{200};
inline constexpr std::chrono::milliseconds quickStep{4};  // a shorter step is not checked for sleep
inline constexpr std::chrono::microseconds sleepRefundPerStep{200};  // for a step without sleep

// A program's debug output: all that it prints beside the protocol.

inline constexpr std::size_t maxPrintedLines = 200;  // per stream and step
inline constexpr std::size_t maxPrintedLineBytes = 1000;
inline constexpr std::uint64_t maxPrintedBytesPerRun = 100'000'000;  // the rest is dropped
inline constexpr std::size_t maxStderrTailLines = 20;

// One run.

inline constexpr std::uint64_t maxMessagesPerTimeout = 50'000;
inline constexpr std::uint64_t maxRecordBytes = 500'000'000;  // by Cluster's estimate
inline constexpr std::size_t maxRedeliveredMessages = 60;     // in one action

// Failures.

// A test goes on after a failure until it has this many runs: another run may break a rule that is
// closer to the cause.
inline constexpr std::uint64_t runsOfFailingTest = 3;
inline constexpr std::uint64_t maxEndlessRuns = 2;  // each ends its test, and so many the grading
// The shrinker replays from the start, and stops at whichever of these comes first.
inline constexpr std::uint64_t maxShrinkRuns = 150;
inline constexpr std::uint64_t maxShrinkSteps = 100'000;

// The page of a run. It shows only the end of a run that is longer.

inline constexpr std::size_t maxPageItems = 60'000;         // facts and log entries
inline constexpr std::size_t maxPageQuietMessages = 4'000;  // heartbeats and the like
inline constexpr std::size_t maxPageLogEntries = 2'000;     // per log
inline constexpr std::size_t maxPagePrintedLines = 10;      // per step

static_assert(maxServers <= 9, "the story expects one digit in a server's name");
static_assert(largestCluster < maxServers, "the clerks of a key-value lab need a further node");
static_assert(timeoutsToStayLeader < timeoutsToElect, "a leader may be deposed, and replaced");
static_assert(timeoutsToElect < timeoutsToApply, "a command may need an election first");
static_assert(maxScriptLength + maxElectionTimeout * timeoutsToApply < simulatedHorizon,
              "the longest script leaves time for its demand");
static_assert(simulatedHorizon < maxWake, "a clamped wake-up never happens");

static_assert(StepLimits().later.cpu <= StepLimits().first.cpu &&
                  StepLimits().later.asleep <= StepLimits().first.asleep,
              "the first step has the most time");
static_assert(StepLimits().first.cpu + StepLimits().first.asleep < StepLimits().later.wall,
              "only a step that is denied the processor reaches the limit of wall time");
static_assert(StepLimits().later.asleep < StepLimits().sleepBudget,
              "a missing `done` is reported as such, not as many short sleeps");
static_assert(quickStep < watchdogInterval && watchdogInterval * 10 <= StepLimits().later.asleep,
              "a step is sampled many times before it fails");
static_assert(sleepRefundPerStep < quickStep, "one step does not refund a whole sleep");
static_assert(StepLimits().protocolBytes < StepLimits().bytes, "debug output has room");
static_assert(2 * StepLimits().protocolBytes < maxRecordBytes,
              "the largest step fits a record, which holds its lines as text and as values");

static_assert(maxPagePrintedLines <= maxPrintedLines && maxStderrTailLines <= maxPrintedLines,
              "no more lines are shown than are kept");
static_assert(2 * maxPageQuietMessages + maxServers * maxPageLogEntries < maxPageItems,
              "heartbeats, with two facts each, and full logs leave room for other facts");

}  // namespace raft::autograder
