// The limits of wal/, and how they depend on each other. The sizes of segments and of a snapshot's
// blocks are arguments (node/settings.h).
#pragma once
#include <cstdint>

namespace raft::wal {

// A word is a little-endian number of this size. All numbers and checksums in files are words.
constexpr std::uint64_t wordBytes = 8;

// What a reader accepts. These are part of the stored formats, so they never shrink.
constexpr std::uint64_t maxSnapshotBlockBytes = UINT32_MAX;
constexpr std::uint64_t maxBackupBlockBytes = std::uint64_t{16} << 20;
constexpr std::uint64_t maxBackupBytes = std::uint64_t{1} << 60;  // all blocks together

// The entries of a CommitHistory. It needs two for each term that has committed any.
constexpr std::uint64_t maxCommitHistory = 4096;

// A checkpoint is split into records of about this size, so that it is never in memory twice.
constexpr std::uint64_t checkpointRecordBytes = std::uint64_t{1} << 20;
// A segment is read in pieces of this size, or of one larger record.
constexpr std::uint64_t readAheadBytes = std::uint64_t{1} << 20;
// A snapshot's writer syncs after so many bytes, since a sync of the log may have to wait for all
// unsynced data on its disk.
constexpr std::uint64_t maxUnsyncedSnapshotBytes = std::uint64_t{4} << 20;

// A segment is preallocated with zeros, in steps between these fractions of its full size.
constexpr std::uint64_t minPreallocationDivisor = 1024;
constexpr std::uint64_t maxPreallocationDivisor = 8;
// A record is large from this fraction of a segment on. Written zeros would double the disk's work
// for such records. For small ones they are better: a sync then changes no metadata.
constexpr std::uint64_t largeRecordDivisor = 512;
// The most zeros in one write.
constexpr std::uint64_t zeroBufferBytes = std::uint64_t{64} << 10;
// A snapshot leaves so many steps of the reserve to the log.
constexpr std::uint64_t reserveStepsForLog = 4;

static_assert(maxBackupBlockBytes <= maxBackupBytes);
static_assert(maxBackupBytes <= UINT64_MAX / (1 + wordBytes) - maxBackupBlockBytes,
              "the size of a backup does not overflow, even with a checksum after each byte");
static_assert(minPreallocationDivisor >= maxPreallocationDivisor,
              "the smallest step is no larger than the largest, as std::clamp() requires");

}  // namespace raft::wal
