// Reads that visit much, such as KEYS. On the member's loop they would hold up its heartbeats and
// all other clients, so a thread runs them on a copy of the store, which takes constant time.
#pragma once
#include <deque>
#include <functional>
#include <optional>
#include <string>

#include "redis/store.h"
#include "runtime/member.h"
#include "serve/member/host.h"

namespace raft::serve {

// This class runs one read at a time, and copies the store only when that read begins. So one copy
// keeps old values alive, however many clients wait. The member's loop calls all functions.
class LongReads {
 public:
  using Answer = std::optional<std::string>;  // from redis::Store::read()
  struct Read {
    std::string request;
    std::function<bool()> isWanted;  // false: its client has left
    // The callback gets the request back.
    std::function<void(Result<Answer> answer, std::string request)> done;
  };

  // The host's thread uses the first read's request, so it must stop before the destructor.
  LongReads(Host& host, runtime::Member& member, std::function<redis::Millis()> clusterTime,
            Random& random);

  void add(Read read);

 private:
  struct Job;
  void beginNext();
  void begin();
  void finish(Result<Answer> answer);

  Host& host_;
  runtime::Member& member_;
  std::function<redis::Millis()> clusterTime_;
  Random& random_;
  std::deque<Read> reads_ = {};  // at most one for each client
  bool isRunning_ = false;       // the first of them
  bool isBeginning_ = false;
};

}  // namespace raft::serve
