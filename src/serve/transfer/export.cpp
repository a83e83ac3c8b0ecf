// The subcommand `export`: it writes the keys of a backup into an empty Redis, one after the other.
#include <memory>
#include <optional>

#include <fmt/format.h>

#include "node/state/snapshot_stream.h"
#include "redis/keyspace/snapshot.h"
#include "redis/versions.h"
#include "runtime/backup_path.h"
#include "serve/admin/folder_text.h"
#include "serve/transfer/failure.h"
#include "serve/transfer/item_writer.h"
#include "serve/transfer/progress.h"
#include "serve/transfer/transfer.h"
#include "text/text.h"

namespace raft::serve::transfer {
namespace {

constexpr const char* exportFooter = R"(
Arguments: the backup file, then the URL of the target server, which must be empty.
No client may use the target until the export has finished.

Examples:
  raftlab admin backup store.backup         the data of a running cluster
  raftlab export store.backup redis://new:6379
  raftlab export --password-file password --tls-ca ca.pem store.backup rediss://new:6380

More: docs/server/migrating.md.
Exit codes: 0 done, 1 failed, 2 a bad flag or file, no connection, or a non-empty target.)";

class Export {
 public:
  // The export sets `hasWritten` before it sends the first key.
  Export(Remote& remote, const RemoteInfo& info, bool& hasWritten)
      : writer_(remote, !info.field("redis_version").starts_with("6.")), hasWritten_(hasWritten) {}

  // Reads the order of redis::Dataset. Returns false if the bytes are not those of a store.
  bool writeStore(SnapshotSource& source, std::uint64_t keys) {
    progress_.begin("Writing", keys);
    const std::optional<redis::StoreHead> head = redis::loadStoreHead(source);
    redis::Dataset extras;
    if (!head || (head->hasExtras && !extras.loadExtras(source))) return false;
    if (!writeDatabase(source, 0) || !redis::ScriptCache().load(source)) return false;
    for (redis::DatabaseIndex number = 1; source.left() > 0; ++number) {
      if (number == redis::databaseCount || !writeDatabase(source, number)) return false;
    }
    if (!putBack(extras.parked)) return false;
    writer_.flush();
    if (const std::size_t users = extras.users.all().size(); users > 0) {
      progress_.note("Not copied: " + text::counted(users, "user") +
                     ". ACL LIST at the cluster shows the rules for ACL SETUSER at the target.");
    }
    progress_.erase();
    return true;
  }

  std::string summary(const std::string& address) const {
    std::string lines = fmt::format("Wrote {} to {}.\n", text::counted(written_, "key"), address);
    if (expired_ > 0) {
      lines += text::counted(expired_, "more has", "more have") + " expired since the backup.\n";
    }
    if (undone_ == 0) return lines;
    return lines + "Undid " + text::counted(undone_, "blocking pop") +
           " whose reply may not have arrived.\n";
  }

 private:
  // The last pop goes back first, so the elements get their old order.
  bool putBack(const redis::ParkedPops& parked) {
    for (std::uint64_t left = parked.size(); left > 0; --left) {
      const auto undo = redis::parking::parseUndo(parked.find(parked.at(left - 1)).value_or(""));
      if (!undo) return false;
      progress_.advance(0);
      hasWritten_ = true;
      if (writer_.putBack(*undo)) {
        ++undone_;
      } else {
        progress_.note("A blocking pop is not undone: the " +
                       describeKey(undo->database, undo->words[1]) + " has another type.");
      }
    }
    return true;
  }

  bool writeDatabase(SnapshotSource& source, redis::DatabaseIndex number) {
    redis::Keyspace::Frozen head;
    const std::optional<std::uint64_t> count = redis::loadKeyspaceHead(source, head);
    if (!count) return false;
    for (std::uint64_t i = 0; i < *count; ++i) {
      const redis::ItemPointer item = redis::loadItem(source, head.revision);
      if (!item) return false;
      if (item->deadline() < head.now) continue;  // the backup does not count it
      progress_.advance(1);
      const bool hasExpired = item->deadline() < currentMillis();
      ++(hasExpired ? expired_ : written_);
      if (hasExpired) continue;
      hasWritten_ = true;
      writer_.write(number, *item);
    }
    return true;
  }

  ItemWriter writer_;
  bool& hasWritten_;
  Progress progress_;
  std::uint64_t written_ = 0;
  std::uint64_t expired_ = 0;
  std::uint64_t undone_ = 0;  // parked pops
};

int exportBackup(const Arguments& arguments, bool& hasWritten) {
  arguments.checkOperands(1, "FILE redis://HOST:PORT");
  const std::string& path = arguments.operands[0];
  const runtime::BackupPath place = require(runtime::BackupPath::of(path), exitBadInput);
  const wal::BackupFile backup = require(wal::openBackup(*place.folder, place.name), exitBadInput);
  const std::string unreadable =
      path + " is intact, but this program cannot read its data. Use the release that wrote it.";
  if (backup.header.version > redis::latestVersion.value) throw Failure(unreadable, exitBadInput);
  Remote remote(arguments.operands[1], arguments);
  const RemoteInfo before = remote.info();
  if (before.keys() > 0) {
    throw Failure(fmt::format("{} has {}, so nothing was written. Name an empty server.",
                              remote.address(), text::counted(before.keys(), "key")),
                  exitBadInput);
  }
  Export job(remote, before, hasWritten);
  const auto write = [&](SnapshotSource& source) {
    source.version = backup.header.version;
    return job.writeStore(source, backup.header.keys);
  };
  if (!require(node::loadBlocks(*backup.blocks, write))) throw Failure(unreadable);
  if (remote.info().field("evicted_keys") != before.field("evicted_keys")) {
    throw Failure(remote.address() + " has evicted keys to make room. Raise its maxmemory.");
  }
  return writeOutput(job.summary(remote.address())) ? exitSuccess : exitBadInput;
}

int runExport(const Arguments& arguments) {
  bool hasWritten = false;
  const auto outcome = [&] {
    return hasWritten ? "The server may have a part of the data: empty it before you try again."
                      : "Nothing was written.";
  };
  return runTransfer([&] { return exportBackup(arguments, hasWritten); }, outcome);
}

}  // namespace

Subcommand exportSubcommand() {
  const auto arguments = std::make_shared<Arguments>();
  return {.name = "export",
          .summary = "Copy the data of a backup into an empty Redis or Valkey",
          .footer = exportFooter,
          .flags = arguments->flags(),
          .run = [arguments] { return runExport(*arguments); },
          .operands = &arguments->operands};
}

}  // namespace raft::serve::transfer
