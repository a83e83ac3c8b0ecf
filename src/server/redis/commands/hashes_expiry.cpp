// The commands for the TTLs of hash fields, and the others that name their FIELDS.
#include <algorithm>
#include <array>
#include <set>
#include <string>
#include <vector>

#include "redis/commands/expiry.h"
#include "redis/commands/groups.h"
#include "redis/commands/hashes.h"
#include "redis/keyspace/hashed.h"

namespace raft::redis {

namespace hashes {
namespace {

// As in Redis, so that an export can write each.
constexpr Millis maxFieldDeadline = (Millis{1} << 46) - 1;
constexpr std::uint64_t workPerDeadline = 4 * workPerLookup;

// Redis's numbers for what has become of a field.
enum FieldResult : std::int8_t {
  Missing = -2,
  NoDeadline = -1,
  Refused = 0,
  Changed = 1,
  Deleted = 2
};

// Reads `FIELDS count`, and returns the words after it.
Parsed<Args> parseFields(
    Args words, std::size_t wordsPerField = 1,
    std::string_view badCount = "ERR Number of fields must be a positive integer") {
  if (words.size() < 2 || !equalsIgnoreCase(words[0], "fields"))
    return std::unexpected("ERR Mandatory argument FIELDS is missing or not at the right position");
  const std::int64_t count = parseInteger(words[1]).value_or(0);
  if (count < 1) return std::unexpected(badCount);
  if (static_cast<std::uint64_t>(count) * wordsPerField == words.size() - 2)
    return words.subspan(2);
  return std::unexpected("ERR The `numfields` parameter must match the number of arguments");
}

std::expected<Millis, std::string> parseFieldDeadline(const WriteCall& call, std::string_view word,
                                                      TimeFormat format) {
  if (parseInteger(word).value_or(0) < 0)
    return std::unexpected("ERR invalid expire time, must be >= 0");
  auto deadline = parseDeadline(call, word, format, 0);
  if (!deadline || *deadline <= maxFieldDeadline) return deadline;
  return std::unexpected("ERR invalid expire time in '" + lowerCase(call.args[0]) + "' command");
}

// Only a field's first deadline takes memory. Version 6 gives that the limit of workers. If it
// returns false, it has replied.
bool admitDeadlines(const WriteCall& call, const fields::Live& hash, Args names, Millis deadline,
                    ExpireOptions options = {}) {
  if (!call.request.spend(workPerDeadline * names.size(), call.reply)) return false;
  if (!limitsAllGrowth(call.request.version)) {
    std::uint64_t bytes = 0;
    for (const std::string_view name : names) bytes += 2 * name.size();
    return checkRoomForWorker(call, bytes);
  }
  const auto lacksOne = [&](std::string_view name) {
    return hash.find(name) && hash.deadlineOf(name) == never;
  };
  const bool grows = deadline > call.keys().now() && options.allows(never, deadline) &&
                     std::ranges::any_of(names, lacksOne);
  return !grows || checkRoomToGrow(call);
}

// Requires that the key has no other type. A deadline that is not in the future deletes a field.
std::vector<FieldResult> setDeadlines(const WriteCall& call, Args names, Millis deadline,
                                      ExpireOptions options = {}) {
  const Millis now = call.keys().now();
  const FieldResult success = deadline > now ? Changed : Deleted;
  const auto change = [&](Elements& hash, std::string_view name) {
    const Millis old = fields::deadlineOf(hash, name);
    if (old < now || !hash.find(hashed::keyOf(name))) return Missing;
    if (old == never && deadline == never) return NoDeadline;
    if (!options.allows(old, deadline)) return Refused;
    success == Changed ? fields::setDeadline(hash, name, deadline) : fields::remove(hash, name);
    return success;
  };
  std::vector<FieldResult> results;
  const auto hasChanged = [&] { return std::ranges::count(results, success) != 0; };
  call.keys().editFields(call.args[1], [&](Elements& hash) {
    for (const std::string_view name : names) results.push_back(change(hash, name));
    return hasChanged();
  });
  const char* event = deadline == never ? "hpersist" : "hexpire";
  if (hasChanged())
    notifyRemoval(call, EventClass::Hash, success == Deleted ? "hdel" : event, call.args[1]);
  return results;
}

void replyWithResults(Reply& reply, const std::vector<FieldResult>& results) {
  reply.array(results.size());
  for (const FieldResult result : results) reply.integer(result);
}

template <TimeFormat Format>
void hexpire(const WriteCall& call) {
  const auto hash = findNamedFields(call.asRead());
  if (!hash) return;
  const auto deadline = parseFieldDeadline(call, call.args[2], Format);
  if (!deadline) return call.reply.error(deadline.error());
  const auto options = parseExpireOptions(call.args.subspan(3, 1));
  const Parsed<Args> names = parseFields(call.args.subspan(options ? 4 : 3), 1,
                                         "ERR Parameter `numFields` should be greater than 0");
  if (!names) return call.reply.error(names.error());
  const ExpireOptions condition = options.value_or(ExpireOptions());
  if (!admitDeadlines(call, *hash, *names, *deadline, condition)) return;
  replyWithResults(call.reply, setDeadlines(call, *names, *deadline, condition));
}

void hpersist(const WriteCall& call) {
  if (!findNamedFields(call.asRead())) return;
  const Parsed<Args> names = parseFields(call.args.subspan(2));
  if (!names) return call.reply.error(names.error());
  if (!call.request.spend(workPerDeadline * names->size(), call.reply)) return;
  replyWithResults(call.reply, setDeadlines(call, *names, never));
}

template <TimeFormat Format>
void httl(const ReadCall& call) {
  const auto hash = findNamedFields(call);
  if (!hash) return;
  const Parsed<Args> names = parseFields(call.args.subspan(2));
  if (!names) return call.reply.error(names.error());
  const auto timeOf = [&](std::string_view name) -> Millis {
    if (!hash->find(name)) return Missing;
    const Millis deadline = hash->deadlineOf(name);
    if (deadline == never) return NoDeadline;
    const Millis time = deadline - (Format.isAbsolute ? 0 : call.data.now());
    // As for TTL, the reply needs a new entry only once the member's clock would give another.
    const Millis unchangedFor = (time + Format.unit - 1) % Format.unit;
    if (!Format.isAbsolute)
      call.request.validUntil =
          std::min(call.request.validUntil, call.data.now() + unchangedFor + 1);
    return (time / Format.unit) + (time % Format.unit != 0 ? 1 : 0);
  };
  call.reply.array(names->size());
  for (const std::string_view name : *names) call.reply.integer(timeOf(name));
}

// The words of HGETEX or HSETEX.
struct FieldOptions {
  std::optional<Millis> deadline = {};
  bool hasKeyword = false;             // PERSIST or KEEPTTL
  std::optional<bool> mustExist = {};  // FXX or FNX
  Args operands = {};
};

std::optional<TimeFormat> timeFormatOf(std::string_view option) {
  for (const auto& [name, format] :
       {std::pair("ex", inSeconds), {"px", inMillis}, {"exat", atSeconds}, {"pxat", atMillis}}) {
    if (option == name) return format;
  }
  return std::nullopt;
}

std::expected<FieldOptions, std::string> parseFieldOptions(const WriteCall& call, bool sets) {
  FieldOptions options;
  const std::string keyword = sets ? "KEEPTTL" : "PERSIST";
  Args rest = call.args.subspan(2);
  for (; rest.size() > 1 && !equalsIgnoreCase(rest[0], "fields"); rest = rest.subspan(1)) {
    const std::string option = lowerCase(rest[0].substr(0, maxQuotedBytes));
    const std::optional<TimeFormat> format = timeFormatOf(option);
    if (sets && (option == "fxx" || option == "fnx")) {
      if (std::exchange(options.mustExist, option == "fxx").has_value())
        return std::unexpected("ERR Only one of FXX or FNX arguments can be specified");
      continue;
    }
    if (!format && option != lowerCase(keyword))
      return std::unexpected("ERR unknown argument: " + option);
    if (options.deadline || std::exchange(options.hasKeyword, !format))
      return std::unexpected("ERR Only one of EX, PX, EXAT, PXAT or " + keyword +
                             " arguments can be specified");
    if (!format) continue;
    rest = rest.subspan(1);
    const auto deadline = parseFieldDeadline(call, rest[0], *format);
    if (!deadline) return std::unexpected(deadline.error());
    options.deadline = *deadline;
  }
  const Parsed<Args> operands = parseFields(rest, sets ? 2 : 1, "ERR invalid number of fields");
  if (!operands) return std::unexpected(std::string(operands.error()));
  options.operands = *operands;
  return options;
}

// A field that is named twice is gone the second time.
void takeFields(const WriteCall& call, const fields::Live& hash, Args names) {
  std::set<std::string_view> taken;
  call.reply.array(names.size());
  for (const std::string_view name : names) {
    const std::optional<std::string_view> value = hash.find(name);
    value&& taken.insert(name).second ? call.reply.bulk(*value) : call.reply.null();
  }
  removeFields(call, hash, names);
}

void hgetdel(const WriteCall& call) {
  const auto hash = findNamedFields(call.asRead());
  if (!hash) return;
  const Parsed<Args> names = parseFields(call.args.subspan(2));
  names ? takeFields(call, *hash, *names) : call.reply.error(names.error());
}

void hgetex(const WriteCall& call) {
  const auto hash = findNamedFields(call.asRead());
  if (!hash) return;
  const auto options = parseFieldOptions(call, false);
  if (!options) return call.reply.error(options.error());
  const Millis deadline = options->deadline.value_or(never);
  if (deadline <= call.keys().now()) return takeFields(call, *hash, options->operands);
  if (deadline != never && !admitDeadlines(call, *hash, options->operands, deadline)) return;
  if (options->hasKeyword &&
      !call.request.spend(workPerDeadline * options->operands.size(), call.reply))
    return;
  replyWithFields(call.reply, *hash, options->operands);
  if (deadline != never || options->hasKeyword) setDeadlines(call, options->operands, deadline);
}

void hsetex(const WriteCall& call) {
  const auto options = parseFieldOptions(call, true);
  if (!options) return call.reply.error(options.error());
  const auto hash = findNamedFields(call.asRead());
  if (!hash) return;
  std::vector<std::string_view> names;
  for (std::size_t i = 0; i < options->operands.size(); i += 2)
    names.push_back(options->operands[i]);
  const auto fits = [&](std::string_view name) {
    return hash->find(name).has_value() == options->mustExist;
  };
  if (options->mustExist.has_value() && !std::ranges::all_of(names, fits))
    return call.reply.integer(0);
  if (!call.request.spend(workPerDeadline * names.size(), call.reply)) return;
  putFields(call, *hash, options->operands,
            options->hasKeyword ? OldDeadline::Kept : OldDeadline::Dropped);
  notify(call, EventClass::Hash, "hset", call.args[1]);
  if (const std::optional<Millis> deadline = options->deadline)
    setDeadlines(call, names, *deadline);
  call.reply.integer(1);
}

constexpr auto expiryRows = std::to_array<CommandSpec>({
    {.name = "hexpire",
     .arity = -6,
     .flags = CommandSpec::Write | CommandSpec::Fast | CommandSpec::Undoable,
     .keys = oneKey,
     .needs = {"write hash fast", Access::Write},
     .handler = hexpire<inSeconds>,
     .summary = "Lets fields expire after so many seconds.",
     .syntax = "hash seconds [NX|XX|GT|LT] FIELDS #field",
     .since = 6},
    {.name = "hpexpire",
     .arity = -6,
     .flags = CommandSpec::Write | CommandSpec::Fast | CommandSpec::Undoable,
     .keys = oneKey,
     .needs = {"write hash fast", Access::Write},
     .handler = hexpire<inMillis>,
     .summary = "Lets fields expire after so many milliseconds.",
     .syntax = "hash millis [NX|XX|GT|LT] FIELDS #field",
     .since = 6},
    {.name = "hexpireat",
     .arity = -6,
     .flags = CommandSpec::Write | CommandSpec::Fast | CommandSpec::Undoable,
     .keys = oneKey,
     .needs = {"write hash fast", Access::Write},
     .handler = hexpire<atSeconds>,
     .summary = "Lets fields expire at a Unix time in seconds.",
     .syntax = "hash unixtime [NX|XX|GT|LT] FIELDS #field",
     .since = 6},
    {.name = "hpexpireat",
     .arity = -6,
     .flags = CommandSpec::Write | CommandSpec::Fast | CommandSpec::Undoable,
     .keys = oneKey,
     .needs = {"write hash fast", Access::Write},
     .handler = hexpire<atMillis>,
     .summary = "Lets fields expire at a Unix time in milliseconds.",
     .syntax = "hash unixmillis [NX|XX|GT|LT] FIELDS #field",
     .since = 6},
    {.name = "httl",
     .arity = -5,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"read hash fast", Access::Read},
     .handler = httl<inSeconds>,
     .summary = "Returns fields' TTLs in seconds.",
     .syntax = "hash FIELDS #field",
     .since = 6},
    {.name = "hpttl",
     .arity = -5,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"read hash fast", Access::Read},
     .handler = httl<inMillis>,
     .summary = "Returns fields' TTLs in milliseconds.",
     .syntax = "hash FIELDS #field",
     .since = 6},
    {.name = "hexpiretime",
     .arity = -5,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"read hash fast", Access::Read},
     .handler = httl<atSeconds>,
     .summary = "Returns fields' expiry times in Unix seconds.",
     .syntax = "hash FIELDS #field",
     .since = 6},
    {.name = "hpexpiretime",
     .arity = -5,
     .flags = CommandSpec::ReadOnly | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"read hash fast", Access::Read},
     .handler = httl<atMillis>,
     .summary = "Returns fields' expiry times in Unix milliseconds.",
     .syntax = "hash FIELDS #field",
     .since = 6},
    {.name = "hpersist",
     .arity = -5,
     .flags = CommandSpec::Write | CommandSpec::Fast | CommandSpec::Undoable,
     .keys = oneKey,
     .needs = {"write hash fast", Access::Write},
     .handler = hpersist,
     .summary = "Removes fields' TTLs.",
     .syntax = "hash FIELDS #field",
     .since = 6},
    {.name = "hgetex",
     .arity = -5,
     .flags = CommandSpec::Write | CommandSpec::Fast | CommandSpec::Undoable,
     .keys = oneKey,
     .needs = {"write hash fast", Access::ReadWrite},
     .handler = hgetex,
     .summary = "Reads fields, and changes their TTLs.",
     .syntax = "hash [EX seconds|PX millis|EXAT unixtime|PXAT unixmillis|PERSIST] FIELDS #field",
     .since = 6},
    {.name = "hsetex",
     .arity = -6,
     .flags = CommandSpec::Write | CommandSpec::DenyOom | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"write hash fast", Access::Write},
     .handler = hsetex,
     .summary = "Writes fields with a TTL.",
     .syntax = "hash [FNX|FXX] [EX seconds|PX millis|EXAT unixtime|PXAT unixmillis|KEEPTTL] FIELDS "
               "#(field value)",
     .since = 6},
    {.name = "hgetdel",
     .arity = -5,
     .flags = CommandSpec::Write | CommandSpec::Fast | CommandSpec::Undoable,
     .keys = oneKey,
     .needs = {"write hash fast", Access::ReadWrite},
     .handler = hgetdel,
     .summary = "Reads fields, and removes them.",
     .syntax = "hash FIELDS #field",
     .since = 6},
});

}  // namespace
}  // namespace hashes

std::span<const CommandSpec> hashExpiryCommands() { return hashes::expiryRows; }

}  // namespace raft::redis
