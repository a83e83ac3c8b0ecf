// A backup: the state of a machine in one file, without members or a log.
#pragma once
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "wal/block_reader.h"
#include "wal/folder.h"

namespace raft::wal {

struct BackupHeader {
  std::uint64_t cluster = 0;       // the id of the cluster from which it was taken
  std::uint64_t milliseconds = 0;  // since 1970, when it was taken
  std::uint64_t keys = 0;          // how many it had then
  std::uint64_t blockBytes = 0;    // the size of a full block; from 1 to maxBackupBlockBytes
  std::uint64_t size = 0;          // all blocks together
  std::uint32_t version = 1;       // the state machine's version at the time of the backup

  std::uint64_t fileBytes() const;
};

// Turns a stream of state into the bytes of a backup file.
class BackupEncoder {
 public:
  using Emit = std::function<void(std::string piece)>;

  // Emits the header. Each later piece is one block with its checksum.
  BackupEncoder(const BackupHeader& header, Emit emit);
  // All calls together must write exactly header.size bytes.
  void write(std::string_view bytes);

 private:
  void emitBlock();

  BackupHeader header_;
  Emit emit_;
  std::string block_;
  std::uint64_t bytesWritten_ = 0;
  std::uint64_t blocksEmitted_ = 0;
};

struct BackupFile {
  BackupHeader header;
  std::unique_ptr<BlockReader> blocks;
};

// Whether the file begins like a backup. It tolerates one wrong byte or a cut file, so that a
// damaged backup is reported as damaged.
Result<bool> isBackup(Folder& folder, const std::string& name);
// Checks the header and the size of the file, and none of its blocks.
Result<BackupFile> openBackup(Folder& folder, const std::string& name);

}  // namespace raft::wal
