// The commands for strings that take a condition or a deadline.
#include <array>
#include <charconv>

#include "redis/commands/expiry.h"
#include "redis/commands/strings.h"

namespace raft::redis::strings {
namespace {

// IfEqual and the conditions after it take an argument.
enum class Condition : std::uint8_t {
  None,
  IfMissing,
  IfPresent,
  IfEqual,
  IfNotEqual,
  IfDigestEqual,
  IfDigestNotEqual,
};

Condition parseCondition(std::string_view word) {
  constexpr auto names =
      std::to_array<std::string_view>({"nx", "xx", "ifeq", "ifne", "ifdeq", "ifdne"});
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (equalsIgnoreCase(word, names[i])) return static_cast<Condition>(i + 1);
  }
  return Condition::None;
}

// A digest is the value's XXH3, in 16 hexadecimal digits.
// If it returns nothing, it has replied with an error.
std::optional<bool> hasDigest(const WriteCall& call, const Item& item, std::string_view word) {
  if (word.size() != 16) {
    call.reply.error("ERR must be exactly 16 hexadecimal characters");
    return std::nullopt;
  }
  if (!call.request.spend(item.value().size(), call.reply)) return std::nullopt;
  std::uint64_t digest = 0;
  const char* end = std::from_chars(word.begin(), word.end(), digest, 16).ptr;
  return end == word.end() && digest == xxh3(item.value(), 0);
}

// `item` is null for a missing key, which is unequal to every value. If it returns nothing, it has
// replied with an error.
std::optional<bool> meetsCondition(const WriteCall& call, const Item* item, Condition condition,
                                   std::string_view word) {
  using enum Condition;
  if (condition == None) return true;
  const bool isNegated =
      condition == IfMissing || condition == IfNotEqual || condition == IfDigestNotEqual;
  if (item == nullptr) return isNegated;
  if (condition < IfEqual) return !isNegated;
  if (item->type() != ValueType::String) {
    call.reply.error(wrongType);
    return std::nullopt;
  }
  if (condition < IfDigestEqual) return (item->value() == word) != isNegated;
  const auto isEqual = hasDigest(call, *item, word);
  if (!isEqual) return std::nullopt;
  return *isEqual != isNegated;
}

std::optional<TimeFormat> parseTimeFormat(std::string_view word) {
  if (equalsIgnoreCase(word, "ex")) return inSeconds;
  if (equalsIgnoreCase(word, "px")) return inMillis;
  if (equalsIgnoreCase(word, "exat")) return atSeconds;
  if (equalsIgnoreCase(word, "pxat")) return atMillis;
  return std::nullopt;
}

struct Options {
  Condition condition = Condition::None;
  std::string_view operand = {};
  std::optional<TimeFormat> format = {};
  std::string_view time = {};
  bool hasTtlKeyword = false;  // KEEPTTL of SET, PERSIST of GETEX
  bool returnsOldValue = false;
};

// Returns nothing for a syntax error. If an option is repeated, its last argument counts.
// `ttlKeyword` is "keepttl" or "persist".
std::optional<Options> parseOptions(Args words, std::string_view ttlKeyword) {
  Options options;
  for (std::size_t i = 0; i < words.size(); ++i) {
    const bool isLast = i + 1 == words.size();
    if (const std::optional<TimeFormat> format = parseTimeFormat(words[i])) {
      if (isLast || options.format.value_or(*format) != *format) return std::nullopt;
      options.format = format;
      options.time = words[++i];
    } else if (const Condition condition = parseCondition(words[i]); condition != Condition::None) {
      if (options.condition != Condition::None && options.condition != condition) return {};
      options.condition = condition;
      if (condition < Condition::IfEqual) continue;
      if (isLast) return std::nullopt;
      options.operand = words[++i];
    } else if (equalsIgnoreCase(words[i], ttlKeyword)) {
      options.hasTtlKeyword = true;
    } else if (equalsIgnoreCase(words[i], "get")) {
      options.returnsOldValue = true;
    } else {
      return std::nullopt;
    }
  }
  if (options.format && options.hasTtlKeyword) return std::nullopt;
  return options;
}

void setWithOptions(const WriteCall& call, std::string_view value, const Options& options) {
  Millis deadline = never;
  if (options.format) {
    const auto given = parseDeadline(call, options.time, *options.format, 1);
    if (!given) return call.reply.error(given.error());
    deadline = *given;
  }
  if (options.returnsOldValue && !call.findString(call.args[1])) return;
  const Item* old = call.keys().find(call.args[1]);
  const auto isMet = meetsCondition(call, old, options.condition, options.operand);
  if (!isMet) return;
  if (options.returnsOldValue) {
    replyWithValue(call.reply, old);
  } else {
    *isMet ? call.reply.ok() : call.reply.null();
  }
  if (options.hasTtlKeyword && old != nullptr) deadline = old->deadline();
  if (!*isMet) return;
  call.keys().set(call.args[1], value, deadline);
  notify(call, EventClass::String, "set", call.args[1]);
  if (options.format) notify(call, EventClass::Generic, "expire", call.args[1]);
}

void deleteIf(const WriteCall& call, Condition condition, std::string_view word) {
  const auto isMet = meetsCondition(call, call.keys().find(call.args[1]), condition, word);
  if (!isMet) return;
  call.reply.integer(*isMet && deleteKey(call, call.args[1]) ? 1 : 0);
}

}  // namespace

void set(const WriteCall& call) {
  if (call.args.size() == 3) {  // the usual case need not look at the old value
    call.keys().set(call.args[1], call.args[2]);
    notify(call, EventClass::String, "set", call.args[1]);
    return call.reply.ok();
  }
  const std::optional<Options> options = parseOptions(call.args.subspan(3), "keepttl");
  if (!options) return call.reply.error(syntaxError);
  setWithOptions(call, call.args[2], *options);
}

bool setComparesValue(Args args) {
  const std::optional<Options> options = parseOptions(args.subspan(3), "keepttl");
  return options && options->condition >= Condition::IfEqual;
}

void setex(const WriteCall& call) {
  setWithOptions(call, call.args[3], {.format = inSeconds, .time = call.args[2]});
}

void psetex(const WriteCall& call) {
  setWithOptions(call, call.args[3], {.format = inMillis, .time = call.args[2]});
}

void getex(const WriteCall& call) {
  const std::optional<Options> options = parseOptions(call.args.subspan(2), "persist");
  if (!options || options->condition != Condition::None || options->returnsOldValue) {
    return call.reply.error(syntaxError);
  }
  call.data.open(call.request.database);  // even if the key is missing: that is stored data
  const auto found = call.findString(call.args[1]);
  if (!found) return;
  const Item* item = *found;
  if (item == nullptr) return call.reply.null();
  if (const std::optional<TimeFormat> format = options->format) {
    const auto deadline = parseDeadline(call, options->time, *format, 1);
    if (!deadline) return call.reply.error(deadline.error());
    call.reply.bulk(item->value());
    return expireKey(call, *deadline);
  }
  call.reply.bulk(item->value());
  if (options->hasTtlKeyword && item->deadline() != never) persistKey(call);
}

void delex(const WriteCall& call) {
  if (call.args.size() == 2) return deleteIf(call, Condition::None, "");
  if (call.args.size() != 4) return call.reply.error(wrongArityText("delex"));
  const Condition condition = parseCondition(call.args[2]);
  if (condition < Condition::IfEqual && call.keys().find(call.args[1]) != nullptr) {
    return call.reply.error("ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE");
  }
  deleteIf(call, condition, call.args[3]);
}

void delifeq(const WriteCall& call) { deleteIf(call, Condition::IfEqual, call.args[2]); }

}  // namespace raft::redis::strings
