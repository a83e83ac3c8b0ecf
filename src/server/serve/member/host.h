// What a StoreService sees of the world besides its member: a clock, an event loop, a thread, ports
// and a log. AsioHost implements it for real, and simulator/ from a seed.
#pragma once
#include <cstdint>
#include <functional>
#include <memory>
#include <system_error>

#include "serve/member/client.h"
#include "serve/member/log.h"

namespace raft::serve {

// Only the member's loop calls it, except for post(). All callbacks run on that loop, and none
// after StoreService::detach().
class Host {
 public:
  using Instant = ClientConnection::Clock::time_point;

  class Timer {
   public:
    virtual ~Timer() = default;
    // Replaces the earlier work, which may still run if it is due already.
    virtual void set(Instant time, std::function<void()> work) = 0;
  };

  // A port that accepts connections. Its functions are those of runtime::Listener.
  class Port {
   public:
    virtual ~Port() = default;
    virtual void suspend() = 0;
    virtual void resume() = 0;
    virtual void refuse() = 0;
    virtual std::error_code reopen() = 0;
  };
  enum class PortKind : std::uint8_t { Clients, Sentinel };
  // The connection closes unless the callback opens the transport.
  using Accept = std::function<void(const ClientConnection::Transport&)>;

  virtual ~Host() = default;

  // By a monotonic clock.
  virtual Instant now() const = 0;
  // Since the Unix epoch.
  virtual redis::Millis wallClock() const = 0;
  // Runs the work later, in the order of these calls.
  virtual void post(std::function<void()> work) = 0;
  virtual std::unique_ptr<Timer> newTimer() = 0;
  // Runs `work` on another thread, and `then` on the loop. Requires that the last job has ended.
  virtual void run(std::function<void()> work, std::function<void()> then) = 0;
  // An error names the flag to change.
  virtual Result<std::unique_ptr<Port>> listen(PortKind kind, Accept accept) = 0;

  virtual void log(const LogEntry& entry) = 0;
  // Differs at each call, also between processes.
  virtual std::uint64_t randomSeed() = 0;
  // Measures the disk of the data directory. Returns the maximum if that fails.
  virtual std::uint64_t freeDiskBytes() const = 0;
  // Has the free memory returned to the system.
  virtual void releaseMemory() = 0;
};

}  // namespace raft::serve
