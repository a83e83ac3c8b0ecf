// Sessions, through which a repeated command is applied only once (thesis §6.3).
//
// Sessions are part of the state machine, like keys and values. Their state follows from the log
// alone, so all servers open, use and expire the same ones.
#pragma once
#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "kv/request.h"
#include "kv/tree.h"
#include "raft/types.h"

namespace raft::kv {

// They must be equal on all servers of a cluster, or their state machines differ. Both are above 0.
struct Limits {
  std::uint32_t sessions = 1000;  // with one more, the least recently used one expires
  // How far a client may be ahead of its first request without a reply.
  std::uint32_t outstanding = 100;
};

struct Session {
  struct Kept {
    std::uint64_t sequence;
    Reply reply;
  };
  Index lastUsed;                     // the entry that used it last
  std::uint64_t firstUnanswered = 1;  // the client has the replies to all requests below
  std::vector<Kept> kept = {};        // replies to applied requests, in order of sequence
};

std::uint64_t hashOf(const Session& session);

class Sessions {
 public:
  explicit Sessions(const Limits& limits = {}) : limits_(limits) {}

  // Opens a session with the number of the entry. Returns the one that expired for it, if any.
  std::optional<std::uint64_t> open(Index entry);
  void close(std::uint64_t session) { all_.erase(session); }

  struct Answer {
    Reply reply;
    bool isRepeated = false;  // the reply is the first one
  };
  // Answers a request. Calls carryOut() only for a new one, and keeps its reply for repetitions.
  // Requires request.session.
  Answer answer(Index entry, const Request& request, const std::function<Reply()>& carryOut);

  const Tree<std::uint64_t, Session>& all() const { return all_; }  // by number
  const Limits& limits() const { return limits_; }
  std::uint64_t digest() const { return all_.digest(); }

  // Restores a saved session. Returns false if there can be no such session.
  bool restore(std::uint64_t number, Session session, Index lastApplied);

  bool operator==(const Sessions&) const = default;

 private:
  Limits limits_;
  Tree<std::uint64_t, Session> all_ = {};
};

}  // namespace raft::kv
