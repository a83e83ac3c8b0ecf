// Terms, indexes, server ids and time. Each has a type of its own, so that log[currentTerm] does
// not compile.
#pragma once
#include <chrono>
#include <concepts>
#include <cstdint>
#include <format>

#include "raft/fields.h"  // so that all structs of raft/ can be compared

namespace raft {

// A counter with a type of its own: `Tag` makes it different from others, `Rep` is its width.
template <class Tag, class Rep = std::uint64_t>
struct Number {
  Rep value = 0;

  constexpr Number() = default;
  constexpr Number(Rep v) : value(v) {}  // implicit, so that tests can be written as literals

  friend constexpr bool operator==(Number, Number) = default;
  friend constexpr bool operator<(Number a, Number b) { return a.value < b.value; }
  friend constexpr bool operator>(Number a, Number b) { return a.value > b.value; }
  friend constexpr bool operator<=(Number a, Number b) { return a.value <= b.value; }
  friend constexpr bool operator>=(Number a, Number b) { return a.value >= b.value; }
  friend constexpr Number operator+(Number a, Rep n) { return Number(a.value + n); }
  friend constexpr Number operator-(Number a, Rep n) { return Number(a.value - n); }
  constexpr Number& operator++() {
    ++value;
    return *this;
  }
};

using Term = Number<struct TermTag>;        // 0 before the first election, then rising (§5.1)
using Index = Number<struct IndexTag>;      // a position in a log; the first entry has index 1
using WriteId = Number<struct WriteIdTag>;  // a write that a server asked for; 0: none
using ReadId = Number<struct ReadIdTag>;    // a read that a leader has taken; 0: none

// A server ignores messages with a higher term or index. So its own terms and indexes never wrap.
constexpr std::uint64_t farthest = UINT64_MAX / 2;

using Round = Number<struct RoundTag>;  // of a leader's requests: rises within its term

// A server's number in its cluster: 1 to 256, preferably low. The host knows its name and address.
using ServerId = Number<struct ServerIdTag, std::uint32_t>;

using Duration = std::chrono::microseconds;

// A moment, as the time since an origin of the host's choosing. The difference of two moments is a
// Duration; their sum does not compile.
class Time {
 public:
  constexpr Time() = default;
  constexpr explicit Time(Duration::rep microseconds) : sinceOrigin_(microseconds) {}
  template <class Rep, class Period>  // implicit, so that tests can be written as literals
  constexpr Time(std::chrono::duration<Rep, Period> sinceOrigin) : sinceOrigin_(sinceOrigin) {}

  static constexpr Time max() { return Duration::max(); }  // never
  constexpr Duration sinceOrigin() const { return sinceOrigin_; }
  constexpr Duration::rep count() const { return sinceOrigin_.count(); }

  constexpr Time& operator+=(Duration d) { return *this = *this + d; }
  constexpr Time& operator-=(Duration d) { return *this = *this - d; }
  friend constexpr Time operator+(Time t, Duration d) { return t.sinceOrigin_ + d; }
  friend constexpr Time operator-(Time t, Duration d) { return t.sinceOrigin_ - d; }
  template <std::same_as<Time> Other>  // so that a Duration does not convert to a Time
  friend constexpr Duration operator-(Time t, Other other) {
    return t.sinceOrigin_ - other.sinceOrigin_;
  }
  friend constexpr bool operator==(Time, Time) = default;
  friend constexpr auto operator<=>(Time, Time) = default;

 private:
  Duration sinceOrigin_ = {};
};

}  // namespace raft

template <class Tag, class Rep>
struct std::formatter<raft::Number<Tag, Rep>> : std::formatter<Rep> {
  auto format(raft::Number<Tag, Rep> number, auto& context) const {
    return std::formatter<Rep>::format(number.value, context);
  }
};
