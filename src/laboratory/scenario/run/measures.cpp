// Measures between two conditions, which are checked after each event and each step.
#include <algorithm>

#include "scenario/run/run.h"

namespace raft::scenario {

bool Run::allHold(const std::vector<Condition>& conditions, const Baseline& since) const {
  const Scene now = scene(since);
  return std::ranges::all_of(conditions, [&](const Condition& each) {
    return namesAreGiven(each, now) && holds(each, now);
  });
}

void Run::lookAtMeasures() {
  const Time now = world_.now();
  for (Measured& its : measured_) {
    if (its.ended || isOver(its)) continue;
    if (!its.begun && !measuresEnded_ && allHold(its.of.from, baseline_)) {
      its.begun = now;
      its.baseline = baselineOf(world_, happenings_);
      its.countBefore = tally_.count(its.of.what);
    }
    if (its.of.until.empty()) continue;
    if (!its.begun) {
      its.heldBefore = its.heldBefore || allHold(its.of.until, baseline_);
      continue;
    }
    // It ends when all of `until` begin to hold, if they do so for long enough.
    const bool all = allHold(its.of.until, its.baseline);
    if (all && !its.heldSince) {
      its.heldSince = now;
      its.count = tally_.count(its.of.what) - its.countBefore;
    }
    if (!its.heldSince) continue;
    const Time enough = *its.heldSince + its.of.held;
    // If they hold no more, they did so until this moment.
    if (all ? now >= enough : now > enough) its.ended = its.heldSince;
    if (!all) its.heldSince.reset();
  }
}

void Run::endMeasures(Time at) {
  if (measuresEnded_) return;
  measuresEnded_ = std::max(at, world_.now());
  for (Measured& its : measured_) {
    if (!its.begun || its.ended || !its.of.until.empty()) continue;
    its.ended = measuresEnded_;
    its.count = tally_.count(its.of.what) - its.countBefore;
  }
}

// Whether it has ended, or has reached the longest wait.
bool Run::isOver(const Measured& its) const {
  if (!its.begun) return false;
  const bool awaitsEnd = !its.ended && (its.of.until.empty() || its.heldSince ||
                                        world_.now() <= *its.begun + its.of.within);
  return !awaitsEnd && (its.of.what != Measure::What::Requests || world_.now() > answersEnd());
}

bool Run::isMeasuring() const {
  return !std::ranges::all_of(measured_, [&](const Measured& its) { return isOver(its); });
}

Time Run::measuresEnd() const {
  Time out(0);
  for (const Measured& its : measured_) {
    if (its.of.until.empty() || !its.begun || its.ended) continue;
    out = std::max(out, *its.begun + its.of.within + its.of.held);
  }
  return out;
}

// The moments within which a request counts.
std::pair<Time, Time> Run::spanOf(const Measured& its) const {
  if (!its.begun) return {Time::max(), Time(0)};
  Time last = measuresEnded_.value_or(Time::max());
  if (!its.of.until.empty()) last = std::min(last, *its.begun + its.of.within);
  return {*its.begun, its.ended.value_or(last)};
}

Time Run::answersEnd() const {
  Time out(0);
  for (const Measured& its : measured_) {
    if (its.of.what != Measure::What::Requests) continue;
    const auto [first, last] = spanOf(its);
    for (const std::vector<Request>& client : tally_.requests()) {
      if (client.empty() || client.back().answered) continue;
      const Time asked = client.back().asked;
      if (first <= asked && asked <= last) out = std::max(out, asked + its.of.within);
    }
  }
  return out;
}

std::vector<Request> Run::requestsOf(const Measured& measured) const {
  const auto [first, last] = spanOf(measured);
  std::vector<Request> out;
  for (const std::vector<Request>& client : tally_.requests()) {
    for (Request each : client) {
      if (each.asked < first || last < each.asked) continue;
      if (each.answered > each.asked + measured.of.within) each.answered.reset();  // too late
      out.push_back(each);
    }
  }
  std::ranges::stable_sort(out, {}, &Request::asked);
  return out;
}

}  // namespace raft::scenario
