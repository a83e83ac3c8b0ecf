// The commands that set and tell deadlines.
#include "redis/commands/expiry.h"

#include <algorithm>
#include <array>

namespace raft::redis {
namespace {

// The options of EXPIRE.
struct ExpireIf {
  bool hasNone = false;
  bool hasOne = false;
  bool isLater = false;
  bool isEarlier = false;

  bool allows(Millis present, Millis wanted) const {
    return (!hasNone || present == never) && (!hasOne || present != never) &&
           (!isLater || wanted > present) && (!isEarlier || wanted < present);
  }
};

std::expected<ExpireIf, std::string> expireOptionsOf(Args words) {
  ExpireIf only;
  for (const std::string_view word : words) {
    if (equalsIgnoreCase(word, "nx")) {
      only.hasNone = true;
    } else if (equalsIgnoreCase(word, "xx")) {
      only.hasOne = true;
    } else if (equalsIgnoreCase(word, "gt")) {
      only.isLater = true;
    } else if (equalsIgnoreCase(word, "lt")) {
      only.isEarlier = true;
    } else {
      return std::unexpected("ERR Unsupported option " + std::string(word.substr(0, 128)));
    }
  }
  if (only.hasNone && (only.hasOne || only.isLater || only.isEarlier)) {
    return std::unexpected("ERR NX and XX, GT or LT options at the same time are not compatible");
  }
  if (only.isLater && only.isEarlier) {
    return std::unexpected("ERR GT and LT options at the same time are not compatible");
  }
  return only;
}

void expireIn(const Call& call, TimeForm form) {
  const auto only = expireOptionsOf(call.args.subspan(3));
  if (!only) return call.reply.error(only.error());
  const auto deadline = deadlineOf(call, call.args[2], form, INT64_MIN);
  if (!deadline) return call.reply.error(deadline.error());
  const Item* item = call.data.keys.find(call.args[1]);
  if (item == nullptr || !only->allows(item->deadline(), *deadline)) return call.reply.integer(0);
  expireKey(call.data.keys, call.args[1], *deadline);
  call.reply.integer(1);
}

void tellDeadlineIn(const Query& query, TimeForm form) {
  const Item* item = query.find(query.args[1]);
  if (item == nullptr) return query.reply.integer(-2);
  if (item->deadline() == never) return query.reply.integer(-1);
  const Millis time = item->deadline() - (form.isAbsolute ? 0 : query.now());
  const bool roundsUp = time % form.unit * 2 >= form.unit;
  query.reply.integer(time / form.unit + (roundsUp ? 1 : 0));
}

void persistCommand(const Call& call) {
  const Item* item = call.data.keys.find(call.args[1]);
  if (item == nullptr || item->deadline() == never) return call.reply.integer(0);
  call.data.keys.setDeadline(call.args[1], never);
  call.reply.integer(1);
}

template <const TimeForm& form>
void expireCommand(const Call& call) {
  expireIn(call, form);
}

template <const TimeForm& form>
void ttlCommand(const Query& query) {
  tellDeadlineIn(query, form);
}

}  // namespace

std::expected<Millis, std::string> deadlineOf(const Call& call, std::string_view word,
                                              TimeForm form, std::int64_t least) {
  const std::optional<std::int64_t> number = parseInteger(word);
  if (!number) return std::unexpected(std::string(notAnInteger));
  Millis deadline = 0;
  if (*number < least || __builtin_mul_overflow(*number, form.unit, &deadline) ||
      __builtin_add_overflow(deadline, form.isAbsolute ? 0 : call.data.keys.now(), &deadline)) {
    return std::unexpected("ERR invalid expire time in '" + lowerCase(call.args[0]) + "' command");
  }
  return std::min(deadline, never - 1);
}

void expireKey(Keyspace& keys, std::string_view key, Millis deadline) {
  if (deadline > keys.now()) return keys.setDeadline(key, deadline);
  keys.erase(key);
}

std::span<const Command> expiryCommands() {
  constexpr int writes = Command::Writes | Command::Fast;
  constexpr int reads = Command::ReadOnly | Command::Fast;
  static constexpr auto rows = std::to_array<Command>({
      {"expire", -3, writes, 1, 1, 1, &expireCommand<inSeconds>,
       "Lets a key expire after so many seconds."},
      {"pexpire", -3, writes, 1, 1, 1, &expireCommand<inMillis>,
       "Lets a key expire after so many milliseconds."},
      {"expireat", -3, writes, 1, 1, 1, &expireCommand<atSeconds>,
       "Lets a key expire at a time in seconds since 1970."},
      {"pexpireat", -3, writes, 1, 1, 1, &expireCommand<atMillis>,
       "Lets a key expire at a time in milliseconds since 1970."},
      {"persist", 2, writes, 1, 1, 1, persistCommand, "Lets a key stay without a deadline."},
      {"ttl", 2, reads, 1, 1, 1, &ttlCommand<inSeconds>, "Tells how many seconds a key has left."},
      {"pttl", 2, reads, 1, 1, 1, &ttlCommand<inMillis>,
       "Tells how many milliseconds a key has left."},
      {"expiretime", 2, reads, 1, 1, 1, &ttlCommand<atSeconds>,
       "Tells a key's deadline in seconds since 1970."},
      {"pexpiretime", 2, reads, 1, 1, 1, &ttlCommand<atMillis>,
       "Tells a key's deadline in milliseconds since 1970."},
  });
  return rows;
}

}  // namespace raft::redis
