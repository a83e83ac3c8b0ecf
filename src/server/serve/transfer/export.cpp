// The subcommand `export`: it writes the keys of a backup into empty databases, one by one.
#include <format>
#include <map>
#include <memory>
#include <optional>
#include <set>

#include "node/state/snapshot_stream.h"
#include "redis/keyspace/snapshot.h"
#include "redis/versions.h"
#include "runtime/backup_path.h"
#include "serve/admin/folder_text.h"
#include "serve/transfer/database_choice.h"
#include "serve/transfer/failure.h"
#include "serve/transfer/item_writer.h"
#include "serve/transfer/progress.h"
#include "serve/transfer/transfer.h"
#include "text/text.h"

namespace raft::serve::transfer {
namespace {

constexpr const char* exportFooter = R"(
Arguments: the backup file, then the URL of the target server, which must be empty.
No client may use the target until the export has finished. With --databases, both hold only for
the databases that it writes, and the others can stay in use.

Examples:
  raftlab admin backup store.backup         the data of a running cluster
  raftlab export store.backup redis://new:6379
  raftlab export --password-file password --tls-ca ca.pem store.backup rediss://new:6380
  raftlab export --databases 1:9 before.backup redis://db1:7001       then SWAPDB 1 9

More: docs/server/migrating.md, docs/server/undoing.md.
Exit codes: 0 done, 1 failed, 2 a bad flag or file, no connection, or a non-empty target.)";

class Export {
 public:
  // The export sets `hasWritten` before it sends the first key.
  Export(Remote& remote, const DatabaseChoice& choice, bool& hasWritten)
      : remote_(remote), choice_(choice), hasWritten_(hasWritten) {}

  void requireEmptyTarget() {
    if (choice_.empty() && before_.keys() > 0) {
      throw Failure(std::format("{} has {}, so nothing was written. Name an empty server, or empty "
                                "databases with --databases.",
                                remote_.address(), text::counted(before_.keys(), "key")),
                    exitBadInput);
    }
    for (const auto& [from, to] : choice_) {
      const std::uint64_t keys = writer_.countKeys(to);
      if (keys == 0) continue;
      throw Failure(std::format("Database {} of {} has {}, so nothing was written. Name an empty "
                                "one, as in --databases {}:NUMBER.",
                                to, remote_.address(), text::counted(keys, "key"), from),
                    exitBadInput);
    }
  }

  // A cache in another database may evict all the time.
  void requireNoEviction() {
    const bool hasEvicted =
        choice_.empty() ? remote_.info().field("evicted_keys") != before_.field("evicted_keys")
                        : lacksKeys();
    if (hasEvicted)
      throw Failure(remote_.address() + " has evicted keys to make room. Raise its maxmemory.");
  }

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
    reportEmptySources();
    writer_.flush();
    if (const std::size_t users = extras.users.all().size(); users > 0 && choice_.empty()) {
      progress_.note("Not copied: " + text::counted(users, "user") +
                     ". ACL LIST at the cluster shows the rules for ACL SETUSER at the target.");
    }
    progress_.erase();
    return true;
  }

  std::string summary() const {
    std::string lines =
        std::format("Wrote {} to {}.\n", text::counted(written_, "key"), remote_.address());
    if (expired_ > 0) {
      lines += text::counted(expired_, "more has", "more have") + " expired since the backup.\n";
    }
    if (undone_ == 0) return lines;
    return lines + "Undid " + text::counted(undone_, "blocking pop") +
           " whose reply may not have arrived.\n";
  }

 private:
  std::optional<redis::DatabaseIndex> targetOf(redis::DatabaseIndex number) const {
    if (choice_.empty()) return number;
    return choice_.contains(number) ? std::optional(choice_.at(number)) : std::nullopt;
  }

  // The operator may be about to swap one in.
  void reportEmptySources() {
    if (!choice_.empty() && !hasWritten_)
      throw Failure(
          "The backup has no live keys in these databases. Check their numbers, and its time.");
    for (const auto& [from, to] : choice_) {
      if (!sources_.contains(from))
        progress_.note(std::format("The backup has no live keys in database {}.", from));
    }
  }

  bool lacksKeys() {
    std::uint64_t found = 0;
    for (const auto& [from, to] : choice_) found += writer_.countKeys(to);
    const std::int64_t now = integerIn(elementAt(remote_.call({"TIME"}), 0));
    for (const auto& [second, keys] : deadlines_) found += second <= now + 1 ? keys : 0;
    return found < written_;
  }

  // The last pop goes back first, so the elements get their old order.
  bool putBack(const redis::ParkedPops& parked) {
    for (std::uint64_t left = parked.size(); left > 0; --left) {
      auto undo = redis::parking::parseUndo(parked.find(parked.at(left - 1)).value_or(""));
      if (!undo) return false;
      const std::optional<redis::DatabaseIndex> target = targetOf(undo->database);
      if (!target) continue;
      undo->database = *target;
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
    const std::optional<redis::DatabaseIndex> target = targetOf(number);
    for (std::uint64_t i = 0; i < *count; ++i) {
      const redis::ItemPointer item = redis::loadItem(source, head.revision);
      if (!item) return false;
      if (item->end() < head.now) continue;  // the backup does not count it
      progress_.advance(1);
      if (!target) continue;
      const bool hasExpired = item->end() < currentMillis();
      ++(hasExpired ? expired_ : written_);
      if (hasExpired) continue;
      hasWritten_ = true;
      if (!choice_.empty()) ++deadlines_[item->end() / 1000];
      sources_.insert(number);
      writer_.write(*target, *item, std::max(head.now, currentMillis()));
    }
    return true;
  }

  Remote& remote_;
  const DatabaseChoice& choice_;
  const RemoteInfo before_ = remote_.info();
  ItemWriter writer_{remote_, !before_.field("redis_version").starts_with("6.")};
  std::map<std::int64_t, std::uint64_t> deadlines_ = {};  // the written keys, by their last second
  std::set<redis::DatabaseIndex> sources_ = {};           // of the written keys
  bool& hasWritten_;
  Progress progress_;
  std::uint64_t written_ = 0;
  std::uint64_t expired_ = 0;
  std::uint64_t undone_ = 0;  // parked pops
};

int exportBackup(const Arguments& arguments, const DatabaseChoice& choice, bool& hasWritten) {
  arguments.checkOperands(1, "FILE redis://HOST:PORT");
  const std::string& path = arguments.operands[0];
  const runtime::BackupPath place = require(runtime::BackupPath::of(path), exitBadInput);
  const wal::BackupFile backup = require(wal::openBackup(*place.folder, place.name), exitBadInput);
  const std::string unreadable =
      path + " is intact, but this program cannot read its data. Use the release that wrote it.";
  if (backup.header.version > redis::latestVersion.value) throw Failure(unreadable, exitBadInput);
  Remote remote(arguments.operands[1], arguments);
  Export job(remote, choice, hasWritten);
  job.requireEmptyTarget();
  const auto write = [&](SnapshotSource& source) {
    source.version = backup.header.version;
    return job.writeStore(source, backup.header.keys);
  };
  if (!require(node::loadBlocks(*backup.blocks, write))) throw Failure(unreadable);
  job.requireNoEviction();
  return writeOutput(job.summary()) ? exitSuccess : exitBadInput;
}

int runExport(const Arguments& arguments, const DatabaseChoice& choice) {
  bool hasWritten = false;
  const auto outcome = [&] {
    if (!hasWritten) return "Nothing was written.";
    return choice.empty() ? "The server may have a part of the data: empty it before you try again."
                          : "The target databases may have a part of the data: empty each with "
                            "FLUSHDB before you try again.";
  };
  return runTransfer([&] { return exportBackup(arguments, choice, hasWritten); }, outcome);
}

}  // namespace

Subcommand exportSubcommand() {
  const auto arguments = std::make_shared<Arguments>();
  const auto choice = std::make_shared<DatabaseChoice>();
  std::vector<Flag> flags = arguments->flags();
  flags.push_back(databasesFlag(*choice));
  return {.name = "export",
          .summary = "Copy a backup into empty databases of Redis, Valkey or Raftlab",
          .footer = exportFooter,
          .flags = flags,
          .run = [arguments, choice] { return runExport(*arguments, *choice); },
          .operands = &arguments->operands};
}

}  // namespace raft::serve::transfer
