// Finds out whether the source of an import has changed while its keys were read. All failures are
// thrown (failure.h).
#pragma once
#include <cstdint>

#include "serve/transfer/progress.h"
#include "serve/transfer/remote.h"

namespace raft::serve::transfer {

// The source's counters at one moment.
struct SourceState {
  // Throws if the source lacks its data, or is a replica without its master.
  static SourceState of(Remote& remote);

  RemoteInfo stats = {};
  RemoteInfo info = {};
};

enum class Stillness : std::uint8_t {
  Certain,
  // A replica has only lost keys or fields. Its master sends an expiry as a deletion, so the caller
  // must check that all of the copy is still there, unless it has expired.
  ButForDeletions,
};

// Throws if the source has had other changes since `before`, or cannot tell.
Stillness requireStill(Remote& remote, const SourceState& before, Progress& progress);

}  // namespace raft::serve::transfer
