// Frees the store's garbage although nobody writes, and has the memory returned to the system.
#pragma once
#include <cstdint>
#include <functional>
#include <memory>

#include "redis/store.h"
#include "serve/member/host.h"

namespace raft::serve {

// The reclaimer runs on the member's loop, in short slices.
class Reclaimer {
 public:
  // `peek` returns null while another thread uses the store.
  Reclaimer(Host& host, runtime::Member& member, std::function<const redis::Store*()> peek,
            std::uint64_t snapshotAfterBytes);

 private:
  void schedule(Duration delay);
  bool freeSlice();
  void releaseIfShrunk(std::uint64_t bytes);
  void freeDiskIfShort();

  Host& host_;
  runtime::Member& member_;
  const std::function<const redis::Store*()> peek_;
  const std::uint64_t snapshotAfterBytes_;
  const std::unique_ptr<Host::Timer> timer_;
  std::uint64_t peakBytes_ = 0;  // the data's largest size since the last release
  Index shrunkAt_ = 0;  // most of the data has gone by then, and no snapshot has followed; or 0
};

}  // namespace raft::serve
