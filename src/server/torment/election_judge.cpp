#include "torment/election_judge.h"

#include <algorithm>

namespace raft::torment {

void ElectionJudge::beginFault(Duration now) {
  const std::lock_guard lock(mutex_);
  ++faults_;
  if (isCalm()) calms_.back().end = now;
}

void ElectionJudge::endFault(Duration now) {
  const std::lock_guard lock(mutex_);
  --faults_;
  healedAt_ = std::max(healedAt_, now + faultAftermath);
}

bool ElectionJudge::awaitsCalm(Duration now) const {
  const std::lock_guard lock(mutex_);
  return mayBeginCalm(now);
}

void ElectionJudge::noteWhole(Duration begin, Duration end) {
  const std::lock_guard lock(mutex_);
  if (mayBeginCalm(begin)) calms_.push_back({.begin = end});
}

void ElectionJudge::noteOverload(Duration begin, Duration end) {
  const std::lock_guard lock(mutex_);
  for (; !overloads_.empty() && overloads_.back().end >= begin; overloads_.pop_back()) {
    begin = std::min(begin, overloads_.back().begin);
  }
  overloads_.push_back({begin, end + overloadAftermath});
}

bool ElectionJudge::isCalmSince(Duration time) const {
  const std::lock_guard lock(mutex_);
  return isCalm() && calms_.back().begin <= time;
}

std::vector<ElectionJudge::Stretch> ElectionJudge::judgedPartsOf(Stretch calm) const {
  std::vector<Stretch> parts;
  for (const Stretch& overload : overloads_) {
    if (overload.begin >= calm.end) break;
    if (overload.begin > calm.begin) parts.push_back({calm.begin, overload.begin});
    calm.begin = std::max(calm.begin, overload.end);
  }
  if (calm.begin < calm.end) parts.push_back(calm);
  return parts;
}

ElectionTally ElectionJudge::tally(const std::vector<Election>& elections, Duration end) const {
  const std::lock_guard lock(mutex_);
  ElectionTally result = {.count = elections.size()};
  for (Stretch calm : calms_) {
    calm.end = std::max(calm.begin, std::min(calm.end, end));
    result.calm += calm.end - calm.begin;
    for (const Stretch& part : judgedPartsOf(calm)) {
      result.judged += part.end - part.begin;
      for (const Election& each : elections) {
        if (part.begin <= each.time && each.time < part.end) result.withoutCause.push_back(each);
      }
    }
  }
  return result;
}

}  // namespace raft::torment
