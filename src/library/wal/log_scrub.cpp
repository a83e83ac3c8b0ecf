#include "wal/log_scrub.h"

#include <algorithm>
#include <string>
#include <utility>

#define XXH_STATIC_LINKING_ONLY  // for the definition of XXH3_state_t
#include <xxhash.h>

namespace raft::wal {

// The part of a record's body that has been read.
struct LogScrub::Body {
  XXH3_state_t checksum = {};  // as wal::checksum(), in pieces
  RecordHeader header = {};
  std::uint64_t bytes = 0;
};

Result<> LogScrub::step(Folder& folder, std::uint64_t identity,
                        std::span<const RecordPlace> lastRecords, std::uint64_t bytes) {
  if (lastRecords.empty()) return {};
  auto last = std::ranges::find(lastRecords, segment_, &RecordPlace::segment);
  if (last == lastRecords.end()) {
    *this = LogScrub();
    last = lastRecords.begin();
    segment_ = last->segment;
  }
  Result<> checked = checkPiece(folder, identity, last->offset, bytes);
  const bool isAtEnd = record_ > last->offset;
  if (!checked || (isAtEnd && last + 1 == lastRecords.end())) {
    *this = LogScrub();
  } else if (isAtEnd) {
    ++segment_;
    record_ = SegmentHeader::bytes;
  }
  return checked;
}

Result<> LogScrub::checkPiece(Folder& folder, std::uint64_t identity, std::uint64_t last,
                              std::uint64_t bytes) {
  const Result<SegmentHeader> segment = readSegmentHeader(folder, identity, segment_);
  if (!segment) return std::unexpected(segment.error());
  const auto file = folder.openToRead(segment->name());
  if (!file) return std::unexpected(file.error());
  const std::uint64_t from = body_ ? record_ + RecordHeader::bytes + body_->bytes : record_;
  const std::uint64_t size = std::max(bytes, RecordHeader::bytes);
  const Result<std::string> piece = (*file)->read(from, size);
  if (!piece) return std::unexpected(piece.error());
  const bool endsFile = piece->size() < size;
  if (checkRecords(*piece, *segment, last) && (record_ > last || !endsFile)) return {};
  return damage(folder.pathOf(segment->name()), record_, "the record there is broken");
}

// Moves on to the end of the piece, or past the record at `last`. Returns false at a broken one.
bool LogScrub::checkRecords(std::string_view piece, const SegmentHeader& segment,
                            std::uint64_t last) {
  while (record_ <= last) {
    if (!body_) {
      if (piece.size() < RecordHeader::bytes) return true;
      const std::optional<RecordHeader> header = decodeRecordHeader(piece, 0, segment, record_);
      if (!header || !decodeRecordHeader(piece, 1, segment, record_)) return false;
      piece.remove_prefix(RecordHeader::bytes);
      body_ = std::make_shared<Body>();
      body_->header = *header;
      XXH3_64bits_reset_withSeed(&body_->checksum, chain_);
    }
    const std::string_view part = piece.substr(0, body_->header.bodyBytes - body_->bytes);
    piece.remove_prefix(part.size());
    XXH3_64bits_update(&body_->checksum, part.data(), part.size());
    body_->bytes += part.size();
    if (body_->bytes < body_->header.bodyBytes) return true;
    chain_ = XXH3_64bits_digest(&body_->checksum);
    if (chain_ != body_->header.chain) return false;
    record_ += RecordHeader::bytes + body_->bytes;
    body_.reset();
  }
  return true;
}

std::optional<RetiredScrub::Flaw> RetiredScrub::step(Folder& folder, std::uint64_t identity,
                                                     std::uint64_t bytes) {
  const auto numbers = numbersIn(folder, retiredPrefix);
  if (!numbers || numbers->empty()) return std::nullopt;
  const auto found = std::ranges::lower_bound(*numbers, segment_);
  const std::uint64_t segment = found == numbers->end() ? numbers->front() : *found;
  if (std::exchange(segment_, segment) != segment) offset_ = SegmentHeader::bytes;
  const Result<bool> isWhole = checkPiece(folder, identity, bytes);
  // The file may be deleted for it, so a failed read counts only the second time in a row.
  if (!isWhole && isWhole.error().code == Error::Code::Unreadable &&
      std::exchange(suspect_, segment) != segment)
    return std::nullopt;
  if (offset_ == SegmentHeader::bytes) {
    ++segment_;
    suspect_ = 0;
  }
  if (!isWhole && isWhole.error().isDamage()) return Flaw{segment, isWhole.error()};
  return isWhole.value_or(true) ? std::nullopt : std::optional(Flaw{segment});
}

// Returns false if the last record needs a repair. It resets the offset at the segment's end.
Result<bool> RetiredScrub::checkPiece(Folder& folder, std::uint64_t identity, std::uint64_t bytes) {
  const std::uint64_t from = std::exchange(offset_, SegmentHeader::bytes);
  const auto header = readSegmentHeader(folder, identity, segment_, retiredPrefix);
  if (!header) return std::unexpected(header.error());
  auto reader = SegmentReader::open(folder, *header, chain_);
  if (!reader) return std::unexpected(reader.error());
  from == SegmentHeader::bytes ? reader->forgetChain() : reader->seek(from);
  while (reader->offset() < from + bytes) {
    const auto record = reader->next();
    if (!record) return std::unexpected(record.error());
    if (!*record || reader->hasRepaired()) return !*record;
  }
  offset_ = reader->offset();
  chain_ = reader->chain();
  return true;
}

}  // namespace raft::wal
