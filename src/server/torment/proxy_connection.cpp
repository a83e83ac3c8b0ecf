#include "torment/proxy_connection.h"

#include <algorithm>
#include <cerrno>

#include <netinet/tcp.h>
#include <sys/socket.h>

#include "node/wire/frame.h"
#include "node/wire/protocol.h"
#include "raft/wire.h"

namespace raft::torment {
namespace {

// Beyond this, the proxy reads no more, and the sender's own buffers fill.
constexpr std::size_t maxBytesInFlight = std::size_t{1} << 20;
constexpr std::size_t maxChunkBytes = std::size_t{64} << 10;
// Smaller bounds at a limited rate, where bytes should flow evenly.
constexpr std::size_t maxSlowBytesInFlight = std::size_t{128} << 10;
constexpr std::size_t maxSlowChunkBytes = std::size_t{16} << 10;
// Left to itself, the kernel would take megabytes for the proxy.
constexpr int receiveBufferBytes = 128 << 10;
constexpr std::uint64_t maxHelloBytes = std::uint64_t{128} << 10;

}  // namespace

posix::Descriptor newProxySocket() {
  posix::Descriptor socket(::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (!socket) return socket;
  const int on = 1;
  // An accepted socket inherits both.
  ::setsockopt(socket.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  ::setsockopt(socket.get(), SOL_SOCKET, SO_RCVBUF, &receiveBufferBytes, sizeof receiveBufferBytes);
  return socket;
}

sockaddr_in loopbackEndpoint(std::uint16_t port) {
  sockaddr_in endpoint = {};
  endpoint.sin_family = AF_INET;
  endpoint.sin_port = htons(port);
  endpoint.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  return endpoint;
}

ProxyConnection::ProxyConnection(posix::Descriptor accepted, std::uint16_t realPort,
                                 Proxy::Counts& counts)
    : realPort_(realPort), counts_(counts) {
  ends_[Dialler].socket = std::move(accepted);
}

bool ProxyConnection::hasRoom(const End& end) {
  return end.memory < (end.faults.bytesPerSecond == 0 ? maxBytesInFlight : maxSlowBytesInFlight);
}

ProxyConnection::Clock::time_point ProxyConnection::arrivalOf(End& end, std::size_t bytes) {
  if (end.faults.bytesPerSecond == 0) return Clock::now();
  counts_.slowedBytes += bytes;
  const auto length = std::chrono::nanoseconds(bytes * std::nano::den / end.faults.bytesPerSecond);
  return end.busyUntil = std::max(end.busyUntil, Clock::now()) + length;
}

pollfd ProxyConnection::wanted(Side side) const {
  const End& end = ends_[side];
  const bool reads = hasRoom(end);
  const bool writes = ends_[otherThan(side)].isBlocked;
  // poll() reports a closed socket whatever it is asked for.
  return {.fd = end.hasEnded || !(reads || writes) ? -1 : end.socket.get(),
          .events = static_cast<short>((reads ? POLLIN : 0) | (writes ? POLLOUT : 0)),
          .revents = 0};
}

std::optional<ProxyConnection::Clock::time_point> ProxyConnection::nextDue() const {
  std::optional<Clock::time_point> next;
  for (const End& end : ends_) {
    if (!diallerAddress_ || end.inFlight.empty() || end.faults.isCut || end.isBlocked) continue;
    const Clock::time_point due =
        end.inFlight.front().arrival + end.faults.delay + end.faults.latency;
    next = std::min(due, next.value_or(due));
  }
  return next;
}

void ProxyConnection::receive(Side from) {
  End& end = ends_[from];
  if (end.hasEnded || !hasRoom(end)) return;
  std::array<char, maxChunkBytes> buffer;
  const std::size_t most = end.faults.bytesPerSecond == 0 ? maxChunkBytes : maxSlowChunkBytes;
  const ssize_t count = ::recv(end.socket.get(), buffer.data(), most, 0);
  if (count < 0 && errno == EAGAIN) return;
  if (count <= 0) return handleEnd(from, count < 0);
  if (ends_[otherThan(from)].hasEnded) return;
  const std::string_view bytes(buffer.data(), count);
  if (!diallerAddress_) readHello(bytes);
  end.inFlight.push_back({arrivalOf(end, bytes.size()), std::string(bytes)});
  end.memory += sizeof(Chunk) + bytes.size();
}

void ProxyConnection::readHello(std::string_view bytes) {
  std::string_view all = helloBytes_.append(bytes);
  const auto frame = node::takeFrame(all, maxHelloBytes);
  const std::optional<std::string_view> body = frame.value_or(std::string_view());
  if (!body) return;
  const std::optional<node::Packet> packet = wire::valueOf<node::Packet>(*body);
  const node::Hello* hello = packet ? std::get_if<node::Hello>(&*packet) : nullptr;
  diallerAddress_ = hello ? hello->from.address : "";
  helloBytes_ = {};
}

// The end travels like bytes: a cut holds it back.
void ProxyConnection::handleEnd(Side side, bool isBroken) {
  End& end = ends_[side];
  End& other = ends_[otherThan(side)];
  end.hasEnded = true;
  end.isBroken = isBroken;
  end.inFlight.push_back({Clock::now()});
  end.memory += sizeof(Chunk);
  other.inFlight.clear();
  other.memory = 0;
  other.isBlocked = false;
  // A dial that was given up behind a cut has never reached the other member.
  const bool neverArrives = !other.socket && (end.faults.isCut || !diallerAddress_);
  if (other.hasEnded || neverArrives) isOver_ = true;
}

void ProxyConnection::deliver() {
  if (!diallerAddress_) return;
  const Clock::time_point now = Clock::now();
  for (const Side from : {Dialler, Listener}) {
    End& end = ends_[from];
    if (isOver_) return;
    countAffected(end, now);
    if (end.resetsNext && !end.inFlight.empty() && !end.inFlight.front().bytes.empty()) {
      return resetInFlight(from);
    }
    deliverFrom(from, now);
  }
}

// The newest chunks come last, so the search ends at the first that is counted.
void ProxyConnection::countAffected(End& end, Clock::time_point now) {
  for (auto chunk = end.inFlight.rbegin(); chunk != end.inFlight.rend(); ++chunk) {
    const bool isCut = end.faults.isCut;
    const bool isDelayed = end.faults.delay.count() > 0 && chunk->arrival + end.faults.delay > now;
    if (!isCut && !isDelayed) return;
    if (std::exchange(isCut ? chunk->wasHeld : chunk->wasDelayed, true)) return;
    (isCut ? counts_.heldBytes : counts_.delayedBytes) += chunk->bytes.size();
  }
}

void ProxyConnection::deliverFrom(Side from, Clock::time_point now) {
  End& end = ends_[from];
  End& other = ends_[otherThan(from)];
  end.isBlocked = false;
  while (!end.inFlight.empty() && !end.faults.isCut) {
    Chunk& chunk = end.inFlight.front();
    if (chunk.arrival + end.faults.delay + end.faults.latency > now) return;
    if (!other.socket && !dial()) return handleEnd(Listener, true);
    if (chunk.bytes.empty()) {
      if (end.isBroken) return abort();
      if (other.socket) ::shutdown(other.socket.get(), SHUT_WR);
    } else {
      const std::size_t sent = send(from, chunk.bytes);
      if (other.hasEnded) return;  // and `chunk` is gone
      end.memory -= sent;
      end.isBlocked = !chunk.bytes.erase(0, sent).empty();
      if (end.isBlocked) return;
    }
    end.memory -= sizeof(Chunk);
    end.inFlight.pop_front();
  }
}

// Until it is connected, the socket takes no bytes. A refused connection shows as its end.
bool ProxyConnection::dial() {
  posix::Descriptor& socket = ends_[Listener].socket = newProxySocket();
  const sockaddr_in to = loopbackEndpoint(realPort_);
  if (!socket) return false;
  return ::connect(socket.get(), reinterpret_cast<const sockaddr*>(&to), sizeof to) == 0 ||
         errno == EINPROGRESS;
}

// Returns how many bytes the other side has taken.
std::size_t ProxyConnection::send(Side from, std::string_view bytes) {
  const Side to = otherThan(from);
  const ssize_t count = ::send(ends_[to].socket.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
  if (count < 0 && errno != EAGAIN) handleEnd(to, true);
  if (count <= 0) return 0;
  if (!std::exchange(hasReached_, true)) ++counts_.connections;
  counts_.passedBytes += count;
  return count;
}

// Half of a chunk most often ends within a frame.
void ProxyConnection::resetInFlight(Side from) {
  const End& end = ends_[from];
  std::uint64_t lost = 0;
  for (const End& each : ends_) {
    for (const Chunk& chunk : each.inFlight) lost += chunk.bytes.size();
  }
  if (!end.faults.isCut && ends_[otherThan(from)].socket) {
    const std::string_view bytes = end.inFlight.front().bytes;
    lost -= send(from, bytes.substr(0, bytes.size() / 2));
  }
  ++counts_.resets;
  counts_.lostBytes += lost;
  abort();
}

// With a linger time of 0, close() sends a reset.
void ProxyConnection::abort() {
  const linger never = {.l_onoff = 1, .l_linger = 0};
  for (const End& end : ends_) {
    if (end.socket) ::setsockopt(end.socket.get(), SOL_SOCKET, SO_LINGER, &never, sizeof never);
  }
  isOver_ = true;
}

}  // namespace raft::torment
