// The fixed limits of `import` and `export`.
#pragma once
#include <chrono>
#include <cstddef>
#include <cstdint>

#include "serve/limits.h"

namespace raft::serve::transfer {

// For one reply, which may be a piece of a large value on a slow line.
constexpr auto replyTimeout = std::chrono::minutes(2);
// After Ctrl-C, an export waits so long for each reply, since it needs its connection to clean up.
constexpr auto patienceAfterStop = std::chrono::seconds(5);
// Clocks that differ by more have different times, and one that strays by more has jumped.
constexpr std::int64_t clockToleranceMillis = 1000;
// The latest deadline of a hash field, in Redis and in Raftlab.
constexpr std::int64_t latestFieldDeadline = (std::int64_t{1} << 46) - 1;
// The limit is high, so that a key with huge elements can be named, and does not end the import.
constexpr std::uint64_t maxReplyBytes = std::uint64_t{16} << 30;

// Reading. Redis keeps the replies of a pipeline in its memory: at most the short strings and the
// first pages of one SCAN's keys.

constexpr std::size_t keysPerScan = 200;
// A key leaves the pipeline if it has more bytes than this, and is read alone.
constexpr std::uint64_t maxPipelinedValueBytes = std::uint64_t{64} << 10;
// The elements that one command asks for.
constexpr std::uint64_t elementsPerPipelinedPage = 128;
constexpr std::uint64_t elementsPerPage = 1024;
// For a key that changes its type while it is read, or whose pages pass the source's limit for a
// reply. The last attempt asks for single elements.
constexpr int maxReadAttempts = 3;
constexpr std::uint64_t pageDivisorPerAttempt = 32;
constexpr auto masterPollInterval = std::chrono::milliseconds(100);

// Sorting

// This many bytes of items are sorted in memory, and make a run.
constexpr std::size_t runBytes = std::size_t{8} << 20;
constexpr std::size_t runsPerMerge = 16;
constexpr std::size_t fileBufferBytes = std::size_t{256} << 10;

// Writing

// The most that one command adds to a value, unless it has a single element.
constexpr std::size_t wordsPerCommand = 1024;
constexpr std::size_t bytesPerCommand = std::size_t{1} << 20;
// The most that is sent before the replies are read, besides the last command.
constexpr std::size_t commandsPerPipeline = 1024;
constexpr std::size_t bytesPerPipeline = std::size_t{4} << 20;
// Upper bounds: of the protocol's bytes around a word, and of a command's bytes besides its key and
// its elements.
constexpr std::uint64_t framingPerWordBytes = 16;
constexpr std::uint64_t commandOverheadBytes = 256;
// Lua's unpack() takes a few more.
constexpr std::size_t maxWordsOfScriptCall = 7000;
// Redis reads at most so much beyond a command.
constexpr std::uint64_t redisReadAheadBytes = std::uint64_t{64} << 10;
// For estimates of Redis's memory: what a word may take besides its bytes, and the longest number.
constexpr std::uint64_t overheadPerWordBytes = 128;
constexpr std::uint64_t maxPackedWordBytes = 20;
constexpr int maxUndoRounds = 3;

// Checking. A page shrinks if its reply is too large for the server.

constexpr std::uint64_t checkedPageBytes = std::uint64_t{32} << 10;
constexpr std::uint64_t minCheckedPageBytes = 64;

// Output

// Further keys that an import leaves out are only counted.
constexpr std::uint64_t maxNamedKeys = 1000;
constexpr std::size_t maxShownKeyBytes = 200;
// How often progress is shown on a terminal, and elsewhere.
constexpr auto terminalProgressInterval = std::chrono::milliseconds(200);
constexpr auto logProgressInterval = std::chrono::seconds(5);

static_assert(keysPerScan * maxPipelinedValueBytes <= 2 * runBytes);
static_assert(elementsPerPage == pageDivisorPerAttempt * pageDivisorPerAttempt);
static_assert(runsPerMerge >= 2, "A merge leaves fewer runs.");
static_assert(maxPipelinedValueBytes < maxRequestBytes && maxRequestBytes < maxReplyBytes);

// An import names this many of the source's unsupported commands, and of its users.
constexpr std::size_t maxListedNames = 100;

}  // namespace raft::serve::transfer
