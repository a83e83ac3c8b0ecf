// The limits and the intervals of a node, and how they depend on each other. Those that programs
// see are in node/settings.h.
#pragma once
#include <chrono>
#include <cstdint>

#include "node/settings.h"
#include "raft/server_set.h"
#include "raft/start.h"
#include "wal/limits.h"

namespace raft::node {

// Settings.
constexpr Duration minElectionTimeout = std::chrono::milliseconds(1);
constexpr Duration maxElectionTimeout = std::chrono::hours(1);
constexpr std::uint64_t maxSnapshotAfterBytes = std::uint64_t{1} << 40;

// Calls.
constexpr std::uint64_t callOverheadBytes = 100;  // the memory of one call, besides its command
constexpr std::uint64_t maxPendingReads = maxWaitingBytes / callOverheadBytes;
constexpr std::uint64_t maxPendingReadIndexes = 100'000;  // at a leader
constexpr std::uint64_t maxSnapshotRequests = 1000;
constexpr std::uint64_t maxTimeRequests = 1000;
// A larger command is a batch of its own.
constexpr std::uint64_t maxBatchBytes = std::uint64_t{256} << 10;
constexpr std::uint64_t maxPayloadBytes = maxCommandBytes + 1024;  // a batch with its header and ID
// Batches that a member has sent to the leader, and has not applied yet.
constexpr std::uint64_t maxForwardedBytesInFlight = std::uint64_t{8} << 20;

// Replication to one follower.
constexpr std::uint32_t maxAppendsInFlight = 256;
constexpr std::uint64_t maxAppendBytesInFlight = std::uint64_t{8} << 20;
constexpr std::uint64_t maxAppendBytes = std::uint64_t{1} << 20;  // or one larger entry
// A snapshot transfer begins with few blocks in flight, and asks for more as they arrive quickly.
constexpr std::uint64_t minBlocksInFlight = 16;
constexpr std::uint64_t maxBlocksInFlight = 192;
// For all followers together. A follower whose request is dropped asks again.
constexpr std::uint64_t maxPendingBlockReads = 1024;
constexpr std::uint64_t maxFetchInterruptions = 3;  // this many raise an alarm
constexpr std::uint64_t maxFetchDoublings = 3;  // each interruption doubles the wait for a block
constexpr std::size_t maxIpsPerMember = 4;      // a stale name may lead to an earlier one
// The entries that a leader keeps for followers that catch up from a snapshot take at most the sum
// of these multiples. Those written during a fetch are fewer than the snapshot, unless the follower
// is too slow ever to catch up. The rest is for the snapshot's age, and for delays.
constexpr std::uint64_t backlogPerSnapshotByte = 2;
constexpr std::uint64_t backlogPerSnapshotAfterByte = 4;
// They are on the disk, so they may always take this much.
constexpr std::uint64_t minBacklogBytes = std::uint64_t{1} << 30;
// Each member keeps entries behind its snapshot: this part of that, or of snapshotAfterBytes.
constexpr std::uint64_t tailDivisor = 4;
// Messages that wait for a stalled disk. The oldest is dropped, which Raft tolerates.
constexpr std::uint64_t maxHeldMessages = 4096;

// The newest commands of the log stay in memory: at most this many bytes, and this part of
// snapshotAfterBytes. Commands that are not applied yet stay up to a higher limit.
constexpr std::uint64_t maxLogWindowBytes = std::uint64_t{8} << 20;
constexpr std::uint64_t logWindowDivisor = 4;
constexpr std::uint64_t maxUnappliedBytes = std::uint64_t{16} << 20;
constexpr std::uint64_t applyQueueDivisor = 4;  // this part of the latter is read ahead
// An evicted entry still takes a little memory. So this many bring the next snapshot forward.
constexpr std::uint64_t manyEntries = std::uint64_t{1} << 18;
// A snapshot is due when the log is as large as the last one, and at the earliest at this part.
constexpr std::uint64_t earlySnapshotDivisor = 4;
// A member stops after so many saves that show no state, while its log doubles.
constexpr std::uint64_t maxStubSuspicions = 16;

// Slow disks and links. They lengthen the election timeout up to this.
constexpr Duration maxAdaptedTimeout = std::chrono::seconds(10);
constexpr std::uint64_t maxElectionDoublings = 2;
constexpr int slowestVoteFactor = 4;  // another member's vote may take so many times as long
constexpr Duration maxVoteTime = maxAdaptedTimeout / slowestVoteFactor;  // more is a stall
constexpr int syncReportDivisor = 30;    // a change by this part of the timeout is worth a report
constexpr int timeoutDecayDivisor = 32;  // a long timeout falls by this part in each tick
// An idle member forgets its syncs, since its disk may have recovered.
constexpr Duration syncMemory = std::chrono::minutes(1);
// An alarm begins at the first of these times for a sync, and ends below the second.
constexpr Duration slowSyncTime = std::chrono::milliseconds(150);
constexpr Duration recoveredSyncTime = std::chrono::milliseconds(75);
constexpr Duration maxCommitTime = std::chrono::seconds(5);  // more raises an alarm

// Leases. One is shorter than its promise by this part, since the leader's clock may be slower.
constexpr int leaseMarginDivisor = 10;
constexpr Duration maxPromise = std::chrono::seconds(10);

// Handovers. Round trips are alike up to this factor, plus this margin for the load of a machine.
constexpr int nearFactor = 2;
constexpr Duration nearMargin = std::chrono::milliseconds(5);
constexpr Duration assumedRoundTrip = std::chrono::milliseconds(15);  // until it is measured
constexpr int slowerDiskDivisor = 10;    // syncs are alike up to this part of the election timeout
constexpr int timeoutsUntilSteady = 5;   // of good health, before a member's priority counts
constexpr int maxHandoverDoublings = 6;  // of the pause between two handovers to one member

// Of one voter, whose entries a member has yet to apply. With more, the age of its state is
// coarser.
constexpr std::size_t maxLogEnds = 64;

// Busy members.
constexpr std::uint64_t largeFrameBytes = 4096;  // from here on, a frame's bytes are a sign of life
constexpr int heartbeatsUntilStall = 2;          // intervals between two turns of a member
constexpr int slowestPeerFactor = 2;  // a healthy peer may take so many times as long for an entry
constexpr int timeoutsToAnnounceCommit = 10;  // then the leader applies it all the same

// The leader looks at so many bytes of newly committed entries, to find that all are quick.
constexpr std::uint64_t maxQuickBytes = 4096;
// A read waits for the chosen followers for this part of a heartbeat interval, and then asks all.
constexpr int readPatienceDivisor = 8;

// Connections.
constexpr int firstRedialDivisor = 50;          // divides the heartbeat interval
constexpr std::uint64_t maxStrangerLinks = 64;  // accepted, and not from members
constexpr std::uint64_t maxLinksPerPeer = 4;
constexpr std::uint64_t maxHelloBytes = std::uint64_t{128} << 10;
constexpr std::uint64_t maxFrameBytes = maxCommandBytes + (std::uint64_t{2} << 20);
constexpr std::uint64_t maxUnsentBytes = std::uint64_t{96} << 20;  // a link with more is closed

// For operators.
constexpr std::uint64_t maxRememberedEvents = 64;  // about connections, so that none is repeated
constexpr std::uint64_t maxProblemBytes = 1000;    // in another member's report; the rest is cut
constexpr std::uint64_t maxReportedTerms = 32;     // in MemberDetails
constexpr std::uint64_t maxKeptDigests = 16;       // per member

// Clocks.
constexpr Duration maxClockSkew = std::chrono::seconds(1);     // more raises an alarm
constexpr Duration maxClockTime = std::chrono::years(10'000);  // so that no sum of times overflows
// A leader sets a time back that is ahead by less. If the clocks were the ones that are wrong, and
// are corrected during an outage, deadlines would then pass early by as much.
constexpr Duration maxMendedLead = std::chrono::minutes(1);
constexpr int clockSlewDivisor = 1000;  // a time that is ahead of the clocks loses one part in this

// The disk. Its reserve has room for a copy of the log, and a cushion. That is
// Settings::reserveBytes plus the size of the data, within these two limits.
constexpr std::uint64_t maxCushionFactor = 16;
constexpr std::uint64_t cushionDiskDivisor = 8;
// The log's records may take this part of the cushion. A start copies them, which takes as much.
constexpr std::uint64_t allowanceDivisor = 3;
// Status::logRoom leaves this part of the cushion to elections and to the members' own entries.
constexpr std::uint64_t ownEntriesDivisor = 16;
constexpr std::uint64_t entryOverheadBytes = 256;  // in the log, with the header of its record
constexpr std::uint64_t reserveStepDivisor = 256;  // divides Settings::reserveBytes
// A disk is nearly full if it cannot spare the less of these, or half of what the member needs.
constexpr std::uint64_t lowDiskDivisor = 10;
constexpr std::uint64_t lowDiskBytes = std::uint64_t{512} << 20;
constexpr std::uint64_t fewInodes = 16;  // so is one with fewer than these
// A history leaves this part of the disk free, or lowDiskBytes.
constexpr std::uint64_t historyMarginDivisor = 20;
// One that is smaller than this part of the cushion would free no room worth having.
constexpr std::uint64_t smallHistoryDivisor = 8;
// An early snapshot that would cost history waits so long, unless the member grows.
constexpr Duration patienceWithFullDisk = std::chrono::minutes(1);
constexpr Duration historyScanInterval = std::chrono::seconds(30);  // without a new snapshot
constexpr std::uint64_t gapChecksPerScan = 4;                       // each reads about one segment

// A backup does not tell the election timeout of its cluster. So a restored member waits for old
// members with this one, or with its own if that is longer.
constexpr Duration assumedOldTimeout = std::chrono::seconds(1);

// A commit is stored with the next write, or at the latest so long after the last one.
constexpr Duration maxCommitDelay = std::chrono::milliseconds(500);

// A worker's job that takes longer raises an alarm. A snapshot also gets time for its size.
constexpr Duration maxDiskJobTime = std::chrono::seconds(5);
constexpr Duration maxSnapshotTime = std::chrono::seconds(30);
constexpr std::uint64_t minSnapshotBytesPerSecond = std::uint64_t{4} << 20;
constexpr Duration workerProbeInterval = std::chrono::seconds(1);
constexpr Duration fileCheckInterval = std::chrono::seconds(1);
constexpr std::uint64_t blocksPerFileCheck = 4;

// Times, as multiples of the election timeout.
constexpr int heartbeatsPerTimeout = 6;
constexpr int reportsPerTimeout = 2;
constexpr int timeoutsBetweenDials = 3;  // at most
constexpr int dialsPerTimeout = 2;       // at least, for member 1
// A probe goes to an address of `cluster` or `join` that belongs to no member.
constexpr int timeoutsBetweenProbes = 10;
constexpr int timeoutsBetweenRetirements = 2;  // of probes at the addresses of a retired cluster
constexpr int timeoutsOfLag = 10;  // a member lags if its state is so much older than the leader's
constexpr int timeoutsToConfirmLag = 2;
constexpr int timeoutsUntilRejectionEnds = 30;
constexpr int timeoutsUntilBootstrap = 4;  // without a sign of a cluster
constexpr int timeoutsOfDuplicateAlarm = 100;
constexpr int timeoutsUntilUnresponsive = 3;
constexpr int timeoutsUntilDisconnect = 10;
constexpr int timeoutsUntilRefetch = 10;  // after a fetch of a snapshot has stalled or failed
constexpr int timeoutsUntilSaveRetry = 10;
constexpr int timeoutsUntilCompaction = 10;  // a leader waits so long for lagging followers
// A whole snapshot of a store that syncs stays so long after its save, and after each request.
constexpr int timeoutsToKeepCopy = 2 * timeoutsUntilCompaction;
constexpr int timeoutsBetweenDigests = 10;
constexpr int timeoutsToGatherDigests = 2;       // then a difference without a majority is reported
constexpr int timeoutsUntilDivergedStands = 10;  // without a leader
constexpr int timeoutsUntilRaiseRetry = 3;
// How far a session that is ahead of the clock moves on, in ms. See beginSessionAfter().
constexpr std::uint64_t maxSessionStep = 1 << 16;
constexpr std::uint64_t maxSkippedBatches = std::uint64_t{1} << 42;  // see PendingProposals
constexpr int timeoutsUntilSetTimeRetry = 3;
constexpr int timeoutsUntilRoomAgain = 3;     // after the log has met a full disk
constexpr int timeoutsOfPatience = 20;        // at most, with a peer that may still be applying
constexpr int timeoutsBetweenHandovers = 10;  // that nobody has asked for
constexpr int timeoutsUntilRemeasuring = 10;  // without a write, while a disk seems slow
constexpr int timeoutsToWrite = 20;
constexpr int timeoutsToCatchUp = 20;
constexpr int timeoutsOfPausedFetch = 200;  // a leader keeps its snapshot and backlog so long
constexpr int timeoutsToReadEntry = 10;     // then a member that gets no help stops
constexpr int timeoutsToStop = 4;

// How long one turn applies entries, or serves reads, before the node looks at the network again.
constexpr Duration applyTimeBudget = std::chrono::milliseconds(2);
// A follower puts off applying for at most this part of an election timeout, while it writes.
constexpr std::int64_t applyDeferralDivisor = 50;
// The search for expired calls visits all calls, so it runs at most this often.
constexpr Duration expiryInterval = std::chrono::milliseconds(5);

// The limits of queues and windows, as a node reads them. Only the simulator sets other values:
// its short runs would never reach these. Each is at least 1.
struct Budgets {
  std::uint64_t waitingBytes = maxWaitingBytes;
  std::uint64_t pendingReads = maxPendingReads;
  std::uint64_t pendingReadIndexes = maxPendingReadIndexes;
  std::uint64_t snapshotRequests = maxSnapshotRequests;
  std::uint64_t timeRequests = maxTimeRequests;
  std::uint64_t batchBytes = maxBatchBytes;
  std::uint64_t forwardedBytesInFlight = maxForwardedBytesInFlight;
  std::uint32_t appendsInFlight = maxAppendsInFlight;
  std::uint64_t appendBytesInFlight = maxAppendBytesInFlight;
  std::uint64_t appendBytes = maxAppendBytes;
  std::uint64_t blocksInFlight = maxBlocksInFlight;
  std::uint64_t pendingBlockReads = maxPendingBlockReads;
  std::uint64_t heldMessages = maxHeldMessages;
  std::uint64_t strangerLinks = maxStrangerLinks;
  std::uint64_t linksPerPeer = maxLinksPerPeer;
  std::uint64_t keptDigests = maxKeptDigests;
  std::uint64_t logWindowBytes = maxLogWindowBytes;
  std::uint64_t unappliedBytes = maxUnappliedBytes;
  std::uint64_t backlogBytes = minBacklogBytes;
};

static_assert(maxCommandBytes + callOverheadBytes <= maxWaitingBytes,
              "the largest command can wait");
static_assert(1 < heartbeatsUntilStall && 2 * heartbeatsUntilStall < heartbeatsPerTimeout,
              "an idle member does not stall, and a pause that is no stall causes no timeout");
static_assert(maxBatchBytes <= maxCommandBytes, "a full batch fits into an entry");
static_assert(maxPayloadBytes + maxAppendBytes < maxFrameBytes, "any AppendEntries fits a frame");
static_assert(maxFrameBytes <= UINT32_MAX, "a frame's length has four bytes");
static_assert((ServerSet::maxServers + 1) * (maxAddressBytes + 64) <= maxHelloBytes,
              "a Hello can list the largest cluster");
static_assert(maxHelloBytes <= maxFrameBytes, "a Hello is repeated after the handshake");
static_assert(defaultBlockBytes < maxFrameBytes, "a block of a snapshot fits a frame");
static_assert(maxFrameBytes <= wal::maxSnapshotBlockBytes, "each block that arrives can be stored");
static_assert(maxBlocksInFlight <= maxPendingBlockReads,
              "a leader serves a follower's whole window");
// Each of the first two windows may be exceeded by one message.
static_assert(maxAppendBytesInFlight + maxForwardedBytesInFlight + 2 * maxFrameBytes +
                      maxBlocksInFlight * defaultBlockBytes <=
                  maxUnsentBytes,
              "full windows do not close a connection");
static_assert(1 < timeoutsUntilUnresponsive && timeoutsUntilUnresponsive < timeoutsUntilDisconnect,
              "an idle peer, which pings once in a timeout, stays responsive and connected");
static_assert(allowanceDivisor > 2, "the cushion holds the records twice");
static_assert(timeoutsUntilRoomAgain > 1, "the reserve is measured meanwhile");
static_assert(1 < dialsPerTimeout && dialsPerTimeout <= heartbeatsPerTimeout,
              "a wiped founder is dialled before it can elect itself");
static_assert(timeoutsUntilDisconnect + timeoutsBetweenProbes < timeoutsUntilRejectionEnds,
              "a peer repeats its rejection before that ends");
static_assert(timeoutsBetweenRetirements < timeoutsUntilBootstrap,
              "a successor reaches an empty member before that creates a cluster");
static_assert(timeoutsBetweenDials < timeoutsUntilBootstrap,
              "a cluster dials a wiped member before that can create another");
static_assert(timeoutsToGatherDigests < timeoutsBetweenDigests,
              "one comparison can raise an alarm");
static_assert(minElectionTimeout / heartbeatsPerTimeout > Duration::zero(),
              "heartbeats have a pause");

}  // namespace raft::node
