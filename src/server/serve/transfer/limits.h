// The fixed limits of `import` and `export`.
#pragma once
#include <chrono>
#include <cstddef>
#include <cstdint>

#include "serve/limits.h"

namespace raft::serve::transfer {

// For one reply, which may be a piece of a large value on a slow line.
constexpr auto replyTimeout = std::chrono::minutes(2);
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
// For a key that changes its type while it is read.
constexpr int maxReadAttempts = 3;

// Sorting

// This many bytes of items are sorted in memory, and make a run.
constexpr std::size_t runBytes = std::size_t{8} << 20;
constexpr std::size_t runsPerMerge = 16;
constexpr std::size_t fileBufferBytes = std::size_t{256} << 10;

// Writing

// The most that one command adds to a collection, besides its last element.
constexpr std::size_t wordsPerCommand = 1024;
constexpr std::size_t bytesPerCommand = std::size_t{1} << 20;
// The most that is sent before the replies are read, besides the last command.
constexpr std::size_t commandsPerPipeline = 1024;
constexpr std::size_t bytesPerPipeline = std::size_t{4} << 20;

// Output

// Further keys that an import leaves out are only counted.
constexpr std::uint64_t maxNamedKeys = 1000;
constexpr std::size_t maxShownKeyBytes = 200;
// How often progress is shown on a terminal, and elsewhere.
constexpr auto terminalProgressInterval = std::chrono::milliseconds(200);
constexpr auto logProgressInterval = std::chrono::seconds(5);

static_assert(keysPerScan * maxPipelinedValueBytes <= 2 * runBytes);
static_assert(runsPerMerge >= 2, "A merge leaves fewer runs.");
static_assert(maxPipelinedValueBytes < maxRequestBytes && maxRequestBytes < maxReplyBytes);

// An import names this many of the source's unsupported commands, and of its users.
constexpr std::size_t maxListedNames = 100;

}  // namespace raft::serve::transfer
