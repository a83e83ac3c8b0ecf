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
  bool syncs = false;  // the machine's class has sync()
  bool hasSynced = false;
  bool isSeeded = false;    // a new store has the first state
  bool tellsOfData = true;  // the class has hasData()
  bool failsNextSync = false;
  bool syncsInCommits = false;  // as at a checkpoint, so a commit may be the sync that fails
  // A sync has failed. All commits but the first are in the page cache alone, and no later sync
  // saves them, until a load writes the store anew.
  bool isOnlyCached = false;
  bool hasFailedSync = false;
  std::uint64_t rewrites = 0;  // loads of what the store has itself saved, and still has
  // For a class without hasData().
  bool failsToSaveEmpty = false;  // save() reads a file that the first commit creates
  std::uint64_t saveStamp = 0;    // unless it is 0, each save has the next one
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
    open_ = file_.commits.back();
  }

  std::string apply(const Context& context, std::string_view command) {
    file_.onCall(StoreCall::Apply);
    open_.isInTransaction = true;
    open_.lastVersion = context.version;
    return Base::apply(context, command);
  }
  void onTimeSet(Duration from, Duration to)
    requires machine::LearnsOfTimeSet<Base>
  {
    open_.isInTransaction = true;
    Base::onTimeSet(from, to);
  }
  bool load(std::string_view bytes, MachineVersion version) {
    ++file_.loads;
    const std::string_view savedMark = bytes.substr(bytes.rfind(' ') + 1);
    if (!open_.mark.empty() && savedMark == open_.mark) ++file_.rewrites;
    if (!static_cast<Store&>(*this).load(bytes, version)) return false;
    isWrittenAnew_ = true;
    if (file_.loadsAtOnce) commit(file_.savesMark ? Mark::fromBytes(savedMark) : Mark());
    open_.isInTransaction = true;
    file_.onCall(StoreCall::Load);
    return true;
  }
  Mark storedMark() const { return Mark::fromBytes(file_.commits.back().mark); }
  bool hasData() const { return open_.firstState != 0 || open_.commands != 0; }
  void commit(const Mark& mark) {
    open_.isInTransaction = false;
    if (std::exchange(isWrittenAnew_, false)) file_.isOnlyCached = false;
    open_.mark = mark.bytes();
    file_.commits.emplace_back(open_).isRotten = false;  // that bit has flipped in memory
    file_.onCall(StoreCall::Commit);
  }

 protected:
  StoreFile& file() const { return file_; }

 private:
  Contents& open_;
  StoreFile& file_;
  bool isWrittenAnew_ = false;
};

template <class Base>
class WithoutHasData : public OnDisk<Base> {
 public:
  using OnDisk<Base>::OnDisk;

  bool hasData() const = delete;
  void save(SnapshotSink& sink) const {
    StoreFile& file = this->file();
    if (file.failsToSaveEmpty && file.commits.back() == Contents())
      throw std::runtime_error("the store has no file yet");
    Contents stamped = this->contents();
    if (file.saveStamp != 0) stamped.stamp = file.saveStamp++;
    stamped.save(sink);
  }
};

// `Base` is one of those two.
template <class Base>
class Syncing : public Base {
 public:
  using Base::Base;

  void commit(const Mark& mark) {
    Base::commit(mark);
    if (this->file().syncsInCommits) failIfDue();
  }
  void sync(const Mark& mark) {
    RAFT_ASSERT(mark == this->storedMark(), "a store is synced at its last commit");
    this->file().onCall(StoreCall::Sync);
    failIfDue();
    if (this->file().isOnlyCached) return;
    std::vector<Contents>& commits = this->file().commits;
    commits.erase(commits.begin(), commits.end() - 1);
    this->file().hasSynced = true;
  }

 private:
  void failIfDue() {
    if (!std::exchange(this->file().failsNextSync, false)) return;
    this->file().isOnlyCached = this->file().hasFailedSync = true;
    throw std::runtime_error("the disk has failed");
  }
};

}  // namespace raft::node::simulator
