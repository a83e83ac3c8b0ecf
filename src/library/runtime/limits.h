// The limits and the intervals of the runtime's sockets and threads.
#pragma once
#include <chrono>
#include <cstddef>
#include <cstdint>

#include "node/limits.h"

namespace raft::runtime {

// The first read from a member's socket, and the size up to which small writes are joined.
constexpr std::size_t socketBufferBytes = std::size_t{64} << 10;
// Reads grow up to this size. A frame that comes in one read is not copied.
constexpr std::size_t maxSocketReadBytes = std::size_t{512} << 10;
// A socket's send buffer: the most that Linux gives unasked, and what a snapshot transfer asks for.
constexpr int tunedSendBytes = 4 << 20;
constexpr int wideSendBytes = node::maxBlocksInFlight * node::defaultBlockBytes;
// The wait for one of several IP addresses of a name, before the next is tried (as in RFC 8305).
constexpr Duration connectPatience = std::chrono::milliseconds(250);
// For Stream::watchPeer().
constexpr int peerTimeoutSeconds = 20;
// A flood of bytes or connections must not keep the node from its turn.
constexpr int maxEventsPerWait = 64;
constexpr int maxEventsOfQuietWait = 3;
constexpr std::uint64_t quietWaitsUntilSampling = 16;
constexpr std::uint64_t quietWaitsPerSample = 8;
// A longer wait could overflow the clock's arithmetic.
constexpr Duration maxWait = std::chrono::hours(1);
// After an error such as EMFILE the connection still waits, so an immediate accept would fail too.
constexpr Duration acceptRetryDelay = std::chrono::milliseconds(100);
constexpr Duration diskUsageInterval = std::chrono::milliseconds(250);
constexpr Duration certificateCheckInterval = std::chrono::seconds(1);
// An alarm begins this long before a certificate expires.
constexpr auto certificateNotice = std::chrono::days(30);
// The reserve grows in steps, which become smaller when the disk is full.
constexpr std::uint64_t maxAllocationBytes = std::uint64_t{16} << 20;
constexpr std::uint64_t minAllocationBytes = 4096;
// After so many, a read counts as hung, and the others may elect another leader.
constexpr int maxStandInHeartbeats = 100 * node::heartbeatsPerTimeout;
// After a start that is so quick, clients that have connected early notice nothing but a delay.
constexpr Duration quickStart = std::chrono::milliseconds(200);
constexpr Duration interimTurnInterval = std::chrono::milliseconds(50);

// The heap is trimmed when the process has grown by one part in the divisor, and by the minimum.
constexpr Duration memoryCheckInterval = std::chrono::milliseconds(100);
constexpr std::uint64_t growthToTrimDivisor = 8;
constexpr std::uint64_t minGrowthToTrimBytes = std::uint64_t{8} << 20;
// After a load it is also trimmed at intervals that double, within these.
constexpr Duration minTrimDelay = std::chrono::seconds(1);
constexpr Duration maxTrimDelay = std::chrono::minutes(10);

// The stack of each thread. The server's deepest script nests 200 calls of gsub(), and then 8000
// arrays in cjson.decode(). That takes 2.6 MiB on x86-64. The rest is for sanitizers and other
// processors, and costs nothing: only the pages that a thread touches take memory.
constexpr std::size_t threadStackBytes = std::size_t{32} << 20;

// O_DIRECT needs offsets, sizes and addresses that are multiples of a block or a page. This is the
// largest of those.
constexpr std::uint64_t directReadAlignment = std::uint64_t{64} << 10;

constexpr std::uint64_t backupBlockBytes = std::uint64_t{1} << 20;
// Each backup that waits for the disk holds a frozen state, or a copy.
constexpr std::size_t maxBackups = 4;

static_assert(socketBufferBytes <= node::maxUnsentBytes,
              "a joined write does not close its connection");
static_assert(node::maxUnsentBytes % (1 << 20) == 0, "an error names this limit in whole MiB");
static_assert(node::maxElectionTimeout <= maxWait, "the loop can sleep until its next timeout");

}  // namespace raft::runtime
