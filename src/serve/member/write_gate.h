// Admission control: the member gets only those writes that it and the disks can take. It lives on
// the member's loop.
#pragma once
#include <cstdint>
#include <deque>
#include <string>

#include "runtime/member.h"

namespace raft::serve {

class WriteGate {
 public:
  struct Write {
    std::string request = {};  // for the store
    bool onlyDeletes = false;
    bool isTransaction = false;
    // It gets an answer as from the store. A write for which the disks have no room gets one error.
    Callback<std::string> done = {};
  };

  // `whyNoRoom` is that of redis::ServerContext. No callback of the member may run after the
  // destructor.
  WriteGate(runtime::Member& member, const std::string& whyNoRoom)
      : member_(member), whyNoRoom_(whyNoRoom) {}
  WriteGate(const WriteGate&) = delete;

  // Writes are proposed in this order. `done` may run within the call.
  void add(Write write);

 private:
  struct Waiting {
    Write write;
    bool wereDisksFull;  // when its session made it
  };

  void admit();
  std::uint64_t roomFor(const Write& write) const;
  void propose(Write write, std::uint64_t bytes);
  void refuse(const Write& write) const;
  void failWaiting(Error::Code code);

  runtime::Member& member_;
  const std::string& whyNoRoom_;
  std::deque<Waiting> waiting_ = {};  // at most one for each client
  std::uint64_t openBytes_ = 0;
  bool isAdmitting_ = false;
};

}  // namespace raft::serve
