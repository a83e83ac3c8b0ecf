// Decides whether rules allow a command. Where its words do not say which keys or database they
// mean, the command passes, and its handler refuses it.
#include <algorithm>
#include <utility>

#include "redis/acl/catalog.h"
#include "redis/acl/rules.h"
#include "redis/commands/command.h"
#include "redis/commands/glob.h"
#include "redis/commands/sort.h"
#include "redis/commands/streams_read.h"

namespace raft::redis::acl {
namespace {

bool grants(const Pattern& pattern, Access needed) {
  return needed == Access::None || pattern.access == Access::ReadWrite || pattern.access == needed;
}

// Returns false, and leaves no step, if the steps run out.
bool matchesAny(const std::vector<Pattern>& patterns, std::string_view name, Access needed,
                std::uint64_t& steps) {
  for (const Pattern& pattern : patterns) {
    if (steps == 0) return false;
    --steps;
    if (!grants(pattern, needed)) continue;
    const std::string_view text = pattern.text;
    const std::optional<bool> isMatch = pattern.isPrefix
                                            ? name.starts_with(text.substr(0, text.size() - 1))
                                            : globMatchesInSteps(text, name, steps);
    if (!isMatch) steps = 0;
    if (isMatch.value_or(false)) return true;
  }
  return false;
}

bool onlyGetsFields(Args words) {
  while (!words.empty()) {
    const bool isGet = equalsIgnoreCase(words[0], "get");
    const std::size_t size = isGet ? 3 : 2;
    if (words.size() < size || !(isGet || equalsIgnoreCase(words[0], "overflow"))) return false;
    words = words.subspan(size);
  }
  return true;
}

Access accessToFirstKey(const CommandSpec& command, Args args) {
  const auto isGet = [](std::string_view word) { return equalsIgnoreCase(word, "get"); };
  if (command.operands == Operands::Set && std::ranges::any_of(args.subspan(3), isGet)) {
    return Access::ReadWrite;
  }
  if (command.operands == Operands::Bitfield && onlyGetsFields(args.subspan(2)))
    return Access::Read;
  return command.needs.firstKey;
}

Args movableKeysOf(Operands operands, const KeyRange& range, Args args) {
  if (operands == Operands::StreamRead) return streams::keysOfRead(args);
  if (operands == Operands::Sort) return destinationOfSort(args);
  if (range.countAt == 0) return {};
  const Args rest = args.subspan(range.countAt + 1);
  const std::int64_t count = parseInteger(args[range.countAt]).value_or(0);
  return count < 0 || count > std::ssize(rest) ? Args() : rest.first(count);
}

// Returns null if all keys are allowed.
const std::string_view* findDeniedKey(const Rules& rules, const CommandSpec& command, Args args,
                                      MachineVersion version, std::uint64_t& steps) {
  const bool needsBoth =
      guardsAllData(version) && command.showsValue != nullptr && command.showsValue(args);
  Access needed = needsBoth ? Access::ReadWrite : accessToFirstKey(command, args);
  const Access ofOthers = needsBoth ? Access::ReadWrite : command.needs.otherKeys;
  const auto allowsNext = [&](std::string_view key) {
    return matchesAny(rules.keys, key, std::exchange(needed, ofOthers), steps);
  };
  const KeyRange& range = command.keys;
  const std::int64_t last = range.last < 0 ? std::ssize(args) + range.last : range.last;
  for (std::int64_t index = range.first; index > 0 && index <= last; index += range.step) {
    if (!allowsNext(args[index])) return &args[index];
  }
  for (const std::string_view& key : movableKeysOf(command.operands, range, args)) {
    if (!allowsNext(key)) return &key;
  }
  return nullptr;
}

Args channelsAmong(Operands operands, Args args) {
  if (operands == Operands::OneChannel) return args.subspan(1, 1);
  return operands == Operands::Channels || operands == Operands::ChannelPatterns ? args.subspan(1)
                                                                                 : Args();
}

// As in Redis, a subscribed pattern must equal one of the user's.
bool allowsChannel(const Rules& rules, std::string_view name, bool isPattern,
                   std::uint64_t& steps) {
  if (!isPattern) return matchesAny(rules.channels, name, Access::None, steps);
  steps -= std::min<std::uint64_t>(steps, rules.channels.size());
  return steps > 0 && std::ranges::any_of(rules.channels, [&](const Pattern& pattern) {
           return pattern.text == "*" || pattern.text == name;
         });
}

bool allowsDatabase(const Rules& rules, std::string_view number) {
  const auto index = parseDatabase(number, latestVersion);
  return !index || rules.databases[*index];
}

// The channel of a keyspace notification: `__keyspace@DATABASE__:KEY`, or
// `__keyevent@DATABASE__:EVENT`, whose message is the key.
struct NotificationChannel {
  std::string_view database;
  std::optional<std::string_view> key;
};

std::optional<NotificationChannel> asNotificationChannel(std::string_view channel) {
  const bool hasKey = channel.starts_with("__keyspace@");
  if (!hasKey && !channel.starts_with("__keyevent@")) return std::nullopt;
  const std::string_view rest = channel.substr(channel.find('@') + 1);
  constexpr std::string_view separator = "__:";
  const std::size_t end = rest.substr(0, std::string_view("15__:").size()).find(separator);
  if (end == std::string_view::npos) return std::nullopt;
  return NotificationChannel{
      rest.substr(0, end),
      hasKey ? std::optional(rest.substr(end + separator.size())) : std::nullopt};
}

bool allowsDatabaseOfChannel(const Rules& rules, std::string_view name) {
  const auto channel = asNotificationChannel(name);
  return !channel || allowsDatabase(rules, channel->database);
}

std::optional<bool> unlessOutOfSteps(bool isAllowed, std::uint64_t steps) {
  return isAllowed || steps != 0 ? std::optional(isAllowed) : std::nullopt;
}

bool allowsDatabases(const Rules& rules, const CommandSpec& command, Args args,
                     std::size_t selected) {
  if (rules.databases.all()) return true;
  const Operands operands = command.operands;
  const bool hasKeys = command.keys.first != 0 || command.has(CommandSpec::MovableKeys);
  if ((hasKeys || operands == Operands::WholeDatabase) && !rules.databases[selected]) return false;
  const auto allows = [&](std::string_view number) { return allowsDatabase(rules, number); };
  switch (operands) {
    case Operands::AllDatabases: return false;
    case Operands::Databases: return std::ranges::all_of(args.subspan(1), allows);
    case Operands::Move: return allows(args[2]);
    case Operands::Copy:
      return std::ranges::all_of(args.subspan(3), allows);  // only DB has a number
    default:
      return std::ranges::all_of(channelsAmong(operands, args), [&](std::string_view name) {
        return allowsDatabaseOfChannel(rules, name);
      });
  }
}

}  // namespace

std::string Denial::text(std::string_view user) const {
  switch (reason) {
    case Reason::Key: return "NOPERM No permissions to access a key";
    case Reason::Channel: return "NOPERM No permissions to access a channel";
    case Reason::Database: return "NOPERM No permissions to access database";
    case Reason::TooManySteps:
      return "NOPERM Matching the user's patterns takes too many steps: use fewer or shorter keys "
             "and channels";
    case Reason::Command: break;
  }
  return std::string("NOPERM User ")
      .append(user)
      .append(" has no permissions to run the '")
      .append(command)
      .append("' command");
}

std::optional<Denial> check(const Rules& rules, const CommandSpec& command, Args args,
                            std::size_t database, std::uint64_t& work, MachineVersion version) {
  using Reason = Denial::Reason;
  if (command.has(CommandSpec::NoAuth)) return std::nullopt;
  const CatalogEntry& entry = entryOf(command, args);
  if (!allowsDatabases(rules, command, args, database)) return Denial{Reason::Database, entry.name};
  if (!rules.commands[entry.index]) return Denial{Reason::Command, entry.name};
  const auto grantsAll = [&](const Pattern& pattern) {
    return pattern.text == "*" && grants(pattern, command.needsOfAllKeys.value_or(Access::None));
  };
  if (guardsAllData(version) && command.needsOfAllKeys &&
      std::ranges::none_of(rules.keys, grantsAll))
    return Denial{Reason::Key, entry.name, "*"};

  const std::uint64_t budget = work < maxWork ? maxMatchSteps : maxCheapMatchSteps;
  std::uint64_t steps = budget;
  const Args channels = channelsAmong(command.operands, args);
  const bool arePatterns = command.operands == Operands::ChannelPatterns;
  const std::string_view* denied = findDeniedKey(rules, command, args, version, steps);
  for (const std::string_view& name : channels) {
    if (denied == nullptr && !allowsChannel(rules, name, arePatterns, steps)) denied = &name;
  }
  work += (budget - steps) * workPerMatchStep;
  if (denied == nullptr) return std::nullopt;
  if (steps == 0) return Denial{Reason::TooManySteps, entry.name};
  return Denial{channels.empty() ? Reason::Key : Reason::Channel, entry.name, *denied};
}

std::optional<bool> allowsKey(const Rules& rules, std::string_view key, Access needed,
                              std::uint64_t& work) {
  std::uint64_t steps = maxMatchSteps;
  const bool isAllowed = matchesAny(rules.keys, key, needed, steps);
  work += (maxMatchSteps - steps) * workPerMatchStep;
  return unlessOutOfSteps(isAllowed, steps);
}

bool maySubscribe(const Rules& rules, std::string_view name, bool isPattern) {
  std::uint64_t steps = maxMatchSteps;
  return allowsDatabaseOfChannel(rules, name) && allowsChannel(rules, name, isPattern, steps);
}

std::optional<bool> mayDeliver(const Rules& rules, std::string_view channel,
                               std::string_view message, std::uint64_t& steps) {
  const auto notification = asNotificationChannel(channel);
  if (!notification) return true;
  if (!allowsDatabase(rules, notification->database)) return false;
  const std::string_view key = notification->key.value_or(message);
  const bool isAllowed = matchesAny(rules.keys, key, Access::None, steps);
  return unlessOutOfSteps(isAllowed, steps);
}

std::optional<bool> maySeeChannel(const Rules& rules, std::string_view name, std::uint64_t& steps) {
  const auto notification = asNotificationChannel(name);
  const bool namesKey = notification && notification->key;
  const bool isAllowed =
      allowsDatabaseOfChannel(rules, name) && allowsChannel(rules, name, false, steps) &&
      (!namesKey || matchesAny(rules.keys, *notification->key, Access::None, steps));
  return unlessOutOfSteps(isAllowed, steps);
}

}  // namespace raft::redis::acl
