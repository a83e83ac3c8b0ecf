// OBJECT and MEMORY. Their replies are formulas of a value's contents, and so the same at all
// members. They do not say how a member holds the value.
#include <array>

#include "redis/commands/collections.h"
#include "redis/commands/groups.h"
#include "redis/keyspace/hash_fields.h"
#include "redis/keyspace/hashed.h"
#include "redis/keyspace/sorted_set.h"

namespace raft::redis {
namespace {

// Whether there are at most so many elements, whose names and values have at most 64 bytes.
bool fitsListpack(const Elements& elements, std::uint64_t names, std::uint64_t maxNames) {
  constexpr std::size_t maxBytes = 64;
  return names <= maxNames && elements.visit(0, names, [](Element element) {
    return hashed::nameOf(element).size() <= maxBytes && element.value.size() <= maxBytes;
  });
}

std::string_view encodingOfString(std::string_view value) {
  constexpr std::size_t maxEmbeddedBytes = 44;
  if (parseInteger(value)) return "int";
  return value.size() <= maxEmbeddedBytes ? "embstr" : "raw";
}

std::string_view encodingOfSet(const Elements& set) {
  const auto isInteger = [](Element one) { return parseInteger(hashed::nameOf(one)).has_value(); };
  if (set.size() <= 512 && set.visit(isInteger)) return "intset";
  return fitsListpack(set, set.size(), 128) ? "listpack" : "hashtable";
}

// About what Redis 7.2, with its default settings, chooses for a value that has only grown.
std::string_view encodingOf(const Item& item) {
  if (item.type() == ValueType::String) return encodingOfString(item.value());
  const Elements& elements = item.elements();
  switch (item.type()) {
    case ValueType::List: return elements.bytes() <= 8192 ? "listpack" : "quicklist";
    case ValueType::Hash:
      if (!fitsListpack(elements, fields::count(elements), 512)) return "hashtable";
      return item.hasFieldDeadlines() ? "listpackex" : "listpack";
    case ValueType::Set: return encodingOfSet(elements);
    case ValueType::SortedSet:
      return fitsListpack(elements, sorted_set::sizeOf(elements), 128) ? "listpack" : "skiplist";
    default: return "stream";
  }
}

void objectEncoding(const ReadCall& call) {
  const Item* item = call.find(call.args[2]);
  if (item == nullptr) return call.reply.null();
  if (spendOnVisits(call, 64)) call.reply.bulk(encodingOf(*item));
}

void objectRefcount(const ReadCall& call) {
  call.find(call.args[2]) != nullptr ? call.reply.integer(1) : call.reply.null();
}

// The result is exact, so SAMPLES changes nothing.
void memoryUsage(const ReadCall& call) {
  for (Args rest = call.args.subspan(3); !rest.empty(); rest = rest.subspan(2)) {
    if (rest.size() < 2 || !equalsIgnoreCase(rest[0], "samples"))
      return call.reply.error(syntaxError);
    const std::optional<std::int64_t> samples = parseInteger(rest[1]);
    if (!samples || *samples < 0) return call.reply.error(samples ? syntaxError : notAnInteger);
  }
  const Item* item = call.find(call.args[2]);
  item != nullptr ? replyWithCount(call.reply, item->bytes()) : call.reply.null();
}

constexpr KeyRange keyOfSubcommand = {.first = 2, .last = 2, .step = 1};

constexpr auto objectRows = std::to_array<CommandSpec>({
    {.name = "object",
     .arity = -2,
     .needs = {.categories = "slow", .ofHelp = "keyspace slow"},
     .summary = "Inspects a key's value.",
     .since = 2},
    {.name = "object|encoding",
     .arity = 3,
     .flags = CommandSpec::ReadOnly,
     .keys = keyOfSubcommand,
     .needs = {"keyspace read slow"},
     .handler = objectEncoding,
     .summary = "Names the encoding that Redis would give a value.",
     .syntax = "key",
     .since = 2},
    {.name = "object|refcount",
     .arity = 3,
     .flags = CommandSpec::ReadOnly,
     .keys = keyOfSubcommand,
     .needs = {"keyspace read slow"},
     .handler = objectRefcount,
     .summary = "Answers 1 for a key that is there.",
     .syntax = "key",
     .since = 2},
    {.name = "memory",
     .arity = -2,
     .needs = {"slow"},
     .summary = "Reports memory usage.",
     .since = 2},
    {.name = "memory|usage",
     .arity = -3,
     .flags = CommandSpec::ReadOnly,
     .keys = keyOfSubcommand,
     .needs = {"read slow"},
     .handler = memoryUsage,
     .summary = "Tells how many bytes a key counts against the limit of memory.",
     .syntax = "key [SAMPLES count]",
     .since = 2},
});

}  // namespace

std::span<const CommandSpec> objectCommands() { return objectRows; }

}  // namespace raft::redis
