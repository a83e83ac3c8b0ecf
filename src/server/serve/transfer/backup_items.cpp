#include "serve/transfer/backup_items.h"

#include <map>
#include <optional>
#include <utility>

#include "node/state/snapshot_stream.h"
#include "redis/commands/doubles.h"
#include "redis/keyspace/hash_fields.h"
#include "redis/keyspace/snapshot.h"
#include "redis/keyspace/sorted_set.h"
#include "redis/versions.h"
#include "redis/waiting/parking.h"
#include "serve/transfer/failure.h"
#include "serve/transfer/progress.h"

namespace raft::serve::transfer {
namespace {

bool loadExtras(SnapshotSource& source, redis::Dataset& extras) {
  const std::optional<redis::StoreHead> head = redis::loadStoreHead(source);
  return head && (!head->hasExtras || extras.loadExtras(source));
}

// The words are pairs of a score and a member. A member that was added again keeps its score.
void putMembersBack(redis::Elements& set, redis::Args words) {
  for (; words.size() >= 2; words = words.subspan(2)) {
    if (redis::sorted_set::scoreOf(set, words[1])) continue;
    redis::sorted_set::put(set, {redis::parseDouble(words[0]).value_or(0), words[1]}, std::nullopt);
  }
}

// Does what the store does for a parked pop. The item may be null. Returns false if it has another
// type.
bool putBack(redis::ItemPointer& item, redis::Args undo) {
  const auto type = undo[0] == "zadd" ? redis::ValueType::SortedSet : redis::ValueType::List;
  if (item && item->type() != type) return false;
  redis::Elements elements = item ? item->elements() : redis::Elements();
  if (type == redis::ValueType::SortedSet) {
    putMembersBack(elements, undo.subspan(3));
  } else {
    for (const std::string_view word : undo.subspan(2)) {
      elements.insert(undo[0] == "lpush" ? 0 : elements.size(), {{}, word});
    }
  }
  if (elements.empty()) return true;
  const redis::Millis deadline = item ? item->deadline() : redis::never;
  item = redis::Item::make(undo[1], type, std::move(elements));
  redis::Item::setMetadata(item, deadline, 1);
  return true;
}

void removeExpiredFields(redis::ItemPointer& item, redis::Millis now) {
  if (!item->hasFieldDeadlines()) return;
  redis::Elements& hash = redis::Item::editElements(item);
  redis::fields::removeEarliest(hash, redis::fields::countExpired(hash, now));
  redis::Item::noteFieldDeadlines(item);
}

// One pass through the bytes, in the order of redis::Dataset. Each function with a source returns
// false if those are not the bytes of a store.
class BackupPass {
 public:
  BackupPass(BackupItems::Databases databases, redis::Millis now,
             const BackupItems::Visitor& visitor)
      : databases_(databases), now_(now), visitor_(visitor) {}

  bool readStore(SnapshotSource& source) {
    if (!loadExtras(source, extras_) || !sortPops()) return false;
    if (!readDatabase(source, 0) || !redis::ScriptCache().load(source)) return false;
    for (redis::DatabaseIndex number = 1; source.left() > 0; ++number) {
      if (number == redis::databaseCount || !readDatabase(source, number)) return false;
    }
    while (!pops_.empty()) {  // their keys are missing
      const Place place = pops_.begin()->first;
      pass(place, {});
    }
    return true;
  }

  BackupItems::Tally tally = {};

 private:
  using Place = std::pair<redis::DatabaseIndex, std::string_view>;

  // The last pop goes back first, so the elements get their old order.
  bool sortPops() {
    if (!extras_.settings.redelivery) return true;  // their clients may have them
    const redis::ParkedPops& parked = extras_.parked;
    for (std::uint64_t left = parked.size(); left > 0; --left) {
      const auto undo = redis::parking::parseUndo(parked.find(parked.at(left - 1)).value_or(""));
      if (!undo) return false;
      if (databases_[undo->database]) pops_[{undo->database, undo->words[1]}].push_back(*undo);
    }
    return true;
  }

  bool readDatabase(SnapshotSource& source, redis::DatabaseIndex number) {
    redis::Keyspace::Frozen head;
    const std::optional<std::uint64_t> count = redis::loadKeyspaceHead(source, head);
    if (!count) return false;
    for (std::uint64_t i = 0; i < *count; ++i) {
      redis::ItemPointer item = redis::loadItem(source, head.revision);
      if (!item) return false;
      if (!databases_[number] || item->end() < head.now) continue;  // the backup does not count it
      if (item->end() < now_) {
        ++tally.expired;
        continue;
      }
      removeExpiredFields(item, now_);
      const Place place = {number, item->key()};
      pass(place, std::move(item));
    }
    return true;
  }

  void pass(Place place, redis::ItemPointer item) {
    if (const auto found = pops_.extract(place)) {
      for (const redis::parking::Undo& undo : found.mapped()) {
        putBack(item, undo.words)
            ? void(++tally.undonePops)
            : tally.retyped.push_back(describeKey(place.first, undo.words[1]));
      }
    }
    if (item) visitor_(place.first, std::move(item));
  }

  BackupItems::Databases databases_;
  redis::Millis now_;
  const BackupItems::Visitor& visitor_;
  redis::Dataset extras_ = {};
  std::map<Place, std::vector<redis::parking::Undo>> pops_ = {};  // points into the extras
};

}  // namespace

BackupItems::BackupItems(wal::BackupFile file) : file_(std::move(file)) {
  load([&](SnapshotSource& source) {
    redis::Dataset extras;
    redis::Keyspace::Frozen head;
    if (!loadExtras(source, extras) || !redis::loadKeyspaceHead(source, head)) return false;
    time_ = head.now;
    users_ = extras.users;
    return true;
  });
}

BackupItems::Tally BackupItems::visit(Databases databases, redis::Millis now,
                                      const Visitor& visitor) const {
  BackupPass pass(databases, now, visitor);
  load([&](SnapshotSource& source) { return pass.readStore(source); });
  return pass.tally;
}

void BackupItems::load(const std::function<bool(SnapshotSource&)>& read) const {
  const bool isKnown = header().version <= redis::latestVersion.value;
  const auto readVersion = [&](SnapshotSource& source) {
    source.version = header().version;
    return read(source);
  };
  if (isKnown && require(node::loadBlocks(*file_.blocks, readVersion))) return;
  throw Failure(
      "The backup is intact, but this program cannot read its data. Use the release that wrote it.",
      isKnown ? exitFailure : exitBadInput);
}

}  // namespace raft::serve::transfer
