// Admission control: the member gets only those writes that it and the disks can take. It lives on
// the member's loop.
#pragma once
#include <cstdint>
#include <deque>
#include <functional>
#include <string>

#include "redis/request.h"
#include "runtime/member.h"
#include "serve/limits.h"
#include "serve/member/settings.h"

namespace raft::serve {

class WriteGate {
 public:
  struct Write {
    std::string request = {};  // for the store
    redis::WritePriority priority = redis::WritePriority::Other;
    bool isTransaction = false;
    // The callback gets an answer as from the store. A write for which the disks have no room gets
    // one error.
    Callback<std::string> done = {};
  };

  // `whyNoRoom` is that of redis::ServerContext. No callback of the member may run after the
  // destructor.
  WriteGate(runtime::Member& member, const std::string& whyNoRoom, const Budgets& budgets = {})
      : member_(member), whyNoRoom_(whyNoRoom), budgetBytes_(budgets.maxOpenWriteBytes) {}
  WriteGate(const WriteGate&) = delete;

  // Writes are proposed in this order. `done` may run within the call.
  void add(Write write);
  // The most bytes that such a write may have now.
  std::uint64_t roomFor(redis::WritePriority priority) const;
  // Call it every tickInterval.
  void tick();
  // Of the writes that the member has now.
  std::uint64_t openBytes() const { return openBytes_; }

  // Measures this member's disk at once.
  std::function<std::uint64_t()> freeDiskBytes = [] { return UINT64_MAX; };

 private:
  struct Waiting {
    Write write;
    bool wereDisksFull;      // when its session made it
    std::int64_t ticks = 0;  // spent at the head of the queue
  };

  void admit();
  bool takeLastResort(const Write& write);
  bool awaitsAlarm(const Waiting& first) const;
  bool awaitsRoom(const Waiting& first) const;
  void propose(Write write, std::uint64_t bytes);
  void refuse(const Write& write) const;
  void failWaiting(Error::Code code);

  runtime::Member& member_;
  const std::string& whyNoRoom_;
  const std::uint64_t budgetBytes_;
  std::deque<Waiting> waiting_ = {};  // at most one for each client
  std::uint64_t openBytes_ = 0;
  std::uint64_t maxOpenBytes_ = maxWriteBytesOnFullDisks;  // until it knows the disk
  bool isAdmitting_ = false;
  int lastResorts_ = 0;
  std::int64_t ticksOfAlarm_ = 0;
  std::int64_t ticksOfFullDisk_ = 0;  // while a quorum has space
};

}  // namespace raft::serve
