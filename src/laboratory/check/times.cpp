#include "check/times.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <optional>
#include <string>
#include <string_view>

namespace raft::check {
namespace {

// Recorders write "never" as the largest 64-bit number, or as half of it to leave room for sums. As
// nanoseconds since 1970, that is in the year 2116.
constexpr Timestamp largest = 0x1p62L - 1;
// Go's zero time, in the year 1.
constexpr Timestamp unset = -62'135'596'800e9L;

}  // namespace

std::optional<Timestamp> timestampOf(const Form& form) {
  // Rust and Protocol Buffers write seconds and nanoseconds apart.
  if (form.kind == Form::Kind::Map && form.items.size() == 4 &&
      form.items[0].text.starts_with("sec") && form.items[2].text.starts_with("nano")) {
    const std::optional<Timestamp> seconds = timestampOf(form.items[1]);
    const std::optional<Timestamp> rest = timestampOf(form.items[3]);
    return seconds && rest ? std::optional(*seconds * 1e9L + *rest) : std::nullopt;
  }
  const bool isInst = form.kind == Form::Kind::Tagged && form.text == "inst";
  const std::string& given = isInst ? form.items[0].text : form.text;
  if (form.kind != Form::Kind::Number && form.kind != Form::Kind::String && !isInst) return {};
  if (const auto instant = given.contains(':') ? parseInstant(given) : std::nullopt) {
    return static_cast<Timestamp>(instant->seconds) * 1e9L + instant->nanoseconds;
  }
  if (given == "Inf" || given == "+Inf" || given == "Infinity" || given == "inf") return endless;
  // Leading zeros in a string do not make it octal.
  const bool isNumber = form.kind == Form::Kind::Number;
  const std::string text = isNumber ? canonicalNumber(given).value_or("") : given;
  const char* const end = text.data() + text.size();
  Timestamp time = 0;
  const auto [at, error] = std::from_chars(text.data(), end, time);
  return error == std::errc() && at == end ? std::optional(time) : std::nullopt;
}

std::optional<Timestamp> timeOfEvent(const Form& form) {
  if (const std::optional<Timestamp> time = timestampOf(form)) return time;
  using Unit = std::pair<std::string_view, Timestamp>;
  constexpr Unit units[] = {{"ns", 1},  {"us", 1e3}, {"µs", 1e3}, {"μs", 1e3}, {"ms", 1e6},
                            {"s", 1e9}, {"", 1e9},   {":", 1e9},  {"m", 60e9}, {"h", 3600e9}};
  if (form.text.empty()) return std::nullopt;
  Timestamp sum = 0;
  for (std::string_view rest = form.text; !rest.empty();) {
    Timestamp number = 0;
    const auto [at, error] = std::from_chars(rest.data(), rest.data() + rest.size(), number);
    rest.remove_prefix(static_cast<std::size_t>(at - rest.data()));
    const std::string_view name = rest.substr(0, rest.find_first_of("0123456789"));
    const Unit* const unit = std::ranges::find(
        units, name.substr(name.size() > 1 && name[0] == ' ' ? 1 : 0), &Unit::first);
    if (error != std::errc() || unit == std::end(units)) return std::nullopt;
    sum = (sum + number * unit->second) * (name == ":" ? 60 : 1);
    rest.remove_prefix(name.size());
  }
  return std::round(sum);
}

Timestamp timeOfCall(const Form& form) {
  const std::optional<Timestamp> time = timestampOf(form);
  if (time && *time >= 0 && *time < largest) return *time;
  unreadable(form.at,
             "{} found here: expected a time, as a number from 0 on and below 2^62, or such as "
             "2030-01-31T14:05:00Z",
             form.called());
}

Timestamp timeOfReturn(const Form* form) {
  if (!form || form->kind == Form::Kind::Nil) return endless;
  const std::optional<Timestamp> time = timestampOf(*form);
  if (time && (*time == -1 || *time == unset || *time >= largest)) return endless;
  return timeOfCall(*form);
}

}  // namespace raft::check
