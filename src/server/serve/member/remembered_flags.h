// A data directory remembers the flags whose defaults would delete data, so that a start by hand
// without them loses nothing: --history, and --max-memory, by whose default a cache may evict.
#pragma once
#include "node/result.h"
#include "serve/member/serve_flags.h"

namespace raft::serve {

// Sets those that were left out, and logs each. It changes no file.
Result<> recallFlags(ServeFlags& flags);
// Call it once the member holds the directory's lock. It logs a failure.
void rememberFlags(const ServerSettings& settings);

}  // namespace raft::serve
