#include "serve/transfer/differences.h"

#include <algorithm>
#include <array>
#include <format>

#include "redis/commands/command.h"
#include "redis/keyspace/keyspace_events.h"
#include "redis/versions.h"
#include "serve/transfer/limits.h"
#include "text/text.h"

namespace raft::serve::transfer {
namespace {

Words unsupportedCommands(const RemoteInfo& stats) {
  Words found;
  for (const auto& [command, calls] : stats.calls) {
    if (calls == 0 || isForUpkeep(command)) continue;
    if (redis::findCommand(command, redis::latestVersion) != nullptr) continue;
    std::string name = command;
    std::ranges::replace(name, '|', ' ');
    found.push_back(std::format("{} ({})", text::quoted(name), text::counted(calls, "call")));
  }
  return found;
}

// The next three functions return whether the source has answered.
bool noteCommands(const RemoteInfo& stats, Progress& progress) {
  if (const Words commands = unsupportedCommands(stats); !commands.empty()) {
    progress.note("Not supported: the source has run " + shortList(commands) +
                  ". Change the callers before you switch (docs/server/commands.md).");
  }
  return stats.fields.contains("# Commandstats");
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
  const std::optional<std::string> told = remote.setting(name);
  if (!told) return false;
  if (const std::string& value = *told; !value.empty() && value != "0" && value != "noeviction") {
    progress.note(std::format("Not copied: {} {}. To keep it, use {} in the new cluster.", name,
                              text::quoted(value), remedy));
  }
  return true;
}

}  // namespace

std::string shortList(Words names) {
  if (names.size() > maxListedNames) {
    names[maxListedNames] = std::format("{} more", names.size() - maxListedNames);
    names.resize(maxListedNames + 1);
  }
  return text::andList(names);
}

bool isForUpkeep(std::string_view command) {
  constexpr auto names = std::to_array<std::string_view>(
      {"acl", "bgrewriteaof", "bgsave", "config|rewrite", "failover", "function|list", "lastsave",
       "latency", "psync", "replconf", "replicaof", "save", "slaveof", "sync"});
  const std::string_view container = command.substr(0, command.find('|'));
  return command.ends_with("|help") || std::ranges::any_of(names, [&](std::string_view name) {
           return name == command || name == container;
         });
}

std::uint32_t readKeyspaceEvents(Remote& remote, Progress& progress) {
  std::uint32_t classes = 0;
  std::string lacking;
  for (const char letter : remote.setting("notify-keyspace-events").value_or("")) {
    const auto parsed = redis::parseKeyspaceEvents({&letter, 1});
    parsed ? void(classes |= *parsed) : lacking.push_back(letter);
  }
  if (lacking.empty()) return classes;
  progress.note("Not supported: the classes " + text::quoted(lacking) +
                " of notify-keyspace-events. Change their subscribers before you switch.");
  return classes;
}

bool evictsKeys(const RemoteInfo& info) {
  const std::string limit = info.field("maxmemory");
  return !limit.empty() && limit != "0" && info.field("maxmemory_policy") != "noeviction";
}

void noteDifferences(Remote& remote, const RemoteInfo& info, const RemoteInfo& commandStats,
                     Progress& progress) {
  Words unknown;
  if (!noteCommands(commandStats, progress)) unknown.emplace_back("commands (INFO commandstats)");
  if (!noteLibraries(remote, info, progress)) unknown.emplace_back("functions (FUNCTION LIST)");
  if (!noteSetting(remote, "timeout", "--idle-timeout", progress))
    unknown.emplace_back("settings (CONFIG GET)");
  if (evictsKeys(info)) {
    progress.note("Not copied: maxmemory-policy " + text::quoted(info.field("maxmemory_policy")) +
                  ". Raftlab evicts only from the databases that maxmemory-databases lists. Set "
                  "both with CONFIG SET in the new cluster (docs/server/memory.md#eviction).");
  } else if (info.isOfRaftlab()) {
    // Its INFO has the policy of database 0 alone.
    noteSetting(remote, "maxmemory-policy", "CONFIG SET", progress);
  }
  if (unknown.empty()) return;
  progress.note("Not checked: the source does not report its " + text::andList(unknown) +
                ". Compare them yourself (docs/server/migrating.md).");
}

}  // namespace raft::serve::transfer
