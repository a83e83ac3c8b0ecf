// All limits of redis/, and the relations between them.
//
// The log holds commands, not their effects. So a limit that Store::apply() uses is stored data:
// with another value, a member would replay the same log to other replies or another state. The
// same holds for the prices of work, which stand beside the commands and in lua/.
#pragma once
#include <cstddef>
#include <cstdint>
#include <limits>

#include "raft/wire.h"

namespace raft::redis {

// 1. Limits that an operator sets. Each request carries them, so members with different settings
// still apply it alike. The fields are stored data, and their defaults are not.

struct Limits {
  std::uint64_t requestBytes = std::uint64_t{15} << 20;  // per command, transaction or value
  std::uint64_t replyBytes = std::uint64_t{64} << 20;    // per reply, and a client's unread total
  std::uint64_t memoryBytes = std::uint64_t{1} << 30;    // for keys and values; 0: no limit
  std::uint64_t scriptInstructions = 50'000'000;         // per script or transaction
  std::uint64_t scriptBytes = std::uint64_t{256} << 20;  // what one script may allocate
};

// 2. Limits of the store. All of these are stored data, and must never change.

// The highest memory limit that an operator can set.
constexpr std::uint64_t maxMemoryBytes = std::uint64_t{1} << 40;
// A request with this as its Limits::memoryBytes is exempt from the cluster's `maxmemory`, too.
constexpr std::uint64_t exemptMemoryBytes = std::uint64_t{1} << 60;

// Work is counted in steps: copying a byte is one. Commands charge the work that is out of
// proportion to the size of their request and reply.
//
// A pipeline is cut after the command that uses up one of its budgets, so that it holds up neither
// other clients nor heartbeats. The session sends the rest again.
constexpr std::uint64_t workBudget = 10'000'000;
constexpr std::size_t answerBudgetBytes = std::size_t{256} << 10;
constexpr std::uint64_t answerBudgetDivisor = 8;  // the budget is at most replyBytes / this
// An entry may hold the requests of hundreds of clients. Those beyond its budget do not run.
constexpr std::uint64_t entryWorkBudget = 4 * workBudget;
// A transaction or a script cannot be cut. After maxWork, only its cheap commands still run.
constexpr std::uint64_t maxWork = 1'000'000'000;
constexpr std::uint64_t maxCheapWork = 4096;
// No command begins a step of more work than this.
constexpr std::uint64_t maxWorkAtOnce = 4 * maxWork;
constexpr std::uint64_t workPerInstruction = 40;  // in a Lua script

// The work of visiting one element of a list, a hash, a set, a sorted set or a stream, besides its
// bytes; and that of looking one up, adding or removing it.
constexpr std::uint64_t workPerVisit = 64;
constexpr std::uint64_t workPerLookup = 1024;
// While notifications are on: the work of an event, and of each byte of its key; and that of each
// expired key that FLUSHDB and its like must free first.
constexpr std::uint64_t workPerEvent = 2 * workPerLookup;
constexpr std::uint64_t workPerEventByte = 2;
constexpr std::uint64_t workPerExpiredKey = 2 * workPerEvent;

// The steps for the pattern of one KEYS or SCAN, beyond the free ones for each byte of a key.
constexpr std::uint64_t globStepBudget = 30'000'000;
constexpr std::uint64_t freeGlobStepsPerByte = 8;

// The memory overhead of one key and of one cached script, as Limits::memoryBytes counts it.
constexpr std::uint64_t keyOverheadBytes = 96;
constexpr std::uint64_t scriptOverheadBytes = 256;
// The overhead of a value that is no string, and of each of its elements.
constexpr std::uint64_t collectionOverheadBytes = 64;
constexpr std::uint64_t elementOverheadBytes = 4;
// A transaction, or a script that has written, may exceed memoryBytes by this times requestBytes.
// That covers all values in its request, but not an unbounded number of copies.
constexpr std::uint64_t memoryOverdraftFactor = 4;
// Workers need some memory to take jobs, so their commands may go on to this times memoryBytes,
// and the overdraft.
constexpr std::uint64_t workerMemoryFactor = 2;

// The largest string of Redis by default. Beyond it, an error is one that Redis has, too.
constexpr std::uint64_t maxRedisStringBytes = std::uint64_t{512} << 20;
// The size of a key, and of a value.
constexpr std::uint64_t maxItemBytes = std::numeric_limits<std::uint32_t>::max();
// The size of an element's two parts.
constexpr std::uint64_t maxElementBytes = maxItemBytes - 16;
// As in Redis by default.
constexpr std::size_t databaseCount = 16;
// A set of up to so many integers comes back sorted, as in Redis by default.
constexpr std::uint64_t maxSortedIntegers = 512;
// The size of a number for INCRBYFLOAT, as in Redis.
constexpr std::size_t maxFloatBytes = 5119;
// How much of a client's words an error quotes.
constexpr std::size_t maxQuotedBytes = 128;

// Streams. The first five are as in Redis by default.
constexpr std::size_t maxStreamIdBytes = 127;
constexpr std::uint64_t maxStreamEntryBytes = std::uint64_t{1} << 30;
constexpr std::uint64_t streamTrimBlock = 100;  // the entries that `~` trims together
constexpr std::uint64_t defaultStreamTrimLimit = 100 * streamTrimBlock;
constexpr std::uint64_t autoClaimAttemptsPerEntry = 10;
// A consumer with a longer name is not added while memory is full.
constexpr std::size_t maxShortConsumerBytes = 256;
// The keys of one XREADGROUP, times the size of the names of its group and its consumer.
constexpr std::uint64_t maxGroupReadNameBytes = std::uint64_t{64} << 20;

// In versions 2 to 4, an error counts as this many bytes, whatever its words are (versions.h).
constexpr std::uint64_t fixedErrorBytes = 512;

// The expired keys that one request frees in each database. The requests of an entry share its
// time, so the first frees many, and the others few.
constexpr std::uint64_t maxKeysFreedAtNewTime = 1024;
constexpr std::uint64_t maxKeysFreedAtSameTime = 16;
constexpr std::uint64_t maxFieldsFreedAtOnce = 32;  // of one hash; each counts as a key
constexpr std::uint64_t lookupsPerFreedField = 8;

// Client-side caching. Beyond these, a client is told to drop more than has changed.
constexpr std::uint64_t maxChangeListBytes = std::uint64_t{4} << 20;      // of one request
constexpr std::uint64_t maxInvalidationBytes = std::uint64_t{256} << 10;  // for one client at once
constexpr std::uint64_t maxInvalidationWork = maxWork / 20;               // for one request
constexpr std::uint64_t listedKeyOverheadBytes = 64;
constexpr std::uint64_t trackedKeyOverheadBytes = 160;
constexpr std::uint64_t bytesPerTrackingClient = 32;               // of each such key
constexpr std::uint64_t maxPrefixBytes = std::uint64_t{32} << 10;  // of one client

// Eviction takes the best of so many keys, as in Redis by default.
constexpr int evictionSamples = 5;
constexpr std::uint64_t workPerEviction = evictionSamples * workPerLookup;
// A command evicts as much as it has added. Within the overdraft, it stops after so many keys.
constexpr std::uint64_t maxEvictionsPerCommand = 8192;
// An older excess, as after the limit was lowered, goes in steps of so many keys.
constexpr std::uint64_t maxExtraEvictionsPerCommand = 16;
constexpr std::uint64_t maxEvictionsPerEmptyRequest = 1024;

// The budget of each pool of the script cache. Only version 4 limits the number of scripts.
constexpr std::uint64_t maxEvaluatedScripts = 500;
constexpr std::uint64_t maxScriptsPerPool = 10'000;
constexpr std::uint64_t maxScriptPoolBytes = std::uint64_t{16} << 20;
// The room for loaded scripts where the memory has no limit.
constexpr std::uint64_t scriptRoomWithoutLimit = std::uint64_t{1} << 30;
// The refused scripts that one connection keeps. This one is local to a member.
constexpr std::uint64_t maxRefusedScriptBytes = std::uint64_t{1} << 20;

// To undo a change within a larger string, a savepoint keeps only the old bytes, and this overhead.
constexpr std::uint64_t maxCopiedStringBytes = 256;
constexpr std::uint64_t patchOverheadBytes = 64;

// The named users. acl/limits.h has the limits of their rules.
constexpr std::size_t maxUsers = 1024;
constexpr std::size_t maxUserNameBytes = 128;

// The keys that one connection watches.
constexpr std::size_t maxWatches = 4096;
// The size of the table in which WATCH finds deleted keys.
constexpr std::uint64_t tombstoneBuckets = 4096;
// FLUSHALL leaves a tombstone for each key only up to this number of keys.
constexpr std::uint64_t maxTombstonesPerClear = 1024;

namespace lua {

// The caps on Limits::scriptInstructions and Limits::scriptBytes.
constexpr std::uint64_t maxInstructions = std::uint64_t{1} << 40;
constexpr std::uint64_t maxHeapBytes = std::uint64_t{1} << 30;
// The heap's size and alignment. Lua hashes the low 32 bits of an address (lua/heap.h).
constexpr std::uint64_t heapAddressBytes = std::uint64_t{1} << 32;
// The space for the libraries. A script's objects begin after it, so their addresses stay the same
// when a release adds a library function.
constexpr std::uint64_t maxImageBytes = std::uint64_t{256} << 10;

constexpr std::uint64_t maxMetatableChain = 100;  // as Lua follows for one key
constexpr int maxReplyDepth = 500;                // nested tables in a script's result
constexpr int maxPatternDepth = 200;              // limits the pattern matcher's recursion
constexpr int maxJsonDepth = 1000;                // nested tables in cjson.encode()
constexpr int maxPackDepth = 16;                  // cmsgpack.pack() writes deeper tables as nil
constexpr int maxUnpackDepth = 1000;              // nested tables in cmsgpack.unpack()
constexpr std::size_t maxStructIntegerBytes = 32;
constexpr std::size_t maxShebangBytes = 1024;
constexpr std::size_t maxCompileErrorBytes = 1024;

// The scripts that a member keeps compiled, and the size of their texts. Running a script does not
// pay for compiling while its request has no more than that; in versions 2 and 3, the whole store.
constexpr std::uint64_t maxCompiledScripts = 1024;
constexpr std::uint64_t maxCompiledTextBytes = std::uint64_t{2} << 20;
// A script is not kept compiled if the compiler takes more memory than this for it.
constexpr std::uint64_t compiledBytesPerScript = std::uint64_t{16} << 10;
constexpr std::uint64_t compiledBytesPerByte = 48;
// The instructions for each byte of a script up to which compiling is free. Most take 3.
constexpr std::uint64_t maxRefundPerByte = 16;
constexpr std::uint64_t workPerCompiledByte = 3 * workPerInstruction;

}  // namespace lua

// 3. Limits of one connection. They are not stored data, so a release may change them.

// The parser's limits, as in Redis. A line is an inline command or the header of an array or
// string.
constexpr std::size_t maxLineBytes = std::size_t{64} << 10;
constexpr std::int64_t maxUnauthenticatedWords = 10;
constexpr std::int64_t maxUnauthenticatedWordBytes = 16384;

// One call of RespSession::processInput() stops when its request or its replies reach these sizes.
constexpr std::size_t batchBudgetBytes = std::size_t{128} << 10;
// The blocking commands in a connection's first batch. That doubles while all find their elements.
constexpr std::uint32_t firstTriesPerBatch = 16;
constexpr std::size_t batchBytesOnFullDisks = 4096;
constexpr std::size_t outputBudgetBytes = std::size_t{128} << 10;

// A read whose request is larger, or that visits more data, is a long read. Either takes a few
// milliseconds.
constexpr std::size_t maxShortReadRequestBytes = 2 * batchBudgetBytes;
constexpr std::uint64_t maxShortReadVisitedBytes = std::uint64_t{1} << 20;
// A script that takes more goes through the log, where the members expect a long command.
constexpr std::uint64_t maxShortReadInstructions = workBudget / workPerInstruction;

// The keys of a pipeline that go down the tree together. So much of each item, and of a request, is
// brought into the processor's cache beforehand.
constexpr std::size_t maxPrefetchedKeys = 16;
constexpr std::size_t prefetchedItemBytes = 320;
constexpr std::size_t prefetchedRequestBytes = std::size_t{8} << 10;

// A connection frees larger buffers after use.
constexpr std::size_t maxIdleInputBytes = std::size_t{64} << 10;
constexpr std::size_t maxIdleWords = 1024;

// The memory overhead of one command in MULTI, as Limits::requestBytes counts it.
constexpr std::uint64_t queuedCommandOverheadBytes = 64;
// The total size of the keys that one connection watches.
constexpr std::size_t maxWatchedBytes = std::size_t{512} << 10;
// The keys for which one client waits, and the memory overhead of each.
constexpr std::size_t maxWaitedKeys = 4096;
constexpr std::uint64_t waitedKeyOverheadBytes = 512;
// The pause after the member has refused a request for a waiting client.
constexpr std::int64_t waiterRetryMillis = 50;
// How long a member in trouble keeps a parked pop, before the leader has its elements put back.
constexpr std::int64_t redeliveryDelayMillis = 5000;
// The parked pops that one request releases or puts back.
constexpr std::uint64_t maxVerdictsPerRequest = 1024;
// An entry must have this much space beyond Limits::requestBytes.
constexpr std::uint64_t maxRequestHeaderBytes = std::uint64_t{1} << 20;

constexpr std::size_t maxClientNameBytes = 1024;
constexpr std::size_t maxCommandNameBytes = 32;          // in the table, such as `client|no-evict`
constexpr std::size_t maxDescribedCommands = 1000;       // in one COMMAND INFO or COMMAND DOCS
constexpr std::uint64_t nameGlobStepBudget = 1'000'000;  // for CONFIG GET and COMMAND LIST

// The actions of one entry that get a line of the audit log each, and the size of their text. The
// others get one line for each request.
constexpr std::uint64_t maxAuditedActions = 100;
constexpr std::size_t maxAuditedBytes = 1024;

// The slow log, as in Redis by default. The words are those of one entry.
constexpr std::size_t maxSlowLogEntries = 128;
constexpr std::size_t maxSlowLogWords = 32;
constexpr std::size_t maxSlowLogWordBytes = 128;
// For INFO commandstats: well above the number of rows in the command table.
constexpr std::size_t commandStatsSlots = 1024;

// The subscriptions of one connection, and the memory of all at one member.
constexpr std::size_t maxSubscriptions = 100'000;
constexpr std::uint64_t maxSubscribedNameBytes = std::uint64_t{8} << 20;
constexpr std::uint64_t maxMemberSubscriptionBytes = std::uint64_t{256} << 20;
constexpr std::uint64_t subscriptionOverheadBytes = 256;
// The memory overhead of a part of a message, and of its place in one subscriber's queue.
constexpr std::uint64_t frameOverheadBytes = 96;
constexpr std::uint64_t deliveryOverheadBytes = 16;
// Subscribed patterns are looked up by up to this many bytes before their first wildcard. Matching
// the rest takes steps: for each pattern that is tried, and for each of its bytes that is read.
constexpr std::size_t maxPatternPrefixBytes = 128;
constexpr std::uint64_t stepsPerPattern = 8;
constexpr std::uint64_t maxStepsPerMatch = 1'000'000;
constexpr std::uint64_t maxPatternStepsPerTurn = 50'000'000;

// The removed keys that a member may have yet to report to the others (pubsub/census.h).
constexpr std::size_t maxCensusBacklog = 1024;

// 4. Their relations.

static_assert(maxCheapWork < workBudget && workBudget <= entryWorkBudget);
static_assert(workBudget < maxWork, "A pipeline is cut before it reaches maxWork.");
static_assert(lua::maxInstructions <=
                  std::numeric_limits<std::uint64_t>::max() / workPerInstruction,
              "A script's work does not overflow.");
static_assert(3 * maxQuotedBytes < fixedErrorBytes, "An error with two quotes is counted in full.");
static_assert(maxKeysFreedAtSameTime <= maxKeysFreedAtNewTime);
static_assert(maxTombstonesPerClear <= tombstoneBuckets);
static_assert(maxFloatBytes >= 4933 + 19,
              "The largest number fits, with its sign, its point and 17 decimals.");
static_assert(lua::maxImageBytes + 2 * lua::maxHeapBytes <= lua::heapAddressBytes,
              "The heap has spare space for a function that the meter cannot stop at once.");

static_assert(maxWatches <= wire::mostElements, "A request can encode all watches.");
static_assert(maxWatchedBytes + 32 * (maxWatches + 4) <= maxRequestHeaderBytes,
              "The header fits: a watch needs under 32 bytes besides its key, the rest under 128.");
static_assert(maxWork == 1'000'000'000 && maxWatches == 4096 && maxWatchedBytes >> 10 == 512,
              "The texts of errors name these values.");

static_assert(maxSubscriptions == 100'000 && maxSubscribedNameBytes >> 20 == 8 &&
                  maxMemberSubscriptionBytes >> 20 == 256,
              "The texts of errors name these values.");

// The defaults.
static_assert(Limits{}.requestBytes <= maxItemBytes, "Every value of a request fits into an item.");
static_assert(Limits{}.requestBytes < Limits{}.replyBytes, "A client can read every value back.");
static_assert(Limits{}.requestBytes + scriptOverheadBytes <= maxScriptPoolBytes);
static_assert(Limits{}.scriptBytes <= lua::maxHeapBytes);
static_assert(Limits{}.scriptInstructions < lua::maxInstructions);

}  // namespace raft::redis
