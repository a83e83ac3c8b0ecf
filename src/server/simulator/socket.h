// A simulated TCP connection between a client and a server. The server sees a runtime::Stream.
#pragma once
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "node/simulator/timeline.h"
#include "runtime/stream.h"

namespace raft::simulator {

using namespace std::chrono_literals;
using node::simulator::Timeline;

// Bytes keep their order, and are split anywhere. Pending events keep the socket alive.
class Socket final : public runtime::Stream, public std::enable_shared_from_this<Socket> {
 public:
  struct Path {
    Duration latency;           // at most
    std::uint64_t windowBytes;  // what the server's kernel takes before the client has read
  };
  using Post = std::function<void(std::function<void()>)>;

  Socket(Timeline& timeline, Path path) : timeline_(timeline), path_(path) {}

  // The client's side. No callback runs after close() or vanish().
  std::function<void(std::string_view)> onBytes = {};
  std::function<void()> onEnd = {};
  void write(std::string_view bytes);
  void stopReadingFor(Duration time) { readsFrom_ = timeline_.now() + time; }
  void halfClose();
  // Bytes that arrive later reset the connection.
  void close();
  // The server learns of it only by its keepalive, which is far shorter than a real one.
  void vanish();

  // The server's side. `post` runs work on its loop, and is not called after drop() or losePower().
  void open(Handlers handlers, Post post);
  void losePower();

  void accept() override;
  void send(std::string bytes) override;
  void flush() override;
  void pause(bool isPaused) override;
  void defer() override;
  void watchPeer() override {}
  void endSending() override;
  void fail(const std::string& why) override;
  void drop() override;
  bool hasOpened() const override { return post_ != nullptr; }
  bool hasEnded() override { return isClosed_ || isReset_ || toServer_.hasEnded; }
  bool hasUnread() override { return !unread_.empty(); }
  bool isClosed() const override { return isClosed_; }
  std::uint64_t unsentBytes() const override { return unsent_.size(); }
  std::uint64_t heldBytes() const override { return unsent_.size(); }
  std::uint64_t queuedBytes() const override { return queuedBytes_; }
  std::uint64_t acknowledgedBytes() override { return acknowledgedBytes_; }

 private:
  enum class Peer : std::uint8_t { Present, Closed, Vanished };
  struct Pipe {
    std::string bytes = {};  // on their way
    bool isEnding = false;   // the end follows them
    bool hasEnded = false;
    bool isDue = false;  // an event will deliver
  };
  using Step = void (Socket::*)();

  void transmit(Pipe& pipe, Step arrive, Time earliest = {});
  std::string takeFrom(Pipe& pipe);
  void arriveAtServer();
  void arriveAtClient();
  void resetAfter(Duration delay);
  void postToServer(Step step);
  void read();
  void writeMore();
  void endDeferral();
  void reportClose() { handlers_.closed(whyClosed_); }

  Timeline& timeline_;
  const Path path_;
  Pipe toServer_ = {};
  Pipe toClient_ = {};
  Peer client_ = Peer::Present;
  Time readsFrom_ = {};
  Handlers handlers_ = {};
  Post post_ = {};
  std::string unread_ = {};
  std::string unsent_ = {};
  std::string whyClosed_ = {};
  std::uint64_t queuedBytes_ = 0;
  std::uint64_t acknowledgedBytes_ = 0;
  bool isPaused_ = false;
  bool isDeferred_ = false;
  bool hasReadEnd_ = false;
  bool isReset_ = false;
  bool isClosed_ = false;
  bool isDropped_ = false;
};

}  // namespace raft::simulator
