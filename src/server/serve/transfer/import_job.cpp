#include "serve/transfer/import_job.h"

#include <algorithm>
#include <format>
#include <utility>

#include "redis/keyspace/snapshot.h"
#include "redis/versions.h"
#include "runtime/callback_sink.h"
#include "runtime/system.h"
#include "serve/admin/folder_text.h"
#include "serve/admin/status_text.h"
#include "serve/admin/unfinished_backup.h"
#include "serve/transfer/cluster_snapshot.h"
#include "serve/transfer/database_reader.h"
#include "serve/transfer/differences.h"
#include "serve/transfer/item_checker.h"
#include "serve/transfer/limits.h"
#include "serve/transfer/user_reader.h"
#include "serve/transfer/value_reader.h"
#include "text/text.h"

namespace raft::serve::transfer {
namespace {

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

// The replies to an import count towards the limit of Redis, so they could push keys out.
void refuseServerThatEvicts(const RemoteInfo& info, const std::string& address) {
  if (!evictsKeys(info) || info.isOfRaftlab()) return;
  throw Failure(address +
                    " evicts keys when its memory is full, and the replies to an import take "
                    "memory. First run `CONFIG SET maxmemory-policy noeviction` there.",
                exitBadInput);
}

// If the clocks differ, the backup gets the later time. A restore lets the keys of a backup from
// the future keep their TTLs, so none expires early, whichever clock is wrong.
redis::Keyspace::Frozen headAt(const ServerClock& clock) {
  return {.salt = runtime::randomSeed() | 1,
          .now = std::max(clock.start(), clock.localStart()),
          .revision = 1};
}

}  // namespace

ImportJob::ImportJob(Remote& remote, const runtime::BackupPath& place, Options options,
                     const Clocks& clocks, Progress& progress)
    : remote_(remote),
      place_(place),
      options_(std::move(options)),
      progress_(progress),
      clock_(remote, clocks),
      head_(headAt(clock_)),
      items_(*place.folder, head_.salt, progress) {}

Outcome ImportJob::run() {
  const SourceState before = SourceState::of(remote_);
  readSettings(before);
  refuseServerThatEvicts(before.info, remote_.address());
  progress_.note(std::format("Reading {} from {}.", text::counted(before.info.keys(), "key"),
                             remote_.address()));
  const std::optional<BackupItems> snapshot =
      before.info.isOfRaftlab() ? fetchSnapshot(remote_, *place_.folder, progress_) : std::nullopt;
  snapshot ? readSnapshot(*snapshot) : readKeys(before.info);
  totals_ = items_.sort();
  if (!snapshot) requireStillSource(before);
  if (!snapshot && before.info.isOfRaftlab()) noteHiddenKeys(before.info);
  const std::string gaps = describeGaps();
  if (!gaps.empty() && options_.replacesBackup) {
    throw Failure(
        std::format("The copy lacks {}, so it does not replace {}. To save it as it is, "
                    "name a new file.",
                    gaps, options_.path));
  }
  const wal::BackupHeader header = save();
  const std::string lines = std::format("Saved {} ({}): {}.\n", options_.path,
                                        formatBytes(header.fileBytes()), backupSummary(header)) +
                            describeNeeds();
  if (gaps.empty()) return {lines, exitSuccess};
  return {lines + "The backup lacks " + gaps + ".\n", exitIncomplete};
}

void ImportJob::readSettings(const SourceState& source) {
  const SourceUsers users = readUsers(remote_, options_.copiesUsers, progress_);
  extras_.users = users.copied;
  usersLeftOut_ = users.leftOut;
  extras_.settings.keyspaceEvents = readKeyspaceEvents(remote_, progress_);
  // Data with a lower revision counts as a new cluster's, which gets redelivery.
  if (source.info.isOfRaftlab() && remote_.setting("redelivery") == "no")
    head_.revision = redis::firstSharedRevision;
  noteDifferences(remote_, source.info, source.stats, progress_);
  if (extras_.hasExtras()) version_ = 2;
  if (!extras_.users.isUnused()) version_ = versionFor(extras_.users).value;
}

void ImportJob::readSnapshot(const BackupItems& snapshot) {
  progress_.begin("Reading", snapshot.header().keys);
  const BackupItems::Tally tally =
      snapshot.visit(BackupItems::Databases().set(), snapshot.time(),
                     [&](redis::DatabaseIndex number, redis::ItemPointer item) {
                       add(number, std::move(item));
                       progress_.advance(1);
                     });
  for (const std::string& key : tally.retyped) {
    progress_.note("A blocking pop is not undone: the " + key + " has another type.");
  }
}

void ImportJob::readKeys(const RemoteInfo& info) {
  progress_.begin("Reading", info.keys());
  for (const auto& [number, database] : info.databases) {
    if (number < redis::databaseCount) {
      readOne(static_cast<redis::DatabaseIndex>(number), database);
    } else {
      leaveOut(std::format("database {}, with {}", number, text::counted(database.keys, "key")),
               std::format("Raftlab has databases 0 to {}", redis::databaseCount - 1),
               database.keys);
    }
  }
}

void ImportJob::readOne(redis::DatabaseIndex number, const RemoteInfo::Database& database) {
  const auto take = [&](redis::ItemPointer item) {
    checkSize(largestPartOf(*item));
    add(number, std::move(item));
  };
  const auto leaveKeyOut = [&](std::string_view key, std::string_view reason) {
    leaveOut(describeKey(number, key), reason, 1);
  };
  remote_.select(number);
  readDatabase(remote_, clock_, database, progress_, {take, leaveKeyOut});
}

void ImportJob::add(redis::DatabaseIndex number, redis::ItemPointer item) {
  if (item->deadline() != redis::never || item->hasFieldDeadlines()) clock_.requireKnown();
  redis::Item::setMetadata(item, item->deadline(), head_.revision);
  moveTimes(item, clock_.start(), head_.now);
  largestPart_ = std::max(largestPart_, largestPartOf(*item));
  if (number != 0 || item->type() != redis::ValueType::String) version_ = std::max(version_, 2U);
  if (item->hasFieldDeadlines()) version_ = std::max(version_, redis::firstVersionOfRedis74.value);
  items_.add(number, *item);
}

void ImportJob::leaveOut(const std::string& what, std::string_view reason, std::uint64_t keys) {
  keysLeftOut_ += keys;
  if (++named_ <= maxNamedKeys) progress_.note(std::format("Skipped: {}: {}.", what, reason));
  if (named_ == maxNamedKeys + 1) progress_.note("Further skipped keys are only counted.");
}

// The SCAN of Raftlab lists only the user's keys. Its log has stood still, so none has expired.
void ImportJob::noteHiddenKeys(const RemoteInfo& info) {
  const std::uint64_t hidden = info.keys() - std::min(info.keys(), totals_.keys + keysLeftOut_);
  if (hidden == 0) return;
  leaveOut(text::counted(hidden, "key"), "the user's key patterns hide them", hidden);
}

// A trial beside the application fails here, and still tells what the data needs.
void ImportJob::requireStillSource(const SourceState& before) {
  try {
    if (requireStill(remote_, before, progress_) == Stillness::Certain) return;
    checkCopy();
    requireStill(remote_, before, progress_);
  } catch (const Failure&) {
    std::string needs = describeNeeds();
    needs.pop_back();
    if (!isStopRequested()) progress_.note(needs);
    throw;
  }
}

void ImportJob::checkCopy() {
  progress_.begin("Checking", totals_.keys);
  Pipeline pipeline(remote_, {}, {}, progress_);
  ItemChecker checker(
      remote_, pipeline, clock_,
      "A client has deleted it during the import. Stop all writers, and try again.");
  items_.visit([&](redis::DatabaseIndex number, redis::ItemPointer item) {
    moveTimes(item, head_.now, clock_.start());
    checker.check(number, std::move(item));
  });
  checker.finish();
}

wal::BackupHeader ImportJob::save() {
  wal::BackupHeader header = {.milliseconds = static_cast<std::uint64_t>(clock_.localStart()),
                              .keys = totals_.keys,
                              .blockBytes = backupBlockBytes,
                              .size = totals_.savedBytes,
                              .version = version_};
  runtime::CallbackSink counter([&](std::string_view bytes) { header.size += bytes.size(); });
  saveStore(counter, [](std::uint64_t) {});
  progress_.begin("Writing", header.keys);
  require(writeBackupFile(place_, header, [&](SnapshotSink& sink) {
    saveStore(sink, [&](std::uint64_t count) { items_.saveNext(count, sink); });
  }));
  progress_.erase();
  return header;
}

// Writes what redis::Store::save() would. `saveItems` writes the next so many items.
void ImportJob::saveStore(SnapshotSink& sink,
                          const std::function<void(std::uint64_t)>& saveItems) const {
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

std::string ImportJob::describeNeeds() const {
  const redis::Limits defaults;
  std::string lines =
      std::format("The data needs {} of --max-memory, {} its default of {}.\n",
                  formatBytes(totals_.memoryBytes),
                  totals_.memoryBytes > defaults.memoryBytes ? "so raise" : "which is within",
                  formatBytes(defaults.memoryBytes));
  if (!extras_.users.all().empty()) {
    lines += std::format("The backup has {}, so it needs store version {}.\n",
                         text::counted(extras_.users.all().size(), "user"), version_);
  }
  if (extras_.users.ofDefault.isOff) {
    lines +=
        "The source restricts clients without a login, so the backup has the user 'default' off. "
        "To switch it on, start the members with --password-file and --admin-password-file, and "
        "run `ACL SETUSER default on` as the admin. It may then run everything, even FLUSHALL.\n";
  }
  if (largestPart_ <= defaults.requestBytes) return lines;
  return lines +
         std::format(
             "The largest value has {}. Clients cannot write such values (--max-request).\n",
             formatBytes(largestPart_));
}

std::string ImportJob::describeGaps() const {
  Words gaps;
  if (keysLeftOut_ > 0) gaps.push_back(text::counted(keysLeftOut_, "key"));
  if (!usersLeftOut_.empty()) gaps.push_back(usersLeftOut_);
  return gaps.empty() ? "" : text::andList(gaps);
}

}  // namespace raft::serve::transfer
