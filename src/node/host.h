// What a node needs of the world. The runtime has sockets and threads, and the simulator a seed.
#pragma once
#include <cstdint>
#include <functional>
#include <string>

#include "node/event.h"
#include "raft/server.h"

namespace raft::node {

// A connection. The node hands out the numbers, from 1 on, and never repeats one.
using LinkId = std::uint64_t;

// The jobs of one lane run one after another, beside the node and the other lanes.
enum class Lane : std::uint8_t {
  Log,       // writes and syncs the log
  Machine,   // saves and loads the state machine
  Transfer,  // reads and writes the blocks of snapshots that travel
};

struct DiskUsage {
  std::uint64_t bytes = 0;  // of the data folder
  std::uint64_t freeBytes = 0;
};

// No function here calls the node. Its events come later, one at a time.
class Host {
 public:
  virtual ~Host() = default;

  // By a clock that never goes back.
  virtual Time now() = 0;
  // Since 1970. It may jump.
  virtual Duration wallTime() = 0;

  // Opens a connection. If that fails, the event is Node::closed().
  virtual void dial(LinkId link, const std::string& address) = 0;
  // The bytes arrive in order, or the connection breaks. They may be sent while it still opens. The
  // host breaks a connection with more than maxUnsentBytes.
  virtual void send(LinkId link, std::string bytes) = 0;
  // Drops what is unsent. No event of that link follows.
  virtual void close(LinkId link) = 0;

  // Calls `work` on the lane. Afterwards, `then` is an event of the node.
  virtual void run(Lane lane, std::function<void()> work, std::function<void()> then) = 0;

  // Logs an event for the operator.
  virtual void report(const Event& event) = 0;
  // Whether the last operation on the folder that failed did so for lack of space.
  virtual bool isDiskFull() const { return false; }
  // As last measured. It does not wait for the disk.
  virtual DiskUsage diskUsage() { return {}; }
  // For checkers: the node's server has started, or has taken a step.
  virtual void started(const Server&) {}
  virtual void stepped(const Input&, const Effects&, const Server&) {}
  // Whether the effects in stepped() must have facts. These say who leads, so report() does not.
  virtual bool wantsFacts() const { return false; }
};

inline void reportDiskFailure(Host& host, event::DiskFailed::Operation operation,
                              const std::string& cause) {
  host.report(event::DiskFailed{operation, cause, host.isDiskFull()});
}

constexpr std::uint64_t maxUnsentBytes = std::uint64_t{96} << 20;

}  // namespace raft::node
