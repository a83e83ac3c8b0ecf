// Makes a script or a transaction atomic: until it ends, its changes can be undone, and the store's
// observer hears of none.
#pragma once
#include <set>
#include <string>
#include <vector>

#include "redis/commands/command.h"

namespace raft::redis {

// End it by keep() or rollBack(). The data and the request must outlive it.
class Savepoint {
 public:
  Savepoint(Dataset& data, RequestState& request);
  Savepoint(const Savepoint&) = delete;

  void keep();
  // Only the work that was done remains, in the request.
  void rollBack();

 private:
  struct Message {
    std::string channel;
    std::string text;
    bool isSharded;
  };

  void end();

  Dataset& data_;
  RequestState& request_;
  const Dataset::Undo undo_;
  const Random random_;
  const DatabaseIndex database_;
  const Observer* const observer_;
  const acl::User* user_;
  const std::uint64_t auditCount_;

  // This observer takes the place of `observer_`, and fills the members below.
  Observer holder_;
  std::set<std::string, std::less<>> distinctKeys_ = {};
  std::vector<std::string_view> changedKeys_ = {};  // distinctKeys_, in order of first change
  bool haveAllKeysChanged_ = false;
  bool haveUsersChanged_ = false;
  std::vector<Message> messages_ = {};
  std::uint64_t expiredKeys_ = 0;
  std::uint64_t earlierChanges_ = 0;
};

}  // namespace raft::redis
