// Reads of this member's own state, which need no other member unless their bounds do.
#pragma once
#include <functional>
#include <map>

#include "node/node.h"
#include "node/state/state_age.h"
#include "node/storage/parts.h"

namespace raft::node {

class LocalReads {
 public:
  using Read = std::function<void(Time deadline, Callback<>)>;

  // `linearizable` takes over a read for which the state is not known to be young enough.
  LocalReads(const NodeParts& node, const StateAge& age, Read linearizable)
      : node_(node),
        age_(age),
        linearizable_(std::move(linearizable)),
        storedCommits_(node.log.storedCommits()) {}

  void add(const ReadBounds& bounds, Time deadline, Callback<> done);
  std::uint64_t size() const { return reads_.size(); }

  // The last entry that this member had known as committed before its start. Each read waits for
  // it.
  Index storedCommit() const;
  // Requires that the machine is available.
  bool canServe() const;
  void serveNext();
  void expire(Time now, const Reason& why);
  Time nextDeadline() const { return nextDeadline_; }

 private:
  struct LocalRead {
    ReadBounds bounds;
    Time deadline;
    Callback<> done;
  };

  bool isOfOtherCluster(const LogPosition& position) const;
  bool hasState() const;

  const NodeParts& node_;
  const StateAge& age_;
  Read linearizable_;
  const wal::CommitHistory storedCommits_;      // at the start
  std::multimap<Index, LocalRead> reads_ = {};  // by the entry that each waits for
  Time nextDeadline_ = Time::max();             // may be too early, never too late
};

}  // namespace raft::node
