// The subcommand `import`: it reads a running Redis, sorts its keys on disk, and writes a backup.
#include <algorithm>
#include <csignal>
#include <filesystem>
#include <format>
#include <memory>
#include <tuple>

#include "redis/keyspace/dataset.h"
#include "redis/keyspace/snapshot.h"
#include "redis/versions.h"
#include "runtime/backup_path.h"
#include "runtime/callback_sink.h"
#include "runtime/system.h"
#include "serve/admin/folder_text.h"
#include "serve/admin/status_text.h"
#include "serve/admin/unfinished_backup.h"
#include "serve/transfer/database_reader.h"
#include "serve/transfer/differences.h"
#include "serve/transfer/failure.h"
#include "serve/transfer/limits.h"
#include "serve/transfer/sorted_items.h"
#include "serve/transfer/transfer.h"
#include "serve/transfer/user_reader.h"
#include "serve/transfer/value_reader.h"
#include "text/text.h"
#include "wal/format.h"

namespace raft::serve::transfer {
namespace {

constexpr const char* importFooter = R"(
Arguments: the URL of the source server, then the backup file. The source is only read.
For a consistent copy, stop all writers first.

Examples:
  raftlab import redis://old:6379 store.backup
  raftlab import --password-file password --tls-ca ca.pem rediss://reader@old:6380 store.backup
  raftlab serve --restore store.backup      a new cluster with that data

More: docs/server/migrating.md.
Exit codes: 0 done, 1 failed, 2 a bad flag or no connection, 3 saved, but keys were skipped.)";

constexpr int exitKeysLeftOut = 3;

// The size of the key, the string or the largest element, whichever is largest.
std::uint64_t largestPartOf(const redis::Item& item) {
  std::uint64_t largest = std::max(item.key().size(), item.value().size());
  if (item.type() == redis::ValueType::String) return largest;
  item.elements().visit([&](redis::Element element) {
    largest = std::max<std::uint64_t>({largest, element.key.size(), element.value.size()});
    return true;
  });
  return largest;
}

bool hasBytes(const std::string& path) {
  std::error_code isMissing;
  return std::filesystem::file_size(path, isMissing) > 0 && !isMissing;
}

// A slip such as `import redis://old dump.rdb` must not destroy the old data.
runtime::BackupPath placeOfBackup(const std::string& path) {
  runtime::BackupPath place = require(runtime::BackupPath::of(path), exitBadInput);
  if (hasBytes(path) && !require(wal::isBackup(*place.folder, place.name), exitBadInput)) {
    throw Failure(path + " exists, and is not a backup. Name another file.", exitBadInput);
  }
  return place;
}

// The replies to an import count towards the server's limit, so they could push keys out.
void refuseServerThatEvicts(const RemoteInfo& info, const std::string& address) {
  if (!evictsKeys(info)) return;
  throw Failure(address +
                    " evicts keys when its memory is full, and the replies to an import take "
                    "memory. First run `CONFIG SET maxmemory-policy noeviction` there.",
                exitBadInput);
}

// For a link that was never up, Redis gives -1, or in old releases the time since 1970. A sync that
// has failed can leave a replica empty.
bool isUnsyncedReplica(const RemoteInfo& info) {
  constexpr std::uint64_t decades = 1'000'000'000;
  const auto seconds = text::parseCount(info.field("master_link_down_since_seconds"));
  return info.field("master_link_status") == "down" &&
         (seconds.value_or(decades) >= decades || info.keys() == 0);
}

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
  if (isUnsyncedReplica(info)) {
    throw Failure(remote.address() +
                  " is a replica that has not synced with its master. Wait for that, or name the "
                  "master. To take its data as it is, first run `REPLICAOF NO ONE` there.");
  }
  if (!read.isError()) return info;
  throw Failure(std::format("{} refuses SCAN: \"{}\".", remote.address(), read.text));
}

// The result changes when whole databases are replaced, which SCAN does not notice. A master also
// gets a new id with its first replica, so only that of a replica counts.
Words generationOf(const RemoteInfo& info, const RemoteInfo& stats) {
  return {info.fields.contains("master_link_status") ? info.field("master_replid") : "",
          stats.field("cmdstat_flushall"), stats.field("cmdstat_flushdb"),
          stats.field("cmdstat_swapdb")};
}

class Import {
 public:
  explicit Import(std::string path)
      : path_(std::move(path)),
        place_(placeOfBackup(path_)),
        items_(*place_.folder, head_.salt, progress_) {}

  void read(Remote& remote, bool copiesUsers) {
    const RemoteInfo stats = remote.commandStats();
    const RemoteInfo info = infoOfReadyServer(remote);
    const std::optional<redis::acl::Users> users = readUsers(remote, copiesUsers, progress_);
    if (users) extras_.users = *users;
    noteDifferences(remote, info, stats, users.has_value(), progress_);
    refuseServerThatEvicts(info, remote.address());
    progress_.note(std::format("Reading {} from {}. The copy is exact only if nobody writes there.",
                               text::counted(info.keys(), "key"), remote.address()));
    if (info.field("master_link_status") == "down") {
      progress_.note("It is a replica that has lost its master, so its data may be old.");
    }
    progress_.begin("Reading", info.keys());
    for (const auto& [number, database] : info.databases) {
      if (number < redis::databaseCount) {
        readOne(remote, static_cast<redis::DatabaseIndex>(number), database);
      } else {
        leaveOut(std::format("database {}, with {}", number, text::counted(database.keys, "key")),
                 std::format("Raftlab has databases 0 to {}", redis::databaseCount - 1),
                 database.keys);
      }
    }
    const RemoteInfo after = infoOfReadyServer(remote);
    if (generationOf(after, remote.commandStats()) == generationOf(info, stats)) return;
    throw Failure(remote.address() +
                  " has flushed or swapped a database, or changed its master, during the import. "
                  "Check its data, and try again.");
  }

  // Returns the exit code.
  int save() {
    totals_ = items_.sort();
    if (!extras_.users.isUnused()) version_ = std::max(version_, versionFor(extras_.users).value);
    wal::BackupHeader header = {.milliseconds = static_cast<std::uint64_t>(head_.now),
                                .keys = totals_.keys,
                                .blockBytes = backupBlockBytes,
                                .size = totals_.savedBytes,
                                .version = version_};
    runtime::CallbackSink counter([&](std::string_view bytes) { header.size += bytes.size(); });
    saveStore(counter, [](std::uint64_t) {});
    writeFile(header);
    progress_.erase();
    if (!writeOutput(summary(header))) return exitBadInput;
    return keysLeftOut_ == 0 ? exitSuccess : exitKeysLeftOut;
  }

 private:
  void readOne(Remote& remote, redis::DatabaseIndex number, const RemoteInfo::Database& database) {
    const auto take = [&](const redis::Item& item) {
      const std::uint64_t largest = largestPartOf(item);
      checkSize(largest);
      largestPart_ = std::max(largestPart_, largest);
      if (number != 0 || item.type() != redis::ValueType::String) version_ = std::max(version_, 2U);
      if (item.hasFieldDeadlines()) version_ = redis::firstVersionOfRedis74.value;
      items_.add(number, item);
    };
    const auto leaveKeyOut = [&](std::string_view key, std::string_view reason) {
      leaveOut(describeKey(number, key), reason, 1);
    };
    // Unlike a key that no backup can hold, this one may be in the older backup.
    const auto giveUp = [&](std::string_view key, std::string_view reason) {
      if (!hasBytes(path_)) return leaveKeyOut(key, reason);
      throw Failure(
          std::format("Cannot read {}: {}. To continue without it, name a new file in place of {}.",
                      describeKey(number, key), reason, path_));
    };
    // A connection begins in database 0, and some hosted servers refuse SELECT.
    if (number != 0) remote.call({"SELECT", std::to_string(number)});
    readDatabase(remote, database, progress_, {take, leaveKeyOut, giveUp});
  }

  void leaveOut(const std::string& what, std::string_view reason, std::uint64_t keys) {
    keysLeftOut_ += keys;
    if (++named_ <= maxNamedKeys) progress_.note(std::format("Skipped: {}: {}.", what, reason));
    if (named_ == maxNamedKeys + 1) progress_.note("Further skipped keys are only counted.");
  }

  // Writes what redis::Store::save() would. `saveItems` writes the next so many items.
  void saveStore(SnapshotSink& sink, const std::function<void(std::uint64_t)>& saveItems) const {
    redis::saveStoreHead(sink, {.hasExtras = extras_.hasExtras()});
    if (extras_.hasExtras()) extras_.saveExtras(sink);
    std::uint64_t left = totals_.keys;
    for (std::size_t number = 0; number == 0 || left > 0; ++number) {
      const std::uint64_t keys = totals_.keysIn.at(number);
      redis::saveKeyspaceHead(sink, head_, keys);
      saveItems(keys);
      if (number == 0) redis::ScriptCache().save(sink);
      left -= keys;
    }
  }

  void writeFile(const wal::BackupHeader& header) {
    progress_.begin("Writing", header.keys);
    require(writeBackupFile(place_, header, [&](SnapshotSink& sink) {
      saveStore(sink, [&](std::uint64_t count) { items_.saveNext(count, sink); });
    }));
  }

  std::string summary(const wal::BackupHeader& header) const {
    const redis::Limits defaults;
    std::string lines = std::format(
        "Saved {} ({}): {}.\nThe data needs {} of --max-memory, {} its default of {}.\n", path_,
        formatBytes(header.fileBytes()), backupSummary(header), formatBytes(totals_.memoryBytes),
        totals_.memoryBytes > defaults.memoryBytes ? "so raise" : "which is within",
        formatBytes(defaults.memoryBytes));
    if (!extras_.users.isUnused()) {
      lines += std::format("The backup has {}, so it needs store version {}.\n",
                           text::counted(extras_.users.all().size(), "user"), header.version);
    }
    if (largestPart_ > defaults.requestBytes) {
      lines += std::format(
          "The largest value has {}. Clients cannot write such values (--max-request).\n",
          formatBytes(largestPart_));
    }
    if (keysLeftOut_ == 0) return lines;
    return lines + "The backup lacks " + text::counted(keysLeftOut_, "key") + ".\n";
  }

  const std::string path_;
  const runtime::BackupPath place_;
  // Every database begins with this header.
  const redis::Keyspace::Frozen head_ = {
      .salt = runtime::randomSeed() | 1, .now = currentMillis(), .revision = 1};
  Progress progress_;
  SortedItems items_;
  SortedItems::Totals totals_ = {};
  redis::Dataset::Frozen extras_ = {};  // has only the users
  std::uint32_t version_ = 1;  // the lowest of the store that has the data (redis/versions.h)
  std::uint64_t largestPart_ = 0;
  std::uint64_t keysLeftOut_ = 0;
  std::uint64_t named_ = 0;
};

struct ImportArguments : Arguments {
  bool omitsUsers = false;
};

int runImport(const ImportArguments& arguments) {
  const auto run = [&] {
    arguments.checkOperands(0, "redis://HOST:PORT FILE");
    std::ignore = std::signal(SIGXFSZ, SIG_IGN);  // the write fails instead
    Remote remote(arguments.operands[0], arguments);
    Import job(arguments.operands[1]);
    job.read(remote, !arguments.omitsUsers);
    return job.save();
  };
  return runTransfer(run, [] { return "No backup was saved."; });
}

}  // namespace

Subcommand importSubcommand() {
  const auto arguments = std::make_shared<ImportArguments>();
  std::vector<Flag> flags = arguments->flags();
  flags.push_back(switchFlag("no-users", arguments->omitsUsers,
                             "Copy none of the source's users and passwords"));
  return {.name = "import",
          .summary = "Copy the data of a running Redis or Valkey into a backup",
          .footer = importFooter,
          .flags = std::move(flags),
          .run = [arguments] { return runImport(*arguments); },
          .operands = &arguments->operands};
}

}  // namespace raft::serve::transfer
