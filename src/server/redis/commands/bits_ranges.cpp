// The commands that count or find bits in a range of a string.
#include <array>
#include <bit>

#include "raft/little_endian.h"
#include "redis/commands/bits.h"
#include "redis/commands/collections.h"

namespace raft::redis::bits {
namespace {

// Reads `[BYTE | BIT]`. Returns the unit in bits.
Parsed<std::uint64_t> parseUnit(Args words) {
  if (words.empty() || equalsIgnoreCase(words[0], "byte")) return 8;
  if (equalsIgnoreCase(words[0], "bit")) return 1;
  return std::unexpected(syntaxError);
}

// Both ends are inclusive, and a negative one counts from the value's end.
IndexRange bitsBetween(std::int64_t first, std::int64_t last, std::uint64_t unit,
                       std::uint64_t bytes) {
  const std::uint64_t size = 8 * bytes / unit;
  const auto offsetOf = [&](std::int64_t index) {
    if (index < 0) index = std::max<std::int64_t>(index + static_cast<std::int64_t>(size), 0);
    return static_cast<std::uint64_t>(index);
  };
  const std::uint64_t end = std::min(offsetOf(last) + 1, size);
  return {unit * std::min(offsetOf(first), end), unit * end};
}

// Reads `[start end [BYTE | BIT]]` for a value of this size.
Parsed<IndexRange> parseCountedRange(Args words, std::uint64_t bytes) {
  if (words.empty()) return IndexRange{0, 8 * bytes};
  if (words.size() != 2 && words.size() != 3) return std::unexpected(syntaxError);
  const std::optional<std::int64_t> first = parseInteger(words[0]);
  const std::optional<std::int64_t> last = parseInteger(words[1]);
  if (!first || !last) return std::unexpected(notAnInteger);
  if (*first < 0 && *first > *last) return IndexRange{};  // Redis does not look at the unit then
  const auto unit = parseUnit(words.subspan(2));
  if (!unit) return std::unexpected(unit.error());
  return bitsBetween(*first, *last, *unit, bytes);
}

// Reads `[start [end [BYTE | BIT]]]` for a value of this size.
Parsed<IndexRange> parseSearchedRange(Args words, std::uint64_t bytes) {
  if (words.empty()) return IndexRange{0, 8 * bytes};
  if (words.size() > 3) return std::unexpected(syntaxError);
  const std::optional<std::int64_t> first = parseInteger(words[0]);
  if (!first) return std::unexpected(notAnInteger);
  if (words.size() == 1) return bitsBetween(*first, -1, 8, bytes);
  const auto unit = parseUnit(words.subspan(2));
  if (!unit) return std::unexpected(unit.error());
  const std::optional<std::int64_t> last = parseInteger(words[1]);
  if (!last) return std::unexpected(notAnInteger);
  return bitsBetween(*first, *last, *unit, bytes);
}

// Without the processor's own instruction, which a portable build lacks, std::popcount() is a call
// for each word. Here each byte of a word sums up its own ones, which the compiler vectorises.
std::int64_t countOnes(std::string_view bytes) {
  constexpr std::uint64_t eachByte = 0x0101'0101'0101'0101;
  constexpr std::size_t blockBytes = 8UZ * 30;  // no byte of the sums overflows
  std::uint64_t ones = 0;
  for (; bytes.size() >= blockBytes; bytes.remove_prefix(blockBytes)) {
    std::uint64_t sums = 0;
    for (std::size_t at = 0; at < blockBytes; at += 8) {
      std::uint64_t word = loadLittleEndian({bytes.data() + at, 8});
      word -= (word >> 1) & (0x55 * eachByte);
      word = (word & (0x33 * eachByte)) + ((word >> 2) & (0x33 * eachByte));
      sums += (word + (word >> 4)) & (0x0F * eachByte);
    }
    for (; sums != 0; sums >>= 8) ones += sums % 256;
  }
  for (; bytes.size() >= 8; bytes.remove_prefix(8)) ones += std::popcount(loadLittleEndian(bytes));
  for (const char byte : bytes) ones += std::popcount(static_cast<std::uint8_t>(byte));
  return static_cast<std::int64_t>(ones);
}

// The offset of the first other byte from `at` on, or else the size.
std::size_t skipBytes(std::string_view bytes, std::size_t at, char skipped) {
  std::array<char, 256> block = {};
  block.fill(skipped);
  while (bytes.substr(std::min(at, bytes.size())).starts_with({block.data(), block.size()}))
    at += block.size();
  return std::min(bytes.find_first_not_of(skipped, at), bytes.size());
}

// Counts the ones before this bit in its own byte.
int countOnesBefore(std::string_view value, std::uint64_t bit) {
  return std::popcount(static_cast<std::uint8_t>(byteAt(value, bit / 8) >> (8 - bit % 8)));
}

// Returns the range's end if it has no such bit.
std::uint64_t findBit(std::string_view value, IndexRange range, bool wanted) {
  const std::string_view wholeBytes = value.substr(0, range.end / 8);
  for (std::uint64_t at = range.begin; at < range.end; ++at) {
    if (at % 8 == 0) at = 8 * skipBytes(wholeBytes, at / 8, wanted ? '\0' : '\xFF');
    if (at == range.end || bitAt(value, at) == wanted) return at;
  }
  return range.end;
}

std::uint64_t sizeOfString(const Keyspace& keys, std::string_view key) {
  const Item* item = keys.find(key);
  return item != nullptr && item->type() == ValueType::String ? item->value().size() : 0;
}

}  // namespace

void bitcount(const ReadCall& call) {
  const auto found = call.findString(call.args[1]);
  if (!found) return;
  const Item* item = *found;
  if (item == nullptr) return call.reply.integer(0);  // Redis 7.2 does not look at the range then
  const std::string_view value = item->value();
  const auto range = parseCountedRange(call.args.subspan(2), value.size());
  if (!range) return call.reply.error(range.error());
  const std::string_view bytes = value.substr(range->begin / 8, range->end / 8 - range->begin / 8);
  if (!call.request.spend(bytes.size(), call.reply)) return;
  call.reply.integer(countOnes(bytes) - countOnesBefore(value, range->begin) +
                     countOnesBefore(value, range->end));
}

void bitpos(const ReadCall& call) {
  const std::optional<std::int64_t> bit = parseInteger(call.args[2]);
  if (!bit) return call.reply.error(notAnInteger);
  if (*bit != 0 && *bit != 1) return call.reply.error("ERR The bit argument must be 1 or 0.");
  const bool wanted = *bit == 1;
  const auto found = call.findString(call.args[1]);
  if (!found) return;
  const Item* item = *found;
  if (item == nullptr) return call.reply.integer(wanted ? -1 : 0);
  const auto range = parseSearchedRange(call.args.subspan(3), item->value().size());
  if (!range) return call.reply.error(range.error());
  // The cost is known only afterwards, so the search of a long range always counts as expensive.
  if (!call.request.spend(std::min(range->size() / 8, maxCheapWork + 1), call.reply)) return;
  const std::uint64_t offset = findBit(item->value(), *range, wanted);
  call.request.work += (offset - range->begin) / 8;
  // A range that names no end includes the zeros after the value.
  const bool endsInZero = call.args.size() < 5 && range->size() > 0;
  const bool isFound = offset < range->end || (!wanted && endsInZero);
  isFound ? replyWithCount(call.reply, offset) : call.reply.integer(-1);
}

std::uint64_t bytesOfBitcount(Args args, const Keyspace& keys) {
  const auto range = parseCountedRange(args.subspan(2), sizeOfString(keys, args[1]));
  return range ? range->size() / 8 : 0;
}

std::uint64_t bytesOfBitpos(Args args, const Keyspace& keys) {
  const auto range = parseSearchedRange(args.subspan(3), sizeOfString(keys, args[1]));
  return range ? range->size() / 8 : 0;
}

}  // namespace raft::redis::bits
