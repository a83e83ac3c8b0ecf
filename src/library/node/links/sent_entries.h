// Keeps a leader from repeating messages whose entries a connection has carried already.
//
// The Raft server repeats the entries in flight when a follower is silent or refuses a heartbeat,
// since a network may lose them. A connection loses nothing, and on a slow one the copies would
// leave no room for new entries.
#pragma once
#include <optional>

#include "node/host.h"
#include "raft/message.h"

namespace raft::node {

// Tracks the entries that one follower has been sent.
class SentEntries {
 public:
  // Notes a message for that connection. Returns the one to send in its place, if any.
  std::optional<Envelope> replace(LinkId link, const Envelope& envelope);
  // A follower that refuses an entry which it was sent may lack any of them. One that has more has
  // got that on another connection.
  void onResponse(const AppendEntries::Response& response) {
    if (response.success ? response.matchIndex > last_ : response.prevLogIndex <= last_) forget();
  }

 private:
  void forget() { last_ = 0; }

  LinkId link_ = 0;
  Term term_ = 0;
  Index last_ = 0;  // the last entry that this connection has carried in that term; 0: none
  Term lastTerm_ = 0;
};

}  // namespace raft::node
