// Compares the order of the lines with the times that they carry. Small contradictions are usual,
// because a client reads the clock before it gets to write its line.
#include <algorithm>
#include <cmath>
#include <format>
#include <map>
#include <numeric>
#include <ranges>
#include <tuple>
#include <utility>

#include "check/reading.h"

namespace raft::check {
namespace {

struct TimedEvent {
  Timestamp time;
  bool isResponse;
  std::uint32_t number;
  std::uint32_t line;
  // The time, or else that of the operation's other event: no call comes after its response.
  Timestamp bound;
};
using TimedEvents = std::vector<TimedEvent>;

// The events of each key, in the order of their lines.
std::map<linear::ValueId, TimedEvents> eventsByKey(const Calls& calls,
                                                   const std::vector<Timestamp>& times) {
  std::map<linear::ValueId, TimedEvents> out;
  for (const Call& call : calls.all) {
    TimedEvents& events = out[call.key];
    const Timestamp called = times[call.call];
    events.push_back({called, false, call.call, call.told.callLine, called});
    if (call.response == linear::never) continue;
    // A clock may jump back, but no response comes before its call.
    const Timestamp answered = times[call.response];
    events.back().bound = std::isnan(called) ? answered : called;
    events.push_back({answered < called ? called : answered, true, call.response, call.endLine,
                      std::fmax(called, answered)});
  }
  for (auto& [key, events] : out) std::ranges::sort(events, {}, &TimedEvent::number);
  return out;
}

// Only the order between a call and a response decides what may take effect first.
const TimedEvent* firstContradiction(const TimedEvents& events) {
  Timestamp latestCall = -endless;
  Timestamp latestResponse = -endless;
  for (const TimedEvent& event : events) {
    if (event.isResponse ? event.time < latestCall : event.bound < latestResponse) return &event;
    if (event.isResponse) {
      latestResponse = std::fmax(latestResponse, event.bound);
    } else {
      latestCall = std::fmax(latestCall, event.time);
    }
  }
  return nullptr;
}

// Deals out the numbers of these events by time. At equal times, calls come first.
void placeByTime(const TimedEvents& events, std::vector<std::uint32_t>& placeOfEvent) {
  TimedEvents sorted = events;
  std::ranges::sort(sorted, {}, [](const TimedEvent& event) {
    return std::tuple(event.time, event.isResponse, event.number);
  });
  for (std::size_t i = 0; i < events.size(); ++i) placeOfEvent[sorted[i].number] = events[i].number;
}

bool hasTime(Timestamp time) { return !std::isnan(time); }

// Whether each event has an index of its own. That of an operation or of a log entry repeats.
bool numbersEvents(const Calls& calls) {
  if (calls.indices.empty()) return false;
  bool inBoth = false;
  Timestamp latest = endless;
  for (const Call& call : calls.all) {
    const Timestamp called = calls.indices[call.call];
    if (std::exchange(latest, called) == called) return false;
    if (call.response == linear::never) continue;
    const Timestamp answered = calls.indices[call.response];
    if (called == answered) return false;
    inBoth = inBoth || (hasTime(called) && hasTime(answered));
  }
  return inBoth;
}

// `name` is that of the field, and `remedy` is for lines in the right order.
void doubtOrderBy(const Calls& calls, const std::vector<Timestamp>& times, std::string_view name,
                  std::string_view remedy, Doubts& doubts) {
  auto told = times | std::views::filter(hasTime);
  if (std::ranges::is_sorted(told)) return;
  for (const auto& [key, events] : eventsByKey(calls, times)) {
    const TimedEvent* const first = firstContradiction(events);
    if (!first) continue;
    const Position at = {first->line, 1};
    if (!std::ranges::all_of(events, hasTime, &TimedEvent::time)) {
      doubts.add(Doubt::Kind::Open, at,
                 std::format("its {0} is before that of a line above, and other lines have no {0}: "
                             "expected one in each line and the lines sorted by it, or none",
                             name));
      continue;
    }
    Doubt& doubt = doubts.all[doubts.add(
        Doubt::Kind::Either, at,
        std::format("its {0} is before that of a line above: expected the lines sorted by {0}; if "
                    "their order is right{1}",
                    name, remedy))];
    doubt.firstOfKey.emplace(key, at);
    if (doubt.placeOfEvent.empty()) {
      doubt.placeOfEvent.resize(times.size());
      std::ranges::iota(doubt.placeOfEvent, 0u);
    }
    placeByTime(events, doubt.placeOfEvent);
  }
}

}  // namespace

void doubtOrder(const Calls& calls, Doubts& doubts) {
  doubtOrderBy(calls, calls.times, "time", " and the clocks are not, remove the times", doubts);
  if (!numbersEvents(calls)) return;
  doubtOrderBy(calls, calls.indices, "index", ", remove the indices", doubts);
}

}  // namespace raft::check
