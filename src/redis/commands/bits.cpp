// The commands for the bits of a string. Bit 0 is the highest bit of the first byte.
#include <algorithm>
#include <array>
#include <bit>
#include <cstring>

#include "redis/commands/groups.h"

namespace raft::redis {
namespace {

constexpr std::string_view badBitOffset = "ERR bit offset is not an integer or out of range";

struct BitPosition {
  std::uint64_t byte = 0;
  std::uint8_t mask = 0;
};

// Returns nothing unless the word is the offset of a bit in the largest value.
std::optional<BitPosition> parseBitOffset(std::string_view word, const Limits& limits) {
  const std::optional<std::int64_t> offset = parseInteger(word);
  if (!offset || *offset < 0) return std::nullopt;
  const auto byte = static_cast<std::uint64_t>(*offset / 8);
  if (byte >= std::min(limits.requestBytes, maxItemBytes)) return std::nullopt;
  return BitPosition{byte, static_cast<std::uint8_t>(0x80U >> (*offset % 8))};
}

std::string_view valueOrEmpty(const Item* item) {
  return item != nullptr ? item->value() : std::string_view();
}

// A value continues with zeros.
std::uint8_t byteAt(std::string_view value, std::uint64_t index) {
  return index < value.size() ? static_cast<std::uint8_t>(value[index]) : 0;
}

void getbitCommand(const ReadCall& call) {
  const std::optional<BitPosition> bit = parseBitOffset(call.args[2], call.request.limits);
  if (!bit) return call.reply.error(badBitOffset);
  const auto item = call.findString(call.args[1]);
  if (!item) return;
  const std::string_view value = valueOrEmpty(*item);
  call.reply.integer((byteAt(value, bit->byte) & bit->mask) != 0 ? 1 : 0);
}

void setbitCommand(const WriteCall& call) {
  const std::optional<BitPosition> bit = parseBitOffset(call.args[2], call.request.limits);
  if (!bit) return call.reply.error(badBitOffset);
  const bool isOne = call.args[3] == "1";
  if (!isOne && call.args[3] != "0") {
    return call.reply.error("ERR bit is not an integer or out of range");
  }
  const auto found = call.findString(call.args[1]);
  if (!found) return;
  const Item* item = *found;
  const std::string_view value = valueOrEmpty(item);
  const std::uint64_t growth = std::max<std::uint64_t>(bit->byte + 1, value.size()) - value.size();
  if (!call.request.spend(growth, call.reply)) return;
  const std::uint8_t old = byteAt(value, bit->byte);
  const bool wasOne = (old & bit->mask) != 0;
  call.reply.integer(wasOne ? 1 : 0);
  // As in Redis, a SETBIT that changes nothing aborts no transaction that watches the key.
  if (wasOne == isOne && growth == 0) return;
  const auto changed = static_cast<char>(isOne ? old | bit->mask : old & ~bit->mask);
  if (item == nullptr) call.keys().set(call.args[1], "");
  call.keys().write(call.args[1], bit->byte, {&changed, 1});
}

// The bits from `begin` on, and before `end`.
struct BitRange {
  std::uint64_t begin = 0;
  std::uint64_t end = 0;
};

// Reads `[start end [BYTE | BIT]]` for a value of this size, or returns the error reply. Both ends
// are inclusive, and a negative one counts from the value's end.
std::expected<BitRange, std::string_view> parseBitRange(Args words, std::uint64_t bytes) {
  if (words.empty()) return BitRange{0, 8 * bytes};
  if (words.size() != 2 && words.size() != 3) return std::unexpected(syntaxError);
  const std::optional<std::int64_t> first = parseInteger(words[0]);
  const std::optional<std::int64_t> last = parseInteger(words[1]);
  if (!first || !last) return std::unexpected(notAnInteger);
  if (*first < 0 && *first > *last) return BitRange{};  // Redis does not look at the unit then
  const bool isInBytes = words.size() == 2 || equalsIgnoreCase(words[2], "byte");
  if (!isInBytes && !equalsIgnoreCase(words[2], "bit")) return std::unexpected(syntaxError);
  const std::uint64_t unit = isInBytes ? 8 : 1;
  const std::uint64_t size = 8 * bytes / unit;
  const auto offsetOf = [&](std::int64_t index) {
    if (index < 0) index = std::max<std::int64_t>(index + static_cast<std::int64_t>(size), 0);
    return static_cast<std::uint64_t>(index);
  };
  const std::uint64_t end = std::min(offsetOf(*last) + 1, size);
  return BitRange{unit * std::min(offsetOf(*first), end), unit * end};
}

std::int64_t countOnes(std::string_view bytes) {
  std::int64_t ones = 0;
  std::uint64_t word = 0;
  for (; bytes.size() >= sizeof word; bytes.remove_prefix(sizeof word)) {
    std::memcpy(&word, bytes.data(), sizeof word);
    ones += std::popcount(word);
  }
  for (const char byte : bytes) ones += std::popcount(static_cast<std::uint8_t>(byte));
  return ones;
}

// Counts the ones before this bit in its own byte.
int countOnesBefore(std::string_view value, std::uint64_t bit) {
  return std::popcount(static_cast<std::uint8_t>(byteAt(value, bit / 8) >> (8 - bit % 8)));
}

void bitcountCommand(const ReadCall& call) {
  const auto found = call.findString(call.args[1]);
  if (!found) return;
  const Item* item = *found;
  if (item == nullptr) return call.reply.integer(0);  // Redis 7.2 does not look at the range then
  const std::string_view value = item->value();
  const auto range = parseBitRange(call.args.subspan(2), value.size());
  if (!range) return call.reply.error(range.error());
  const std::string_view bytes = value.substr(range->begin / 8, range->end / 8 - range->begin / 8);
  if (!call.request.spend(bytes.size(), call.reply)) return;
  call.reply.integer(countOnes(bytes) - countOnesBefore(value, range->begin) +
                     countOnesBefore(value, range->end));
}

constexpr auto bitRows = std::to_array<CommandSpec>({
    {.name = "getbit",
     .arity = 3,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .handler = getbitCommand,
     .summary = "Reads one bit of a value.",
     .since = 2},
    {.name = "setbit",
     .arity = 4,
     .flags = CommandSpec::Write | CommandSpec::DenyOom,
     .keys = oneKey,
     .handler = setbitCommand,
     .summary = "Writes one bit of a value, and replies with the old one.",
     .since = 2},
    {.name = "bitcount",
     .arity = -2,
     .flags = CommandSpec::ReadOnly,
     .keys = oneKey,
     .handler = bitcountCommand,
     .summary = "Counts the bits that are 1 in a value, or in a part of it.",
     .since = 2},
});

}  // namespace

std::span<const CommandSpec> bitmapCommands() { return bitRows; }

}  // namespace raft::redis
