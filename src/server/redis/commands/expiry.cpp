// EXPIRE, TTL and their relatives.
#include "redis/commands/expiry.h"

#include <algorithm>
#include <array>

#include "redis/commands/groups.h"
#include "redis/commands/notifications.h"

namespace raft::redis {
namespace {

void expireGeneric(const WriteCall& call, TimeFormat format) {
  const auto options = parseExpireOptions(call.args.subspan(3));
  if (!options) return call.reply.error(options.error());
  const auto deadline = parseDeadline(call, call.args[2], format, INT64_MIN);
  if (!deadline) return call.reply.error(deadline.error());
  const Item* item = call.keys().find(call.args[1]);
  if (item == nullptr || !options->allows(item->deadline(), *deadline)) {
    return call.reply.integer(0);
  }
  expireKey(call, *deadline);
  call.reply.integer(1);
}

void ttlGeneric(const ReadCall& call, TimeFormat format) {
  const Item* item = call.findKey(call.args[1]);
  if (item == nullptr) return call.reply.integer(-2);
  if (item->deadline() == never) return call.reply.integer(-1);
  const Millis time = item->deadline() - (format.isAbsolute ? 0 : call.data.now());
  const bool roundsUp = time % format.unit * 2 >= format.unit;
  call.reply.integer(time / format.unit + (roundsUp ? 1 : 0));
  if (format.isAbsolute) return;
  // The reply goes by the last entry's time, so it is linearizable. It needs a new entry only once
  // the member's clock would give another.
  const Millis unchangedFor = ((time % format.unit) + (format.unit / 2)) % format.unit;
  call.request.validUntil = std::min(call.request.validUntil, call.data.now() + unchangedFor + 1);
}

void persistCommand(const WriteCall& call) {
  const Item* item = call.keys().find(call.args[1]);
  if (item == nullptr || item->deadline() == never) return call.reply.integer(0);
  persistKey(call);
  call.reply.integer(1);
}

template <const TimeFormat& format>
void expireCommand(const WriteCall& call) {
  expireGeneric(call, format);
}

template <const TimeFormat& format>
void ttlCommand(const ReadCall& call) {
  ttlGeneric(call, format);
}

constexpr auto expiryRows = std::to_array<CommandSpec>({
    {.name = "expire",
     .arity = -3,
     .flags = CommandSpec::Write | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"keyspace write fast", Access::Write},
     .handler = expireCommand<inSeconds>,
     .summary = "Sets a key's TTL in seconds.",
     .syntax = "key seconds [NX|XX|GT|LT]"},
    {.name = "pexpire",
     .arity = -3,
     .flags = CommandSpec::Write | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"keyspace write fast", Access::Write},
     .handler = expireCommand<inMillis>,
     .summary = "Sets a key's TTL in milliseconds.",
     .syntax = "key millis [NX|XX|GT|LT]"},
    {.name = "expireat",
     .arity = -3,
     .flags = CommandSpec::Write | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"keyspace write fast", Access::Write},
     .handler = expireCommand<atSeconds>,
     .summary = "Sets a key's expiry time in seconds since 1970.",
     .syntax = "key unixtime [NX|XX|GT|LT]"},
    {.name = "pexpireat",
     .arity = -3,
     .flags = CommandSpec::Write | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"keyspace write fast", Access::Write},
     .handler = expireCommand<atMillis>,
     .summary = "Sets a key's expiry time in milliseconds since 1970.",
     .syntax = "key unixmillis [NX|XX|GT|LT]"},
    {.name = "persist",
     .arity = 2,
     .flags = CommandSpec::Write | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"keyspace write fast", Access::Write},
     .handler = persistCommand,
     .summary = "Removes a key's TTL.",
     .syntax = "key"},
    {.name = "ttl",
     .arity = 2,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"keyspace read fast", Access::Read},
     .handler = ttlCommand<inSeconds>,
     .summary = "Returns a key's TTL in seconds.",
     .syntax = "key"},
    {.name = "pttl",
     .arity = 2,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"keyspace read fast", Access::Read},
     .handler = ttlCommand<inMillis>,
     .summary = "Returns a key's TTL in milliseconds.",
     .syntax = "key"},
    {.name = "expiretime",
     .arity = 2,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"keyspace read fast", Access::Read},
     .handler = ttlCommand<atSeconds>,
     .summary = "Returns a key's expiry time in seconds since 1970.",
     .syntax = "key"},
    {.name = "pexpiretime",
     .arity = 2,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"keyspace read fast", Access::Read},
     .handler = ttlCommand<atMillis>,
     .summary = "Returns a key's expiry time in milliseconds since 1970.",
     .syntax = "key"},
});

}  // namespace

std::expected<Millis, std::string> parseDeadline(const WriteCall& call, std::string_view word,
                                                 TimeFormat format, std::int64_t minimum) {
  const std::optional<std::int64_t> number = parseInteger(word);
  if (!number) return std::unexpected(std::string(notAnInteger));
  if (format.isAbsolute && call.request.isTimeAhead) {
    return std::unexpected(
        "ERR the cluster's time is ahead of its clocks, so this deadline would come too early: "
        "give a TTL, or run `raftlab admin set-time`");
  }
  Millis deadline = 0;
  if (*number < minimum || __builtin_mul_overflow(*number, format.unit, &deadline) ||
      __builtin_add_overflow(deadline, format.isAbsolute ? 0 : call.keys().now(), &deadline)) {
    return std::unexpected("ERR invalid expire time in '" + lowerCase(call.args[0]) + "' command");
  }
  return std::min(deadline, never - 1);
}

void expireKey(const WriteCall& call, Millis deadline) {
  if (deadline <= call.keys().now()) return void(deleteKey(call, call.args[1]));
  call.keys().setDeadline(call.args[1], deadline);
  notify(call, EventClass::Generic, "expire", call.args[1]);
}

void persistKey(const WriteCall& call) {
  call.keys().setDeadline(call.args[1], never);
  notify(call, EventClass::Generic, "persist", call.args[1]);
}

std::span<const CommandSpec> expiryCommands() { return expiryRows; }

std::expected<ExpireOptions, std::string> parseExpireOptions(Args words) {
  ExpireOptions options;
  for (const std::string_view word : words) {
    if (equalsIgnoreCase(word, "nx")) {
      options.nx = true;
    } else if (equalsIgnoreCase(word, "xx")) {
      options.xx = true;
    } else if (equalsIgnoreCase(word, "gt")) {
      options.gt = true;
    } else if (equalsIgnoreCase(word, "lt")) {
      options.lt = true;
    } else {
      return std::unexpected("ERR Unsupported option " +
                             std::string(word.substr(0, maxQuotedBytes)));
    }
  }
  if (options.nx && (options.xx || options.gt || options.lt)) {
    return std::unexpected("ERR NX and XX, GT or LT options at the same time are not compatible");
  }
  if (options.gt && options.lt) {
    return std::unexpected("ERR GT and LT options at the same time are not compatible");
  }
  return options;
}

}  // namespace raft::redis
