#include "runtime/heap_trimmer.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <mutex>
#include <string_view>
#include <tuple>

#include <fcntl.h>
#include <malloc.h>
#include <unistd.h>

#include "runtime/limits.h"

namespace raft::runtime {
namespace {

// 0 if the system does not tell.
std::uint64_t residentBytes() {
  const int file = ::open("/proc/self/statm", O_RDONLY | O_CLOEXEC);
  if (file < 0) return 0;
  std::array<char, 64> buffer = {};
  const ssize_t size = ::read(file, buffer.data(), buffer.size());
  ::close(file);
  std::string_view text(buffer.data(), static_cast<std::size_t>(std::max<ssize_t>(size, 0)));
  text.remove_prefix(text.find(' ') + 1);  // the resident size is the second number
  std::uint64_t pages = 0;
  std::from_chars(text.begin(), text.end(), pages);
  return pages * static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
}

void trimHeap() {
#ifdef __GLIBC__
  // In a program with another allocator, the first call sets up glibc's, which is not thread-safe.
  static std::mutex mutex;
  const std::lock_guard lock(mutex);
  std::ignore = ::malloc_trim(0);
#endif
}

}  // namespace

void useOneArena() {
#ifdef __GLIBC__
  std::ignore = ::mallopt(M_ARENA_MAX, 1);  // NOLINT(concurrency-mt-unsafe)
#endif
}

void HeapTrimmer::onLoaded(Time now) {
  watch();
  trimAt_ = now;
  delay_ = minTrimDelay;
}

void HeapTrimmer::turn(Time now, bool hasFreed) {
  if (hasFreed) onLoaded(now);
  if (!isWatching_ || isTrimming_ || now < checkAt_) return;
  checkAt_ = now + memoryCheckInterval;
  if (now >= trimAt_) {
    trimAt_ = delay_ > maxTrimDelay ? Time::max() : now + delay_;
    delay_ *= 2;
  } else if (!hasGrown()) {
    return;
  }
  isTrimming_ = true;
  run_(trimHeap, [this] {
    isTrimming_ = false;
    lowestBytes_ = residentBytes();
  });
}

// The growth is relative, so a state that really grows is trimmed seldom.
bool HeapTrimmer::hasGrown() {
  const std::uint64_t bytes = residentBytes();
  lowestBytes_ = std::min(lowestBytes_, bytes);
  return bytes - lowestBytes_ > std::max(minGrowthToTrimBytes, lowestBytes_ / growthToTrimDivisor);
}

}  // namespace raft::runtime
