// Verifies the records of a log that is being written, a piece at a time.
#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>

#include "wal/log.h"
#include "wal/segment.h"

namespace raft::wal {

class LogScrub {
 public:
  // Reads about the next `bytes`, even of a larger record. It reads no record after `lastRecords`
  // (Log::lastRecords()), so a write in progress never looks like damage. It begins again after
  // the last of them, after a checkpoint and after an error.
  Result<> step(Folder& folder, std::uint64_t identity, std::span<const RecordPlace> lastRecords,
                std::uint64_t bytes);

 private:
  struct Body;
  Result<> checkPiece(Folder& folder, std::uint64_t identity, std::uint64_t last,
                      std::uint64_t bytes);
  bool checkRecords(std::string_view piece, const SegmentHeader& segment, std::uint64_t last);

  std::uint64_t segment_ = 0;
  std::uint64_t record_ = SegmentHeader::bytes;  // the record's offset
  std::uint64_t chain_ = 0;                      // from the record before
  std::shared_ptr<Body> body_ = {};              // null until the record's header is read
};

// The same for retired segments, which nobody writes any more.
class RetiredScrub {
 public:
  struct Flaw {
    std::uint64_t segment;
    std::optional<Error> damage = {};  // nothing if a failed write explains the flaw
  };

  // Reads about the next `bytes`, or one larger record.
  std::optional<Flaw> step(Folder& folder, std::uint64_t identity, std::uint64_t bytes);

 private:
  Result<bool> checkPiece(Folder& folder, std::uint64_t identity, std::uint64_t bytes);

  std::uint64_t segment_ = 0;
  std::uint64_t offset_ = SegmentHeader::bytes;
  std::uint64_t chain_ = 0;    // unknown for a segment's first record
  std::uint64_t suspect_ = 0;  // the segment of the last failed read
};

}  // namespace raft::wal
