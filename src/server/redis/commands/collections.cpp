#include "redis/commands/collections.h"

#include <algorithm>
#include <cmath>
#include <vector>

#include "redis/commands/extended_float.h"
#include "redis/keyspace/hashed.h"

namespace raft::redis {

Parsed<IndexRange> parseIndexRange(std::string_view first, std::string_view last,
                                   std::uint64_t size) {
  const std::optional<std::int64_t> from = parseInteger(first);
  const std::optional<std::int64_t> to = parseInteger(last);
  if (!from || !to) return std::unexpected(notAnInteger);
  const auto count = static_cast<std::int64_t>(size);
  const std::int64_t begin = *from < 0 ? std::max<std::int64_t>(*from + count, 0) : *from;
  const std::int64_t end = (*to < 0 ? *to + count : std::min(*to, count - 1)) + 1;
  if (begin >= end) return IndexRange{};
  return IndexRange{static_cast<std::uint64_t>(begin), static_cast<std::uint64_t>(end)};
}

Parsed<std::uint64_t> parseCount(std::string_view word) {
  const std::int64_t count = parseInteger(word).value_or(-1);
  if (count < 0) return std::unexpected("ERR value is out of range, must be positive");
  return static_cast<std::uint64_t>(count);
}

Parsed<Millis> parseTimeout(std::string_view word) {
  constexpr std::string_view badTimeout = "ERR timeout is not a float or out of range";
  // No timeout needs more digits, and each would have to be paid for.
  constexpr std::uint64_t maxDigits = 256;
  if (digitsToParse(word) > maxDigits) return std::unexpected(badTimeout);
  const std::optional<ExtendedFloat> seconds = parseFloat(word);
  if (!seconds) return std::unexpected(badTimeout);
  const double size =
      seconds->isInfinite
          ? HUGE_VAL
          : 1000 * std::ldexp(static_cast<double>(seconds->significand), seconds->exponent);
  const double millis = std::ceil(seconds->isNegative ? -size : size);
  if (millis < 0) return std::unexpected("ERR timeout is negative");
  // Redis refuses what would overflow when it adds the time.
  if (millis >= 9.223370e18) return std::unexpected("ERR timeout is out of range");
  return static_cast<Millis>(millis);
}

Parsed<MultiPop> parseMultiPop(Args words, std::string_view firstSide,
                               std::string_view secondSide) {
  const std::int64_t keyCount = parseInteger(words[0]).value_or(0);
  if (keyCount < 1) return std::unexpected("ERR numkeys should be greater than 0");
  if (keyCount >= std::ssize(words) - 1) return std::unexpected(syntaxError);
  MultiPop pop = {.keys = words.subspan(1, static_cast<std::size_t>(keyCount))};
  const Args rest = words.subspan(1 + pop.keys.size());
  pop.isFirstSide = equalsIgnoreCase(rest[0], firstSide);
  if (!pop.isFirstSide && !equalsIgnoreCase(rest[0], secondSide))
    return std::unexpected(syntaxError);
  if (rest.size() == 1) return pop;
  if (rest.size() == 2 || !equalsIgnoreCase(rest[1], "count")) return std::unexpected(syntaxError);
  const std::int64_t count = parseInteger(rest[2]).value_or(0);
  if (count < 1) return std::unexpected("ERR count should be greater than 0");
  if (rest.size() > 3) return std::unexpected(syntaxError);
  pop.count = static_cast<std::uint64_t>(count);
  return pop;
}

Parsed<std::uint64_t> parseCardinalityLimit(Args options) {
  std::int64_t limit = 0;
  for (; !options.empty(); options = options.subspan(2)) {
    if (options.size() < 2 || !equalsIgnoreCase(options[0], "limit"))
      return std::unexpected(syntaxError);
    limit = parseInteger(options[1]).value_or(-1);
    if (limit < 0) return std::unexpected("ERR LIMIT can't be negative");
  }
  return static_cast<std::uint64_t>(limit);
}

bool checkDestination(const WriteCall& call, ValueType type) {
  const Elements* target = call.findElements(call.args[2], type);
  if (target == nullptr) return false;
  return !target->empty() || checkRoomForWorker(call, keyOverheadBytes + call.args[2].size());
}

void replyWithCount(Reply& reply, std::uint64_t count) {
  reply.integer(static_cast<std::int64_t>(count));
}

void replyWithMembers(const ReadCall& call, const Elements& set) {
  call.reply.set(set.size());
  std::vector<std::pair<std::int64_t, std::string_view>> integers;
  const auto addInteger = [&](Element member) {
    const std::optional<std::int64_t> number = parseInteger(hashed::nameOf(member));
    if (number) integers.emplace_back(*number, hashed::nameOf(member));
    return number.has_value();
  };
  if (call.request.version.value >= 3 && set.size() <= maxSortedIntegers && set.visit(addInteger)) {
    std::ranges::sort(integers);
    for (const auto& [number, name] : integers) call.reply.bulk(name);
    return;
  }
  set.visit([&](Element member) {
    call.reply.bulk(hashed::nameOf(member));
    return !call.reply.isTruncated();
  });
}

std::uint64_t workOfVisiting(const Elements& elements) {
  return workPerVisit * elements.size() + elements.bytes();
}

bool spendOnVisits(const ReadCall& call, std::uint64_t count) {
  return call.request.spend(workPerVisit * count, call.reply);
}

void storeResult(const WriteCall& call, ValueType type, Elements result, std::uint64_t count) {
  if (!fitsInPlaceOf(call, call.keys().find(call.args[1]), result.bytes()))
    return refuseAtMemoryLimit(call);
  replyWithCount(call.reply, count);
  if (result.empty()) return void(deleteKey(call, call.args[1]));
  call.keys().set(call.args[1], type, std::move(result));
  const EventClass kind = type == ValueType::Set ? EventClass::Set : EventClass::SortedSet;
  notify(call, kind, call.args[0], call.args[1]);
}

std::uint64_t bytesOfFirstKey(Args args, const Keyspace& keys) {
  return bytesOfElements(keys, args[1], UINT64_MAX);
}

std::uint64_t bytesOfEachKey(Args args, const Keyspace& keys) {
  std::uint64_t bytes = 0;
  for (const std::string_view word : args.subspan(1))
    bytes += bytesOfElements(keys, word, UINT64_MAX);
  return bytes;
}

std::uint64_t bytesOfElements(const Keyspace& keys, std::string_view key, std::uint64_t count) {
  const Item* item = keys.find(key);
  if (item == nullptr || item->type() == ValueType::String) return 0;
  const Elements& elements = item->elements();
  return std::min(count, elements.size()) * (workOfVisiting(elements) / elements.size());
}

}  // namespace raft::redis
