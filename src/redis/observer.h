// What a member learns from its store, for its own clients. It changes no state and no reply.
#pragma once
#include <functional>

namespace raft::redis {

// Store::apply() calls these in the middle of a command, so they must not use the store.
struct Observer {
  // The store is about to load a snapshot, so it skips entries. Any thread may call this one.
  std::function<void()> onLoad = [] {};
};

}  // namespace raft::redis
