#include "simulator/socket.h"

#include <algorithm>
#include <utility>

namespace raft::simulator {

// The client's side.

void Socket::write(std::string_view bytes) {
  toServer_.bytes += bytes;
  transmit(toServer_, &Socket::arriveAtServer);
}

void Socket::halfClose() {
  toServer_.isEnding = true;
  transmit(toServer_, &Socket::arriveAtServer);
}

void Socket::close() {
  if (client_ != Peer::Present) return;
  client_ = Peer::Closed;
  halfClose();
}

void Socket::vanish() {
  client_ = Peer::Vanished;
  resetAfter(timeline_.upTo(2s));
}

// The network.

void Socket::transmit(Pipe& pipe, Step arrive, Time earliest) {
  const bool hasNews = !pipe.bytes.empty() || pipe.isEnding != pipe.hasEnded;
  if (!hasNews || std::exchange(pipe.isDue, true)) return;
  const Time time = std::max(earliest, timeline_.now()) + 1us + timeline_.upTo(path_.latency);
  timeline_.at(time, [self = shared_from_this(), &pipe, arrive] {
    pipe.isDue = false;
    std::invoke(arrive, self);
  });
}

std::string Socket::takeFrom(Pipe& pipe) {
  const std::size_t all = pipe.bytes.size();
  const std::size_t size = timeline_.oneIn(4) ? timeline_.random.below(all + 1) : all;
  std::string bytes = pipe.bytes.substr(0, size);
  pipe.bytes.erase(0, size);
  pipe.hasEnded = pipe.isEnding && all == 0;
  return bytes;
}

void Socket::arriveAtServer() {
  if (client_ == Peer::Vanished) return;
  unread_ += takeFrom(toServer_);
  transmit(toServer_, &Socket::arriveAtServer);
  postToServer(&Socket::read);
}

void Socket::arriveAtClient() {
  if (client_ == Peer::Closed) resetAfter(timeline_.upTo(path_.latency));
  if (client_ != Peer::Present) return;
  const std::string bytes = takeFrom(toClient_);
  timeline_.mix(bytes);
  if (!isClosed_) acknowledgedBytes_ += bytes.size();
  if (!unsent_.empty()) postToServer(&Socket::writeMore);
  transmit(toClient_, &Socket::arriveAtClient, readsFrom_);
  toClient_.hasEnded ? onEnd() : onBytes(bytes);
}

void Socket::resetAfter(Duration delay) {
  timeline_.after(delay, [self = shared_from_this()] {
    self->isReset_ = true;
    self->postToServer(self->unsent_.empty() ? &Socket::read : &Socket::writeMore);
  });
}

// The server's side. As with a real socket, only a read or a write reports a reset.

void Socket::open(Handlers handlers, Post post) {
  handlers_ = std::move(handlers);
  post_ = std::move(post);
}

void Socket::losePower() {
  toClient_.bytes.clear();
  unsent_.clear();
  stopReadingFor(timeline_.upTo(500ms));  // the client notices late
  drop();
}

void Socket::postToServer(Step step) {
  if (!post_ || isDropped_) return;
  post_([self = shared_from_this(), step] {
    if (!self->isDropped_) std::invoke(step, self);
  });
}

void Socket::accept() {
  handlers_.opened();
  postToServer(&Socket::read);
}

void Socket::read() {
  if (isPaused_ || isClosed_ || hasReadEnd_) return;
  if (!unread_.empty()) {
    if (hasEnded()) postToServer(&Socket::read);
    return handlers_.received(std::exchange(unread_, {}));
  }
  if (isReset_) return fail("Connection reset by peer");
  hasReadEnd_ = toServer_.hasEnded;
  if (hasReadEnd_) handlers_.ended();
}

void Socket::pause(bool isPaused) {
  if (std::exchange(isPaused_, isPaused) == isPaused) return;
  if (isPaused) ++timeline_.counters["sockets paused"];
  postToServer(&Socket::read);
}

void Socket::send(std::string bytes) {
  if (isClosed_) return;
  queuedBytes_ += bytes.size();
  unsent_ += bytes;
}

void Socket::flush() {
  if (isClosed_ || unsent_.empty()) return;
  if (isReset_ || toClient_.isEnding) return fail("Broken pipe");
  const std::size_t room = path_.windowBytes - toClient_.bytes.size();
  toClient_.bytes.append(unsent_, 0, room);
  unsent_.erase(0, room);
  transmit(toClient_, &Socket::arriveAtClient, readsFrom_);
}

void Socket::writeMore() {
  flush();
  if (!isClosed_) handlers_.wrote();
}

void Socket::defer() {
  if (!std::exchange(isDeferred_, true)) postToServer(&Socket::endDeferral);
}

void Socket::endDeferral() {
  isDeferred_ = false;
  handlers_.wrote();
}

void Socket::endSending() {
  if (!isClosed_ && !unsent_.empty()) timeline_.fail("a member half-closes with unsent bytes");
  toClient_.isEnding = true;
  transmit(toClient_, &Socket::arriveAtClient, readsFrom_);
}

void Socket::fail(const std::string& why) {
  if (std::exchange(isClosed_, true)) return;
  whyClosed_ = why;
  endSending();
  postToServer(&Socket::reportClose);
}

void Socket::drop() {
  isDropped_ = true;
  flush();
  fail({});
}

}  // namespace raft::simulator
