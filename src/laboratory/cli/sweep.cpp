#include <format>

#include <nlohmann/json.hpp>

#include "cli/play.h"
#include "hunt/hunt.h"
#include "measure/csv.h"
#include "scenario/in_order.h"
#include "trace/notation.h"

namespace raft::cli {
namespace {

// Of a run that did not pass: its first failure, which is the same for several seeds, except for
// its time.
hunt::Finding failureOf(const scenario::Result& result) {
  if (!result.violations.empty()) {
    const properties::Violation& first = result.violations[0];
    return {.kind = properties::nameOf(first) + " is violated",
            .sentence = first.own.empty() ? "" : ": " + first.sentence,
            .time = first.time};
  }
  const scenario::Failure& first = result.failures[0];
  return {.kind = std::format("line {}, expected: {}", first.at.line, first.expected),
          .time = first.time};
}

// A run as a line for programs: times in microseconds, as in the facts of a run.
std::string jsonLine(const std::string& path, const scenario::Result& result) {
  nlohmann::json line = {{"scenario", printable(path)},
                         {"seed", result.seed},
                         {"passed", result.passed()},
                         {"end", result.end.count()},
                         {"events", result.events}};
  if (!result.passed()) {
    const hunt::Finding failure = failureOf(result);
    line["failure"] = printable(failure.kind);
    line["time"] = failure.time.count();
  }
  return line.dump() + "\n";
}

constexpr std::string_view csvHeader = "scenario,seed,passed,end,events,time,failure\n";

std::string csvLine(const std::string& path, const scenario::Result& result) {
  const std::string begin = std::format("{},{},{},{},{},", measure::csvField(path), result.seed,
                                        result.passed(), result.end.count(), result.events);
  if (result.passed()) return begin + ",\n";
  const hunt::Finding failure = failureOf(result);
  return begin + std::format("{},{}\n", failure.time.count(), measure::csvField(failure.kind));
}

// The jobs are (scenario, seed), the seeds of a scenario one after another.
class Sweep {
 public:
  Sweep(const std::vector<Loaded>& scenarios, const Options& options)
      : scenarios_(scenarios), options_(options), failures_(scenarios.size()) {}

  int run() {
    using Clock = std::chrono::steady_clock;
    Progress progress;
    std::string lines;
    Clock::time_point printed = {};
    std::uint64_t told = 0;
    const auto work = [this](std::uint64_t job) { return playJob(job); };
    const auto take = [&](std::uint64_t job, const Outcome& outcome) {
      if (!outcome.complete || job != told) return;  // interrupted, or after one that was
      if (!outcome.result.tooLarge.empty()) {        // the other seeds would most likely be so, too
        tooLarge_ = outcome.result;
        return;
      }
      lines += tell(job, outcome.result);
      ++told;
      if (Clock::now() - printed < std::chrono::milliseconds(100)) return;
      printed = Clock::now();
      if (!lines.empty()) progress.clear();
      print(std::exchange(lines, {}));
      progress.say("{} of {} runs, {} failed", told, jobs_, failed_);
    };
    const auto stop = [this] { return interrupted() || tooLarge_; };
    scenario::inOrder(0, jobs_ - 1, scenario::cores(), stop, work, take);
    if (told < jobs_ && !options_.json) lines += failureLines(told / seeds_);
    progress.clear();
    print(lines);
    if (tooLarge_) isRefused(scenarios_[told / seeds_], *tooLarge_);
    return summary(told);
  }

 private:
  Outcome playJob(std::uint64_t job) const {
    scenario::RunOptions settings = options_.run;
    settings.seed = options_.seeds->first + job % seeds_;
    scenario::Run run(scenarios_[job / seeds_].scenario, settings);
    return playForResult(run);
  }

  std::string tell(std::uint64_t job, const scenario::Result& result) {
    const std::string& path = scenarios_[job / seeds_].path;
    std::string line;
    if (options_.json) line = jsonLine(path, result);
    if (!options_.csv.empty()) csv_ += csvLine(path, result);
    events_ += result.events;
    if (!result.passed()) {
      ++failed_;
      hunt::add(failures_[job / seeds_], {.finding = failureOf(result), .seed = result.seed});
    } else if (!options_.quiet && !options_.json) {
      line =
          std::format("{} {} seed {}: {}, {}\n", style_.good(options_.shown("✓")), path,
                      result.seed, trace::counted(result.events, "event"), trace::text(result.end));
    }
    const bool isLast = job % seeds_ == seeds_ - 1 && !options_.json;
    return isLast ? line + failureLines(job / seeds_) : line;
  }

  // A line for each failure, for any number of seeds.
  std::string failureLines(std::size_t scenario) const {
    std::string lines;
    for (const hunt::FindingClass& each : failures_[scenario]) {
      const auto& [what, sentence, time] = each.finding;
      lines += std::format(
          "{} {} seed {}: at {}, {}{}\n", style_.bad(options_.shown("✗")),
          scenarios_[scenario].path, each.seed, trace::text(time), options_.shown(what + sentence),
          each.count > 1 ? "; so at " + trace::counted(each.count - 1, "more seed") : "");
    }
    return lines;
  }

  int summary(std::uint64_t told) const {
    std::string out;
    for (std::size_t i = 0; i < scenarios_.size(); ++i) {
      if (failures_[i].empty()) continue;
      std::uint64_t failed = 0;
      for (const hunt::FindingClass& each : failures_[i]) failed += each.count;
      out += std::format("{}: {} of {} seeds failed; see: raftlab run {} --seed {}\n",
                         scenarios_[i].path, failed, std::min(seeds_, told - i * seeds_),
                         scenarios_[i].path, failures_[i][0].seed);
    }
    out +=
        std::format("{}, seeds {}..{}: {}, {}: {}", trace::counted(scenarios_.size(), "scenario"),
                    options_.seeds->first, options_.seeds->last, trace::counted(told, "run"),
                    trace::counted(events_, "event"),
                    failed_ == 0 ? style_.good("all as expected")
                                 : style_.bad(std::format("{} failed", failed_)));
    if (told < jobs_) {
      out += std::format("; {}, {} not run", tooLarge_ ? "stopped at a limit" : "interrupted",
                         jobs_ - told);
    }
    if (tooLarge_ && told == 0) return exitBadInput;
    if (!options_.json) print(out + "\n");
    if (!options_.csv.empty() && !writeFile(options_.csv, csv_)) return exitBadInput;
    if (told < jobs_) return tooLarge_ ? exitBadInput : exitInterrupted;
    return failed_ == 0 ? exitHolds : exitFails;
  }

  const std::vector<Loaded>& scenarios_;
  const Options& options_;
  const Style style_ = options_.style();
  const std::uint64_t seeds_ = options_.seeds->last - options_.seeds->first + 1;
  const std::uint64_t jobs_ = seeds_ * scenarios_.size();
  std::vector<std::vector<hunt::FindingClass>> failures_;  // by scenario
  std::uint64_t failed_ = 0;                               // runs
  std::uint64_t events_ = 0;
  std::optional<scenario::Result> tooLarge_;  // the run that ended the sweep
  std::string csv_ = std::string(csvHeader);
};

}  // namespace

int sweep(const std::vector<Loaded>& scenarios, const Options& options) {
  return Sweep(scenarios, options).run();
}

}  // namespace raft::cli
