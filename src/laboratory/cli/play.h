// Plays a scenario once, and reports the result.
#pragma once
#include <functional>
#include <string>
#include <vector>

#include "cli/load.h"
#include "cli/options.h"

namespace raft::cli {

// The outcome of one run. A failed assertion is a violation.
struct Outcome {
  scenario::Result result = {};
  std::vector<trace::Fact> ledThere = {};  // the events that led to the first violation
  bool complete = true;                    // false: it was interrupted
  bool concluded = false;                  // neither an interruption nor an assertion stopped it
};

// Sends the facts to `sink`, unless it is null. Calls `pulse` after each event, and stops if it
// returns false.
Outcome play(
    scenario::Run& run, trace::FactSink* sink,
    const std::function<bool()>& pulse = [] { return true; });
// As play(), without Outcome::ledThere. Without a sink it is much faster, since no facts are made.
Outcome playForResult(
    scenario::Run& run, trace::FactSink* sink = nullptr,
    const std::function<bool()>& pulse = [] { return true; });

// Prints why a run stopped at a limit (scenario::Result::tooLarge). Returns exitBadInput.
int refuseRun(const Loaded& loaded, std::uint64_t seed, const std::string& why);
// The same if this run did. Returns whether it did.
bool isRefused(const Loaded& loaded, const scenario::Result& result);

// The last line about a run: whether all was as expected.
std::string verdict(const Outcome& outcome, const Options& options);
// A line that begins with `prefix` and says whether the task is solved. Empty without a task.
std::string taskText(const Loaded& loaded, const Outcome& outcome, const std::string& prefix = {});
// The failures of a run, as lines: the place, the expectation, the actual state and the reason.
std::string failureText(const Loaded& loaded, const Outcome& outcome, const Options& options);

// Runs scenarios over many seeds, on all cores. Prints a line for each seed, then a summary; both
// are the same for any number of cores. Returns the exit code.
int sweep(const std::vector<Loaded>& scenarios, const Options& options);

}  // namespace raft::cli
