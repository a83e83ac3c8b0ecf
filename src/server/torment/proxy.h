// The network between members on this machine, with faults. It needs no root.
#pragma once
#include <chrono>
#include <cstdint>
#include <memory>

#include "node/result.h"

namespace raft::torment {

// A TCP proxy on loopback, on a thread of its own, which blocks signals. It knows a member by any
// number that the caller gives it. It learns who dials from the address in the first frame, so the
// members must not use TLS. It holds about 1 MiB at most for each direction of a connection.
//
// Any thread may call it. A call has taken effect when it returns. A fault also holds for later
// connections, whichever side dials. Calls about an unknown member do nothing.
class Proxy {
 public:
  // What the faults have really affected, since the start.
  struct Counts {
    std::uint64_t connections = 0;   // that reached a member
    std::uint64_t passedBytes = 0;   // with a fault or without
    std::uint64_t heldBytes = 0;     // that a cut has held back
    std::uint64_t delayedBytes = 0;  // that a delay has held back
    std::uint64_t resets = 0;        // connections that reset() has ended
    std::uint64_t lostBytes = 0;     // in flight during a reset
    std::uint64_t slowedBytes = 0;   // that have passed at a limited rate
  };

  // All bytes take `oneWay`, besides any fault.
  static Result<std::unique_ptr<Proxy>> start(std::chrono::milliseconds oneWay = {});
  virtual ~Proxy() = default;  // closes all connections and ports

  // The member listens at 127.0.0.1:`realPort`: its --peer-listen. Returns a free port of the
  // proxy: its --peer is 127.0.0.1 with that. It counts as running.
  virtual Result<std::uint16_t> add(std::uint64_t member, std::uint16_t realPort) = 0;
  // Closes its port and its connections, and forgets its faults.
  virtual void remove(std::uint64_t member) = 0;
  // While it is not running, a dial is refused, and its port stays reserved. If nobody listens at
  // the real port of a running member, a dial is accepted and then reset.
  virtual void setRunning(std::uint64_t member, bool isRunning) = 0;

  // Nothing from `from` reaches `to`, not even the end of a connection, and neither is told. The
  // stream goes on whole after heal(). For both ways, call it twice.
  virtual void cut(std::uint64_t from, std::uint64_t to) = 0;
  // Bytes from `from` reach `to` this much later, in their order.
  virtual void delay(std::uint64_t from, std::uint64_t to, std::chrono::milliseconds by) = 0;
  // Bytes from `from` reach `to` at this rate on each connection, and the proxy takes only about
  // 128 KiB ahead. Only 0 ends it, and no healing does.
  virtual void limit(std::uint64_t from, std::uint64_t to, std::uint64_t bytesPerSecond) = 0;
  // Resets each connection between the two when its next bytes from `from` are in flight: the first
  // half of them may arrive, and the rest is lost. It holds for the connections of this moment.
  virtual void reset(std::uint64_t from, std::uint64_t to) = 0;
  // Ends the cut and the delay, and a reset that still waits for bytes.
  virtual void heal(std::uint64_t from, std::uint64_t to) = 0;
  virtual void healAll() = 0;

  virtual Counts counts() = 0;
};

}  // namespace raft::torment
