// The reserve: a file that holds room on the disk, and gives it up when the disk is full.
#pragma once
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "wal/folder.h"

namespace raft::wal {

// A view of a folder. A change that finds the disk full takes room from the reserve and is tried
// again. It takes only what it needs, since another program may take all room that is free.
class ReservedFolder final : public Folder {
 public:
  enum class Use : std::uint8_t {
    // One thread at a time uses it. Records take at most the allowance, so that room stays for a
    // checkpoint, which each start writes.
    Log,
    // Several threads may use it. A snapshot leaves the log a little, and one that does not fit
    // gives back what it took.
    Snapshots,
  };

  // `stepBytes` is what the file system may need besides the bytes of a write.
  ReservedFolder(Folder& folder, Use use, std::uint64_t stepBytes)
      : folder_(folder), use_(use), stepBytes_(stepBytes) {}

  // These three are for the log. From now on, its records may take so much from the reserve.
  void setAllowance(std::uint64_t bytes) { allowance_ = bytes; }
  std::uint64_t allowance() const { return allowance_; }
  // Whether the disk was full since the last call.
  bool takeWasFull();

  Result<std::vector<std::string>> list() override { return folder_.list(); }
  Result<std::unique_ptr<File>> openToRead(const std::string& name) override {
    return folder_.openToRead(name);
  }
  Result<std::unique_ptr<File>> create(const std::string& name) override;
  Result<> rename(const std::string& from, const std::string& to) override;
  Result<> remove(const std::string& name) override { return folder_.remove(name); }
  Result<> sync() override { return folder_.sync(); }
  std::string pathOf(const std::string& name) const override { return folder_.pathOf(name); }

 private:
  class WrittenFile;
  std::uint64_t makeRoom(const Error& error, std::uint64_t bytes, bool isRecord = false);

  Folder& folder_;
  const Use use_;
  const std::uint64_t stepBytes_;
  std::uint64_t allowance_ = 0;
  bool wasFull_ = false;
};

}  // namespace raft::wal
