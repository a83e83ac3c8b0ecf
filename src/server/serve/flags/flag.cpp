#include "serve/flags/flag.h"

#include <algorithm>
#include <array>
#include <format>
#include <span>
#include <sstream>
#include <string_view>
#include <utility>

#include "runtime/address.h"
#include "text/quantity.h"
#include "text/text.h"

namespace raft::serve {
namespace {

struct Unit {
  std::string_view name;
  std::uint64_t factor;
};

// A kind of number. A value is shown in the first unit that divides it.
struct Quantity {
  std::string_view type;
  text::ParsedAmount (*parse)(std::string_view);
  std::span<const Unit> units;
};

constexpr auto countUnits = std::to_array<Unit>({{"", 1}});
constexpr auto sizeUnits = std::to_array<Unit>(
    {{"TiB", 1ULL << 40}, {"GiB", 1 << 30}, {"MiB", 1 << 20}, {"KiB", 1 << 10}, {"", 1}});
constexpr auto timeUnits = std::to_array<Unit>(
    {{"h", 3'600'000'000}, {"min", 60'000'000}, {"s", 1'000'000}, {"ms", 1'000}, {"us", 1}});
static_assert(Duration(1) == std::chrono::microseconds(1));

constexpr Quantity countQuantity = {"N", text::parseWholeNumber, countUnits};
constexpr Quantity sizeQuantity = {"SIZE", text::parseBytes, sizeUnits};
constexpr Quantity timeQuantity = {"TIME", text::parseMicroseconds, timeUnits};

std::string formatQuantity(const Quantity& quantity, std::uint64_t value) {
  if (value == 0) return "0";
  const auto unit = std::ranges::find_if(
      quantity.units, [&](const Unit& each) { return value % each.factor == 0; });
  return std::format("{}{}", value / unit->factor, unit->name);
}

Result<std::uint64_t> parseQuantity(const Quantity& quantity, Bounds<std::uint64_t> bounds,
                                    const std::string& given) {
  using enum text::BadAmount::Kind;
  const auto outOfBounds = [&](bool isSmall) {
    return notDone(std::format(
        "{}{}: expected {} to {}", text::quoted(given), isSmall ? " is too small" : " is too large",
        formatQuantity(quantity, bounds.min), formatQuantity(quantity, bounds.max)));
  };
  const text::ParsedAmount amount = quantity.parse(given);
  if (!amount && amount.error().kind == Spelling) return notDone(amount.error().sentence);
  if (!amount) return outOfBounds(amount.error().kind == Negative);
  const std::uint64_t value = amount->nearest();
  // 0 may mean that there is no limit, so no other number is rounded to it.
  const bool roundsToZero = value == 0 && amount->rest != text::Amount::Rest::None;
  const bool isSmall = value < bounds.min || roundsToZero;
  if (isSmall || value > bounds.max) return outOfBounds(isSmall);
  return value;
}

std::string withDefault(const std::string& help, const std::string& value) {
  return value.empty() ? help : help + " (default: " + value + ")";
}

template <class T>
Flag quantityFlag(const Quantity& quantity, std::string name, T& out, Bounds<T> bounds,
                  const std::string& help) {
  const auto plain = [](T value) { return static_cast<std::uint64_t>(value / T(1)); };
  const Bounds<std::uint64_t> range = {plain(bounds.min), plain(bounds.max)};
  const auto set = [&quantity, &out, range](const std::string& given) -> Result<> {
    const Result<std::uint64_t> value = parseQuantity(quantity, range, given);
    if (!value) return std::unexpected(value.error());
    out = T(*value);
    return {};
  };
  return {std::move(name), std::string(quantity.type),
          withDefault(help, formatQuantity(quantity, plain(out))), set};
}

Flag addressFlag(std::string name, std::string& out, const std::string& help,
                 Result<runtime::Address> (*parse)(const std::string&)) {
  const auto set = [&out, parse](const std::string& given) -> Result<> {
    const Result<runtime::Address> address = parse(given);
    if (!address) return std::unexpected(address.error());
    out = given;
    return {};
  };
  return {std::move(name), "HOST:PORT", withDefault(help, out), set};
}

}  // namespace

Flag switchFlag(std::string name, bool& out, std::string help) {
  const auto set = [&out](const std::string& given) -> Result<> {
    const auto isGiven = [&](std::string_view word) {
      return text::lowered(word) == text::lowered(given);
    };
    out = std::ranges::any_of(std::array{"true", "yes", "on", "1"}, isGiven);
    if (out || std::ranges::any_of(std::array{"false", "no", "off", "0"}, isGiven)) return {};
    return notDone("unknown value " + text::quoted(given) +
                   text::suggestion(given, {"true", "false"}, "true or false"));
  };
  return {std::move(name), "", std::move(help), set};
}

Flag pathFlag(std::string name, std::string type, std::string& out, const std::string& help) {
  const auto set = [&out](const std::string& given) -> Result<> {
    if (given.starts_with("~/")) {
      return notDone(text::quoted(given) +
                     " begins with ~, which only a shell expands: expected the full path");
    }
    out = given;
    return {};
  };
  return {std::move(name), std::move(type), withDefault(help, out), set};
}

Flag countFlag(std::string name, std::uint64_t& out, Bounds<std::uint64_t> bounds,
               const std::string& help) {
  return quantityFlag(countQuantity, std::move(name), out, bounds, help);
}

Flag sizeFlag(std::string name, std::uint64_t& out, Bounds<std::uint64_t> bounds,
              const std::string& help) {
  return quantityFlag(sizeQuantity, std::move(name), out, bounds, help);
}

Flag timeFlag(std::string name, Duration& out, Bounds<Duration> bounds, const std::string& help) {
  return quantityFlag(timeQuantity, std::move(name), out, bounds, help);
}

Flag listenFlag(std::string name, std::string& out, const std::string& help) {
  return addressFlag(std::move(name), out, help, runtime::parseAddress);
}

Flag memberFlag(std::string name, std::string& out, const std::string& help) {
  return addressFlag(std::move(name), out, help, [](const std::string& text) {
    return runtime::parseMemberAddress(text, flagNames());
  });
}

Flag membersFlag(std::string name, std::vector<std::string>& out, std::string help) {
  const auto set = [&out](std::string given) -> Result<> {
    std::ranges::replace(given, ',', ' ');
    std::istringstream list(given);
    for (std::string each; list >> each; out.push_back(each)) {
      const Result<runtime::Address> address = runtime::parseMemberAddress(each, flagNames());
      if (!address) return std::unexpected(address.error());
    }
    if (out.empty()) return notDone("the list is empty: expected addresses such as db1:8001");
    return {};
  };
  return {std::move(name), "HOST:PORT,...", std::move(help), set};
}

Flag hostsFlag(std::string name, std::vector<std::string>& out, std::string help) {
  const auto set = [&out](std::string given) -> Result<> {
    std::ranges::replace(given, ',', ' ');
    std::istringstream list(given);
    for (std::string each; list >> each; out.push_back(each)) {
      if (runtime::parseAddress(each + ":80")) continue;
      return notDone(
          text::quoted(each) +
          " is not a host name: expected one such as db.example.com, without a port or '*'");
    }
    if (out.empty()) return notDone("the list is empty: expected names such as db.example.com");
    return {};
  };
  return {std::move(name), "HOST,...", std::move(help), set};
}

node::OptionNames flagNames() {
  return {.prefix = "",
          .address = "--peer",
          .listen = "--peer-listen",
          .cluster = "--cluster",
          .join = "--join",
          .insecure = "--insecure",
          .tls = "--peer-certificate, --peer-key and --peer-ca",
          .tlsFilePrefix = "--peer-",
          .founders = "--cluster",
          .ownAddress = "--peer",
          .waitForAdd = "--wait-for-add",
          .manual = "docs/server/operating.md",
          .maxVersion = "--max-version",
          .recover = "`raftlab recover`",
          .restore = "`raftlab restore` or `serve --restore`",
          .withoutRestore = "without --restore",
          .setTime = "`raftlab admin set-time`",
          .bootstrap = "--bootstrap",
          .stopBefore = "--stop-before",
          .standby = "--standby"};
}

}  // namespace raft::serve
