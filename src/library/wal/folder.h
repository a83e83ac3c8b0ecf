// A member's data folder, as wal/ sees it. The runtime has a real one, and tests one in memory.
#pragma once
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "wal/error.h"

namespace raft::wal {

// An open file. One thread at a time uses it.
class File {
 public:
  virtual ~File() = default;
  // Writes all bytes, and extends the file if they end beyond it.
  virtual Result<> write(std::uint64_t offset, std::string_view bytes) = 0;
  // Extends the file from `from` to `to` with zeros that the disk need not write. Like a write, it
  // needs a sync(). Returns false if it cannot. The file may then have some of the zeros.
  virtual bool allocate(std::uint64_t /*from*/, std::uint64_t /*to*/) { return false; }
  // Returns fewer than `size` bytes only at the end of the file.
  virtual Result<std::string> read(std::uint64_t offset, std::uint64_t size) = 0;
  virtual Result<std::uint64_t> size() = 0;
  // Makes the bytes and the size durable. After a failure, any of them may be lost.
  virtual Result<> sync() = 0;
};

// Several threads may use it at once, for different files. A crash may undo each change of a name
// since the last sync().
class Folder {
 public:
  virtual ~Folder() = default;
  virtual Result<std::vector<std::string>> list() = 0;
  virtual Result<std::unique_ptr<File>> openToRead(const std::string& name) = 0;
  // Creates an empty file for writing, which replaces any file of that name.
  virtual Result<std::unique_ptr<File>> create(const std::string& name) = 0;
  // Replaces `to` in one step. Open files stay open.
  virtual Result<> rename(const std::string& from, const std::string& to) = 0;
  // Succeeds if there is no such file.
  virtual Result<> remove(const std::string& name) = 0;
  // Makes all changes of names durable.
  virtual Result<> sync() = 0;
  // Returns the path of that file, for messages. An empty name means the folder itself.
  virtual std::string pathOf(const std::string& name) const = 0;

  // Gives the reserve (wal/reserve.h) the size that `sizeFor` makes of its present one, which is 0
  // if it is missing. Returns the new size, which is less if the disk has no more room. Several
  // threads may call it at once.
  using SizeFor = std::function<std::uint64_t(std::uint64_t)>;
  virtual Result<std::uint64_t> resizeReserve(const SizeFor& /*sizeFor*/) {
    return std::unexpected("This directory has no reserved space.");
  }
  // Whether its path has ceased to lead to it, so that a start would find other files or none.
  virtual bool hasMoved() const { return false; }
  // As openToRead(), but reads come from the disk and not from a cache, where that is possible.
  virtual Result<std::unique_ptr<File>> openUncached(const std::string& name) {
    return openToRead(name);
  }
};

}  // namespace raft::wal
