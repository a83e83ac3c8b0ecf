// What the cluster's time and a lock must do, whatever a minority's clocks say.
//
// The bounds come from the true times of calls and replies, so a slow machine only widens them.
// While members are away, the others cannot tell which clock is right, and the time may fall
// behind. So that is a mistake only in a calm (election_judge.h). It must never be ahead.
#pragma once
#include <chrono>
#include <optional>
#include <string>

#include "raft/types.h"

namespace raft::torment {

constexpr Duration maxTimeLead = std::chrono::milliseconds(250);
constexpr Duration maxTimeLag = std::chrono::seconds(2);

// All times count from 1970.
struct TimedCall {
  Duration call = {};
  Duration reply = {};
  Duration told = {};   // by TIME, in the same transaction or just before
  bool isCalm = false;  // all the while
};

struct TimedLock {
  TimedCall taken = {};
  Duration lifetime = {};
};

// Each returns the sentence about a mistake, if there is one.
std::optional<std::string> whyTimeIsWrong(const TimedCall& time);
std::optional<std::string> whyLockIsWrong(const TimedLock& lock, const TimedCall& read,
                                          bool isHeld);

}  // namespace raft::torment
