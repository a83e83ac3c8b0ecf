#include "cli/play.h"

#include <algorithm>
#include <format>
#include <ranges>

#include "scenario/language/words.h"
#include "scenario/run/assertions.h"
#include "text/text.h"
#include "trace/evidence.h"
#include "trace/sentence.h"

namespace raft::cli {
namespace {

// "all 24 expectations hold".
std::string allHold(std::uint64_t expectations) {
  if (expectations == 0) return "nothing was violated";
  if (expectations == 1) return "the one expectation holds";
  if (expectations == 2) return "both expectations hold";
  return std::format("all {} expectations hold", expectations);
}

// "ElectionSafety is violated", "1 of 2 expectations failed", or both. Empty if neither is so.
std::string failedText(const scenario::Result& result) {
  std::vector<std::string> properties;
  for (const properties::Violation& each : result.violations) {
    const std::string name(properties::nameOf(each));
    if (std::ranges::count(properties, name) == 0) properties.push_back(name);
  }
  std::vector<std::string> parts;
  if (!result.failures.empty()) {
    parts.push_back(std::format("{} of {} failed", result.failures.size(),
                                trace::counted(result.expectations, "expectation")));
  }
  if (!properties.empty()) {
    parts.push_back(text::andList(properties) + (properties.size() == 1 ? " is" : " are") +
                    " violated");
  }
  return text::joined(parts, ", and ");
}

// Each violation, and the events before the first.
std::string violationText(const Loaded& loaded, const Outcome& outcome, const Options& options) {
  const trace::Names names(loaded.scenario.names);
  std::string out;
  std::string led;
  for (const trace::Fact& fact : outcome.ledThere) {
    std::string line =
        wrapped(options.shown(trace::sentence(fact, names)), std::max(options.width, 60u), 16);
    led += line.replace(0, 16, std::format("{:>14}  ", trace::text(fact.time)));
  }
  for (const properties::Violation& violation : outcome.result.violations) {
    out += std::format(
        "{} is violated at {}: {}\n", options.style().bad(properties::nameOf(violation)),
        trace::text(violation.time), options.shown(properties::tell(violation, names)));
    if (!led.empty()) out += "  what led there:\n" + std::exchange(led, "");
    out += "\n";
  }
  // With such settings, a violation is not Raft's fault.
  for (const scenario::Mistake& warning : loaded.scenario.warnings) {
    if (outcome.result.violations.empty()) break;
    out += std::format("{}:{}:{}: {}\n\n", loaded.path, warning.at.line, warning.at.column,
                       options.shown(warning.message));
  }
  return out;
}

}  // namespace

Outcome play(scenario::Run& run, trace::FactSink* sink, const std::function<bool()>& pulse) {
  trace::Evidence evidence(sink);
  for (const properties::Property each : run.scenario().violates)
    evidence.expect(properties::nameOf(each));
  Outcome out = playForResult(run, &evidence, pulse);
  const std::vector<properties::Violation>& violations = out.result.violations;
  if (!violations.empty()) out.ledThere = evidence.of(violations[0].time, violations[0].servers);
  return out;
}

Outcome playForResult(scenario::Run& run, trace::FactSink* sink,
                      const std::function<bool()>& pulse) {
  std::optional<trace::Narrator> narrator;
  if (sink != nullptr) narrator.emplace(*sink, run.names());
  const std::optional<properties::Violation> broken = scenario::brokenBy(run, [&] {
    while (!run.done() && !interrupted()) {
      run.advance(narrator ? &*narrator : nullptr);
      if (!pulse()) break;
    }
  });
  Outcome out{.result = run.result(), .complete = run.done() || broken, .concluded = run.done()};
  if (broken) out.result.violations.push_back(*broken);
  return out;
}

int refuseRun(const Loaded& loaded, std::uint64_t seed, const std::string& why) {
  blame(loaded.path, "seed {}: {}", seed, printable(why));
  return exitBadInput;
}

bool isRefused(const Loaded& loaded, const scenario::Result& result) {
  if (result.tooLarge.empty()) return false;
  refuseRun(loaded, result.seed,
            std::format("stopped at {}: {}", trace::text(result.end), result.tooLarge));
  return true;
}

std::string verdict(const Outcome& outcome, const Options& options) {
  const Style style = options.style();
  const scenario::Result& result = outcome.result;
  if (!outcome.complete) {
    return style.bad("interrupted") +
           std::format(" at {}: {} so far\n", scenario::durationText(result.end),
                       result.passed() ? "nothing failed" : options.shown(failedText(result)));
  }
  std::string out;
  if (!outcome.result.passed()) {
    out = style.bad(options.shown("✗ " + failedText(result)));
  } else {
    out = style.good(options.shown("✓ " + allHold(result.expectations)));
    if (result.stepsLeft != 0) {
      out += std::format(" so far: {} not reached", trace::counted(result.stepsLeft, "step"));
    } else if (result.expectations == 0) {
      out += ", and nothing else was expected";
    }
  }
  const std::string rest =
      std::format(" (seed {}, {}, {})", result.seed, trace::counted(result.events, "event"),
                  scenario::durationText(result.end));
  return out + style.faint(rest) + "\n";
}

std::string taskText(const Loaded& loaded, const Outcome& outcome, const std::string& prefix) {
  if (!loaded.scenario.task) return {};
  const scenario::Result& result = outcome.result;
  if (result.solved) return prefix + "task: solved at " + trace::text(*result.solved) + "\n";
  if (!result.forbidden) return prefix + "task: not solved\n";
  return std::format("{}task: not solved: `{}` in line {} is not allowed; expected {}\n", prefix,
                     result.forbidden->key, result.forbidden->at.line,
                     scenario::orList(loaded.scenario.task->allowed));
}

std::string failureText(const Loaded& loaded, const Outcome& outcome, const Options& options) {
  const std::uint32_t width = std::max(options.width, 60u);
  std::string out;
  // Puts "  but: " or "  why: " before the first line, and indents the others.
  const auto part = [&](std::string name, const std::vector<std::string>& lines) {
    name = "  " + name + ": ";
    for (const std::string& each : lines) {
      const std::string line = options.shown(each);
      const std::string whole = std::string(7, ' ') + line + "\n";
      const bool fits = trace::columns(whole) <= width + 1;
      out += name + (fits ? whole : wrapped(line, width, 7)).substr(7);
      name = std::string(7, ' ');
    }
  };
  for (const scenario::Failure& failure : outcome.result.failures) {
    out += std::format("{}:{}:{}: at {}, expected: {}\n", loaded.path, failure.at.line,
                       failure.at.column, trace::text(failure.time),
                       options.style().bold(options.shown(failure.expected)));
    part("but", std::ranges::to<std::vector<std::string>>(text::linesOfFile(failure.instead)));
    part("why", failure.why);
    out += "\n";
  }
  out += violationText(loaded, outcome, options);
  return out;
}

}  // namespace raft::cli
