// Finds a peer of another history, which only voters that run from earlier copies can cause.
//
// Each leadership draws its term (raft/drawn_term.h), so the terms of a member's commits name its
// history. Peers tell each other those terms, and their last entry at their start. Then:
// - No vote passes between two members whose commits contradict each other.
// - A leader sends such a peer no Raft message, nor one whose last entry comes from a leader that
//   it cannot know. Once a majority has confirmed the leader, it tells that peer to stop.
#pragma once
#include <functional>
#include <map>

#include "node/identity/known_commits.h"
#include "node/links/links.h"
#include "node/node.h"

namespace raft::node {

class HistoryCheck {
 public:
  using Read = std::function<void(Callback<>)>;

  HistoryCheck(const Server& server, Links& links, const KnownCommits& commits,
               const Persistent& atStart, Read read)
      : server_(server),
        links_(links),
        commits_(commits),
        firstLogEnd_{atStart.log.lastIndex(), atStart.log.lastTerm(), atStart.currentTerm},
        read_(std::move(read)) {}

  const FirstLogEnd& firstLogEnd() const { return firstLogEnd_; }
  void receive(ServerId from, const FirstLogEnd& end);
  void receive(ServerId from, const HistoryReport& report);
  // Call it for each message of the server.
  bool maySend(const Envelope& envelope) const;
  void tick();

  // The connected peers whose commits contradict this member's.
  ServerSet withOtherHistory() const;
  // Whether one of the rest has started with an entry of a term with a higher number.
  bool isAnyBeyond(Term number) const;
  // A leader's read index is an entry of its own term. One that is not above the commits of earlier
  // terms comes from another history, so no read may be served by it.
  Index lowestReadIndex() const;

 private:
  struct Peer {
    FirstLogEnd end = {};
    bool hasOtherHistory = false;
  };

  bool isAhead(ServerId id) const;

  const Server& server_;
  Links& links_;
  const KnownCommits& commits_;
  FirstLogEnd firstLogEnd_;
  Read read_;
  std::map<ServerId, Peer> peers_ = {};
};

}  // namespace raft::node
