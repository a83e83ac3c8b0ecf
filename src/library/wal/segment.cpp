#include "wal/segment.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "raft/random.h"

namespace raft::wal {

namespace {

constexpr std::string_view segmentMagic = "RAFT-LOG";
constexpr std::string_view bodyMarker = "RECORD-B";
constexpr std::string_view endMarker = "RECORD-E";

// From this size on, a second write costs less than copying the body behind its header.
constexpr std::uint64_t minUncopiedBodyBytes = std::uint64_t{64} << 10;

// A record's header is valid in one place only. Users do not know the identity, so no command can
// pass for a record.
std::uint64_t saltOf(const SegmentHeader& segment, std::uint64_t offset) {
  return hashWith(hashWith(hashOf(segment.identity), segment.number), offset);
}

}  // namespace

//    0  24   the preamble
//   24   8   identity
//   32   8   number
//   40   8   checkpointEnd
//   48   8   fileBytes
//   56   8   the checksum of these four
std::string encodeSegmentHeader(const SegmentHeader& h) {
  return encodePreamble(segmentMagic) +
         withChecksum(encodeWords({h.identity, h.number, h.checkpointEnd, h.fileBytes}), 0);
}

//     0   8   the marker
//     8   8   bodyBytes
//    16   8   fileBytes
//    24   8   chain
//    32  16   summary: zeros, parity
//    48   8   the checksum of these, with the salt as its seed
//    56  56   the same again, so that a flipped bit cannot hide the last record
//   112       the body
std::string encodeRecord(const RecordHeader& h, std::string_view body, const SegmentHeader& segment,
                         std::uint64_t offset) {
  const std::uint64_t marker = loadLittleEndian(h.isEnd ? endMarker : bodyMarker);
  const std::string copy = withChecksum(
      encodeWords({marker, h.bodyBytes, h.fileBytes, h.chain, h.summary.zeros, h.summary.parity}),
      saltOf(segment, offset));
  return (copy + copy).append(body);
}

std::optional<RecordHeader> decodeRecordHeader(std::string_view bytes, std::uint64_t copy,
                                               const SegmentHeader& segment, std::uint64_t offset) {
  const auto words =
      checkedWords<6>(bytes, copy * RecordHeader::copyBytes, saltOf(segment, offset));
  if (!words) return {};
  const auto [marker, bodyBytes, fileBytes, chain, zeros, parity] = *words;
  return RecordHeader{
      marker == loadLittleEndian(endMarker), bodyBytes, fileBytes, chain, {zeros, parity}};
}

Result<SegmentHeader> readSegmentHeader(Folder& folder, std::uint64_t identity,
                                        std::uint64_t number, std::string_view prefix) {
  const std::string name = numberedName(prefix, number);
  const std::string path = folder.pathOf(name);
  const auto bytes = readFile(folder, name, SegmentHeader::bytes);
  if (!bytes) return std::unexpected(bytes.error());
  if (Result<> known = checkPreamble(*bytes, segmentMagic, path); !known) {
    return std::unexpected(known.error());
  }
  const auto words = checkedWords<4>(*bytes, preambleBytes, 0);
  if (!words) return damage(path, preambleBytes, "its header is truncated or has a wrong checksum");
  const SegmentHeader header{(*words)[0], (*words)[1], (*words)[2], (*words)[3], prefix};
  if (header.identity != identity) {
    return damage(path, preambleBytes, "it belongs to another member");
  }
  if (header.number != number) {
    return damage(path, preambleBytes, "it was written as " + header.name());
  }
  return header;
}

std::optional<std::uint64_t> identityOfSegment(Folder& folder, const std::string& name) {
  const std::string bytes = readFile(folder, name, SegmentHeader::bytes).value_or("");
  const auto words = checkedWords<4>(bytes, preambleBytes, 0);
  return words ? std::optional(words->front()) : std::nullopt;
}

// Within a block, all sums fit into a byte. So the compiler does 16 bytes at a time.
ZeroSummary ZeroSummary::of(std::string_view body) {
  constexpr std::uint64_t blockBytes = 128;
  ZeroSummary summary;
  for (std::uint64_t first = 0; first < body.size(); first += blockBytes) {
    const char* block = body.data() + first;
    const auto size = static_cast<std::uint8_t>(std::min(blockBytes, body.size() - first));
    std::uint8_t others = 0;
    std::uint8_t places = 0;
    std::uint8_t values = 0;
    for (std::uint8_t place = 0; place < size; ++place) {
      const std::uint8_t mask = block[place] == 0 ? 0 : UINT8_MAX;
      others += mask & 1;
      places ^= mask & place;
      values ^= static_cast<std::uint8_t>(block[place]);
    }
    summary.zeros += size - others;
    summary.parity ^= ((others % 2 * first) | places) << 8 | values;
  }
  return summary;
}

Result<> checkRecordAt(Folder& folder, std::uint64_t number, std::uint64_t offset) {
  const std::string name = numberedName(segmentPrefix, number);
  const auto file = folder.openToRead(name);
  if (!file) return std::unexpected(file.error());
  const Result<std::string> header = (*file)->read(offset, RecordHeader::bytes);
  if (!header) return std::unexpected(header.error());
  if (header->contains(markerPrefix)) return {};
  return damage(folder.pathOf(name), offset,
                "the record that was written there is gone, so the file was replaced or truncated");
}

Result<std::unique_ptr<SegmentWriter>> SegmentWriter::create(Folder& folder, SegmentHeader header,
                                                             std::uint64_t chain,
                                                             std::uint64_t segmentBytes) {
  auto file = NewFile::create(folder, "log");
  if (!file) return std::unexpected(file.error());
  return std::make_unique<SegmentWriter>(folder, std::move(*file), header, chain, segmentBytes);
}

SegmentWriter::SegmentWriter(Folder& folder, std::unique_ptr<NewFile> file, SegmentHeader header,
                             std::uint64_t chain, std::uint64_t segmentBytes)
    : folder_(folder),
      file_(std::move(file)),
      header_(header),
      chain_(chain),
      segmentBytes_(segmentBytes) {}

Result<> SegmentWriter::addToCheckpoint(std::string_view body) {
  Result<> written = writeRecord(false, body);
  header_.checkpointEnd = end_;
  return written;
}

Result<> SegmentWriter::addCopy(std::string_view body) {
  isCopy_ = true;
  return writeRecord(false, body);
}

Result<> SegmentWriter::publish() {
  header_.fileBytes = end_;
  Result<> result = preallocate(end_ + RecordHeader::bytes);
  if (result) result = file_->file().write(0, encodeSegmentHeader(header_));
  mayBePublished_ = result.has_value();
  if (result) result = file_->publish(header_.name());
  // If the removal fails too, the file does no harm: it is complete.
  if (!result && !isCopy_) std::ignore = folder_.remove(header_.name());
  return result;
}

Result<> SegmentWriter::append(std::string_view body) {
  if (bytesNeededFor(body) > header_.fileBytes) {
    // The record will state the new size, so that must be durable first.
    const bool isLarge = body.size() >= segmentBytes_ / largeRecordDivisor;
    if (Result<> grown = preallocate(bytesNeededFor(body), isLarge); !grown) return grown;
    if (Result<> synced = sync(); !synced) return synced;
  }
  return writeAndSync(false, body);
}

Result<> SegmentWriter::appendEnd() { return writeAndSync(true, ""); }

Result<> SegmentWriter::writeAndSync(bool isEnd, std::string_view body) {
  const auto durable = std::tuple(end_, chain_, lastRecord_);
  Result<> result = writeRecord(isEnd, body);
  if (result) result = sync();
  if (!result) std::tie(end_, chain_, lastRecord_) = durable;
  return result;
}

Result<> SegmentWriter::replaceFile() {
  // The name may lead to another member's file by now.
  if (const auto own = readSegmentHeader(folder_, header_.identity, header_.number); !own)
    return std::unexpected(own.error());
  auto copy = NewFile::create(folder_, "log");
  if (!copy) return std::unexpected(copy.error());
  Result<> result = copyTo((*copy)->file());
  if (result) result = (*copy)->publish(header_.name());
  if (!result) return result;
  file_ = std::move(*copy);
  isBroken_ = false;
  return {};
}

// Zeros follow the records, up to the size that these state. They must not stand in for a part that
// was cut off, or a start would take that for a torn tail.
Result<> SegmentWriter::copyTo(File& copy) {
  for (std::uint64_t at = 0; at < header_.fileBytes; at += readAheadBytes) {
    const std::uint64_t wanted = std::min(readAheadBytes, end_ - std::min(at, end_));
    Result<std::string> bytes = file_->file().read(at, wanted);
    if (!bytes) return std::unexpected(bytes.error());
    if (bytes->size() < wanted)
      return damage(folder_.pathOf(header_.name()), at + bytes->size(), "it ends there");
    bytes->resize(std::min(readAheadBytes, header_.fileBytes - at));
    if (Result<> written = copy.write(at, *bytes); !written) return written;
  }
  return {};
}

bool SegmentWriter::hasRoomFor(std::string_view body) const {
  return end_ == SegmentHeader::bytes || bytesNeededFor(body) <= segmentBytes_;
}

// The size that a record states has room for the next header. So wherever a file is cut, a header
// before the cut shows that.
std::uint64_t SegmentWriter::bytesNeededFor(std::string_view body) const {
  return end_ + RecordHeader::bytes + body.size() + RecordHeader::bytes;
}

// Extends the file with zeros. The steps grow with the file, so an idle member wastes little space,
// and they are bounded, so a busy one does not stall. On a full disk, the needed size is enough.
Result<> SegmentWriter::preallocate(std::uint64_t needed, bool isForLargeRecord) {
  const std::uint64_t step = std::clamp(end_, segmentBytes_ / minPreallocationDivisor,
                                        segmentBytes_ / maxPreallocationDivisor);
  const std::uint64_t size = std::max(needed, std::min(needed + step, segmentBytes_));
  // The last byte is always written: on OpenZFS, a sync does not save a size that allocate() gave.
  if (isForLargeRecord && file_->file().allocate(header_.fileBytes, size)) {
    Result<> written = file_->file().write(size - 1, std::string(1, '\0'));
    if (!written && written.error().code != Error::Code::DiskFull) return written;
    if (written) header_.fileBytes = size;
  }
  const std::string zeros(std::min(size - header_.fileBytes, zeroBufferBytes), '\0');
  for (std::uint64_t at = header_.fileBytes; at < size; at += zeros.size()) {
    Result<> written = file_->file().write(at, std::string_view(zeros).substr(0, size - at));
    if (written) continue;
    if (written.error().code != Error::Code::DiskFull) return written;
    if (at < needed) {
      written = file_->file().write(at, std::string_view(zeros).substr(0, needed - at));
      if (!written) return written;
    }
    header_.fileBytes = std::max(at, std::min(needed, at + zeros.size()));
    return header_.fileBytes >= needed ? Result<>() : preallocate(needed);
  }
  header_.fileBytes = size;
  return {};
}

Result<> SegmentWriter::writeRecord(bool isEnd, std::string_view body) {
  const std::uint64_t before = std::exchange(chain_, checksum(body, chain_));
  const RecordHeader header{isEnd, body.size(), header_.fileBytes, chain_, ZeroSummary::of(body)};
  const bool isApart = body.size() >= minUncopiedBodyBytes;
  Result<> written =
      file_->file().write(end_, encodeRecord(header, isApart ? "" : body, header_, end_));
  if (written && isApart) written = file_->file().write(end_ + RecordHeader::bytes, body);
  const std::uint64_t begin = std::exchange(end_, end_ + RecordHeader::bytes + body.size());
  lastRecord_ = {header_.identity, header_.number, begin, end_, before, chain_};
  if (!written) isBroken_ = true;
  return written;
}

// A failed sync may drop the bytes and mark them as saved. A second one would succeed without them.
Result<> SegmentWriter::sync() {
  Result<> synced = file_->file().sync();
  if (!synced) isBroken_ = true;
  return synced;
}

}  // namespace raft::wal
