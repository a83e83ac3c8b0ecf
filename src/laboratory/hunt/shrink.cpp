#include "hunt/shrink.h"

#include <algorithm>
#include <format>
#include <optional>
#include <vector>

#include "hunt/simpler.h"
#include "scenario/in_order.h"
#include "scenario/language/words.h"
#include "trace/notation.h"

namespace raft::hunt {

namespace {

class Shrinker {
 public:
  Shrinker(const Scenario& scenario, const Finding& finding, const ShrinkOptions& options)
      : options_(options), best_{.scenario = scenario, .finding = finding} {}

  Shrunk shrink() {
    simplify();
    singleMessages();
    while (takeFirst(withRounderTimes(best_.scenario))) continue;
    endWithTheFinding();
    return best_;
  }

 private:
  void simplify() {
    endWithTheFinding();
    for (bool shorter = true; shorter && !spent();) {
      shorter = fewerSteps();
      for (const auto simpler : {withoutPairs, withFewerClients, withFewerServers,
                                 withSimplerSettings, withSimplerSteps}) {
        while (takeFirst(simpler(best_.scenario))) shorter = true;
      }
      endWithTheFinding();
    }
  }

  // In the place of a network that the finding needs to be slow or lossy: the few messages that
  // matter. If they are more than a handful, the network tells it better.
  void singleMessages() {
    constexpr std::ptrdiff_t handful = 5;
    constexpr std::size_t most = 500;  // more steps take too much time and memory
    if (options_.run || !speaksOfTheNetwork(best_.scenario)) return;
    const Shrunk before = best_;
    const Scenario single = withSingleMessages(best_.scenario, best_.finding.time);
    if (single.steps.size() > most || !takeFirst({single})) return;
    simplify();
    if (std::ranges::count_if(best_.scenario.steps, isOfMessage) <= handful) return;
    const std::uint64_t runs = best_.runs;
    best_ = before;
    best_.runs = runs;
    rerun_.reset();
  }

  bool spent() const { return best_.runs >= options_.runs || (options_.stop && options_.stop()); }

  bool takeFirst(const std::vector<Scenario>& candidates) {
    return takeFirst(candidates.size(), [&](auto i) { return candidates[i]; });
  }

  // Tries candidate(0), candidate(1) … and takes the first that still finds the same. The order
  // decides, not the clock.
  bool takeFirst(std::size_t count, auto candidate) {
    if (count == 0 || spent()) return false;
    if (!rerun_ && !options_.run && count > few) rerun_.emplace(best_.scenario);
    std::optional<Shrunk> shorter;
    const auto isOver = [&] { return shorter || spent(); };
    const auto work = [&](std::uint64_t i) {
      if (options_.run) return options_.run(candidate(i));
      return rerun_ ? rerun_->run(candidate(i)) : run(candidate(i));
    };
    const auto take = [&](std::uint64_t i, const RunOutcome& outcome) {
      if (shorter || best_.runs >= options_.runs) return;
      ++best_.runs;
      if (!outcome.finding || outcome.finding->kind != best_.finding.kind) return;
      shorter = {without(candidate(i), outcome.skipped), *outcome.finding, best_.runs};
    };
    scenario::inOrder(0, count - 1, options_.threads, isOver, work, take);
    if (!shorter) return false;
    best_ = *std::move(shorter);
    rerun_.reset();
    return true;
  }

  // Nothing that comes later matters.
  void endWithTheFinding() {
    Scenario shorter = best_.scenario;
    std::erase_if(shorter.steps,
                  [&](const scenario::Step& step) { return *step.time > best_.finding.time; });
    shorter.until = std::min(*shorter.until, best_.finding.time + std::chrono::milliseconds(1));
    if (shorter != best_.scenario) takeFirst({std::move(shorter)});
  }

  // Halves are left out first, then smaller parts, in the end single steps.
  bool fewerSteps() {
    bool any = false;
    for (std::size_t part = (best_.scenario.steps.size() + 1) / 2; part > 0 && !spent();) {
      if (takeOneWithout(part)) {
        any = true;
        part = std::min(part, std::max<std::size_t>(1, best_.scenario.steps.size() / 2));
        if (best_.scenario.steps.empty()) break;
      } else {
        part /= 2;
      }
    }
    return any;
  }

  // Takes the first that lacks so many consecutive steps and still finds the same.
  bool takeOneWithout(std::size_t part) {
    const std::size_t parts = (best_.scenario.steps.size() + part - 1) / part;
    return takeFirst(parts, [&](auto i) { return withoutPart(best_.scenario, i * part, part); });
  }

  static constexpr std::size_t few = 8;  // candidates, too few for a Rerun

  const ShrinkOptions& options_;
  Shrunk best_;
  std::optional<Rerun> rerun_;  // of the shortest, if many were tried against it
};

}  // namespace

Shrunk shrink(const Scenario& scenario, const Finding& finding, const ShrinkOptions& options) {
  return Shrinker(scenario, finding, options).shrink();
}

Scenario described(const Shrunk& shrunk, std::uint64_t seed, std::size_t stepsBefore) {
  Scenario out = shrunk.scenario;
  out.title = std::format("{} (hunt, seed {})", shrunk.finding.kind, seed);
  out.about =
      std::format("At {}: {}.\nFound by a hunt with seed {}, and shrunk from {} to {}.\n",
                  scenario::durationText(shrunk.finding.time), shrunk.finding.sentence, seed,
                  trace::counted(stepsBefore, "step"), trace::counted(out.steps.size(), "step"));
  return out;
}

}  // namespace raft::hunt
