// The calls of snapshot() that wait at this member.
#pragma once
#include <cstdint>
#include <functional>
#include <vector>

#include "node/node.h"
#include "node/words.h"

namespace raft::node {

class SnapshotRequests {
 public:
  // The snapshot must include the entry `index`.
  void add(Index index, Time deadline, Callback<Index> done);
  std::uint64_t size() const { return requests_.size(); }

  // `durable` is the snapshot that a start would load.
  void complete(Index durable);
  void fail(const wal::Error& error);
  void expire(Time now, const Reason& why);
  Time nextDeadline() const;

 private:
  struct SnapshotRequest {
    Index index;
    Time deadline;
    Callback<Index> done;
  };
  void endIf(const std::function<bool(const SnapshotRequest&)>& ends, const Result<Index>& result);

  std::vector<SnapshotRequest> requests_ = {};
};

}  // namespace raft::node
