// Finds a member that is ahead of its cluster, because the others run from earlier copies.
//
// The core refuses a leader that contradicts its commits. But a restored cluster uses terms again,
// and terms alone then hide the difference. So each member tells its peers the last entry that it
// had at its start, and the leader has two more proofs that this entry is of another history:
// - It is of the leader's own term, the leader has not sent it to that member, and the member has
//   met no later leader that could have.
// - Only a later leader could have sent it, and yet a majority still confirms this one.
#pragma once
#include <functional>
#include <map>

#include "node/links/links.h"
#include "node/node.h"

namespace raft::node {

class HistoryCheck {
 public:
  using Read = std::function<void(Callback<>)>;

  HistoryCheck(const Server& server, Links& links, const Persistent& atStart, Read read)
      : server_(server),
        links_(links),
        firstLogEnd_{atStart.log.lastIndex(), atStart.log.lastTerm(), atStart.currentTerm},
        read_(std::move(read)) {}

  const FirstLogEnd& firstLogEnd() const { return firstLogEnd_; }
  void receive(ServerId from, const FirstLogEnd& end);
  // Call it for each message of the server. A member that is ahead gets none from the leader.
  bool maySend(const Envelope& envelope);
  void tick();
  // A leader's read index is an entry of its own term. One that is not above the commits of earlier
  // terms comes from another history, so no read may be served by it.
  Index lowestReadIndex() const;

 private:
  struct Peer {
    FirstLogEnd end = {};
    Term sentInTerm = 0;  // when this member last sent to it as a leader
    Index sentUpTo = 0;   // the end of this member's log then
  };

  bool hasUnsentEntry(const Peer& peer) const;
  void stopIfProved(ServerId id, const Peer& peer);

  const Server& server_;
  Links& links_;
  FirstLogEnd firstLogEnd_;
  Read read_;
  std::map<ServerId, Peer> peers_ = {};
};

}  // namespace raft::node
