// Simulated connections: streams of bytes that are split anywhere, slowed, held up and broken.
#pragma once
#include <array>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "node/host.h"
#include "node/simulator/timeline.h"

namespace raft::node::simulator {

// A member, as the network sees it.
class Endpoint {
 public:
  virtual ~Endpoint() = default;
  virtual std::uint32_t number() const = 0;
  virtual std::string ipAddress() const = 0;
  // The endpoint takes no events before this time.
  virtual Time pausedUntil() const = 0;
  virtual LinkId accepted() = 0;
  virtual void received(LinkId link, std::string_view bytes) = 0;
  virtual void refused(LinkId /*link*/) {}
  virtual void closed(LinkId link, const std::string& why) = 0;
};

class Network {
 public:
  explicit Network(Timeline& timeline) : timeline_(timeline) {}

  void listen(Endpoint& endpoint, const std::string& address);
  // Closes all connections of the endpoint. With `isSilent`, a peer notices only when it sends.
  void leave(Endpoint& endpoint, bool isSilent);

  // As in Host.
  void dial(Endpoint& from, LinkId link, const std::string& address);
  void send(Endpoint& from, LinkId link, std::string_view bytes);
  void close(Endpoint& from, LinkId link);
  std::vector<std::string> lookUp(const std::string& address) const;
  std::string ipOfPeer(const Endpoint& from, LinkId link) const;
  // A socket takes what its link carries in 20 ms.
  bool hasUnsent(const Endpoint& from, LinkId link) const;

  // Nothing arrives in this direction for a while. As with TCP, it arrives afterwards.
  void hold(std::uint32_t from, std::uint32_t to, Duration duration);
  void holdAllFrom(std::uint32_t from, Duration duration);
  // Breaks a random connection. Either side may fail to notice; with `isUnnoticed`, both do.
  void breakOne(bool isUnnoticed = false);
  // Breaks all connections of that member. Only that member notices.
  void dropAllOf(std::uint32_t member);
  // Resets all connections of that member. For a while, dials to it are refused although it runs.
  void reset(std::uint32_t member, Duration refusing = {});

  bool mayDropDials = true;  // to an address at which nobody listens, in place of a refusal
  Duration latency = 1ms;    // at most
  std::map<std::uint32_t, Duration> extraLatency = {};  // more latency to and from a member
  // From each member to each other one, for all their connections together. 0: no limit.
  std::uint64_t bytesPerSecond = 0;
  // Each byte, close and refusal is so long on its way. Do not change it while any is.
  Duration oneWayDelay = {};
  std::map<std::uint32_t, Duration> distance = {};  // adds to that, for a member. Only raise it.
  Duration lookupTime = {};                         // per name
  std::set<std::string> staleNames = {};            // addresses whose name has their previous IP
  std::set<std::string> unknownNames = {};          // addresses whose name does not resolve

 private:
  enum class CloseNotice : std::uint8_t { None, Immediate, OnSend, Never };
  struct Side {
    Endpoint* endpoint = nullptr;  // null: not yet accepted, or closed
    std::uint32_t number = 0;
    LinkId link = 0;
    std::string incoming = {};
    bool isDue = false;                           // an event will deliver to it
    std::uint64_t dueBytes = 0;                   // at most so many; 0: no limit
    CloseNotice closeNotice = CloseNotice::None;  // how it learns of the close, after `incoming`
  };
  struct Connection {
    std::string address;  // that was dialled; empty once it has answered
    std::array<Side, 2> sides;
    bool isNameUnknown = false;
  };
  // One side of a connection. Side 0 has dialled.
  struct End {
    Connection* connection;
    std::uint32_t side;

    Side& own() const { return connection->sides[side]; }
    End other() const { return {connection, 1 - side}; }
  };

  void connect(Connection& connection);
  void afterDelay(End from, std::function<void()> event);
  void enqueue(End to, std::string_view bytes);
  void schedule(End to);
  Time transmit(End to, Time start, Duration delay);
  void deliver(End to);
  void end(End to, CloseNotice closeNotice);
  void forget(End end);
  // Returns the time until which traffic in that direction is held.
  Time heldUntil(std::uint32_t from, const Endpoint& to);

  Timeline& timeline_;
  std::map<std::string, Endpoint*> listeners_ = {};
  std::map<std::string, std::vector<std::string>> ips_ = {};  // by address; the latest last
  std::map<std::uint32_t, Time> refusingUntil_ = {};
  std::deque<Connection> connections_ = {};
  std::map<std::pair<std::uint32_t, LinkId>, End> open_ = {};  // by member and link
  std::map<std::pair<std::uint32_t, std::uint32_t>, Time> held_ = {};
  std::map<std::pair<std::uint32_t, std::uint32_t>, Time> transmittingUntil_ = {};
};

}  // namespace raft::node::simulator
