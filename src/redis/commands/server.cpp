// The commands about the member and its cluster. All but TIME answer without a leader.
#include <array>

#include "redis/commands/glob.h"
#include "redis/session.h"

namespace raft::redis {

namespace {

// The time of the log, so it is the same at all members and never falls.
void tellTime(const Query& query) {
  const Millis now = query.now();
  query.reply.array(2);
  query.reply.bulk(std::to_string(now / 1000));
  query.reply.bulk(std::to_string(now % 1000 * 1000));
}

void info(RespSession& session, Args args, Reply& reply) {
  std::string text;
  for (const InfoSection& section : session.service().info()) {
    const std::string name = lowerCase(section.name);
    const auto chooses = [&](std::string_view word) {
      return equalsIgnoreCase(word, name) || equalsIgnoreCase(word, "all") ||
             equalsIgnoreCase(word, "default") || equalsIgnoreCase(word, "everything");
    };
    if (args.size() > 1 && !std::ranges::any_of(args.subspan(1), chooses)) continue;
    text += (text.empty() ? "# " : "\r\n# ") + section.name + "\r\n";
    for (auto [field, value] : section.fields) {
      std::ranges::replace_if(
          value, [](char c) { return c == '\r' || c == '\n'; }, ' ');
      text.append(field).append(":").append(value).append("\r\n");
    }
  }
  reply.verbatim("txt", text);
}

void configGet(RespSession& session, Args args, Reply& reply) {
  std::vector<std::string> patterns;
  for (const std::string_view word : args.subspan(2)) patterns.push_back(lowerCase(word));
  Fields found = session.service().configuration;
  std::erase_if(found, [&](const auto& setting) {
    return std::ranges::none_of(
        patterns, [&](const std::string& pattern) { return matches(pattern, setting.first); });
  });
  reply.map(found.size());
  for (const auto& [name, value] : found) {
    reply.bulk(name);
    reply.bulk(value);
  }
}

// Each member takes writes, so to a client each is a master.
void role(RespSession&, Args, Reply& reply) {
  reply.array(3);
  reply.bulk("master");
  reply.integer(0);
  reply.array(0);
}

// Checks the last two arguments of WAIT and WAITAOF, or writes an error.
bool takesReplicasAndTimeout(Args args, Reply& reply) {
  const std::optional<std::int64_t> timeout = parseInteger(args.back());
  const std::string_view error = !parseInteger(args[args.size() - 2]) ? notAnInteger
                                 : !timeout     ? "ERR timeout is not an integer or out of range"
                                 : *timeout < 0 ? "ERR timeout is negative"
                                                : "";
  if (!error.empty()) reply.error(error);
  return error.empty();
}

// A majority has synced each write before its reply. One of them counts as the master.
std::int64_t replicasWithEachWrite(RespSession& session) {
  return static_cast<std::int64_t>(session.service().majority()) - 1;
}

void waitForReplicas(RespSession& session, Args args, Reply& reply) {
  if (takesReplicasAndTimeout(args, reply)) reply.integer(replicasWithEachWrite(session));
}

void waitForSyncs(RespSession& session, Args args, Reply& reply) {
  const std::optional<std::int64_t> local = parseInteger(args[1]);
  if (!local) return reply.error(notAnInteger);
  if (*local != 0 && *local != 1) {
    return reply.error("ERR value is out of range, value must between 0 and 1");
  }
  if (!takesReplicasAndTimeout(args, reply)) return;
  reply.array(2);
  reply.integer(1);
  reply.integer(replicasWithEachWrite(session));
}

}  // namespace

std::span<const Command> serverCommands() {
  constexpr int own = Command::NoScript;
  constexpr Command::Operate operate;
  static constexpr auto rows = std::to_array<Command>({
      {"time", 1, Command::Fast, 0, 0, 0, tellTime, "Tells the cluster's time."},
      {"info", -1, 0, 0, 0, 0, info, "Tells what this member knows. It may be stale."},
      {"config", -2, 0, 0, 0, 0, {}, "Tells of this member's settings."},
      {"config|get", -3, own, 0, 0, 0, configGet, "Tells the settings that fit patterns."},
      {"role", 1, own | Command::Fast, 0, 0, 0, role, "Says master, since each takes writes."},
      {"wait", 3, 0, 0, 0, 0, waitForReplicas, "Counts the replicas that each write has."},
      {"waitaof", 4, own, 0, 0, 0, waitForSyncs, "Counts the disks that each write is on."},
      {"raft", -2, 0, 0, 0, 0, {}, "Shows and changes the members of the cluster."},
      {"raft|status", -2, own, 0, 0, 0, operate, "Tells of each member; with JSON, as that."},
      {"raft|add", 3, own, 0, 0, 0, operate, "Admits the new member at HOST:PORT."},
      {"raft|remove", 3, own, 0, 0, 0, operate, "Takes the member with that number out."},
      {"raft|transfer", -2, own, 0, 0, 0, operate, "Lets that member lead, or any other."},
      {"raft|backup", -2, own, 0, 0, 0, operate, "Begins a backup; NEXT gives its next piece."},
  });
  return rows;
}

}  // namespace raft::redis
