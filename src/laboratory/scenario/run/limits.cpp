// Stops a run that passes a limit, or that would pass one if it kept its pace.
#include "scenario/run/limits.h"

#include <algorithm>
#include <string>
#include <utility>

#include "scenario/language/words.h"
#include "scenario/run/run.h"

namespace raft::scenario {
namespace {

// The bytes of a command or a read in the logs, the checkers and the history, without its text.
constexpr std::uint64_t bytesOfAnOperation = 250;

// The pace is taken over a stretch of this size: long enough to even out an election.
constexpr std::uint64_t eventsOfAStretch = 500'000;
constexpr std::uint64_t bytesOfAStretch = 25'000'000;

// "4 GB", "1500 MB", rounded down.
std::string memoryText(std::uint64_t bytes) {
  for (const auto& [unit, size] : {std::pair("GB", 1'000'000'000u), std::pair("MB", 1'000'000u)}) {
    if (bytes >= size && (bytes % size == 0 || bytes / size >= 10)) {
      return filled("{} {}", bytes / size, unit);
    }
  }
  return filled("{} bytes", bytes);
}

// What `now` becomes if it grows `times` as much again as it has since `before`.
std::uint64_t extrapolated(std::uint64_t before, std::uint64_t now, double times) {
  constexpr double most = 1e18;  // fits into the result
  return now +
         static_cast<std::uint64_t>(std::min(static_cast<double>(now - before) * times, most));
}

}  // namespace

void Footprint::proposed(const trace::Step& step) {
  const bool isShared = std::exchange(isShared_, false);
  const std::optional<Proposed>& answer = step.effects.proposed;
  if (!answer || !std::holds_alternative<Accepted>(*answer)) return;
  for (const Command& command : std::get<raft::Propose>(step.input).commands) {
    kept_ += bytesOfAnOperation + (isShared ? 0 : command.bytes().size());
  }
}

void Footprint::client(Time, const trace::ClientDeed& deed) {
  if (const auto* asking = std::get_if<trace::ClientAsked>(&deed)) {
    isShared_ = !asking->command.bytes().starts_with('@');  // a session makes each command anew
  }
  // The history has each value once. One that is longer than all before it is new.
  const auto* answer = std::get_if<trace::ClientAnswered>(&deed);
  if (!answer || answer->reply.bytes().size() <= longestReply_) return;
  longestReply_ = answer->reply.bytes().size();
  kept_ += longestReply_;
}

void Footprint::read(Time, const trace::ReadDeed& deed) {
  const auto* asking = std::get_if<trace::ReadAsked>(&deed);
  if (asking && !asking->local) kept_ += bytesOfAnOperation / 2;
}

// Up to this time, nothing in the scenario ends the run or lets less happen in it.
Time Run::steadyUntil() const {
  const Time now = world_.now();
  const auto hasOwnEnd = [](const Measured& each) { return !each.of.until.empty(); };
  if (options_.endsWithMeasures && std::ranges::all_of(measured_, hasOwnEnd)) return now;
  Time out = options_.until.value_or(ownEnd());
  if (next_ < scenario_->steps.size()) {
    const Step& step = scenario_->steps[next_];
    if (step.repeats() || !step.when.empty()) return now;
    out = std::min(timeOf(step), fixedEnd());
  }
  for (const sim::Client& client : world_.clients()) {
    const sim::ClientSettings& its = client.settings;
    if (its.requests == 0 || client.state == sim::Client::State::Done || out <= now) continue;
    const std::uint64_t left = its.requests - client.request;
    if (std::cmp_less(left, (out - now) / its.interval)) {
      out = now + its.interval * static_cast<std::int64_t>(left);
    }
  }
  return out;
}

// Why the run must stop. Empty if it may continue.
std::string Run::excess() {
  const auto tooMany = [&](const std::string& fact) {
    return filled(
        "{}, and the limit is {}: expected an earlier end, longer intervals, or a higher limit "
        "with --max-events",
        fact, options_.limits.events);
  };
  const auto tooMuch = [&](const std::string& fact) {
    return filled(
        "{}, and the limit is {}: expected an earlier end, longer intervals, or a higher limit "
        "with --max-memory",
        fact, memoryText(options_.limits.memory));
  };
  const Time now = world_.now();
  const std::uint64_t events = world_.events() + repeated_;
  const std::uint64_t kept = footprint_.kept();
  if (events > options_.limits.events) return tooMany("the run needs more events");
  if (kept + footprint_.inFlight() + due_.size() * sizeof(Due) > options_.limits.memory) {
    return tooMuch("the run needs more memory");
  }
  const bool isLong =
      events - stretch_.events >= eventsOfAStretch || kept - stretch_.kept >= bytesOfAStretch;
  if (stretch_.step == next_ && !isLong) return {};
  const Stretch last = std::exchange(stretch_, {next_, now, steadyUntil(), events, kept});
  if (last.step != next_ || now <= last.begin || last.steadyUntil <= now) return {};
  const double times = static_cast<double>((last.steadyUntil - now).count()) /
                       static_cast<double>((now - last.begin).count());
  const auto atThisPace = [&](const std::string& amount) {
    return filled("at this pace the run needs about {} by {}", amount,
                  durationText(last.steadyUntil));
  };
  if (const std::uint64_t all = extrapolated(last.kept, kept, times);
      all > options_.limits.memory) {
    return tooMuch(atThisPace(memoryText(all) + " of memory"));
  }
  const std::uint64_t all = extrapolated(last.events, events, times);
  return all > options_.limits.events ? tooMany(atThisPace(filled("{} events", all))) : "";
}

// Nothing is concluded: the check of the clients' history would need still more memory.
bool Run::stopsAtLimit() {
  std::string why = excess();
  if (why.empty()) return false;
  ++result_.expectations;
  fail({}, "the run stays within its limits", why);
  result_.tooLarge = std::move(why);
  done_ = true;
  return true;
}

}  // namespace raft::scenario
