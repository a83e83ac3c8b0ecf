// The fixed limits of the server. The defaults of flags are in redis/limits.h and raft::Options.
#pragma once
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>

#include "node/settings.h"
#include "raft/server_set.h"
#include "redis/limits.h"

namespace raft::serve {

// Clients

// The upper bound of --max-request. The rest of an entry is for the request's header.
constexpr std::uint64_t maxRequestBytes = node::maxCommandBytes - redis::maxRequestHeaderBytes;
constexpr std::size_t clientReadBytes = std::size_t{16} << 10;
constexpr std::size_t idleClientReadBytes = 512;
// With more unprocessed input than this, the member stops reading from a busy client.
constexpr std::size_t maxClientBacklogBytes = std::size_t{1} << 20;
// Takes the place of --max-reply until a client has authenticated.
constexpr std::uint64_t maxUnsentBytesBeforeAuth = std::uint64_t{64} << 10;
// How long a client may refuse to read its replies, or to close a connection that has ended.
constexpr int maxStalledSeconds = 5;
// A connection has this long for the handshake of TLS and the password.
constexpr auto maxLoginTime = std::chrono::seconds(10);
// A connection has this long even if others wait for its place.
constexpr auto minLoginTime = std::chrono::seconds(1);
// Beyond --max-clients, for connections that have not logged in.
constexpr std::uint64_t sparePlaces = 64;
// All clients' buffers together may hold this times the larger of --max-reply and --max-request,
// and at least the minimum. The first bytes of each client do not count.
constexpr std::uint64_t totalBufferFactor = 4;
constexpr std::uint64_t minTotalBufferBytes = std::uint64_t{32} << 20;
constexpr std::uint64_t freeBufferBytes = std::uint64_t{128} << 10;
// The messages that subscribers have not read may take that total divided by this, besides it.
constexpr std::uint64_t messageBufferDivisor = 2;
// A subscriber's connection copies this much of them at a time.
constexpr std::size_t messageChunkBytes = std::size_t{32} << 10;
// While those buffers are crowded, a client has this long to work off what it holds.
constexpr auto maxSlowTime = std::chrono::seconds(2);
constexpr int keepaliveSeconds = 60;  // common NATs forget a connection after 240 s of silence
// The clients' writes that the member has at one time, unless it is a single one. Others wait.
constexpr std::uint64_t maxOpenWriteBytes = std::uint64_t{8} << 20;
// Nor more than this part of its disk, since they still reach the log when that is found full.
constexpr std::uint64_t openWritesDiskDivisor = 64;
// What a write takes in the log besides its request, at most.
constexpr std::uint64_t writeOverheadBytes = 256;
// While the disks are full: the largest write, and the room that each WritePriority must leave.
constexpr std::uint64_t maxWriteBytesOnFullDisks = std::uint64_t{512} << 10;
constexpr std::array<std::uint64_t, 4> keptRoomBytes = {128'000, 64'000, 16'000, 0};
// The flushes that a member admits without any room, until the disks have space again.
constexpr int maxLastResorts = 32;
constexpr std::size_t maxLastResortBytes = 128;
constexpr auto maxAlarmDelay = std::chrono::seconds(1);  // after the disks have filled up
// A member that is asked to stop waits this long for the fate of the jobs that it has sent.
constexpr auto maxSettlingTime = std::chrono::seconds(1);
// The file descriptors that clients cannot use: for the log, other members, HTTP and spare places.
constexpr std::uint64_t reservedDescriptors = 256;
// The timer for blocked clients runs at most this long, so that no timeout overflows it.
constexpr std::int64_t maxBlockedTimerMillis = 3'600'000;
// A member that reaches no majority keeps its clients at least this long: links may only be reset.
constexpr auto minQuorumGrace = std::chrono::milliseconds(700);
// At each tick, the member expires keys and publishes its metrics.
constexpr auto tickInterval = std::chrono::milliseconds(100);

static_assert(redis::Limits{}.requestBytes <= maxRequestBytes);
static_assert(maxRequestBytes < node::maxCommandBytes);
static_assert(maxOpenWriteBytes + maxRequestBytes < node::maxWaitingBytes);
static_assert(clientReadBytes <= maxClientBacklogBytes);
static_assert(tickInterval < minLoginTime && minLoginTime < maxLoginTime);
static_assert(redis::maxIdleInputBytes < freeBufferBytes,
              "An idle client holds nothing that counts.");
static_assert(redis::maxIdleInputBytes + messageChunkBytes < freeBufferBytes,
              "Neither does a subscriber, whose messages have their own limit.");
static_assert(maxSlowTime < std::chrono::seconds(maxStalledSeconds),
              "Slow clients are closed before one that waits for them counts as stalled.");
static_assert(std::chrono::seconds(1) % tickInterval == std::chrono::seconds(0));

// HTTP

constexpr std::size_t maxHttpHeadBytes = std::size_t{8} << 10;
constexpr std::size_t maxHttpConnections = 64;  // a further one replaces the oldest
constexpr auto httpConnectionLifetime = std::chrono::seconds(10);
// /livez fails after this long without a tick. It is well above the longest work of one entry.
constexpr auto livenessTimeout = std::chrono::seconds(5);
// /readyz fails if a read takes longer.
constexpr auto readinessTimeout = std::chrono::seconds(1);
// The curves of the page: how far they reach back, and the time between two points.
constexpr auto historyLength = std::chrono::minutes(5);
constexpr auto historyInterval = std::chrono::seconds(1);
constexpr std::size_t maxLeaderChanges = 256;

static_assert(maxHttpConnections + sparePlaces <= reservedDescriptors / 2);
static_assert(tickInterval < livenessTimeout);
static_assert(readinessTimeout < httpConnectionLifetime);

// The log

// How long the member waits, once, for a reader of its log that has stalled.
constexpr auto logWriteTimeout = std::chrono::milliseconds(100);
// For the page. The limit is per kind, so that frequent snapshots do not push out an election.
constexpr std::ptrdiff_t maxRecentLinesPerKind = 12;
// --log-replication tells of this many writes. It then only counts, until they pause for this long.
constexpr std::uint64_t maxLoggedWritesPerBurst = 3;
constexpr auto writeBurstPause = std::chrono::seconds(1);
// A member warns when its data reaches the first part of the limit, and again after the second.
constexpr std::uint64_t memoryNearlyFullPercent = 80;
constexpr std::uint64_t memoryRelievedPercent = 70;

static_assert(logWriteTimeout < livenessTimeout);

// Backups and `admin`

constexpr std::uint64_t backupBlockBytes = std::uint64_t{1} << 20;
// A backup keeps the old value of each key that changes, so their number and time are bounded.
constexpr std::size_t maxBackups = 4;
constexpr auto backupIdleTimeout = std::chrono::seconds(60);
// This exceeds a member's default --timeout, so that the member's own error comes first.
constexpr auto adminTimeout = std::chrono::seconds(30);
// How long RAFT SNAPSHOT waits. A save of much data takes longer than the default --timeout.
constexpr auto snapshotTimeout = std::chrono::seconds(25);
// How long RAFT SETTIME waits. It visits each key that has a deadline.
constexpr auto setTimeTimeout = std::chrono::seconds(25);
// The largest reply that RespClient reads, and its deepest nesting.
constexpr std::size_t maxRespReplyBytes = std::size_t{256} << 20;
constexpr int maxRespReplyDepth = 8;

static_assert(backupBlockBytes < maxRespReplyBytes);
static_assert(snapshotTimeout < adminTimeout && setTimeTimeout < adminTimeout);

// Settings and `cluster`

constexpr std::size_t maxSettingsFileBytes = std::size_t{64} << 10;
// A larger file of certificates counts as changed by its inode and time, and not by its bytes.
constexpr std::size_t maxWatchedFileBytes = std::size_t{1} << 20;
constexpr std::uint64_t maxLocalMembers = 25;
constexpr auto minElectionTimeout = std::chrono::milliseconds(10);
constexpr auto maxElectionTimeout = std::chrono::hours(1);

static_assert(maxLocalMembers <= ServerSet::maxServers);

// Lua's heap reserves 8 GiB, and the threads' stacks and arenas take the rest.
constexpr std::uint64_t scriptAddressBytes = std::uint64_t{9} << 30;

}  // namespace raft::serve
