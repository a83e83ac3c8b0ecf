// The measurements of a scenario over many seeds: a curve for each.
//
// sample() runs the seeds on all cores. Distribution gives the quantiles and the mean of a curve.
#pragma once
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "scenario/language/scenario.h"
#include "scenario/run/limits.h"

namespace raft::measure {

// One measurement. A measure of clients' requests has one for each request, all others have one for
// each run.
struct Sample {
  enum class Result : std::uint8_t { Ended, NeverEnded, NeverBegan };
  std::uint64_t seed = 0;
  Time at = Time(0);       // of the run, when it began
  std::int64_t value = 0;  // in thousandths of the curve's unit, if it ended
  Result result = Result::Ended;
  bool operator==(const Sample&) const = default;
};

// "ended", "never ended", "never began".
std::string_view wordOf(Sample::Result result);

struct Curve {
  std::string name;
  std::string unit = "ms";           // or what is counted: "messages"
  std::vector<Sample> samples = {};  // in order of seeds, then of time
  bool operator==(const Curve&) const = default;
};

struct SampleOptions {
  std::uint64_t first = 1;  // seeds, both included
  std::uint64_t last = 1;
  std::uint32_t threads = 1;
  // Called before each run. If it returns true, no more runs begin.
  std::function<bool()> stop = {};
  // Called after each run, with their number. No two calls of these functions overlap.
  std::function<void(std::uint64_t runs)> progress = {};
  scenario::RunLimits limits = {};  // the first run that passes one ends the sampling
  // Called during runs, by any thread. Once it returns true, they are dropped.
  bool (*interrupted)() = [] { return false; };
};

struct Samples {
  std::uint64_t runs = 0;           // with the seeds `first` to `first + runs - 1`
  std::vector<Curve> curves = {};   // in the order of the scenario's measures
  std::vector<bool> endsCameFirst;  // by curve: in some run, the end held before the beginning
  // Seeds of runs that stopped early, violated a property or failed an expectation, in order.
  std::vector<std::uint64_t> failed = {};
  std::string tooLarge = {};  // why the run after the last one stopped at a limit, if it did
  bool operator==(const Samples&) const = default;
};

// Each run ends when all its measurements are complete. The result does not depend on the number of
// threads, unless `stop` ended it.
Samples sample(const scenario::Scenario& scenario, const SampleOptions& options);

// The values of a curve, in order. A measurement that never ended counts as longer, or more, than
// all others.
class Distribution {
 public:
  explicit Distribution(const Curve& curve);

  std::uint64_t count() const { return values_.size() + neverEnded_; }  // of those that began
  std::uint64_t neverEnded() const { return neverEnded_; }
  std::uint64_t neverBegan() const { return neverBegan_; }
  const std::vector<std::int64_t>& values() const { return values_; }  // of those that ended

  // The lowest value that this share of the measurements does not exceed. Nothing if fewer have
  // ended. Requires count() > 0.
  std::optional<std::int64_t> quantile(std::uint32_t perMille) const;
  // The mean of those that ended. Nothing if none did.
  std::optional<std::int64_t> mean() const;

 private:
  std::vector<std::int64_t> values_;
  std::uint64_t neverEnded_ = 0;
  std::uint64_t neverBegan_ = 0;
};

// The greatest difference between the shares of two curves, after Kolmogorov and Smirnov.
struct Distance {
  double share = 0;     // from 0 to 1
  std::int64_t at = 0;  // the value at which they differ most, in thousandths of the unit
};
// Requires that both have samples that began.
Distance distance(const Distribution& one, const Distribution& other);

}  // namespace raft::measure
