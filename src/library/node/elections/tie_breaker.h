// Prevents split votes, whatever the round trip and the sync take.
//
// A pre-vote says yes to everybody, so two members may both win theirs. So a member that says yes
// stands back for an election timeout, unless its own pre-vote runs and has precedence. Its timer
// then waits, and it drops the answers to that pre-vote, as a network might.
#pragma once
#include "node/host.h"

namespace raft::node {

class TieBreaker {
 public:
  TieBreaker(Host& host, const Server& server) : host_(host), server_(server) {}

  // Call it after the step with that request.
  void onAnswered(const PreVote::Request& request, const Effects& effects);
  // The server must get no Timeout and no PreVote::Response before this time.
  Time standsBackUntil() const;

 private:
  bool hasPrecedenceOver(const PreVote::Request& request) const;

  Host& host_;
  const Server& server_;
  Term askedTerm_ = 0;  // by the last request for which it has stood back
  Time until_ = {};
};

}  // namespace raft::node
