#include "serve/member/reclaimer.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "serve/limits.h"

namespace raft::serve {
namespace {

// About 2000 small keys.
constexpr std::uint64_t garbageSliceBytes = std::uint64_t{256} << 10;
constexpr auto garbageSlicePause = std::chrono::milliseconds(2);
constexpr std::uint64_t minReleasedBytes = std::uint64_t{8} << 20;

// glibc merges small free chunks only at the next large allocation. With millions of them, that one
// would hold up the loop.
void mergeFreeChunks() {
  void* volatile large = std::malloc(4096);
  std::free(large);
}

}  // namespace

Reclaimer::Reclaimer(Host& host, runtime::Member& member, std::function<const redis::Store*()> peek,
                     std::uint64_t snapshotAfterBytes)
    : host_(host),
      member_(member),
      peek_(std::move(peek)),
      snapshotAfterBytes_(snapshotAfterBytes),
      timer_(host.newTimer()) {
  schedule(tickInterval);
}

void Reclaimer::schedule(Duration delay) {
  timer_->set(host_.now() + delay,
              [this] { schedule(freeSlice() ? garbageSlicePause : tickInterval); });
}

// Returns whether more garbage may be left.
bool Reclaimer::freeSlice() {
  const redis::Store* store = peek_();
  if (store == nullptr) return false;
  const redis::Dataset& data = store->data();
  peakBytes_ = std::max(peakBytes_, data.takePeakBytes());
  const bool hasMore = data.freeGarbage(garbageSliceBytes) == 0;
  hasMore ? mergeFreeChunks() : releaseIfShrunk(data.bytes());
  if (!hasMore && shrunkAt_ != Index{0}) freeDiskIfShort();
  return hasMore;
}

// The next snapshot would wait for a log of the old size. A small one frees the disk at once, but
// the old files are all that can undo a wrong deletion.
void Reclaimer::freeDiskIfShort() {
  const Status status = member_.status();
  if (status.snapshotIndex < shrunkAt_) {
    if (std::ranges::count(status.alarms, Error::Code::DiskNearlyFull, &Alarm::code) == 0) return;
    member_.snapshot([](const Result<Index>&) {}, {});
  }
  shrunkAt_ = 0;
}

void Reclaimer::releaseIfShrunk(std::uint64_t bytes) {
  const std::uint64_t quarter = peakBytes_ / 4;
  if (peakBytes_ - bytes < std::max(minReleasedBytes, quarter)) return;
  if (quarter > std::max(bytes, snapshotAfterBytes_)) shrunkAt_ = member_.status().lastApplied;
  host_.releaseMemory();
  peakBytes_ = bytes;
}

}  // namespace raft::serve
