// A hint to the processor. It changes no result.
#pragma once
#include <cstddef>

namespace raft::redis {

// Begins to bring these bytes into the cache, all lines at once. They need not exist.
inline void prefetchBytes(const void* first, std::size_t bytes) {
  constexpr std::size_t lineBytes = 64;
  for (std::size_t at = 0; at < bytes; at += lineBytes) {
    __builtin_prefetch(static_cast<const char*>(first) + at);
    __asm__ volatile("");  // else GCC drops a loop, or a function, that only prefetches
  }
}

}  // namespace raft::redis
