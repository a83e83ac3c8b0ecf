#include "wal/memory_folder_test_support.h"

#include <algorithm>
#include <utility>

#include "raft/assert.h"
#include "wal/format.h"

namespace raft::wal {

namespace {

constexpr const char* noPower = "the power is cut";
constexpr const char* noSuchFile = "there is no such file";

void extend(std::string& file, std::uint64_t size) {
  if (file.size() < size) file.resize(size);
}

void overwrite(std::string& file, std::uint64_t offset, std::string_view bytes) {
  extend(file, offset + bytes.size());
  bytes.copy(file.data() + offset, bytes.size());
}

void flipIfPresent(std::string& file, std::uint64_t bit) {
  if (bit / 8 < file.size()) file[bit / 8] = static_cast<char>(file[bit / 8] ^ (1 << bit % 8));
}

// Counts down. True once, at 0.
bool isDue(std::optional<std::uint64_t>& countdown) {
  if (!countdown || (*countdown)-- > 0) return false;
  countdown.reset();
  return true;
}

}  // namespace

class MemoryFolder::OpenFile final : public File {
 public:
  OpenFile(MemoryFolder& folder, std::string name, std::shared_ptr<Inode> inode)
      : folder_(folder),
        name_(std::move(name)),
        inode_(std::move(inode)),
        crashes_(folder.crashes_) {}

  Result<> write(std::uint64_t offset, std::string_view bytes) override {
    if (!spendOperation()) return folder_.failure(name_, noPower);
    const char* cause = nullptr;
    std::uint64_t end = offset + bytes.size();
    if (isDue(folder_.writesUntilFailure_)) {
      cause = "the write has failed";
      end = offset + folder_.random_.below(bytes.size() + 1);
      end -= end % folder_.sectorBytes_;
    }
    const std::uint64_t size = inode_->cached.size();
    const std::uint64_t room = folder_.capacity_ - std::min(folder_.capacity_, folder_.usedBytes());
    const bool isFull = end > size && end - size > room;
    if (isFull) {
      cause = "the disk is full";
      end = size + room;
    }
    if (end > offset) {
      bytes = bytes.substr(0, end - offset);
      overwrite(inode_->cached, offset, bytes);
      inode_->unsynced.push_back({offset, std::string(bytes)});
    }
    if (cause == nullptr) return {};
    inode_->isTorn = true;
    std::unexpected<Error> failure = folder_.failedWrite(name_, cause);
    if (isFull) failure.error().code = Error::Code::DiskFull;
    return failure;
  }

  // Leaves an injected failure for the next write, since the caller of this function reports none.
  bool allocate(std::uint64_t from, std::uint64_t to) override {
    if (!folder_.canAllocate_ || folder_.writesUntilFailure_ == 0U) return false;
    const bool isDone = write(from, std::string(to - from, '\0')).has_value();
    folder_.allocatedBytes_ += isDone ? to - from : 0;
    return isDone;
  }

  Result<std::string> read(std::uint64_t offset, std::uint64_t size) override {
    if (!spendOperation()) return folder_.failure(name_, noPower);
    if (isDue(folder_.readsUntilFailure_)) {
      std::unexpected<Error> failure = folder_.failedRead(name_, "the read has failed");
      failure.error().code = Error::Code::Unreadable;
      return failure;
    }
    return offset < inode_->cached.size() ? inode_->cached.substr(offset, size) : std::string();
  }

  Result<std::uint64_t> size() override {
    if (!spendOperation()) return folder_.failure(name_, noPower);
    return inode_->cached.size();
  }

  Result<> sync() override {
    if (!spendOperation()) return folder_.failure(name_, noPower);
    if (isDue(folder_.syncsUntilFailure_)) {
      folder_.tearUnsynced(*inode_);
      return folder_.failedWrite(name_, "the sync has failed");
    }
    const auto isOwn = [this](const auto& named) { return named.second == inode_; };
    if (std::ranges::none_of(folder_.names_, isOwn))
      return folder_.failedWrite(name_, "it was deleted or replaced");
    for (const auto& [offset, bytes] : inode_->unsynced) {
      overwrite(inode_->durable, offset, bytes);
      folder_.syncedBytes_ += bytes.size();
    }
    inode_->unsynced.clear();
    ++folder_.syncs_;
    return {};
  }

 private:
  bool spendOperation() { return crashes_ == folder_.crashes_ && folder_.spendOperation(); }

  MemoryFolder& folder_;
  std::string name_;
  std::shared_ptr<Inode> inode_;
  std::uint64_t crashes_;
};

MemoryFolder::MemoryFolder(Random random, std::string path)
    : random_(random), path_(std::move(path)) {}

Result<std::vector<std::string>> MemoryFolder::list() {
  if (!spendOperation()) return failure("", noPower);
  if (isDue(lookupsUntilFailure_)) return failedRead("", "the listing has failed");
  std::vector<std::string> names;
  names.reserve(names_.size());
  for (const auto& [name, inode] : names_) names.push_back(name);
  return names;
}

Result<std::unique_ptr<File>> MemoryFolder::openToRead(const std::string& name) {
  if (!spendOperation()) return failure(name, noPower);
  if (isDue(lookupsUntilFailure_)) return failedRead(name, "the open has failed");
  if (!names_.contains(name)) return failure(name, noSuchFile);
  return std::make_unique<OpenFile>(*this, name, names_.at(name));
}

Result<std::unique_ptr<File>> MemoryFolder::openUncached(const std::string& name) {
  if (!names_.contains(name) || !names_.at(name)->isUnreadable) return openToRead(name);
  return fileError(pathOf(name), {}, "Cannot read " + pathOf(name) + ".", Error::Code::Unreadable);
}

Result<std::unique_ptr<File>> MemoryFolder::create(const std::string& name) {
  if (!spendOperation()) return failure(name, noPower);
  if (isDue(nameChangesUntilFailure_)) return failedWrite(name, "the creation has failed");
  if (freeInodes() == 0 && !names_.contains(name)) {
    std::unexpected<Error> failed = failedWrite(name, "the disk is full");
    failed.error().code = Error::Code::DiskFull;
    return failed;
  }
  change({"", name, std::make_shared<Inode>()});
  return std::make_unique<OpenFile>(*this, name, names_.at(name));
}

Result<> MemoryFolder::rename(const std::string& from, const std::string& to) {
  if (!spendOperation()) return failure(from, noPower);
  if (!names_.contains(from)) return failure(from, noSuchFile);
  if (isDue(nameChangesUntilFailure_)) return failedWrite(from, "the renaming has failed");
  if (to.starts_with(segmentPrefix) && names_.contains(to))
    names_.at(from)->noteFlipsCopiedFrom(*names_.at(to));
  change({from, to, names_.at(from)});
  return {};
}

Result<> MemoryFolder::remove(const std::string& name) {
  if (!spendOperation()) return failure(name, noPower);
  if (name == keptFile_ || isDue(nameChangesUntilFailure_))
    return failedWrite(name, "the removal has failed");
  if (names_.contains(name)) change({name, "", nullptr});
  return {};
}

Result<> MemoryFolder::sync() {
  if (!spendOperation()) return failure("", noPower);
  if (isDue(syncsUntilFailure_)) return failedWrite("", "the sync has failed");
  durableNames_ = names_;
  unsyncedNames_.clear();
  ++syncs_;
  return {};
}

std::string MemoryFolder::pathOf(const std::string& name) const {
  return name.empty() ? path_ : path_ + "/" + name;
}

Result<std::uint64_t> MemoryFolder::resizeReserve(const SizeFor& sizeFor) {
  if (!spendOperation()) return failure(reserveFileName, noPower);
  const auto found = names_.find(reserveFileName);
  const std::uint64_t size = found == names_.end() ? 0 : found->second->cached.size();
  const std::uint64_t room = capacity_ - std::min(capacity_, usedBytes());
  const std::uint64_t resized = std::min(sizeFor(size), size + room);
  if (found != names_.end() && found->second->durable.size() == size) {
    found->second->cached.resize(resized);  // a new copy for each step would take seconds
    found->second->durable.resize(resized);
  } else if (resized != size) {
    put(reserveFileName, std::string(resized, '\0'));
  }
  return resized;
}

void MemoryFolder::crash() {
  for (const NameChange& change : unsyncedNames_) {
    if (random_.below(2) == 0) change.applyTo(durableNames_);
  }
  unsyncedNames_.clear();
  names_ = durableNames_;
  for (const auto& [name, inode] : names_) {
    tearUnsynced(*inode);
    inode->cached = inode->durable;
  }
  operationsLeft_.reset();
  ++crashes_;
}

std::uint64_t MemoryFolder::usedBytes() const {
  std::uint64_t bytes = 0;
  for (const auto& [name, inode] : names_) bytes += inode->cached.size();
  return bytes;
}

std::map<std::string, std::string> MemoryFolder::files() const {
  std::map<std::string, std::string> files;
  for (const auto& [name, inode] : names_) files[name] = inode->cached;
  return files;
}

void MemoryFolder::putUnsynced(const std::string& name, const std::string& bytes) {
  change({"", name, std::make_shared<Inode>(Inode{.cached = bytes, .unsynced = {{0, bytes}}})});
}

void MemoryFolder::put(const std::string& name, std::string bytes) {
  forgetChangesOf(name);
  auto inode = std::make_shared<Inode>();
  inode->cached = bytes;
  inode->durable = std::move(bytes);
  names_[name] = durableNames_[name] = std::move(inode);
}

void MemoryFolder::erase(const std::string& name) {
  forgetChangesOf(name);
  names_.erase(name);
  durableNames_.erase(name);
}

void MemoryFolder::flipBit(const std::string& name, std::uint64_t bit) {
  Inode& inode = *names_.at(name);
  RAFT_ASSERT(bit / 8 < inode.cached.size(), "the file has that bit");
  inode.flip(bit);
}

void MemoryFolder::Inode::flip(std::uint64_t bit) {
  flipIfPresent(cached, bit);
  flipIfPresent(durable, bit);
  if (flippedBits.erase(bit) == 0) flippedBits.insert(bit);
}

void MemoryFolder::Inode::noteFlipsCopiedFrom(const Inode& original) {
  for (const std::uint64_t bit : original.flippedBits) {
    if (cached.starts_with(original.cached.substr(0, (bit / 8) + 1))) flippedBits.insert(bit);
  }
}

std::vector<std::string> MemoryFolder::flippedFiles() const {
  std::vector<std::string> names;
  for (const auto& [name, inode] : names_) {
    if (!inode->flippedBits.empty()) names.push_back(name);
  }
  return names;
}

void MemoryFolder::undoFlips() {
  for (const Names* names : {&names_, &durableNames_}) {
    for (const auto& [name, inode] : *names) {
      while (!inode->flippedBits.empty()) inode->flip(*inode->flippedBits.begin());
    }
  }
}

void MemoryFolder::copySyncedTo(MemoryFolder& other) const {
  for (const auto& [name, inode] : durableNames_) {
    std::string bytes = inode->durable;
    for (const std::uint64_t bit : inode->flippedBits) flipIfPresent(bytes, bit);
    other.put(name, std::move(bytes));
  }
}

void MemoryFolder::NameChange::applyTo(Names& names) const {
  names.erase(from);
  if (!to.empty()) names[to] = inode;
}

bool MemoryFolder::spendOperation() {
  if (isPowerCut()) return false;
  if (operationsLeft_) --*operationsLeft_;
  return true;
}

std::unexpected<Error> MemoryFolder::failure(const std::string& name,
                                             const std::string& cause) const {
  return fileError(pathOf(name), {}, "Cannot use " + pathOf(name) + ": " + cause + ".");
}

std::unexpected<Error> MemoryFolder::failedWrite(const std::string& name,
                                                 const std::string& cause) {
  std::unexpected<Error> failed = failure(name, cause);
  failedWrites_.insert(failed.error().message);
  return failed;
}

std::unexpected<Error> MemoryFolder::failedRead(const std::string& name, const std::string& cause) {
  std::unexpected<Error> failed = failure(name, cause);
  failedReads_.insert(failed.error().message);
  return failed;
}

void MemoryFolder::change(NameChange change) {
  change.applyTo(names_);
  unsyncedNames_.push_back(std::move(change));
}

void MemoryFolder::forgetChangesOf(const std::string& name) {
  std::erase_if(unsyncedNames_,
                [&](const NameChange& change) { return change.from == name || change.to == name; });
}

void MemoryFolder::tearUnsynced(Inode& inode) {
  inode.isTorn |= !inode.unsynced.empty();
  for (const auto& [offset, bytes] : inode.unsynced) {
    // The share of sectors that reach the disk, in eighths: none, all, few, half or most.
    constexpr std::uint64_t shares[] = {0, 8, 1, 4, 7};
    const std::uint64_t share = shares[random_.below(std::size(shares))];
    const std::uint64_t end = offset + bytes.size();
    // A file's size may reach the disk without its bytes.
    if (random_.below(2) == 0) extend(inode.durable, end);
    for (std::uint64_t at = offset; at < end;) {
      const std::uint64_t length = std::min(end - at, sectorBytes_ - at % sectorBytes_);
      if (random_.below(8) < share) {
        overwrite(inode.durable, at, std::string_view(bytes).substr(at - offset, length));
      }
      at += length;
    }
  }
  inode.unsynced.clear();
}

}  // namespace raft::wal
