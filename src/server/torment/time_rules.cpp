#include "torment/time_rules.h"

#include <algorithm>
#include <format>

namespace raft::torment {
namespace {

std::string spanInSeconds(Duration span) {
  return std::format("{:.2f} s", std::chrono::duration<double>(span).count());
}

}  // namespace

std::optional<std::string> whyTimeIsWrong(const TimedCall& time) {
  if (time.told > time.reply + maxTimeLead) {
    return "TIME is " + spanInSeconds(time.told - time.reply) + " ahead of the true time.";
  }
  if (time.isCalm && time.told < time.call - maxTimeLag) {
    return "TIME is " + spanInSeconds(time.call - time.told) + " behind the true time.";
  }
  return std::nullopt;
}

std::optional<std::string> whyLockIsWrong(const TimedLock& lock, const TimedCall& read,
                                          bool isHeld) {
  const TimedCall& taken = lock.taken;
  const Duration earliestEnd = std::min(taken.call, taken.told) + lock.lifetime;
  if (!isHeld && read.reply + maxTimeLead < earliestEnd) {
    return std::format("A lock of {} is gone after {}.", spanInSeconds(lock.lifetime),
                       spanInSeconds(read.reply - taken.call));
  }
  const bool isOverByTime = read.told > taken.told + lock.lifetime;
  const bool isOverdue = read.isCalm && read.call > taken.reply + lock.lifetime + maxTimeLag;
  if (isHeld && (isOverByTime || isOverdue)) {
    return std::format("A lock of {} is still held after {}.", spanInSeconds(lock.lifetime),
                       spanInSeconds(read.call - taken.reply));
  }
  return std::nullopt;
}

}  // namespace raft::torment
