#include "grade/repeat.h"

#include <algorithm>
#include <atomic>

#include "grade/words.h"
#include "hunt/shrink.h"

namespace raft::grade {
namespace {

// The shrinker replays from the start. It stops after so many runs, or about so many steps.
constexpr std::uint64_t mostShrinkingRuns = 150;
constexpr std::uint64_t mostShrinkingSteps = 100'000;

std::uint64_t digestOf(const Record& record) {
  std::uint64_t digest = 0;
  for (const Event& event : record.events) {
    const auto* step = std::get_if<Step>(&event.what);
    if (step) digest = hashWith(hashWith(digest, step->server.value), hashOf(step->answer.text));
  }
  return digest;
}

// Findings are of one kind if they give the same advice, or end with the same error.
hunt::Finding kindOf(const Finding& finding) {
  const std::string error = finding.lastWords.empty() ? "" : finding.lastWords.back();
  return {finding.rule + finding.section + finding.advice + error, finding.sentence, finding.time};
}

Script shrunk(Program& program, const Traits& traits, const Played& played,
              const Options& options) {
  Script script = played.script;
  script.scenario = hunt::without(script.scenario, played.skipped);
  const std::uint64_t runs =
      std::min(mostShrinkingRuns, mostShrinkingSteps / (played.record.events.size() + 1));
  if (runs == 0) return script;
  std::atomic<std::uint64_t> done = 0;
  std::atomic<bool> hasHung = false;
  const auto run = [&](const scenario::Scenario& candidate) -> hunt::RunOutcome {
    // Other links would make it another test, and fewer servers no cluster.
    const sim::WorldSettings& world = candidate.world;
    if (world.link != script.scenario.world.link || world.servers < 3) return {};
    Script variant = script;
    variant.scenario = candidate;
    const Played again = Trial::play(program, traits, variant);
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

// The text as it is read back, and its run. Absent unless that breaks the same rule.
std::optional<Failure> fromFile(Program& program, const Traits& traits, Script script,
                                const Finding& finding) {
  scenario::Scenario& scenario = script.scenario;
  if (!scenario.steps.empty())
    scenario.until = std::max(scenario.until, scenario.steps.back().time);
  const std::string text = textOf(
      script, fmt::format("The test {} with seed {}, in which a program broke the rule '{}'.",
                          script.test, scenario.world.seed, finding.rule));
  const ReadScript read = readScript(text);
  if (!read.script) return {};
  Played again = Trial::play(program, traits, *read.script);
  if (!again.record.finding || again.record.finding->rule != finding.rule) return {};
  return Failure{script.test, std::move(again.record), text};
}

}  // namespace

const Finding& findingIn(const Played& played) {
  static const Finding none = {};
  return played.record.finding ? *played.record.finding : none;
}

bool areAlike(const Record& one, const Record& other) { return digestOf(one) == digestOf(other); }

Failure failureOf(Program& program, const Traits& traits, const Played& played, bool repeatable,
                  const Options& options) {
  const Finding& finding = findingIn(played);
  Failure asItIs{played.script.test, played.record};
  if (!repeatable) return asItIs;
  if (played.hasHung() || (options.stop && options.stop())) {
    Script script = played.script;
    script.scenario = hunt::without(script.scenario, played.skipped);
    asItIs.scenario =
        textOf(script, fmt::format("The test {} with seed {}.", script.test, played.record.seed));
    return asItIs;
  }
  if (!areAlike(played.record, Trial::play(program, traits, played.script).record)) return asItIs;
  std::optional<Failure> failure =
      fromFile(program, traits, shrunk(program, traits, played, options), finding);
  if (!failure) failure = fromFile(program, traits, played.script, finding);
  return failure.value_or(asItIs);
}

}  // namespace raft::grade
