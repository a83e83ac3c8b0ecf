// Tells whether a peer's log continues this member's, or is of another history.
//
// Histories part only if voters run from earlier copies, and those may use a term again. So each
// member answers a peer's FirstLogEnd with three more facts: the terms of its commits, the time of
// its last command, and a hash of the last command that both logs reach. Only that hash is a reason
// to stop. The others steer an election (bootstrapper.h).
#pragma once
#include <cstdint>
#include <map>
#include <optional>

#include "node/identity/known_commits.h"
#include "node/links/links.h"

namespace raft::node {

class PeerHistories {
 public:
  // `stateTime` is the cluster's time in the state that this member has started with.
  PeerHistories(const Server& server, Links& links, const KnownCommits& commits, const Log& atStart,
                Duration stateTime, Duration wallTime);

  void receive(ServerId from, const FirstLogEnd& end);
  void receive(ServerId from, const HistoryReport& report);
  // Returns false if the sender leads with another entry. This member must then stop.
  bool receive(ServerId from, const EntryHash& theirs);
  // Call it just before each message of the server leaves.
  void onSend(const Envelope& envelope);

  // The connected peers that are of another history.
  ServerSet withOtherHistory() const;
  // Whether one of the rest has started with an entry of a later term.
  bool isAnyBeyond(Term term) const;

 private:
  struct Peer {
    FirstLogEnd end = {};
    bool hasOtherHistory = false;
    Term hashedInTerm = 0;  // when this member last sent it a hash as a leader
  };

  bool leads(ServerId id) const;
  void sendHash(ServerId id, Peer& peer);

  const Server& server_;
  Links& links_;
  const KnownCommits& commits_;
  // The cluster's time at this member's start: with all entries, and with the committed ones.
  std::optional<std::uint64_t> lastTime_;
  std::optional<std::uint64_t> commitTime_;
  std::map<ServerId, Peer> peers_ = {};
};

}  // namespace raft::node
