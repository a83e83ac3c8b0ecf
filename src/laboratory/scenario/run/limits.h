// How large a run may become, and how large it is (docs/scenarios.md, "Limits").
#pragma once
#include <cstdint>
#include <variant>

#include "trace/observer.h"

namespace raft::scenario {

struct RunLimits {
  std::uint64_t events = 1'000'000'000;  // each repetition of a step counts as one, too
  std::uint64_t memory = 4'000'000'000;  // in bytes, as Footprint estimates them
};

// Estimates the memory of a run from what happens in it. A measurement would differ from machine to
// machine, and a seed must give the same result everywhere. The estimate is on the low side.
class Footprint final : public trace::Observer {
 public:
  // The bytes that stay to the end: in logs, in the clients' history and in the result.
  std::uint64_t kept() const { return kept_; }
  // The bytes of the messages that are in flight or wait for a paused server.
  std::uint64_t inFlight() const { return messages_ * sizeof(Envelope); }
  void keep(std::uint64_t bytes) { kept_ += bytes; }

  void stepped(const trace::Step& step) override {
    if (std::holds_alternative<Envelope>(step.input)) --messages_;
    if (std::holds_alternative<raft::Propose>(step.input)) proposed(step);
  }
  void sent(Time, const Envelope&) override { ++messages_; }
  void duplicated(Time, const Envelope&) override { ++messages_; }
  void lost(Time, const Envelope&, trace::Lost) override { --messages_; }
  void client(Time, const trace::ClientDeed&) override;
  void read(Time, const trace::ReadDeed&) override;

 private:
  void proposed(const trace::Step&);

  std::uint64_t kept_ = 0;
  std::uint64_t messages_ = 0;
  std::uint64_t longestReply_ = 0;
  bool isShared_ = false;  // the next proposal has bytes that a client keeps anyway
};

}  // namespace raft::scenario
