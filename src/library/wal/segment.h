// One file of the log: a header, records, and zeros. It knows nothing of what records contain.
//
// A record is written over zeros that are durable, and synced before the next one is written. So a
// crash can tear only the last record, and leaves zeros in the sectors that it has lost.
#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "wal/folder.h"
#include "wal/format.h"

namespace raft::wal {

struct SegmentHeader {
  static constexpr std::uint64_t bytes = preambleBytes + 5 * wordBytes;

  std::uint64_t identity = 0;  // tells which member owns the segment
  std::uint64_t number = 0;
  // The records before this offset are a checkpoint: they hold the whole state. It is 0 if the
  // segment continues the previous one.
  std::uint64_t checkpointEnd = 0;
  std::uint64_t fileBytes = 0;              // the durable size; a shorter file was cut
  std::string_view prefix = segmentPrefix;  // of its present name; not stored

  std::string name() const { return numberedName(prefix, number); }
};

std::string encodeSegmentHeader(const SegmentHeader& header);
// Refuses a header that is damaged, or is not that of this member's segment of this number.
Result<SegmentHeader> readSegmentHeader(Folder& folder, std::uint64_t identity,
                                        std::uint64_t number,
                                        std::string_view prefix = segmentPrefix);
// The identity in that file's header, if it can be read.
std::optional<std::uint64_t> identityOfSegment(Folder& folder, const std::string& name);

// A torn write turns bytes into zeros. This summary of a record's body shows whether that explains
// a wrong checksum, and can restore a single lost byte.
struct ZeroSummary {
  std::uint64_t zeros = 0;   // how many bytes are 0
  std::uint64_t parity = 0;  // the exclusive or of 256 × place + value, over all other bytes

  static ZeroSummary of(std::string_view body);
  bool operator==(const ZeroSummary&) const = default;
};

// A search for records looks for what their two markers have in common.
constexpr std::string_view markerPrefix = "RECORD-";

struct RecordHeader {
  static constexpr std::uint64_t copyBytes = 7 * wordBytes;
  static constexpr std::uint64_t bytes = 2 * copyBytes;

  bool isEnd = false;  // an End record: the log continues in the next segment
  std::uint64_t bodyBytes = 0;
  std::uint64_t fileBytes = 0;  // the durable size; a shorter file was cut
  std::uint64_t chain = 0;      // the body's checksum, seeded with that of the previous record
  ZeroSummary summary = {};
};

// The bytes are valid only at this offset of this segment.
std::string encodeRecord(const RecordHeader& header, std::string_view body,
                         const SegmentHeader& segment, std::uint64_t offset);

// Reads the first or the second copy of the header that `bytes` begin with, for the record at this
// offset. Returns nothing if that copy is cut or damaged.
std::optional<RecordHeader> decodeRecordHeader(std::string_view bytes, std::uint64_t copy,
                                               const SegmentHeader& segment, std::uint64_t offset);

// Refuses a segment in which no record begins at that offset.
Result<> checkRecordAt(Folder& folder, std::uint64_t number, std::uint64_t offset);

// Consecutive records of one segment, with all that is needed to verify them alone.
struct RecordRange {
  std::uint64_t identity = 0;
  std::uint64_t segment = 0;
  std::uint64_t begin = 0;  // offsets
  std::uint64_t end = 0;
  std::uint64_t chainBefore = 0;
  std::uint64_t chainAfter = 0;
};

// Writes one new segment, and changes no other.
class SegmentWriter {
 public:
  // The file has a temporary name until publish(). `chain` is that of the record before.
  static Result<std::unique_ptr<SegmentWriter>> create(Folder& folder, SegmentHeader header,
                                                       std::uint64_t chain,
                                                       std::uint64_t segmentBytes);
  SegmentWriter(Folder& folder, std::unique_ptr<NewFile> file, SegmentHeader header,
                std::uint64_t chain, std::uint64_t segmentBytes);

  // Adds a record to the checkpoint. Call it only before publish().
  Result<> addToCheckpoint(std::string_view body);
  // The same for a record of the segment that this one replaces under the same name.
  Result<> addCopy(std::string_view body);
  // Makes the file and its name durable, or removes it unless it is such a copy.
  Result<> publish();
  // Whether publish() has come so far that a start might find the file, even if it has failed.
  bool mayBePublished() const { return mayBePublished_; }

  // These two make a record durable. They require publish(), and !isBroken().
  Result<> append(std::string_view body);
  Result<> appendEnd();
  // Ends isBroken(), by a new file under the same name that has the durable records. It copies them
  // unchecked, so damage stays as it is.
  Result<> replaceFile();

  // Whether the record would keep the file within segmentBytes, or would be its first.
  bool hasRoomFor(std::string_view body) const;
  std::uint64_t spareBytes() const { return isBroken_ ? 0 : header_.fileBytes - end_; }
  // Whether a failure has left the end of the file unknown.
  bool isBroken() const { return isBroken_; }
  std::uint64_t number() const { return header_.number; }
  // It begins at 0 if there is none.
  const RecordRange& lastRecord() const { return lastRecord_; }
  // The chained checksum that an End record would have now.
  std::uint64_t chainAfterEnd() const { return checksum("", chain_); }

 private:
  std::uint64_t bytesNeededFor(std::string_view body) const;
  Result<> preallocate(std::uint64_t needed, bool isForLargeRecord = false);
  Result<> writeRecord(bool isEnd, std::string_view body);
  Result<> writeAndSync(bool isEnd, std::string_view body);
  Result<> copyTo(File& copy);
  Result<> sync();

  Folder& folder_;
  std::unique_ptr<NewFile> file_;
  SegmentHeader header_;  // with the present size of the file
  std::uint64_t chain_;
  std::uint64_t segmentBytes_;
  std::uint64_t end_ = SegmentHeader::bytes;  // the offset after the last record
  RecordRange lastRecord_ = {};
  bool isBroken_ = false;
  bool mayBePublished_ = false;
  bool isCopy_ = false;
};

// Reads the records of one segment in order.
class SegmentReader {
 public:
  struct Record {
    std::uint64_t offset;
    bool isEnd;
    std::string_view body;  // valid until the next use of the reader
    RecordRange range;
  };

  // `chain` is that of the record before.
  static Result<SegmentReader> open(Folder& folder, const SegmentHeader& header,
                                    std::uint64_t chain);
  // Reads only these records, also if their segment has been retired.
  static Result<SegmentReader> open(Folder& folder, const RecordRange& records);

  // Returns the next record, or nothing at the end or at a torn last record. Fails at damage that a
  // crash cannot have caused.
  Result<std::optional<Record>> next();
  // Whether the header of a record stands at this offset or after it.
  Result<bool> hasRecordFrom(std::uint64_t offset);

  // After an error of next(), moves to where reading can continue, so that survey() finds further
  // damage. Returns false if there is no such place.
  bool skipDamage();
  // Checks the next body by its summary, since its checksum's seed is in the previous record.
  void forgetChain() { knowsChain_ = false; }
  // Continues with the record at that offset.
  void seek(std::uint64_t offset) { offset_ = offset; }
  // Accepts a file that is shorter than its records state, unless it ends within a body.
  void forgetSize() { isCutKnown_ = true; }
  // Whether anything but zeros follows the last record.
  bool hasTornTail();
  // Whether next() has had to repair the last record.
  bool hasRepaired() const { return hasRepaired_; }

  const std::string& path() const { return path_; }
  // The offset of the next record.
  std::uint64_t offset() const { return offset_; }
  std::uint64_t chain() const { return chain_; }

 private:
  SegmentReader(std::string path, std::unique_ptr<File> file, std::uint64_t size,
                SegmentHeader header, std::uint64_t chain);
  std::string_view bytesAt(std::uint64_t offset, std::uint64_t count);
  Result<std::optional<Record>> readNext();
  std::optional<RecordHeader> headerCopy(std::uint64_t offset, std::uint64_t copy);
  std::optional<std::uint64_t> findRecord(std::uint64_t offset);
  std::string_view bodyOf(const RecordHeader& header);
  bool hasWholeBody(const RecordHeader& header);
  Record take(const RecordHeader& header);
  Result<std::optional<Record>> takeLast(const RecordHeader& header);
  Result<> checkSize(std::uint64_t fileBytes) const;

  std::string path_;
  std::unique_ptr<File> file_;
  std::uint64_t size_;
  std::string piece_ = {};  // of the file
  std::uint64_t pieceOffset_ = 0;
  std::optional<Error> failure_ = {};  // of a read; all that was concluded after it is void
  SegmentHeader header_;
  std::uint64_t chain_;
  std::uint64_t offset_ = SegmentHeader::bytes;
  bool knowsChain_ = true;
  bool isCutKnown_ = false;  // the file is too short, and that is reported or accepted
  bool hasRepaired_ = false;
};

}  // namespace raft::wal
