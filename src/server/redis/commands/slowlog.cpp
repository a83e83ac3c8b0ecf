// SLOWLOG and CONFIG RESETSTAT: the statistics of this member.
#include <array>

#include "redis/commands/groups.h"
#include "redis/session.h"

namespace raft::redis {

namespace {

void writeSlowEntry(const SlowLog::Entry& entry, Reply& reply) {
  reply.array(6);
  reply.integer(entry.id);
  reply.integer(entry.unixSeconds);
  reply.integer(entry.time.count());
  reply.array(entry.words.size());
  for (const std::string& word : entry.words) reply.bulk(word);
  reply.bulk(entry.address);
  reply.bulk(entry.clientName);
}

// Entries hold keys and values, so a named user sees only the command's name in those of others.
SlowLog::Entry shownTo(const RespSession& session, const SlowLog::Entry& entry) {
  if (!session.user() || entry.user == session.userId()) return entry;
  return {entry.id, entry.unixSeconds, entry.time, {entry.words.at(0), "(redacted)"}};
}

void slowlogGet(RespSession& session, Args args, Reply& reply) {
  if (args.size() > 3) {
    return reply.error("ERR unknown subcommand or wrong number of arguments for '" +
                       std::string(args[1]) + "'. Try SLOWLOG HELP.");
  }
  const std::int64_t wanted = args.size() == 3 ? parseInteger(args[2]).value_or(-2) : 10;
  if (wanted < -1) return reply.error("ERR count should be greater than or equal to -1");
  const auto& entries = session.server().statistics.slowLog.entries();
  const std::size_t count =
      wanted == -1 ? entries.size() : std::min(entries.size(), static_cast<std::size_t>(wanted));
  reply.array(count);
  for (std::size_t i = 0; i < count; ++i) writeSlowEntry(shownTo(session, entries[i]), reply);
}

void slowlogLen(RespSession& session, Args, Reply& reply) {
  reply.integer(std::ssize(session.server().statistics.slowLog.entries()));
}

void slowlogReset(RespSession& session, Args, Reply& reply) {
  session.server().statistics.slowLog.clear();
  reply.ok();
}

void configResetstat(RespSession& session, Args, Reply& reply) {
  Statistics& statistics = session.server().statistics;
  statistics.commands = {};
  statistics.onReset();
  reply.ok();
}

constexpr auto slowlogRows = std::to_array<CommandSpec>({
    {.name = "slowlog",
     .arity = -2,
     .needs = {"slow"},
     .traits = trait::inScriptsAtRedis,
     .summary = "Inspects the slow requests of this member's clients.",
     .since = 2},
    {.name = "slowlog|get",
     .arity = -2,
     .flags = CommandSpec::NoScript | CommandSpec::Report,
     .needs = {"admin slow dangerous"},
     .handler = slowlogGet,
     .summary = "Returns the newest entries: 10, the given count, or all for -1.",
     .syntax = "[count]",
     .since = 2},
    {.name = "slowlog|len",
     .arity = 2,
     .flags = CommandSpec::NoScript,
     .needs = {"admin slow dangerous"},
     .handler = slowlogLen,
     .summary = "Counts the entries.",
     .since = 2},
    {.name = "slowlog|reset",
     .arity = 2,
     .flags = CommandSpec::NoScript,
     .needs = {"admin slow dangerous"},
     .handler = slowlogReset,
     .summary = "Forgets the entries.",
     .since = 2},
    {.name = "config|resetstat",
     .arity = 2,
     .flags = CommandSpec::NoScript,
     .needs = {"admin slow dangerous"},
     .handler = configResetstat,
     .summary = "Resets the counters of this member's INFO.",
     .since = 2},
});

}  // namespace

std::span<const CommandSpec> slowlogCommands() { return slowlogRows; }

}  // namespace raft::redis
