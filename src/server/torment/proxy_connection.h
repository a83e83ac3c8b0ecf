// One connection through the proxy: two sockets, and the bytes in flight between them.
#pragma once
#include <array>
#include <chrono>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>

#include <netinet/in.h>
#include <poll.h>

#include "posix/descriptor.h"
#include "torment/proxy.h"

namespace raft::torment {

// A non-blocking TCP socket, and an address for it.
posix::Descriptor newProxySocket();
sockaddr_in loopbackEndpoint(std::uint16_t port);

// No call blocks. Members never half-close a connection, so a side that has ended reads no more.
class ProxyConnection {
 public:
  using Clock = std::chrono::steady_clock;
  enum Side : std::uint8_t { Dialler, Listener };

  // The faults that affect the bytes that one side sends.
  struct Faults {
    bool isCut = false;
    std::chrono::milliseconds delay = {};
    std::uint64_t bytesPerSecond = 0;        // 0: no limit
    std::chrono::milliseconds latency = {};  // as a delay, but it is counted as no fault
  };

  // The connection dials `realPort` when the first bytes may pass.
  ProxyConnection(posix::Descriptor accepted, std::uint16_t realPort, Proxy::Counts& counts);

  // The dialler's own address. Nothing until its first frame is whole; empty if that is no Hello.
  const std::optional<std::string>& diallerAddress() const { return diallerAddress_; }
  void setFaults(Side from, Faults faults) { ends_[from].faults = faults; }
  void resetWithNextBytes(Side from, bool isWanted) { ends_[from].resetsNext = isWanted; }

  // What the socket of this side waits for, and when a delay ends next.
  pollfd wanted(Side side) const;
  std::optional<Clock::time_point> nextDue() const;

  void receive(Side from);
  void deliver();  // all that the faults let pass
  bool isOver() const { return isOver_; }

 private:
  struct Chunk {
    Clock::time_point arrival = {};  // at a limited rate: when its last byte has passed
    std::string bytes = {};          // empty: the end of the stream
    bool wasHeld = false;
    bool wasDelayed = false;
  };
  // A side, with what it has sent.
  struct End {
    posix::Descriptor socket = {};
    std::deque<Chunk> inFlight = {};
    std::size_t memory = 0;  // used by `inFlight`
    Faults faults = {};
    Clock::time_point busyUntil = {};  // at a limited rate
    bool resetsNext = false;
    bool isBlocked = false;  // the other side's socket takes no more
    bool hasEnded = false;
    // This side has ended with an error, which the other side gets as a reset.
    bool isBroken = false;
  };

  static Side otherThan(Side side) { return side == Dialler ? Listener : Dialler; }
  static bool hasRoom(const End& end);
  Clock::time_point arrivalOf(End& end, std::size_t bytes);
  void readHello(std::string_view bytes);
  void handleEnd(Side side, bool isBroken);
  void countAffected(End& end, Clock::time_point now);
  void deliverFrom(Side from, Clock::time_point now);
  bool dial();
  std::size_t send(Side from, std::string_view bytes);
  void resetInFlight(Side from);
  void abort();

  std::array<End, 2> ends_;
  const std::uint16_t realPort_;
  Proxy::Counts& counts_;
  std::string helloBytes_;
  std::optional<std::string> diallerAddress_;
  bool hasReached_ = false;
  bool isOver_ = false;
};

}  // namespace raft::torment
