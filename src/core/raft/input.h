// The inputs of a server's step.
#pragma once
#include <cstdint>
#include <variant>
#include <vector>

#include "raft/message.h"
#include "raft/one_of.h"
#include "raft/server_set.h"
#include "raft/types.h"

namespace raft {

// The deadline has passed. An early Timeout has no effect.
//
// With `down`, it is a hint instead, which may come at any time: the host believes that these
// servers have crashed. A follower of one of them soon starts an election (forget_leader.cpp).
struct Timeout {
  ServerSet down = {};
};
// Commands from clients. The leader appends all of them in this order, or none.
struct Propose {
  std::vector<Command> commands;
};
// New roles for the listed servers, from an operator (thesis ch. 4). All others keep theirs. A new
// voter first catches up as a learner (§4.2.1). Only the leader changes the configuration, and
// Beyond::change reports the outcome.
struct ChangeConfiguration {
  ServerSet voters = {};
  ServerSet learners = {};
  ServerSet removed = {};
};
// The write `id` and all before it are durable. Ids start again when a server restarts, so do not
// report a write from before the crash.
struct Written {
  WriteId id;
};
// The write `id` and all after it have failed. Any part of them may be on the disk. To repeat them
// proves nothing: after a failed fsync, lost pages may read as if they had been written, and a
// second fsync reports success (Rebello et al., "Can Applications Recover from fsync Failures?",
// 2020). So the server asks at once for one new write that contains all that they contained. The
// host performs it from scratch, at once or later, and does not need the failed ones for a restart.
// It may also stop the server instead. For the same reason, the next start must then write all that
// it reads to a new file before it uses it.
struct WriteFailed {
  WriteId id;
};
// A client wants to read the state machine, in its state of now or later (thesis §6.4).
struct Read {};
// A snapshot of the host's state machine: `data` is its state after the entries up to `index`. The
// log discards these entries. They must be applied and not yet discarded. The host may take its
// time, and apply more entries meanwhile: the log keeps those after `index`, for followers that are
// slightly behind.
struct Compact {
  Index index;
  Command data = {};
};
// Asks the leader to transfer leadership to `to` (thesis §3.10). It refuses commands until `to`
// leads or the transfer times out.
struct TransferLeadership {
  ServerId to;
};
// An Envelope is a message that has arrived. Late and duplicated ones are harmless. The core cannot
// recognise every forged message, so the host must authenticate senders.
using Input = std::variant<Timeout, Propose, Written, WriteFailed, Envelope, Read, Compact,
                           TransferLeadership, ChangeConfiguration>;

// A reference to an Input or to one of its alternatives, for the time of a call.
class InputRef {
 public:
  InputRef(const Input& input)
      : kind_(input.index()),
        input_(std::visit([](auto& in) -> const void* { return &in; }, input)) {}
  template <class In>
    requires(placeOf<In, Input> < std::variant_size_v<Input>)
  InputRef(const In& input) : kind_(placeOf<In, Input>), input_(&input) {}

  // Calls visit(input) with the alternative in its own type.
  template <class Visit>
  void visit(Visit&& visit) const {
    // Most inputs are messages, then durable writes.
    if (kind_ == placeOf<Envelope, Input>) return visit(*static_cast<const Envelope*>(input_));
    if (kind_ == placeOf<Written, Input>) return visit(*static_cast<const Written*>(input_));
    const auto tryAll = [&]<class... In>(const std::variant<In...>*) {
      const auto tryOne = [&]<class Each>(const Each* in) {
        return kind_ == placeOf<Each, Input> && (visit(*in), true);
      };
      static_cast<void>((tryOne(static_cast<const In*>(input_)) || ...));
    };
    tryAll(static_cast<const Input*>(nullptr));
  }

 private:
  std::uint64_t kind_;
  const void* input_;
};

}  // namespace raft
