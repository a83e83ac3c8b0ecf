// The time of a source or a target. Deadlines count by it, and it may differ from this machine's.
#pragma once
#include <functional>

#include "redis/keyspace/item.h"
#include "serve/transfer/remote.h"

namespace raft::serve::transfer {

// The clocks of this machine.
struct Clocks {
  static Clocks ofSystem();

  std::function<redis::Millis()> wall;
  std::function<redis::Millis()> steady;
};

// Each function that asks the server requires that no reply is outstanding.
class ServerClock {
 public:
  // Asks the server.
  ServerClock(Remote& remote, Clocks clocks);

  // The server's time as the constructor has found it.
  redis::Millis start() const { return start_; }
  // This machine's time at that moment. It is start() if the two clocks agree.
  redis::Millis localStart() const { return localStart_; }
  // Call it before a TTL moves. Throws a Failure if the server has told no time.
  void requireKnown() const;
  // The server's time, without a question.
  redis::Millis estimate() const { return start_ + (clocks_.steady() - steadyStart_); }
  // Asks the server. Throws a Failure if its clock has jumped since start().
  redis::Millis now();

 private:
  redis::Millis ask();

  Remote& remote_;
  Clocks clocks_;
  bool isKnown_ = true;  // else this machine's time stands in
  redis::Millis steadyStart_;
  redis::Millis start_;
  redis::Millis localStart_;
};

// The key and its fields then have as much time left at `to` as they had at `from`, and a stream's
// pending entries are as idle.
void moveTimes(redis::ItemPointer& item, redis::Millis from, redis::Millis to);

}  // namespace raft::serve::transfer
