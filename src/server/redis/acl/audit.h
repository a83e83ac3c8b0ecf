// What the audit log learns of flushes, swaps, and changes of users or settings. No state and no
// reply depends on it.
#pragma once
#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "raft/types.h"
#include "redis/limits.h"

namespace raft::redis {

// The actions of one request, such as "FLUSHALL".
struct AuditTrail {
  std::vector<std::string> actions = {};  // only the first ones
  std::uint64_t count = 0;

  void add(std::string action) {
    if (action.size() > maxAuditedBytes) action = action.substr(0, maxAuditedBytes) + "...";
    if (++count <= maxAuditedActions) actions.push_back(std::move(action));
  }
  // Forgets the actions since `count` had this value.
  void undo(std::uint64_t before) {
    count = before;
    actions.resize(std::min(count, maxAuditedActions));
  }
};

struct AuditRecord {
  Index index = 0;
  Duration time = {};  // the entry's
  std::string_view user = {};
  std::string_view address = {};  // empty if the request does not carry it
  std::string_view action = {};
};

}  // namespace raft::redis
