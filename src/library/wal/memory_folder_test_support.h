// A folder in memory whose power can be cut, and whose disk can fail or be full.
#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "raft/random.h"
#include "wal/folder.h"

namespace raft::wal {

// One seed gives one behaviour. One thread at a time uses it, and it must outlive its open files.
// To restart a process without a power cut, just use the folder again: nothing becomes durable.
class MemoryFolder final : public Folder {
 public:
  explicit MemoryFolder(Random random = {}, std::string path = "data");
  MemoryFolder(const MemoryFolder&) = delete;
  MemoryFolder& operator=(const MemoryFolder&) = delete;

  Result<std::vector<std::string>> list() override;
  Result<std::unique_ptr<File>> openToRead(const std::string& name) override;
  Result<std::unique_ptr<File>> create(const std::string& name) override;
  Result<> rename(const std::string& from, const std::string& to) override;
  Result<> remove(const std::string& name) override;
  Result<> sync() override;
  std::string pathOf(const std::string& name) const override;
  Result<std::uint64_t> resizeReserve(const SizeFor& sizeFor) override;
  Result<std::unique_ptr<File>> openUncached(const std::string& name) override;

  // A power cut, and the return of the power. Keeps, loses or tears each unsynced write, and keeps
  // or undoes each unsynced change of a name. Files that were open fail from now on.
  void crash();
  // All operations after the next `count` fail without effect, until crash().
  void cutPowerAfter(std::uint64_t count) { operationsLeft_ = count; }
  bool isPowerCut() const { return operationsLeft_ == 0; }

  // The write after the next `skipped` fails. Some of its first sectors may be written.
  void failNextWrite(std::uint64_t skipped = 0) { writesUntilFailure_ = skipped; }
  // The sync after the next `skipped` fails. A file's unsynced writes are then kept, lost or torn
  // for good: they read as written until a crash, and no later sync saves them. A folder's changes
  // stay unsynced.
  void failNextSync(std::uint64_t skipped = 0) { syncsUntilFailure_ = skipped; }
  // The read after the next `skipped` fails, as with EIO.
  void failNextRead(std::uint64_t skipped = 0) { readsUntilFailure_ = skipped; }
  // The same for an open or a listing, which count as reads.
  void failNextLookup(std::uint64_t skipped = 0) { lookupsUntilFailure_ = skipped; }
  // The same for a creation, a renaming or a removal, which then has no effect.
  void failNextNameChange(std::uint64_t skipped = 0) { nameChangesUntilFailure_ = skipped; }
  // The removal of that file fails, until another name is given.
  void keepFile(std::string name) { keptFile_ = std::move(name); }
  // From now on, only the cache can read that file: openUncached() fails.
  void makeUnreadable(const std::string& name) { names_.at(name)->isUnreadable = true; }
  // Takes back the failures that have not yet happened.
  void cancelFailures() {
    writesUntilFailure_ = readsUntilFailure_ = syncsUntilFailure_ = std::nullopt;
    lookupsUntilFailure_ = nameChangesUntilFailure_ = std::nullopt;
  }
  // The messages of the failures that have happened. Syncs and removals count as writes.
  const std::set<std::string>& failedWrites() const { return failedWrites_; }
  const std::set<std::string>& failedReads() const { return failedReads_; }
  void forgetFailures() { failedWrites_ = failedReads_ = {}; }

  // The unit in which a write tears, at least 1. At first 16.
  void setSectorBytes(std::uint64_t bytes) { sectorBytes_ = bytes; }
  // A write fails at the byte that would take usedBytes() beyond this. At first UINT64_MAX.
  // create() fails while it has `files` already.
  void setCapacity(std::uint64_t bytes, std::uint64_t files = UINT64_MAX) {
    capacity_ = bytes;
    maxFiles_ = files;
  }
  std::uint64_t freeInodes() const {
    return maxFiles_ > names_.size() ? maxFiles_ - names_.size() : 0;
  }
  std::uint64_t capacity() const { return capacity_; }
  // Whether File::allocate() works. At first it does.
  void setCanAllocate(bool can) { canAllocate_ = can; }
  // How many zeros it has added.
  std::uint64_t allocatedBytes() const { return allocatedBytes_; }
  // The total size of the files that have a name.
  std::uint64_t usedBytes() const;
  // How many syncs of files and of the folder have succeeded.
  std::uint64_t syncs() const { return syncs_; }
  std::uint64_t syncedBytes() const { return syncedBytes_; }

  // Each name with its bytes, as they read now. This and the rest are no operations.
  std::map<std::string, std::string> files() const;
  // As cp does.
  void putUnsynced(const std::string& name, const std::string& bytes);
  // These change the disk behind the program's back, durably.
  void put(const std::string& name, std::string bytes);
  void erase(const std::string& name);
  // Requires that the file has that bit.
  void flipBit(const std::string& name, std::uint64_t bit);
  // The names of the files in which flipBit() has left a bit wrong. A segment that is replaced by a
  // copy of itself stays among them.
  std::vector<std::string> flippedFiles() const;
  // Those bits of one file. None if it does not exist.
  std::set<std::uint64_t> flippedBitsOf(const std::string& name) const {
    return names_.contains(name) ? names_.at(name)->flippedBits : std::set<std::uint64_t>();
  }
  // Whether a failure or a power cut has struck a write to this file. Requires that it exists.
  bool isTorn(const std::string& name) const { return names_.at(name)->isTorn; }
  // Flips those bits back. Requires that no write has covered them.
  void undoFlips();
  // Gives `other` the files that a power cut leaves at worst, but without flipped bits.
  void copySyncedTo(MemoryFolder& other) const;

 private:
  class OpenFile;
  struct UnsyncedWrite {
    std::uint64_t offset;
    std::string bytes;
  };
  struct Inode {
    std::string cached = {};
    std::string durable = {};
    std::vector<UnsyncedWrite> unsynced = {};
    bool isUnreadable = false;
    bool isTorn = false;
    std::set<std::uint64_t> flippedBits = {};
    void flip(std::uint64_t bit);
    void noteFlipsCopiedFrom(const Inode& original);
  };
  using Names = std::map<std::string, std::shared_ptr<Inode>>;
  // A creation has no `from`, and a removal no `to`.
  struct NameChange {
    std::string from;
    std::string to;
    std::shared_ptr<Inode> inode;
    void applyTo(Names& names) const;
  };

  bool spendOperation();
  std::unexpected<Error> failure(const std::string& name, const std::string& cause) const;
  std::unexpected<Error> failedWrite(const std::string& name, const std::string& cause);
  std::unexpected<Error> failedRead(const std::string& name, const std::string& cause);
  void change(NameChange change);
  void forgetChangesOf(const std::string& name);
  void tearUnsynced(Inode& inode);

  Random random_;
  std::string path_;
  std::string keptFile_;
  Names names_;
  Names durableNames_;
  std::vector<NameChange> unsyncedNames_;
  std::uint64_t sectorBytes_ = 16;
  std::uint64_t capacity_ = UINT64_MAX;
  std::uint64_t maxFiles_ = UINT64_MAX;
  bool canAllocate_ = true;
  std::uint64_t allocatedBytes_ = 0;
  std::uint64_t crashes_ = 0;
  std::uint64_t syncs_ = 0;
  std::uint64_t syncedBytes_ = 0;
  std::optional<std::uint64_t> operationsLeft_;
  std::optional<std::uint64_t> writesUntilFailure_;
  std::optional<std::uint64_t> syncsUntilFailure_;
  std::optional<std::uint64_t> readsUntilFailure_;
  std::optional<std::uint64_t> lookupsUntilFailure_;
  std::optional<std::uint64_t> nameChangesUntilFailure_;
  std::set<std::string> failedWrites_;
  std::set<std::string> failedReads_;
};

}  // namespace raft::wal
