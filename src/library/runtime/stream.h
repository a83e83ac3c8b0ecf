// What the owner of a connection uses of it. Tests put a fake in the socket's place.
#pragma once
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace raft::runtime {

class Stream {
 public:
  struct Handlers {
    std::function<void(std::string_view)> received;
    std::function<void(const std::string& why)> closed;
    // Optional: called at end of stream. Without this handler, that closes the connection.
    std::function<void()> ended = {};
    // Optional: called when queued bytes were written, and after defer().
    std::function<void()> wrote = {};
    // Optional: called after the handshake of TLS, or at once without TLS.
    std::function<void()> opened = {};
  };

  virtual ~Stream() = default;

  // Starts a connection whose socket was accepted.
  virtual void accept() = 0;
  virtual void send(std::string bytes) = 0;
  // Begins to write what send() has queued.
  virtual void flush() = 0;
  // Stops or resumes reading, for backpressure.
  virtual void pause(bool isPaused) = 0;
  // Calls the handler `wrote` after the events that are ready, once for any number of calls.
  virtual void defer() = 0;
  // From now on it fails if the other side's machine is silent for peerTimeoutSeconds.
  virtual void watchPeer() = 0;

  // Half-closes the connection. Requires that nothing is unsent. Unlike a close, this lets the
  // other side read everything even if it is still writing.
  virtual void endSending() = 0;
  // Closes it, and calls the handler later.
  virtual void fail(const std::string& why) = 0;
  // Closes it, after one attempt to write. No handler runs any more.
  virtual void drop() = 0;

  // Whether it has ever been open, so that the other side may have received bytes.
  virtual bool hasOpened() const = 0;
  // Whether it is broken, or the other side has closed. It asks the system, so it knows that before
  // the handlers do, and while reading is paused.
  virtual bool hasEnded() = 0;
  // Whether bytes have arrived that no handler has got yet. It asks the system.
  virtual bool hasUnread() = 0;
  // Whether this side has closed it, so that acknowledgedBytes() is final.
  virtual bool isClosed() const = 0;

  virtual std::uint64_t unsentBytes() const = 0;
  // With those that are sent but not yet freed.
  virtual std::uint64_t heldBytes() const = 0;
  // All that send() has queued since the start.
  virtual std::uint64_t queuedBytes() const = 0;
  // How many of those the other side's TCP has acknowledged, at least. The bytes that TLS adds only
  // lower that number while they are on their way. Where the system does not tell, it counts those
  // that were written before the other side last sent anything, or closed in good order.
  virtual std::uint64_t acknowledgedBytes() = 0;
};

}  // namespace raft::runtime
