#include "wal/log_scrub.h"

#include <algorithm>
#include <string>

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

}  // namespace raft::wal
