#include "serve/transfer/export_job.h"

#include <algorithm>
#include <cstdlib>
#include <format>

#include "redis/commands/command.h"
#include "runtime/system.h"
#include "serve/transfer/differences.h"
#include "serve/transfer/item_checker.h"
#include "serve/transfer/user_writer.h"
#include "text/text.h"

namespace raft::serve::transfer {
namespace {

constexpr const char* adviceOnDifference =
    "The target has evicted it, or another client has written there. Raise its maxmemory, keep "
    "clients off these databases, and try again.";

// It is short, since it stands in for names that are too long. A suffix makes a second one.
std::string drawScratchKey() { return std::format("~{:08x}", runtime::randomSeed() >> 32); }
std::string stagingKeyOf(const std::string& scratchKey) { return scratchKey + "+"; }

// As in a restore, the time since the backup counts, and a backup from the future loses none. If
// the clocks differ, the earlier one counts: a key does not expire on the word of one of them.
redis::Millis presentOf(const BackupItems& backup, const ServerClock& clock) {
  return std::max(backup.time(), std::min(clock.start(), clock.localStart()));
}

}  // namespace

// At a member of ours, INFO is current after the question for the time.
ExportJob::ExportJob(const BackupItems& backup, const DatabaseChoice& choice, Remote& remote,
                     const Clocks& clocks, Progress& progress)
    : backup_(backup),
      choice_(choice),
      remote_(remote),
      progress_(progress),
      clock_(remote, clocks),
      info_(remote.info()),
      limits_(CommandLimits::of(remote, info_)),
      scratchKey_(drawScratchKey()),
      pipeline_(remote, limits_, stagingKeyOf(scratchKey_), progress),
      room_(remote, info_.isOfRaftlab()),
      present_(presentOf(backup, clock_)) {}

Outcome ExportJob::run() {
  requireEmptyTarget();
  requireLogin();
  plan();
  try {
    write();
    check();
  } catch (const ChangedKey&) {
    remote_.settle();
    hasForeignWrites_ = remote_.info().count("evicted_keys") == info_.count("evicted_keys");
    throw;
  }
  const std::uint64_t refused =
      choice_.empty() ? writeUsers(remote_, backup_.users(), createdUsers_, progress_) : 0;
  progress_.erase();
  if (refused == 0) return {summary(), exitSuccess};
  return {summary() + "The target lacks " + text::counted(refused, "user") + ".\n", exitIncomplete};
}

BackupItems::Tally ExportJob::visit(const BackupItems::Visitor& visitor) const {
  BackupItems::Databases databases;
  for (const auto& [from, to] : choice_) databases.set(from);
  if (choice_.empty()) databases.set();
  return backup_.visit(databases, present_, [&](auto number, redis::ItemPointer item) {
    moveTimes(item, present_, clock_.start());
    visitor(choice_.empty() ? number : choice_.at(number), std::move(item));
    progress_.advance(1);
  });
}

ItemWriter::Options ExportJob::writerOptions() const {
  return {limits_, !info_.field("redis_version").starts_with("6."), scratchKey_};
}

// Unlike INFO, it is linearizable at a member of ours.
std::uint64_t ExportJob::countKeys(redis::DatabaseIndex database) {
  remote_.select(database);
  return static_cast<std::uint64_t>(integerIn(remote_.call({"DBSIZE"})));
}

// Before the first write

void ExportJob::requireEmptyTarget() {
  if (choice_.empty() && info_.keys() > 0) {
    throw Failure(std::format("{} has {}, so nothing was written. Name an empty server, or empty "
                              "databases with --databases.",
                              remote_.address(), text::counted(info_.keys(), "key")),
                  exitBadInput);
  }
  // Nobody can tell what a command will take in Redis, and it evicts before it reports.
  if (!info_.isOfRaftlab() && evictsKeys(info_) && info_.keys() > 0) {
    throw Failure(remote_.address() +
                      " could evict other keys for the copy. Run `CONFIG SET maxmemory-policy "
                      "noeviction` there for the time of the export.",
                  exitBadInput);
  }
  for (const auto& [from, to] : choice_) {
    const std::uint64_t keys = countKeys(to);
    if (keys == 0) continue;
    throw Failure(std::format("Database {} of {} has {}, so nothing was written. Name an empty "
                              "one, as in --databases {}:NUMBER.",
                              to, remote_.address(), text::counted(keys, "key"), from),
                  exitBadInput);
  }
}

// With --databases, the data goes among other data, and under the rules for that.
void ExportJob::requireLogin() const {
  if (!choice_.empty() || !backup_.users().ofDefault.isOff || remote_.needsLogin()) return;
  throw Failure(std::format("The backup has the user 'default' off, but {} lets every client in, "
                            "so nothing was written. Give it a password first.",
                            remote_.address()),
                exitBadInput);
}

void ExportJob::plan() {
  progress_.begin("Planning", backup_.header().keys);
  tally_ = visit([&](redis::DatabaseIndex database, const redis::ItemPointer& item) {
    ++keys_;
    ++planned_[database];
    hasDeadlines_ |= item->deadline() != redis::never || item->hasFieldDeadlines();
    hasFieldDeadlines_ |= item->hasFieldDeadlines();
    room_.plan(*item);
    planCommands(database, *item);
  });
  requireLiveKeys();
  if (hasDeadlines_) clock_.requireKnown();
  for (const auto& [database, keys] : planned_) remote_.select(database);
  if (hasFieldDeadlines_ && !remote_.knows({"HPEXPIRETIME", scratchKey_, "FIELDS", "1", ""})) {
    throw Failure("The backup has TTLs of hash fields, which " + remote_.address() +
                  " lacks. They need Redis 7.4, or store version 6.");
  }
  room_.measure(stagedBytes_);
  noteClocks();
}

void ExportJob::planCommands(redis::DatabaseIndex database, const redis::Item& item) {
  const auto refuse = [&](std::uint64_t bytes) {
    throw Failure(std::format("The {} needs {} bytes at once, and {} takes {}. Raise its {}.",
                              describeKey(database, item.key()), bytes, remote_.address(),
                              std::min(limits_.wordBytes, limits_.commandBytes), limits_.setting));
  };
  if (item.value().size() > limits_.wordBytes) refuse(item.value().size());
  ItemWriter trial(writerOptions(), [&](const Words& command) {
    if (limits_.admit(command)) return;
    if (!pipeline_.canCarry(command)) refuse(bytesOfWords(command));
    stagedBytes_ = std::max(stagedBytes_, bytesOfWords(command));
  });
  if (trial.isNearLimit(item)) trial.write(item);
}

// The operator may be about to swap one in.
void ExportJob::requireLiveKeys() {
  if (!choice_.empty() && keys_ == 0) {
    throw Failure(
        "The backup has no live keys in these databases. Check their numbers, and its time.");
  }
  for (const auto& [from, to] : choice_) {
    if (!planned_.contains(to))
      progress_.note(std::format("The backup has no live keys in database {}.", from));
  }
  for (const std::string& key : tally_.retyped) {
    progress_.note("A blocking pop is not undone: the " + key + " has another type.");
  }
}

void ExportJob::noteClocks() {
  const redis::Millis lead = clock_.start() - clock_.localStart();
  if (lead == 0 || !hasDeadlines_) return;
  progress_.note(std::format("The time of {} is {} s {} this machine's. TTLs count by the earlier.",
                             remote_.address(), std::abs(lead) / 1000,
                             lead > 0 ? "ahead of" : "behind"));
}

// Writing and checking

void ExportJob::write() {
  progress_.begin("Writing", keys_);
  redis::ItemPointer current;
  const std::function<void()> flush = [&] { pipeline_.flush(); };
  ItemWriter writer(writerOptions(), [&](const Words& command) {
    room_.spend(command, flush);
    pipeline_.send(command, [this, verb = command[0], item = current](const RespReply& reply) {
      // A hash whose fields all expire is gone before its RENAME. The check judges that.
      if (!reply.isError() || reply.text == redis::noSuchKey) return;
      const std::string key = describeKey(remote_.database(), item->key());
      if (reply.errorCode() == "WRONGTYPE")
        throw ChangedKey("The " + key + " has got another type.");
      remote_.refuses(verb + " for the " + key, reply);
    });
  });
  visit([&](redis::DatabaseIndex database, redis::ItemPointer item) {
    pipeline_.select(database);
    current = std::move(item);
    ++begunKeys_;
    begunDatabases_.insert(database);
    room_.begin(*current);
    writer.write(*current);
  });
  pipeline_.flush();
  room_.measure();
}

void ExportJob::check() {
  progress_.begin("Checking", keys_);
  const RemoteInfo before = remote_.info();
  // Redis counts the replies towards its limit.
  if (!info_.isOfRaftlab()) {
    pipeline_.budgetBytes = std::min(pipeline_.budgetBytes, room_.freeBytes() / 8);
  }
  ItemChecker checker(remote_, pipeline_, clock_, adviceOnDifference);
  visit([&](auto database, redis::ItemPointer item) { checker.check(database, std::move(item)); });
  checker.finish();
  checkCounts(before);
}

// The target may have evicted a key after its check. A key that expires during the count could hide
// that, and so could any expired one in Redis, which counts it until it frees it. So after an
// eviction, those must be there, too.
void ExportJob::checkCounts(const RemoteInfo& beforeCheck) {
  const redis::Millis begin = hasDeadlines_ && info_.isOfRaftlab() ? clock_.now() : 0;
  Counts found;
  for (const auto& [database, keys] : planned_) found[database] = countKeys(database);
  const redis::Millis end = hasDeadlines_ ? clock_.now() : 0;
  if (found == planned_) return;
  const bool hasEvicted = remote_.info().count("evicted_keys") != beforeCheck.count("evicted_keys");
  const redis::Millis liveFrom = hasEvicted ? begin : end + 1;
  Counts live;
  progress_.begin("Counting", keys_);
  visit([&](auto number, const auto& item) { live[number] += item->end() >= liveFrom ? 1U : 0U; });
  for (const auto& [database, keys] : planned_) {
    if (found[database] >= live[database] && found[database] <= keys) continue;
    throw Failure(std::format(
        "Database {} of {} has {}, and should have {}. The target has evicted keys, or another "
        "client has written there. Raise its maxmemory, keep clients off it, and try again.",
        database, remote_.address(), text::counted(found[database], "key"), live[database]));
  }
}

std::string ExportJob::summary() const {
  const std::string users =
      createdUsers_.empty() ? "" : " and " + text::counted(createdUsers_.size(), "user");
  std::string lines =
      std::format("Wrote {}{} to {}.\n", text::counted(keys_, "key"), users, remote_.address());
  if (tally_.expired > 0) {
    lines +=
        text::counted(tally_.expired, "more has", "more have") + " expired since the backup.\n";
  }
  if (tally_.undonePops == 0) return lines;
  return lines + "Undid " + text::counted(tally_.undonePops, "blocking pop") +
         " whose reply may not have arrived.\n";
}

// After a failure

// A command of a broken connection may take effect late, so a further round follows while keys
// remain.
std::string ExportJob::undo() {
  if (begunKeys_ == 0 && createdUsers_.empty()) return "Nothing was written.";
  if (hasForeignWrites_)
    return describeLeftovers("Another client has written under the same names: save its data.");
  progress_.ignoreStop();
  if (isStopRequested()) progress_.note("Removing what was written. A second signal leaves it.");
  std::string problem;
  for (int round = 0; round < maxUndoRounds; ++round) {
    try {
      remote_.settle();
    } catch (const Failure& failure) {
      problem = failure.what();
      break;
    }
    try {
      const std::uint64_t left = removeWritten();
      if (left == 0) return "The export has removed all that it wrote.";
      if (round + 1 < maxUndoRounds) continue;
      return std::format("The export has removed what it wrote. Other clients have added {} there.",
                         text::counted(left, "key"));
    } catch (const Failure& failure) {
      problem = failure.what();
    }
  }
  return describeLeftovers(problem);
}

// It names each key, so keys with other names stay. Returns how many the databases have then.
std::uint64_t ExportJob::removeWritten() {
  for (const std::string& name : createdUsers_) remote_.call({"ACL", "DELUSER", name});
  if (countLeftovers() == 0) return 0;  // a target that has refused all writes refuses DEL, too
  progress_.begin("Removing", keys_);
  Pipeline pipeline(remote_, limits_, stagingKeyOf(scratchKey_), progress_);
  const auto remove = [&](redis::DatabaseIndex database, std::string_view key) {
    pipeline.select(database);
    pipeline.send({"DEL", std::string(key)}, [this](const RespReply& reply) {
      if (reply.isError()) remote_.refuses("DEL", reply);
    });
  };
  std::uint64_t seen = 0;
  visit([&](redis::DatabaseIndex database, const redis::ItemPointer& item) {
    if (++seen <= begunKeys_) remove(database, item->key());
  });
  pipeline.flush();
  for (const redis::DatabaseIndex database : begunDatabases_) {
    if (countKeys(database) == 0) continue;
    for (const std::string& key : {scratchKey_, stagingKeyOf(scratchKey_)}) remove(database, key);
    pipeline.flush();
  }
  return countLeftovers();
}

std::uint64_t ExportJob::countLeftovers() {
  std::uint64_t keys = 0;
  for (const redis::DatabaseIndex database : begunDatabases_) keys += countKeys(database);
  return keys;
}

std::string ExportJob::describeLeftovers(const std::string& problem) const {
  Words numbers;
  for (const redis::DatabaseIndex each : begunDatabases_) numbers.push_back(std::to_string(each));
  return std::format(
      "The export cannot remove what it wrote. {} The target may have a part of the data: run "
      "FLUSHDB in database{} {}{} before you try again.",
      problem, numbers.size() == 1 ? "" : "s", text::andList(numbers),
      createdUsers_.empty() ? "" : ", and check ACL USERS,");
}

}  // namespace raft::serve::transfer
