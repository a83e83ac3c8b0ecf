// The discrete-event core of a simulation: virtual time, the event queue, random numbers and the
// log of the run.
#pragma once
#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "raft/random.h"
#include "raft/types.h"

namespace raft::node::simulator {

using namespace std::chrono_literals;

// How often each named thing has happened.
using Counters = std::map<std::string_view, std::uint64_t>;

// The time that so many bytes take. A rate of 0 is no limit.
inline Duration timeFor(std::uint64_t bytes, std::uint64_t bytesPerSecond) {
  if (bytesPerSecond == 0) return {};
  return Duration(1s) * static_cast<Duration::rep>(bytes) /
         static_cast<Duration::rep>(bytesPerSecond);
}

class Timeline {
 public:
  explicit Timeline(std::uint64_t seed) : random(Random::stream(seed, 0, 0)) {}

  Time now() const { return now_; }
  // Events of one time happen in the order of these calls.
  void at(Time time, std::function<void()> event) {
    events_.emplace(std::max(time, now_), std::move(event));
  }
  void after(Duration delay, std::function<void()> event) { at(now_ + delay, std::move(event)); }
  // Lets time pass within an event. All other events are late by as much.
  void skip(Duration duration) {
    now_ += duration;
    skipped_ += duration;
  }
  Duration skipped() const { return skipped_; }

  // Returns whether `isDone` became true in time. A failure ends the run.
  bool runUntil(const std::function<bool()>& isDone, Duration limit) {
    const Time end = now_ + limit;
    while (failure_.empty()) {
      if (isDone()) return true;
      if (events_.empty() || events_.begin()->first > end) break;
      const auto event = events_.extract(events_.begin());
      now_ = std::max(now_, event.key());
      event.mapped()();
    }
    if (failure_.empty()) now_ = std::max(now_, end);
    return false;
  }
  void run(Duration duration) {
    runUntil([] { return false; }, duration);
  }

  // A fault lasts so long from now on.
  void disturb(Duration duration = {}) {
    disturbedUntil_ = std::max(disturbedUntil_.value_or(now_), now_ + duration);
  }
  // Nothing before the first fault.
  std::optional<Time> disturbedUntil() const { return disturbedUntil_; }

  bool oneIn(std::uint64_t times) { return random.below(times) == 0; }
  Duration upTo(Duration max) { return random.between(0us, max); }
  auto& oneOf(auto& items) { return items[random.below(items.size())]; }

  void note(const std::string& sentence) {
    story_ += std::to_string(now_.count() / 1000) + " ms: " + sentence + "\n";
    mix(sentence);
  }
  // Keeps the first failure.
  void fail(const std::string& sentence) {
    if (!failure_.empty()) return;
    failure_ = sentence;
    note("FAILURE: " + sentence);
  }
  // Adds to the fingerprint, which differs for runs that differ.
  void mix(std::string_view bytes) {
    fingerprint_ = hashWith(hashWith(fingerprint_, now_.count()), hashOf(bytes));
  }
  const std::string& story() const { return story_; }
  const std::string& failure() const { return failure_; }
  std::uint64_t fingerprint() const { return fingerprint_; }

  Random random;
  Counters counters = {};

 private:
  Time now_ = {};
  Duration skipped_ = {};
  std::optional<Time> disturbedUntil_ = {};
  std::multimap<Time, std::function<void()>> events_ = {};
  std::string story_ = {};
  std::string failure_ = {};
  std::uint64_t fingerprint_ = 0;
};

}  // namespace raft::node::simulator
