// What the tests of the checker of Figure 3 share.
#pragma once
#include <utility>
#include <vector>

#include "properties/check_test_support.h"
#include "properties/safety.h"

namespace raft::properties {

using Found = std::vector<Property>;

inline Found propertiesOf(const Safety& safety) {
  Found found;
  for (const Violation& violation : safety.violations()) found.push_back(violation.property);
  return found;
}

inline Server follower(ServerId id, Term term, Log log = {}) {
  return {
      {{.id = id, .configuration = {{1, 2, 3}}, .currentTerm = term, .log = std::move(log)}, {}}};
}

// Three servers that have the same log at 0 ms.
inline Safety began(const Log& log = {}) {
  Safety safety;
  for (ServerId id : {1, 2, 3}) safety.started(ms(0), follower(id, log.lastTerm(), log), false);
  return safety;
}

}  // namespace raft::properties
