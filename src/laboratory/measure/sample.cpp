#include "measure/sample.h"

#include <variant>

#include "measure/measured_run.h"
#include "raft/fields.h"
#include "scenario/in_order.h"
#include "scenario/run/assertions.h"
#include "scenario/run/run.h"

namespace raft::measure {
namespace {

// A run, or why it was not measured to its end: a limit, or nothing for an interruption.
using Attempt = std::variant<MeasuredRun, std::string>;

Attempt measureOne(const scenario::Scenario& scenario, std::uint64_t seed,
                   const SampleOptions& options) {
  scenario::Run run(
      scenario, {.seed = seed, .judges = {}, .limits = options.limits, .endsWithMeasures = true});
  bool passed = false;
  scenario::brokenBy(run, [&] { passed = finishMeasuring(run, options.interrupted); });
  if (options.interrupted()) return std::string();
  if (!passed && !run.result().tooLarge.empty()) return run.result().tooLarge;
  return resultOf(run, seed, passed);
}

}  // namespace

std::string_view wordOf(Sample::Result result) {
  constexpr std::string_view words[] = {"ended", "never ended", "never began"};
  static_assert(std::size(words) == enumeratorCount<Sample::Result>);
  return words[static_cast<std::size_t>(result)];
}

Samples sample(const scenario::Scenario& scenario, const SampleOptions& options) {
  Samples out = noSamples(scenario);
  bool isCutShort = false;
  const auto stop = [&] { return isCutShort || (options.stop && options.stop()); };
  const auto work = [&](std::uint64_t seed) { return measureOne(scenario, seed, options); };
  const auto take = [&](std::uint64_t /*seed*/, const Attempt& attempt) {
    if (isCutShort) return;  // the seeds of the samples have no gap
    if (const auto* why = std::get_if<std::string>(&attempt)) {
      isCutShort = true;
      out.tooLarge = *why;
      return;
    }
    add(out, std::get<MeasuredRun>(attempt));
    if (options.progress) options.progress(out.runs);
  };
  scenario::inOrder(options.first, options.last, options.threads, stop, work, take);
  return out;
}

}  // namespace raft::measure
