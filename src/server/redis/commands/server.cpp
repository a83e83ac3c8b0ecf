// The commands about the member and its cluster. All but TIME answer without a leader.
#include <array>

#include "redis/commands/groups.h"
#include "redis/commands/sentinel.h"
#include "redis/session.h"

namespace raft::redis {

namespace {

// Replies with the log's time, which is the same at all members and never goes back.
void timeCommand(const ReadCall& call) {
  const Millis now = call.now();
  call.reply.array(2);
  call.reply.bulk(std::to_string(now / 1000));
  call.reply.bulk(std::to_string(now % 1000 * 1000));
}

bool selectsCommandStats(std::string_view word) {
  return equalsIgnoreCase(word, "commandstats") || equalsIgnoreCase(word, "all") ||
         equalsIgnoreCase(word, "everything");
}

// Queues and tagged caches check the policy, to learn whether their own keys are safe.
bool isSafeFromEviction(const RespSession& session) {
  const Dataset* data = session.server().data();
  return data != nullptr && !data->settings.memory.lists(session.client.database);
}

void info(RespSession& session, Args args, Reply& reply) {
  std::vector<InfoSection> sections =
      session.subscriber.isAtSentinelPort ? sentinelInfo(session) : session.server().info();
  if (std::ranges::any_of(args.subspan(1), selectsCommandStats)) {
    sections.push_back({"Commandstats", session.server().statistics.commands.fields()});
  }
  std::string text;
  for (const InfoSection& section : sections) {
    const std::string name = lowerCase(section.name);
    const auto selectsSection = [&](std::string_view word) {
      return equalsIgnoreCase(word, name) || equalsIgnoreCase(word, "all") ||
             equalsIgnoreCase(word, "default") || equalsIgnoreCase(word, "everything");
    };
    if (args.size() > 1 && !std::ranges::any_of(args.subspan(1), selectsSection)) continue;
    text += (text.empty() ? "# " : "\r\n# ") + section.name + "\r\n";
    for (auto [field, value] : section.fields) {
      if (field == "maxmemory_policy" && isSafeFromEviction(session)) value = "noeviction";
      std::ranges::replace_if(value, [](char c) { return c == '\r' || c == '\n'; }, ' ');
      text.append(field).append(":").append(value).append("\r\n");
    }
  }
  reply.verbatim("txt", text);
}

// Each member takes writes, so to a client each is a master.
void role(RespSession& session, Args, Reply& reply) {
  if (session.subscriber.isAtSentinelPort) {
    reply.array(2);
    reply.bulk("sentinel");
    reply.array(1);
    return reply.bulk(session.server().sentinel().name);
  }
  if (session.server().hasGivenUp()) {  // as a replica that has no link to its master
    reply.array(5);
    reply.bulk("slave");
    reply.bulk("?");
    reply.integer(0);
    reply.bulk("connect");
    return reply.integer(-1);
  }
  reply.array(3);
  reply.bulk("master");
  reply.integer(0);
  reply.array(0);
}

// Checks the last two arguments of WAIT and WAITAOF. If it returns false, it has written an error.
bool checkWaitArguments(Args args, Reply& reply) {
  const std::optional<std::int64_t> timeout = parseInteger(args.back());
  const std::string_view error = !parseInteger(args[args.size() - 2]) ? notAnInteger
                                 : !timeout     ? "ERR timeout is not an integer or out of range"
                                 : *timeout < 0 ? "ERR timeout is negative"
                                                : "";
  if (!error.empty()) reply.error(error);
  return error.empty();
}

// A majority has synced each write before its reply. One member of it counts as the master.
std::int64_t acknowledgedReplicas(RespSession& session) {
  return static_cast<std::int64_t>(session.server().majority()) - 1;
}

void waitCommand(RespSession& session, Args args, Reply& reply) {
  if (checkWaitArguments(args, reply)) reply.integer(acknowledgedReplicas(session));
}

void waitaofCommand(RespSession& session, Args args, Reply& reply) {
  const std::optional<std::int64_t> local = parseInteger(args[1]);
  if (!local) return reply.error(notAnInteger);
  if (*local != 0 && *local != 1) {
    return reply.error("ERR value is out of range, value must between 0 and 1");
  }
  if (!checkWaitArguments(args, reply)) return;
  reply.array(2);
  reply.integer(1);
  reply.integer(acknowledgedReplicas(session));
}

constexpr auto serverRows = std::to_array<CommandSpec>({
    {.name = "time",
     .arity = 1,
     .flags = CommandSpec::Fast,
     .needs = {"fast"},
     .handler = timeCommand,
     .summary = "Returns the cluster's time."},
    {.name = "info",
     .arity = -1,
     .flags = CommandSpec::Report,
     .needs = {"slow dangerous"},
     .traits = trait::setsUp | trait::atSentinelPort | trait::inScriptsAtRedis,
     .handler = info,
     .summary = "Returns this member's state and statistics, which may be stale.",
     .syntax = "[ALL|DEFAULT|EVERYTHING|COMMANDSTATS]"},
    {.name = "role",
     .arity = 1,
     .flags = CommandSpec::NoScript | CommandSpec::Fast,
     .needs = {"admin fast dangerous"},
     .traits = trait::setsUp | trait::atSentinelPort | trait::forGuests,
     .handler = role,
     .summary = "Returns master, since every member accepts writes."},
    {.name = "wait",
     .arity = 3,
     .needs = {"slow connection"},
     .traits = trait::inScriptsAtRedis,
     .handler = waitCommand,
     .summary = "Counts the replicas that store each acknowledged write.",
     .syntax = "count millis"},
    {.name = "waitaof",
     .arity = 4,
     .flags = CommandSpec::NoScript,
     .needs = {"slow connection"},
     .traits = trait::inScriptsAtRedis,
     .handler = waitaofCommand,
     .summary = "Counts the disks that store each acknowledged write.",
     .syntax = "bit count millis"},
    {.name = "raft",
     .arity = -2,
     .needs = {"slow"},
     .summary = "Shows and changes the members of the cluster."},
    {.name = "raft|status",
     .arity = -2,
     .flags = CommandSpec::NoScript,
     .needs = {"admin slow dangerous"},
     .handler = CommandSpec::AdminHandler{},
     .summary = "Shows each member's status; STATUS JSON returns it as JSON.",
     .syntax = "[JSON]"},
    {.name = "raft|add",
     .arity = 3,
     .flags = CommandSpec::NoScript,
     .needs = {"admin slow dangerous"},
     .traits = trait::onlyForAdmin,
     .handler = CommandSpec::AdminHandler{},
     .summary = "Admits the new member at HOST:PORT.",
     .syntax = "address"},
    {.name = "raft|remove",
     .arity = 3,
     .flags = CommandSpec::NoScript,
     .needs = {"admin slow dangerous"},
     .traits = trait::onlyForAdmin,
     .handler = CommandSpec::AdminHandler{},
     .summary = "Removes the member with this ID or peer address.",
     .syntax = "count|address"},
    {.name = "raft|transfer",
     .arity = -2,
     .flags = CommandSpec::NoScript,
     .needs = {"admin slow dangerous"},
     .traits = trait::onlyForAdmin,
     .handler = CommandSpec::AdminHandler{},
     .summary = "Transfers leadership to the member with this ID, or to any follower.",
     .syntax = "[count]"},
    {.name = "raft|promote",
     .arity = 3,
     .flags = CommandSpec::NoScript,
     .needs = {"admin slow dangerous"},
     .traits = trait::onlyForAdmin,
     .handler = CommandSpec::AdminHandler{},
     .summary = "Gives a vote to the standby with this ID or peer address.",
     .syntax = "count|address",
     .since = 6},
    {.name = "raft|backup",
     .arity = -2,
     .flags = CommandSpec::NoScript,
     .needs = {"admin slow dangerous"},
     .traits = trait::onlyForAdmin,
     .handler = CommandSpec::AdminHandler{},
     .summary = "Starts a backup; BACKUP NEXT returns its next chunk.",
     .syntax = "[NEXT|HOLD|SAVED]"},
    {.name = "raft|snapshot",
     .arity = 2,
     .flags = CommandSpec::NoScript,
     .needs = {"admin slow dangerous"},
     .traits = trait::onlyForAdmin,
     .handler = CommandSpec::AdminHandler{},
     .summary = "Saves this member's state, so that it restarts quickly.",
     .since = 2},
    {.name = "raft|settime",
     .arity = 2,
     .flags = CommandSpec::NoScript,
     .needs = {"admin slow dangerous"},
     .traits = trait::onlyForAdmin,
     .handler = CommandSpec::AdminHandler{},
     .summary = "Resets the cluster's time to the members' system clocks.",
     .since = 2},
});

}  // namespace

std::span<const CommandSpec> serverCommands() { return serverRows; }

}  // namespace raft::redis
