#include "serve/transfer/differences.h"

#include <algorithm>
#include <array>
#include <format>

#include "redis/commands/command.h"
#include "redis/versions.h"
#include "serve/transfer/limits.h"
#include "text/text.h"

namespace raft::serve::transfer {
namespace {

std::string shortList(Words names) {
  if (names.size() > maxListedNames) {
    names[maxListedNames] = std::format("{} more", names.size() - maxListedNames);
    names.resize(maxListedNames + 1);
  }
  return text::andList(names);
}

// Replicas, operators and the import itself send these, so they tell nothing of an application.
bool isForUpkeep(std::string_view command) {
  constexpr auto names = std::to_array<std::string_view>(
      {"acl", "bgrewriteaof", "bgsave", "config|rewrite", "failover", "function|list", "lastsave",
       "latency", "psync", "replconf", "replicaof", "save", "slaveof", "sync"});
  const std::string_view container = command.substr(0, command.find('|'));
  return command.ends_with("|help") || std::ranges::any_of(names, [&](std::string_view name) {
           return name == command || name == container;
         });
}

// Reads fields such as "cmdstat_client|tracking:calls=2,usec=…".
Words unsupportedCommands(const RemoteInfo& stats) {
  constexpr std::string_view prefix = "cmdstat_";
  constexpr std::string_view label = "calls=";
  Words found;
  for (const auto& [field, value] : stats.fields) {
    if (!field.starts_with(prefix) || !value.starts_with(label)) continue;
    std::string name = field.substr(prefix.size());
    if (isForUpkeep(name) || redis::findCommand(name, redis::latestVersion) != nullptr) continue;
    const std::uint64_t calls =
        text::parseCount(value.substr(0, value.find(',')).substr(label.size())).value_or(0);
    if (calls == 0) continue;
    std::ranges::replace(name, '|', ' ');
    found.push_back(std::format("{} ({})", text::quoted(name), text::counted(calls, "call")));
  }
  return found;
}

// The next four functions return whether the source has answered.
bool noteCommands(const RemoteInfo& stats, Progress& progress) {
  if (const Words commands = unsupportedCommands(stats); !commands.empty()) {
    progress.note("Not supported: the source has run " + shortList(commands) +
                  ". Change the callers before you switch (docs/server/commands.md).");
  }
  return stats.fields.contains("# Commandstats");
}

bool noteUsers(Remote& remote, Progress& progress) {
  remote.send({"ACL", "USERS"});
  const RespReply reply = remote.receive();
  Words users;
  for (const RespReply& user : reply.elements) {
    if (user.text != "default") users.push_back(text::quoted(user.text));
  }
  if (!users.empty()) {
    progress.note("Not copied: the users " + shortList(users) +
                  ". Allow ACL LIST at the source, or create them again (docs/server/users.md).");
  }
  return !reply.elements.empty();
}

bool noteLibraries(Remote& remote, const RemoteInfo& info, Progress& progress) {
  if (text::parseCount(info.field("number_of_libraries")).value_or(0) == 0) return true;
  remote.send({"FUNCTION", "LIST"});
  const RespReply reply = remote.receive();
  Words names;
  for (const RespReply& library : reply.elements) {
    if (library.elements.size() > 1) names.push_back(text::quoted(library.elements[1].text));
  }
  if (names.empty()) return false;
  progress.note("Not copied: the function libraries " + text::andList(names) +
                ". Raftlab has no FCALL: turn their functions into scripts for EVAL.");
  return true;
}

bool noteSetting(Remote& remote, const std::string& name, std::string_view remedy,
                 Progress& progress) {
  remote.send({"CONFIG", "GET", name});
  const RespReply reply = remote.receive();
  if (reply.elements.size() != 2) return false;
  if (const std::string& value = reply.elements[1].text;
      !value.empty() && value != "0" && value != "noeviction") {
    progress.note(std::format("Not copied: {} {}. To keep it, use {} in the new cluster.", name,
                              text::quoted(value), remedy));
  }
  return true;
}

}  // namespace

bool evictsKeys(const RemoteInfo& info) {
  const std::string limit = info.field("maxmemory");
  return !limit.empty() && limit != "0" && info.field("maxmemory_policy") != "noeviction";
}

void noteDifferences(Remote& remote, const RemoteInfo& info, const RemoteInfo& commandStats,
                     bool hasReadUsers, Progress& progress) {
  Words unknown;
  if (!noteCommands(commandStats, progress)) unknown.emplace_back("commands (INFO commandstats)");
  if (!hasReadUsers && !noteUsers(remote, progress))
    unknown.emplace_back("users (ACL LIST, ACL USERS)");
  if (!noteLibraries(remote, info, progress)) unknown.emplace_back("functions (FUNCTION LIST)");
  const bool hasEvents = noteSetting(remote, "notify-keyspace-events", "CONFIG SET", progress);
  const bool hasTimeout = noteSetting(remote, "timeout", "--idle-timeout", progress);
  if (!hasEvents || !hasTimeout) unknown.emplace_back("settings (CONFIG GET)");
  if (evictsKeys(info)) {
    progress.note("Not copied: maxmemory-policy " + text::quoted(info.field("maxmemory_policy")) +
                  ". Raftlab evicts only from the databases that maxmemory-databases lists. Set "
                  "both with CONFIG SET in the new cluster (docs/server/memory.md#eviction).");
  } else if (info.fields.contains("raftlab_version")) {
    // Its INFO has the policy of database 0 alone.
    noteSetting(remote, "maxmemory-policy", "CONFIG SET", progress);
  }
  if (unknown.empty()) return;
  progress.note("Not checked: the source does not report its " + text::andList(unknown) +
                ". Compare them yourself (docs/server/migrating.md).");
}

}  // namespace raft::serve::transfer
