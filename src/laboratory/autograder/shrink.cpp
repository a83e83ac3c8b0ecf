#include "autograder/shrink.h"

#include <algorithm>
#include <atomic>
#include <format>

#include "autograder/limits.h"
#include "autograder/words.h"
#include "hunt/shrink.h"

namespace raft::autograder {
namespace {

std::uint64_t digestOf(const Record& record) {
  std::uint64_t digest = 0;
  for (const Event& event : record.events) {
    const auto* step = std::get_if<Step>(&event.what);
    if (step) digest = hashWith(hashWith(digest, step->server.value), hashOf(step->answer.text));
  }
  return digest;
}

// What shrinking must preserve. One rule has several causes, and those of a crash differ in the
// program's last line of standard error.
hunt::Finding kindOf(const Finding& finding) {
  const std::string error = finding.stderrTail.empty() ? "" : finding.stderrTail.back();
  return {finding.rule + finding.section + finding.cause + error, finding.sentence, finding.time};
}

Script shrinkScript(Program& program, const Traits& traits, const TrialResult& played,
                    const Options& options) {
  Script script = played.script;
  script.scenario = hunt::without(script.scenario, played.skipped);
  const std::uint64_t runs =
      std::min(maxShrinkRuns, maxShrinkSteps / (played.record.events.size() + 1));
  if (runs == 0) return script;
  std::atomic<std::uint64_t> done = 0;
  std::atomic<bool> hasHung = false;
  const auto run = [&](const scenario::Scenario& candidate) -> hunt::RunOutcome {
    // With other links it would be a different test, and a cluster needs three servers.
    const sim::WorldSettings& world = candidate.world;
    if (world.link != script.scenario.world.link || world.servers < 3) return {};
    if (traits.parts.hasClerks() && world.servers != script.scenario.world.servers) return {};
    Script variant = script;
    variant.scenario = candidate;
    const TrialResult again = Trial::play(program, traits, variant);
    ++done;
    if (again.hasHung()) hasHung = true;
    if (!again.record.finding) return {};
    return {.finding = kindOf(*again.record.finding), .skipped = again.skipped};
  };
  const auto stop = [&] {
    if (options.progress) options.progress("shrinking", std::min(done.load(), runs), runs);
    return hasHung || (options.stop && options.stop());
  };
  script.scenario =
      hunt::shrink(script.scenario, kindOf(findingIn(played)),
                   {.runs = runs, .threads = options.threads, .stop = stop, .run = run})
          .scenario;
  return script;
}

// Writes the script as text, reads it back and plays it. Absent unless that breaks the same rule.
std::optional<Failure> reproduceFromText(Program& program, const Traits& traits, Script script,
                                         const Finding& finding) {
  scenario::Scenario& scenario = script.scenario;
  if (!scenario.steps.empty())
    scenario.until = std::max(scenario.until, scenario.steps.back().time);
  const std::string text = textOf(
      script, std::format("The test {} with seed {}, in which a program broke the rule '{}'.",
                          script.test, scenario.world.seed, finding.rule));
  const ReadScript read = readScript(text);
  if (!read.script) return {};
  TrialResult again = Trial::play(program, traits, *read.script);
  if (again.processError == ProcessError::Kind::Interrupted) return {};
  if (!again.record.finding || again.record.finding->rule != finding.rule) return {};
  return Failure{script.test, std::move(again.record), text};
}

}  // namespace

const Finding& findingIn(const TrialResult& played) {
  static const Finding none = {};
  return played.record.finding ? *played.record.finding : none;
}

bool haveSameOutput(const Record& one, const Record& other) {
  return digestOf(one) == digestOf(other);
}

Failure shrinkFailure(Program& program, const Traits& traits, const TrialResult& played,
                      bool repeatable, const Options& options) {
  const Finding& finding = findingIn(played);
  Failure unshrunk{played.script.test, played.record};
  if (!repeatable) return unshrunk;
  if (played.hasHung() || finding.isEndless || (options.stop && options.stop())) {
    Script script = played.script;
    script.scenario = hunt::without(script.scenario, played.skipped);
    unshrunk.scenario =
        textOf(script, std::format("The test {} with seed {}.", script.test, played.record.seed));
    return unshrunk;
  }
  if (!haveSameOutput(played.record, Trial::play(program, traits, played.script).record))
    return unshrunk;
  std::optional<Failure> failure =
      reproduceFromText(program, traits, shrinkScript(program, traits, played, options), finding);
  if (!failure) failure = reproduceFromText(program, traits, played.script, finding);
  return failure.value_or(unshrunk);
}

}  // namespace raft::autograder
