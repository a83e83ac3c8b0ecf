// Reads all keys of one database of a running Redis.
#pragma once
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "redis/keyspace/item.h"
#include "serve/transfer/progress.h"
#include "serve/transfer/remote.h"
#include "serve/transfer/server_clock.h"

namespace raft::serve::transfer {

// Gets the keys. As SCAN, it may get one twice, and gets none that vanishes while it is read.
struct KeyHandlers {
  // The handler may throw an UnfitKey. The item has its deadline, and revision 1.
  std::function<void(redis::ItemPointer item)> take;
  // For a key that no backup can hold, or to which the server keeps answering with an error.
  std::function<void(std::string_view key, std::string_view reason)> leaveOut;
};

// Requires that the database is selected. Throws a Failure.
void readDatabase(Remote& remote, const ServerClock& clock, const RemoteInfo::Database& database,
                  Progress& progress, const KeyHandlers& handlers);

}  // namespace raft::serve::transfer
