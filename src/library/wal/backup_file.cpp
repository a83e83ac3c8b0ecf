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
// That is format 1. Format 2 has the version of the state machine as a sixth number, before the
// checksum, and may have no bytes, in one empty block. It is written only if format 1 cannot hold
// the backup, so that earlier releases read all that they can apply.
//
// All blocks but the last are full, and the file ends after the last checksum. The seed of a
// block's checksum is the header's checksum plus the block's number, from 0, modulo 2^64. So a
// block is valid in one place of one backup.
#include "wal/backup_file.h"

#include <algorithm>
#include <optional>
#include <tuple>
#include <utility>

#include "raft/assert.h"
#include "wal/format.h"

namespace raft::wal {

namespace {

constexpr std::string_view backupMagic = "RAFT-BAK";
constexpr std::uint64_t latestBackupFormat = 2;

constexpr std::uint64_t backupHeaderBytes(std::uint64_t format) {
  return preambleBytes + (format == 1 ? 6 : 7) * wordBytes;
}

std::uint64_t formatOf(const BackupHeader& h) { return h.version == 1 && h.size != 0 ? 1 : 2; }

std::string wordsOf(const BackupHeader& h) {
  const std::string five = encodeWords({h.cluster, h.milliseconds, h.keys, h.blockBytes, h.size});
  return formatOf(h) == 1 ? five : five + encodeWords({h.version});
}

// Nothing if the header is cut or damaged.
std::optional<BackupHeader> headerIn(std::string_view bytes, std::uint64_t format) {
  if (format == 1) {
    const auto words = checkedWords<5>(bytes, preambleBytes, 0);
    if (!words) return std::nullopt;
    return std::apply([](auto... each) { return BackupHeader{each...}; }, *words);
  }
  const auto words = checkedWords<6>(bytes, preambleBytes, 0);
  if (!words || words->back() > UINT32_MAX) return std::nullopt;
  const auto [cluster, milliseconds, keys, blockBytes, size, version] = *words;
  return BackupHeader{cluster,    milliseconds, keys,
                      blockBytes, size,         static_cast<std::uint32_t>(version)};
}

std::uint64_t seedOfBackupBlock(const BackupHeader& header, std::uint64_t number) {
  return checksum(wordsOf(header), 0) + number;
}

BlockLayout layoutOf(const BackupHeader& h) {
  return {backupHeaderBytes(formatOf(h)), h.blockBytes, h.size};
}

bool isPossible(const BackupHeader& h) {
  return h.blockBytes != 0 && h.blockBytes <= maxBackupBlockBytes && h.version != 0 &&
         h.size <= maxBackupBytes;
}

Result<BackupHeader> decodeBackupHeader(std::string_view bytes, const std::string& path) {
  const Result<std::uint64_t> format = readPreamble(bytes, backupMagic, path, latestBackupFormat);
  if (!format) {
    if (bytes.starts_with(backupMagic)) return std::unexpected(format.error());
    return fileError(path, 0,
                     path + " is not a backup, or is damaged at offset 0: it does not begin " +
                         "with " + std::string(backupMagic) + ".");
  }
  const std::optional<BackupHeader> header = headerIn(bytes, *format);
  if (!header)
    return damage(path, preambleBytes, "its header is truncated or has a wrong checksum");
  if (!isPossible(*header) || formatOf(*header) != *format) {
    return damage(path, preambleBytes, "its header has impossible sizes");
  }
  return *header;
}

}  // namespace

std::uint64_t BackupHeader::fileBytes() const { return layoutOf(*this).fileBytes(); }

BackupEncoder::BackupEncoder(const BackupHeader& header, Emit emit)
    : header_(header), emit_(std::move(emit)) {
  RAFT_ASSERT(isPossible(header), "a backup has a version, and blocks of a possible size");
  emit_(encodePreamble(backupMagic, formatOf(header)) + withChecksum(wordsOf(header), 0));
  if (header.size == 0) emitBlock();
}

void BackupEncoder::emitBlock() {
  emit_(withChecksum(std::exchange(block_, {}), seedOfBackupBlock(header_, blocksEmitted_++)));
}

void BackupEncoder::write(std::string_view bytes) {
  RAFT_ASSERT(bytes.size() <= header_.size - bytesWritten_, "the state has the size of the header");
  while (!bytes.empty()) {
    const std::string_view part = bytes.substr(0, header_.blockBytes - block_.size());
    block_ += part;
    bytesWritten_ += part.size();
    bytes.remove_prefix(part.size());
    if (block_.size() == header_.blockBytes || bytesWritten_ == header_.size) emitBlock();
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
  const auto bytes = (*file)->read(0, backupHeaderBytes(latestBackupFormat));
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
