#include <algorithm>
#include <utility>

#include "wal/segment.h"

namespace raft::wal {

Result<SegmentReader> SegmentReader::open(Folder& folder, const SegmentHeader& header,
                                          std::uint64_t chain) {
  auto file = folder.openToRead(header.name());
  if (!file) return std::unexpected(file.error());
  const Result<std::uint64_t> size = (*file)->size();
  if (!size) return std::unexpected(size.error());
  SegmentReader reader(folder.pathOf(header.name()), std::move(*file), *size, header, chain);
  if (Result<> whole = reader.checkSize(header.fileBytes); !whole) {
    return std::unexpected(whole.error());
  }
  return reader;
}

// In this order, it finds a file that another thread retires meanwhile.
Result<SegmentReader> SegmentReader::open(Folder& folder, const RecordRange& records) {
  const SegmentHeader header{records.identity, records.segment};
  std::string name = header.name();
  auto file = folder.openToRead(name);
  if (!file) {
    name = numberedName(retiredPrefix, records.segment);
    auto retired = folder.openToRead(name);
    if (!retired) {
      const auto names = folder.list();
      if (!names || std::ranges::count(*names, header.name()) != 0)
        return std::unexpected(file.error());
      if (std::ranges::count(*names, name) != 0) return std::unexpected(retired.error());
      return missingFile(folder.pathOf(header.name()), "it has entries of the log");
    }
    file = std::move(retired);
  }
  SegmentReader reader(folder.pathOf(name), std::move(*file), records.end, header,
                       records.chainBefore);
  reader.offset_ = records.begin;
  reader.forgetSize();
  return reader;
}

SegmentReader::SegmentReader(std::string path, std::unique_ptr<File> file, std::uint64_t size,
                             SegmentHeader header, std::uint64_t chain)
    : path_(std::move(path)), file_(std::move(file)), size_(size), header_(header), chain_(chain) {}

// Returns fewer bytes only at the end of the file, and zeros in the place of unreadable ones.
std::string_view SegmentReader::bytesAt(std::uint64_t offset, std::uint64_t count) {
  if (offset >= size_) return {};
  count = std::min(count, size_ - offset);
  if (offset < pieceOffset_ || offset + count > pieceOffset_ + piece_.size()) {
    const std::uint64_t wanted = std::min(std::max(count, readAheadBytes), size_ - offset);
    Result<std::string> read = failure_ ? std::unexpected(*failure_) : file_->read(offset, wanted);
    if (read && read->size() < wanted) read = damage(path_, offset + read->size(), "it ends there");
    if (!read) failure_ = read.error();
    piece_ = read ? std::move(*read) : std::string(wanted, '\0');
    pieceOffset_ = offset;
  }
  return std::string_view(piece_).substr(offset - pieceOffset_, count);
}

Result<std::optional<SegmentReader::Record>> SegmentReader::next() {
  auto record = readNext();
  if (failure_) return std::unexpected(*failure_);
  return record;
}

Result<bool> SegmentReader::hasRecordFrom(std::uint64_t offset) {
  const bool hasRecord = findRecord(offset).has_value();
  if (failure_) return std::unexpected(*failure_);
  return hasRecord;
}

bool SegmentReader::hasTornTail() {
  for (std::uint64_t at = offset_; at < size_; at += readAheadBytes) {
    if (bytesAt(at, readAheadBytes).find_first_not_of('\0') != std::string_view::npos) return true;
  }
  return false;
}

Result<std::optional<SegmentReader::Record>> SegmentReader::readNext() {
  const std::optional<RecordHeader> first = headerCopy(offset_, 0);
  const std::optional<RecordHeader> second = headerCopy(offset_, 1);
  const std::optional<RecordHeader> header = first ? first : second;
  if (header) {
    if (Result<> whole = checkSize(header->fileBytes); !whole) {
      return std::unexpected(whole.error());
    }
    const std::uint64_t rest = size_ - offset_;
    if (rest < RecordHeader::bytes || header->bodyBytes > rest - RecordHeader::bytes) {
      return damage(path_, offset_, "the record there ends after the file");
    }
    if (first && second && hasWholeBody(*header)) return take(*header);
  }
  if (offset_ < header_.checkpointEnd) {
    return damage(path_, offset_, "the record there is broken, although it was written whole");
  }
  if (findRecord(offset_ + 1)) {
    return damage(path_, offset_, "the record there is broken, and later records follow it");
  }
  if (!header) return std::nullopt;
  return takeLast(*header);
}

// The last record may have been acknowledged, so it is left out only if a crash explains its state.
Result<std::optional<SegmentReader::Record>> SegmentReader::takeLast(const RecordHeader& header) {
  const ZeroSummary found = ZeroSummary::of(bodyOf(header));
  if (found.zeros == header.summary.zeros + 1) {
    // A crash or a flipped bit may have cleared one byte. In both cases it is right to restore it.
    const std::uint64_t lost = found.parity ^ header.summary.parity;
    if (lost >> 8 < header.bodyBytes) {
      piece_[offset_ - pieceOffset_ + RecordHeader::bytes + (lost >> 8)] = static_cast<char>(lost);
    }
  }
  hasRepaired_ = hasWholeBody(header);
  if (hasRepaired_) return take(header);
  if (found.zeros > header.summary.zeros + 1) return std::nullopt;
  return damage(path_, offset_, "the record there has a wrong checksum that no crash explains");
}

bool SegmentReader::skipDamage() {
  if (failure_) return false;
  std::optional<RecordHeader> header = headerCopy(offset_, 0);
  if (!header) header = headerCopy(offset_, 1);
  if (!header) {
    const std::optional<std::uint64_t> next = findRecord(offset_ + 1);
    offset_ = next.value_or(offset_);
    forgetChain();
    return next.has_value();
  }
  if (!checkSize(header->fileBytes)) {
    isCutKnown_ = true;
    return true;
  }
  const std::uint64_t rest = size_ - offset_;
  if (rest < RecordHeader::bytes || header->bodyBytes > rest - RecordHeader::bytes) return false;
  take(*header);
  return true;
}

std::optional<std::uint64_t> SegmentReader::findRecord(std::uint64_t offset) {
  constexpr std::size_t searchBytes = 4096;  // most searches then need no new piece
  for (std::uint64_t at = offset; at < size_; ++at) {
    const std::size_t found = bytesAt(at, searchBytes + markerPrefix.size()).find(markerPrefix);
    at += std::min(found, searchBytes);
    if (found == std::string_view::npos) continue;
    if (headerCopy(at, 0)) return at;
    if (at >= offset + RecordHeader::copyBytes && headerCopy(at - RecordHeader::copyBytes, 1)) {
      return at - RecordHeader::copyBytes;
    }
  }
  return std::nullopt;
}

std::optional<RecordHeader> SegmentReader::headerCopy(std::uint64_t offset, std::uint64_t copy) {
  return decodeRecordHeader(bytesAt(offset, RecordHeader::bytes), copy, header_, offset);
}

std::string_view SegmentReader::bodyOf(const RecordHeader& header) {
  return bytesAt(offset_ + RecordHeader::bytes, header.bodyBytes);
}

bool SegmentReader::hasWholeBody(const RecordHeader& header) {
  if (!knowsChain_) return ZeroSummary::of(bodyOf(header)) == header.summary;
  return checksum(bodyOf(header), chain_) == header.chain;
}

SegmentReader::Record SegmentReader::take(const RecordHeader& header) {
  const std::uint64_t end = offset_ + RecordHeader::bytes + header.bodyBytes;
  const Record record{offset_,
                      header.isEnd,
                      bodyOf(header),
                      {header_.identity, header_.number, offset_, end, chain_, header.chain}};
  offset_ = end;
  chain_ = header.chain;
  knowsChain_ = true;
  return record;
}

Result<> SegmentReader::checkSize(std::uint64_t fileBytes) const {
  if (size_ >= fileBytes || isCutKnown_) return {};
  return damage(path_, size_,
                "it ends there, and it had at least " + std::to_string(fileBytes) + " bytes");
}

}  // namespace raft::wal
