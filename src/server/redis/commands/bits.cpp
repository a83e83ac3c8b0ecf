// The table of the commands for bits, and BITOP.
#include "redis/commands/bits.h"

#include <array>
#include <functional>
#include <string>
#include <vector>

#include "redis/commands/collections.h"
#include "redis/commands/groups.h"

namespace raft::redis {
namespace bits {
namespace {

// Requires that `source` is no longer than `result`.
using Combiner = void (*)(std::string& result, std::string_view source);

template <class Operation>
void combine(std::string& result, std::string_view source) {
  std::transform(source.begin(), source.end(), result.begin(), result.begin(), Operation());
}

void combineByAnd(std::string& result, std::string_view source) {
  // bitop() fills it up with zeros at the end, so that a short source takes little time.
  result.resize(std::min(result.size(), source.size()));
  combine<std::bit_and<char>>(result, source.substr(0, result.size()));
}

struct BitOperation {
  std::string_view name;
  char start;  // the initial value of each byte of the result
  Combiner combine;
};

constexpr auto operations = std::to_array<BitOperation>({
    {"and", '\xFF', combineByAnd},
    {"or", '\0', combine<std::bit_or<char>>},
    {"xor", '\0', combine<std::bit_xor<char>>},
    {"not", '\xFF', combine<std::bit_xor<char>>},
});

void bitop(const WriteCall& call) {
  const auto* operation = std::ranges::find_if(operations, [&](const BitOperation& each) {
    return equalsIgnoreCase(call.args[1], each.name);
  });
  if (operation == operations.end()) return call.reply.error(syntaxError);
  if (operation->name == "not" && call.args.size() != 4) {
    return call.reply.error("ERR BITOP NOT must be called with a single source key.");
  }
  std::vector<std::string_view> sources;
  std::uint64_t size = 0;
  for (const std::string_view key : call.args.subspan(3)) {
    const auto item = call.findString(key);
    if (!item) return;
    size = std::max<std::uint64_t>(size, sources.emplace_back(valueOrEmpty(*item)).size());
  }
  if (!call.request.spend(2 * size, call.reply)) return;
  std::string result(size, operation->start);
  // A key may be named many times, so each source is charged by itself.
  for (const std::string_view source : sources) {
    if (!call.request.spend(source.size(), call.reply)) return;
    operation->combine(result, source);
  }
  result.resize(size);
  replyWithCount(call.reply, size);
  if (size == 0) return void(deleteKey(call, call.args[2]));
  call.keys().set(call.args[2], result);
  notify(call, EventClass::String, "set", call.args[2]);
}

constexpr auto rows = std::to_array<CommandSpec>({
    {.name = "getbit",
     .arity = 3,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"read bitmap fast", Access::Read},
     .handler = getbit,
     .summary = "Reads one bit of a value.",
     .syntax = "bitmap offset",
     .since = 2},
    {.name = "setbit",
     .arity = 4,
     .flags = CommandSpec::Write | CommandSpec::DenyOom,
     .keys = oneKey,
     .needs = {"write bitmap slow", Access::ReadWrite},
     .handler = setbit,
     .summary = "Writes one bit of a value, and replies with the old one.",
     .syntax = "bitmap offset bit",
     .since = 2},
    {.name = "bitcount",
     .arity = -2,
     .flags = CommandSpec::ReadOnly,
     .keys = oneKey,
     .needs = {"read bitmap slow", Access::Read},
     .handler = bitcount,
     .summary = "Counts the bits that are 1 in a value, or in a part of it.",
     .syntax = "bitmap [index index [BYTE|BIT]]",
     .since = 2,
     .visitedBytes = bytesOfBitcount},
    {.name = "bitpos",
     .arity = -3,
     .flags = CommandSpec::ReadOnly,
     .keys = oneKey,
     .needs = {"read bitmap slow", Access::Read},
     .handler = bitpos,
     .summary = "Finds the first 0 or 1 in a value, or in a part of it.",
     .syntax = "bitmap bit [index [index [BYTE|BIT]]]",
     .since = 2,
     .visitedBytes = bytesOfBitpos},
    {.name = "bitop",
     .arity = -4,
     .flags = CommandSpec::Write | CommandSpec::DenyOom,
     .keys = {.first = 2, .last = -1, .step = 1},
     .needs = {"write bitmap slow", Access::Write, Access::Read},
     .handler = bitop,
     .summary = "Combines values by AND, OR, XOR or NOT, and stores the result.",
     .syntax = "(AND|OR|XOR) bitmap bitmap...|NOT bitmap bitmap",
     .since = 2},
    {.name = "bitfield",
     .arity = -2,
     .flags = CommandSpec::Write | CommandSpec::DenyOom,
     .keys = oneKey,
     .needs = {"write bitmap slow", Access::ReadWrite},
     .operands = Operands::Bitfield,
     .handler = bitfield,
     .summary = "Reads, writes and adds to integers of any width within a value.",
     .syntax = "bitmap (GET encoding place|[OVERFLOW (WRAP|SAT|FAIL)] (SET|INCRBY) encoding place "
               "integer)...",
     .since = 2},
    {.name = "bitfield_ro",
     .arity = -2,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"read bitmap fast", Access::Read},
     .handler = bitfieldRo,
     .summary = "Reads integers of any width within a value.",
     .syntax = "bitmap (GET encoding place)...",
     .since = 2},
});

}  // namespace

std::optional<std::uint64_t> parseOffset(std::string_view word, RequestState& request,
                                         std::uint64_t unit) {
  const std::int64_t steps = parseInteger(word).value_or(-1);
  std::uint64_t offset = 0;
  if (steps < 0 || __builtin_mul_overflow(steps, unit, &offset)) return std::nullopt;
  return checkOffset(offset, request) ? std::optional(offset) : std::nullopt;
}

}  // namespace bits

std::span<const CommandSpec> bitmapCommands() { return bits::rows; }

}  // namespace raft::redis
