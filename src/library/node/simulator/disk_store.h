// The simulator's stores, with their state on a disk that syncs only when it is told to.
#pragma once
#include <cstdint>
#include <functional>
#include <stdexcept>
#include <utility>
#include <vector>

#include "machine/machine.h"
#include "node/simulator/store.h"

namespace raft::node::simulator {

enum class StoreCall : std::uint8_t { Apply, Commit, Load, Sync };

struct StoreFile {
  std::vector<Contents> commits = {Contents()};  // a crash may drop all but the first
  // Whether load() replaces the file, with the mark of whoever has saved it, before a commit.
  bool loadsAtOnce = false;
  bool savesMark = true;  // if not, such a load leaves data without a mark
  std::uint64_t loads = 0;
  bool hasSynced = false;
  bool failsNextSync = false;
  bool syncsInCommits = false;  // as at a checkpoint, so a commit may be the sync that fails
  // A sync has failed. All commits but the first are in the page cache alone, and no later sync
  // saves them, until a load writes the store anew.
  bool isOnlyCached = false;
  bool hasFailedSync = false;
  std::uint64_t rewrites = 0;  // loads of what the store has itself saved, and still has
  std::function<void(StoreCall)> onCall = [](StoreCall) {};

  void dropCache() {
    if (std::exchange(isOnlyCached, false)) commits.resize(1);
  }
};

template <class Base>
class OnDisk : public Base {
 public:
  OnDisk(MachineVersion known, Contents& contents, const Store::ApplyObserver& observer,
         StoreFile& file)
      : Base(known, contents, observer), open_(contents), file_(file) {
    const SaveStyle style = open_.style;
    open_ = file_.commits.back();
    open_.style = style;
    this->isOnDisk_ = true;
  }

  std::string apply(const Context& context, std::string_view command) {
    file_.onCall(StoreCall::Apply);
    open_.isInTransaction = true;
    open_.lastVersion = context.version;
    return Base::apply(context, command);
  }
  bool load(SnapshotSource& source) {
    const std::string all = readAll(source);
    const std::string_view bytes = all;
    ++file_.loads;
    const std::string_view savedMark = bytes.substr(bytes.rfind(' ') + 1);
    if (!open_.mark.empty() && savedMark == open_.mark) ++file_.rewrites;
    if (!BasicStore::load(bytes, source.version)) return false;
    isWrittenAnew_ = true;
    if (file_.loadsAtOnce) write(file_.savesMark ? Mark::fromBytes(savedMark) : Mark());
    open_.isInTransaction = true;
    file_.onCall(StoreCall::Load);
    return true;
  }
  Mark storedMark() const { return Mark::fromBytes(file_.commits.back().mark); }
  bool hasData() const { return open_.firstState != 0 || open_.commands != 0; }
  void commit(const Mark& mark) {
    write(mark);
    if (file_.syncsInCommits) failIfDue();
  }
  void sync(const Mark& mark) {
    RAFT_ASSERT(mark == storedMark(), "a store is synced at its last commit");
    file_.onCall(StoreCall::Sync);
    failIfDue();
    if (file_.isOnlyCached) return;
    file_.commits.erase(file_.commits.begin(), file_.commits.end() - 1);
    file_.hasSynced = true;
  }

 private:
  void write(const Mark& mark) {
    open_.isInTransaction = false;
    if (std::exchange(isWrittenAnew_, false)) file_.isOnlyCached = false;
    open_.mark = mark.bytes();
    file_.commits.emplace_back(open_).isRotten = false;  // that bit has flipped in memory
    file_.onCall(StoreCall::Commit);
  }
  void failIfDue() {
    if (!std::exchange(file_.failsNextSync, false)) return;
    file_.isOnlyCached = file_.hasFailedSync = true;
    throw std::runtime_error("the disk has failed");
  }

  Contents& open_;
  StoreFile& file_;
  bool isWrittenAnew_ = false;
};

}  // namespace raft::node::simulator
