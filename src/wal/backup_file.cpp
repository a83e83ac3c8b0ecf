// A backup file. This is a stored format. Numbers have their lowest byte first.
//
//    0  24   the preamble, with the magic number "RAFT-BAK"
//   24   8   the id of the cluster
//   32   8   the time, in milliseconds since 1970
//   40   8   the number of keys
//   48   8   the bytes of a full block
//   56   8   the bytes of all blocks together, at least 1
//   64   8   the checksum of these five
//   72       the blocks, each followed by a checksum
//
// All blocks but the last are full, and the file ends after the last checksum. The seed of a
// block's checksum is the checksum at offset 64 plus the block's number, from 0, modulo 2^64. So a
// block is valid in one place of one backup.
#include "wal/backup_file.h"

#include <algorithm>
#include <utility>

#include "raft/assert.h"
#include "wal/format.h"

namespace raft::wal {

namespace {

constexpr std::string_view backupMagic = "RAFT-BAK";
constexpr std::uint64_t backupHeaderBytes = preambleBytes + 6 * wordBytes;

std::string wordsOf(const BackupHeader& h) {
  return encodeWords({h.cluster, h.milliseconds, h.keys, h.blockBytes, h.size});
}

std::uint64_t seedOfBackupBlock(const BackupHeader& header, std::uint64_t number) {
  return checksum(wordsOf(header), 0) + number;
}

BlockLayout layoutOf(const BackupHeader& h) { return {backupHeaderBytes, h.blockBytes, h.size}; }

bool isPossible(const BackupHeader& h) {
  return h.blockBytes != 0 && h.blockBytes <= maxBackupBlockBytes && h.size != 0 &&
         h.size <= maxBackupBytes;
}

Result<BackupHeader> decodeBackupHeader(std::string_view bytes, const std::string& path) {
  if (Result<> known = checkPreamble(bytes, backupMagic, path); !known) {
    if (bytes.starts_with(backupMagic)) return std::unexpected(known.error());
    return fileError(path, 0,
                     path + " is no backup, or is damaged at offset 0: it does not begin " +
                         "with " + std::string(backupMagic) + ".");
  }
  const auto words = checkedWords<5>(bytes, preambleBytes, 0);
  if (!words) return damage(path, preambleBytes, "its header is cut or has a wrong checksum");
  const auto [cluster, milliseconds, keys, blockBytes, size] = *words;
  const BackupHeader header{cluster, milliseconds, keys, blockBytes, size};
  if (!isPossible(header)) return damage(path, preambleBytes, "its header has impossible sizes");
  return header;
}

}  // namespace

std::uint64_t BackupHeader::fileBytes() const { return layoutOf(*this).fileBytes(); }

BackupEncoder::BackupEncoder(const BackupHeader& header, Emit emit)
    : header_(header), emit_(std::move(emit)) {
  RAFT_ASSERT(isPossible(header), "a backup has bytes, and blocks of a possible size");
  emit_(encodePreamble(backupMagic) + withChecksum(wordsOf(header), 0));
}

void BackupEncoder::write(std::string_view bytes) {
  RAFT_ASSERT(bytes.size() <= header_.size - bytesWritten_, "the state has the size of the header");
  while (!bytes.empty()) {
    const std::string_view part = bytes.substr(0, header_.blockBytes - block_.size());
    block_ += part;
    bytesWritten_ += part.size();
    bytes.remove_prefix(part.size());
    if (block_.size() < header_.blockBytes && bytesWritten_ < header_.size) continue;
    emit_(withChecksum(std::exchange(block_, {}), seedOfBackupBlock(header_, blocksEmitted_++)));
  }
}

Result<bool> isBackup(Folder& folder, const std::string& name) {
  const Result<std::string> first = readFile(folder, name, wordBytes);
  if (!first) return std::unexpected(first.error());
  std::uint64_t wrong = 0;
  for (std::size_t i = 0; i < first->size(); ++i) wrong += (*first)[i] != backupMagic[i] ? 1 : 0;
  return !first->empty() && wrong <= (first->size() == wordBytes ? 1 : 0);
}

Result<BackupFile> openBackup(Folder& folder, const std::string& name) {
  const std::string path = folder.pathOf(name);
  auto file = folder.openToRead(name);
  if (!file) return std::unexpected(file.error());
  const auto bytes = (*file)->read(0, backupHeaderBytes);
  if (!bytes) return std::unexpected(bytes.error());
  const auto header = decodeBackupHeader(*bytes, path);
  if (!header) return std::unexpected(header.error());
  const auto size = (*file)->size();
  if (!size) return std::unexpected(size.error());
  if (*size != header->fileBytes()) {
    return damage(path, std::min(*size, header->fileBytes()),
                  "it has " + std::to_string(*size) + " bytes, and was written with " +
                      std::to_string(header->fileBytes()));
  }
  const auto seedOf = std::bind_front(seedOfBackupBlock, *header);
  return BackupFile{
      *header, std::make_unique<BlockReader>(std::move(*file), path, layoutOf(*header), seedOf)};
}

}  // namespace raft::wal
