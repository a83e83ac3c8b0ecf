#include "serve/transfer/source_watch.h"

#include <algorithm>
#include <array>
#include <format>
#include <set>
#include <thread>

#include "redis/commands/command.h"
#include "serve/transfer/differences.h"
#include "serve/transfer/failure.h"
#include "serve/transfer/limits.h"
#include "text/text.h"

namespace raft::serve::transfer {
namespace {

bool isReplica(const RemoteInfo& info) { return info.fields.contains("master_link_status"); }

// INFO answers even while a server lacks its data, and then lists too few databases. A read comes
// first, since that fails at a member of Raftlab that is behind.
RemoteInfo infoOfReadyServer(Remote& remote) {
  remote.send({"SCAN", "0", "COUNT", "1"});
  const RespReply read = remote.receive();
  RemoteInfo info = remote.info();
  for (const char* field : {"loading", "async_loading", "master_sync_in_progress"}) {
    if (info.field(field) != "1") continue;
    throw Failure(remote.address() + " is loading its data. Try again when it is done.");
  }
  if (info.field("master_link_status") == "down") {
    throw Failure(remote.address() +
                  " is a replica that has not synced with its master, or has lost it. Wait for the "
                  "link, or name the master. To take its data as it is, first run `REPLICAOF NO "
                  "ONE` there.");
  }
  if (read.isError()) remote.refuses("SCAN", read);
  return info;
}

// A link that has stalled looks like a quiet master, until the master's next ping is missing.
void awaitMaster(Remote& remote, const RemoteInfo& before, Progress& progress) {
  const std::string offset = before.field("slave_repl_offset");
  for (int polls = 0; infoOfReadyServer(remote).field("slave_repl_offset") == offset; ++polls) {
    if (polls == 0) progress.note("The source is a replica. Waiting for a sign of its master.");
    if (polls * masterPollInterval > replyTimeout) {
      throw Failure(remote.address() + " hears nothing from its master. Name the master.");
    }
    progress.advance(0);
    std::this_thread::sleep_for(masterPollInterval);
  }
}

bool haveEqual(const RemoteInfo& one, const RemoteInfo& other,
               std::initializer_list<const char*> fields) {
  return std::ranges::all_of(fields,
                             [&](auto* name) { return one.field(name) == other.field(name); });
}

// A master also gets a new id with its first replica, so only that of a replica counts.
bool hasSameMaster(const RemoteInfo& before, const RemoteInfo& after) {
  return isReplica(before) == isReplica(after) && haveEqual(before, after, {"run_id"}) &&
         (!isReplica(before) || haveEqual(before, after, {"master_replid"}));
}

// Redis counts the calls of scripts, too. Version 6 counts no subcommands.
bool mayWrite(const std::string& name) {
  if (name == "xgroup" || name == "config|resetstat") return true;
  const redis::CommandSpec* row = redis::findCommand(name, redis::latestVersion);
  return row != nullptr ? row->has(redis::CommandSpec::Write) : !isForUpkeep(name);
}

std::set<std::string> writesBetween(const RemoteInfo& before, const RemoteInfo& after) {
  std::set<std::string> names;
  for (const RemoteInfo* stats : {&before, &after}) {
    for (const auto& [name, calls] : stats->calls) {
      if (before.callsOf(name) != after.callsOf(name) && mayWrite(name)) names.insert(name);
    }
  }
  return names;
}

bool isDeletion(const std::string& name) {
  return name == "del" || name == "unlink" || name == "hdel";
}

[[noreturn]] void refuseChangedSource(const Remote& remote, const std::set<std::string>& writes) {
  Words names;
  for (const std::string& name : writes) names.push_back(text::quoted(name));
  throw Failure(std::format(
      "{} has changed during the import{}, so the copy may lack data. Stop all writers, including "
      "queue workers, and try again.",
      remote.address(), names.empty() ? "" : " (by " + text::andList(names) + ")"));
}

// Each member counts only the commands of its own clients, but applies the entries of all.
Stillness requireStillCluster(const Remote& remote, const RemoteInfo& before,
                              const RemoteInfo& after) {
  if (haveEqual(before, after, {"raft_last_applied"}) && after.count("parked_pops") == 0) {
    return Stillness::Certain;
  }
  throw Failure(
      remote.address() +
      " has changed during the import, or has jobs on their way to workers. Use its admin "
      "password, with which the import takes a snapshot, or stop all clients.");
}

// The number of changes ignores expiry and writes without effect, but a save resets it. The calls
// of commands survive a save. Either of them can vouch for the source.
Stillness requireStillRedis(const Remote& remote, const SourceState& before,
                            const SourceState& after) {
  constexpr const char* changes = "rdb_changes_since_last_save";
  const bool countsChanges = before.info.fields.contains(changes);
  const bool countsCalls = !before.stats.calls.empty() && !after.stats.calls.empty();
  if (!countsChanges && !countsCalls) {
    throw Failure(remote.address() + " counts no writes in INFO, so a change during the import " +
                  "would go unseen. Load its RDB file into a Redis, and import from that.");
  }
  if (!haveEqual(before.info, after.info, {"evicted_keys"})) refuseChangedSource(remote, {});
  if (countsChanges &&
      haveEqual(before.info, after.info, {changes, "rdb_saves", "rdb_last_save_time"})) {
    return Stillness::Certain;
  }
  if (!countsCalls) refuseChangedSource(remote, {});
  const std::set<std::string> writes = writesBetween(before.stats, after.stats);
  if (writes.empty()) return Stillness::Certain;
  if (isReplica(after.info) && std::ranges::all_of(writes, isDeletion)) {
    return Stillness::ButForDeletions;
  }
  refuseChangedSource(remote, writes);
}

}  // namespace

// The counts of calls come first, so they cover the list of databases.
SourceState SourceState::of(Remote& remote) {
  return {.stats = remote.commandStats(), .info = infoOfReadyServer(remote)};
}

Stillness requireStill(Remote& remote, const SourceState& before, Progress& progress) {
  if (before.info.fields.contains("slave_repl_offset")) awaitMaster(remote, before.info, progress);
  const SourceState after = SourceState::of(remote);
  if (!hasSameMaster(before.info, after.info)) {
    throw Failure(remote.address() + " has restarted or changed its master during the import. " +
                  "Check its data, and try again.");
  }
  return before.info.isOfRaftlab() ? requireStillCluster(remote, before.info, after.info)
                                   : requireStillRedis(remote, before, after);
}

}  // namespace raft::serve::transfer
