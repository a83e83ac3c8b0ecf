// A member's decisions about the pops that the store has parked.
//
// A blocking pop removes its elements, and its reply can die with the member or the connection. So
// the store parks a copy under a receipt, and the member has it put back if no client got it.
//
// With the setting `redelivery`, the member releases it once the client's TCP has acknowledged
// the reply. What a dead process has parked is put back by the member's next process, or by the
// leader. Without the setting, a copy returns only if its own process knows that it sent no reply.
#pragma once
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "redis/waiting/parking.h"

namespace raft::redis {

class Redelivery {
 public:
  // What this member knows of its cluster.
  struct ClusterView {
    bool leads = false;
    std::set<std::uint32_t> members = {};
    std::set<std::uint32_t> inTrouble = {};  // those that are silent, or tell of a problem
    bool redelivers = true;
  };
  // What an answer has brought, for the member's log.
  struct Outcome {
    // The pops of other processes, by member.
    std::map<std::uint32_t, std::uint64_t> recovered = {};
    std::uint64_t lost = 0;  // their key has another type now
  };

  // `start` must differ from that of each earlier process of this member.
  explicit Redelivery(std::uint64_t start) : self_{.start = start} {}
  // Call it before open() and review().
  void setMember(std::uint32_t member) { self_.member = member; }

  // Returns the receipt for the next pop. If that may have parked anything, call settle() for it.
  Receipt open() { return {self_, ++lastNumber_}; }
  // A member's requests are applied in their order. So the pop may still be on its way.
  void settle(const Receipt& receipt, parking::Verdict verdict) { due_.emplace(receipt, verdict); }

  // Looks for the pops that no living process will settle. `elapsed` is the time since the last
  // call. Leave out the time without a leader, in which no member can settle anything.
  void review(const ParkedPops& parked, const ClusterView& cluster, Millis elapsed);

  bool hasDue() const { return !due_.empty(); }
  // Returns a request to propose. It is empty if none is due, or the last one has no answer yet.
  std::string takeRequest();
  // The answer is empty after any failure. What has no reply is due again.
  Outcome onAnswer(std::string_view answer);

 private:
  // How long the oldest pop of a member in trouble has been parked.
  struct Wait {
    Receipt oldest = {};
    Millis time = 0;
  };

  Owner self_;
  std::uint64_t lastNumber_ = 0;
  std::map<Receipt, parking::Verdict> due_ = {};
  std::vector<std::pair<Receipt, parking::Verdict>> sent_ = {};
  std::map<Owner, Wait> waits_ = {};
};

}  // namespace raft::redis
