// One connection, to a member or a client. Few sources include this, for Asio is slow to compile.
#pragma once
#include <algorithm>
#include <cerrno>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include <linux/sockios.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "runtime/asio.h"
#include "runtime/limits.h"
#include "runtime/network.h"
#include "runtime/stream.h"
#include "runtime/tls.h"

namespace raft::runtime {

using asio::ip::tcp;
// With a fixed executor, each operation is quicker to compile and to run.
using Socket = asio::basic_stream_socket<tcp, asio::io_context::executor_type>;

inline std::error_code lastSystemError() { return {errno, std::system_category()}; }

// Gives a socket or an acceptor its descriptor, or returns why there is none. Asio's own
// descriptors would stay open in the programs that this process starts.
inline std::error_code assignDescriptor(auto& socket, const tcp& protocol, int descriptor) {
  if (descriptor < 0) return lastSystemError();
  std::error_code error;
  if (socket.assign(protocol, descriptor, error)) {
    ::close(descriptor);
    return error;
  }
  return socket.non_blocking(true, error);
}
inline std::error_code openSocket(auto& socket, const tcp& protocol) {
  return assignDescriptor(socket, protocol,
                          ::socket(protocol.family(), SOCK_STREAM | SOCK_CLOEXEC, 0));
}

// After this silence, three probes follow within the same time again.
inline void enableKeepalive(int socket, int seconds) {
  const auto set = [socket](int level, int option, int value) {
    ::setsockopt(socket, level, option, &value, sizeof value);
  };
  constexpr int probes = 3;
  set(IPPROTO_TCP, TCP_KEEPIDLE, seconds);
  set(IPPROTO_TCP, TCP_KEEPINTVL, seconds / probes);
  set(IPPROTO_TCP, TCP_KEEPCNT, probes);
  set(SOL_SOCKET, SO_KEEPALIVE, 1);
}

// Linux tunes a send buffer up to tunedSendBytes, which is all that a round trip can then carry. A
// program may ask for twice net.core.wmem_max. But that ends the tuning, also if it is less.
inline void widenSendBuffer(int socket) {
  const int wanted = wideSendBytes;
  const int probe = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (probe < 0) return;
  int granted = 0;
  socklen_t size = sizeof granted;
  ::setsockopt(probe, SOL_SOCKET, SO_SNDBUF, &wanted, sizeof wanted);
  ::getsockopt(probe, SOL_SOCKET, SO_SNDBUF, &granted, &size);
  ::close(probe);
  if (granted > tunedSendBytes) ::setsockopt(socket, SOL_SOCKET, SO_SNDBUF, &wanted, sizeof wanted);
}

// Pending operations keep the connection alive.
class Connection final : public Stream, public std::enable_shared_from_this<Connection> {
 public:
  struct Sizes {
    std::size_t read;         // the size up to which the read buffer grows
    std::uint64_t maxUnsent;  // beyond that, the connection fails
    std::size_t idleRead;     // that buffer without TLS, after a short message
  };

  // `tls` is null for plain TCP. The handlers run as events of the socket's context.
  Connection(Socket socket, asio::ssl::context* tls, Handlers handlers,
             Sizes sizes = {maxSocketReadBytes, node::maxUnsentBytes, socketBufferBytes})
      : socket_(std::move(socket)),
        tlsContext_(tls),
        handlers_(std::move(handlers)),
        sizes_(sizes) {}

  void accept() override { handshake(nullptr); }

  // Tries the endpoints of that address, the last one first. There must be one. One that is silent
  // gets its next turn after the others, with more patience.
  void connect(const Address& address, std::vector<tcp::endpoint> endpoints,
               Duration patience = connectPatience) {
    const tcp::endpoint endpoint = endpoints.back();
    endpoints.pop_back();
    auto connected = [self = shared_from_this(), address, endpoint, endpoints, patience,
                      timer = endpoints.empty() ? nullptr : cancelAfter(patience)](
                         std::error_code error) mutable {
      timer.reset();
      if (self->isBroken_) return;
      self->wasRefused_ = error && (self->wasRefused_ || error == asio::error::connection_refused);
      if (!error) return self->handshake(&address);
      if (endpoints.empty()) return self->fail(error.message());
      if (error != asio::error::operation_aborted)
        return self->connect(address, endpoints, patience);
      endpoints.insert(endpoints.begin(), endpoint);
      self->connect(address, endpoints, patience + connectPatience);
    };
    closeSocket();
    if (const std::error_code error = openSocket(socket_, endpoint.protocol())) {
      return connected(error);
    }
    socket_.async_connect(endpoint, std::move(connected));
  }

  // Empty if it is not open.
  std::string peerIp() const {
    std::error_code error;
    const asio::ip::address ip = socket_.remote_endpoint(error).address();
    if (error) return {};
    const bool isMapped = ip.is_v6() && ip.to_v6().is_v4_mapped();
    return isMapped ? make_address_v4(asio::ip::v4_mapped, ip.to_v6()).to_string() : ip.to_string();
  }

  void send(std::string bytes) override {
    if (isBroken_ || writeError_ || bytes.empty()) return;
    unsentBytes_ += bytes.size();
    if (unsentBytes_ > sizes_.maxUnsent) {
      return fail("More than " + std::to_string(sizes_.maxUnsent >> 20) + " MiB are unsent");
    }
    // Small pieces share a write, but the bytes of a pending write must not move.
    if (unsent_.size() > (isWriting_ ? 1U : 0U) &&
        unsent_.back().size() + bytes.size() <= socketBufferBytes) {
      unsent_.back() += bytes;
    } else {
      unsent_.push_back(std::move(bytes));
    }
  }

  void flush() override {
    if (isOpen_ && !isWriting_ && !isBroken_ && !writeError_) write();
  }

  void widen() {
    if (!std::exchange(isWide_, true)) widenSendBuffer(socket_.native_handle());
  }

  // Whether connect() has failed, and has found a port at which nobody listens.
  bool wasRefused() const { return wasRefused_; }
  bool hasOpened() const override { return isOpen_; }
  bool hasEnded() override {
    pollfd state = {.fd = socket_.native_handle(), .events = POLLRDHUP, .revents = 0};
    return isBroken_ || ::poll(&state, 1, 0) > 0;
  }
  bool hasUnread() override {
    std::error_code ignored;
    return socket_.available(ignored) != 0;
  }
  std::uint64_t unsentBytes() const override { return unsentBytes_; }
  std::uint64_t heldBytes() const override { return unsentBytes_ + sentOfFirst_; }
  std::uint64_t queuedBytes() const override { return writtenBytes_ + unsentBytes_; }
  std::uint64_t acknowledgedBytes() override {
    if (!socket_.is_open()) return acknowledgedBytes_;
    int inKernel = 0;
    acknowledgedBytes_ =
        ::ioctl(socket_.native_handle(), SIOCOUTQ, &inKernel) == 0
            ? writtenBytes_ - std::min(writtenBytes_, static_cast<std::uint64_t>(inKernel))
            : writtenAtLastRead_;
    return acknowledgedBytes_;
  }
  bool isClosed() const override { return isBroken_; }

  void pause(bool isPaused) override {
    isPaused_ = isPaused;
    if (isOpen_) read();
  }

  void watchPeer() override {
    if (std::exchange(isWatched_, true)) return;
    enableKeepalive(socket_.native_handle(), peerTimeoutSeconds / 2);
    const int milliseconds = 1000 * peerTimeoutSeconds;
    ::setsockopt(socket_.native_handle(), IPPROTO_TCP, TCP_USER_TIMEOUT, &milliseconds,
                 sizeof milliseconds);
  }

  void endSending() override {
    if (!isOpen_ || isBroken_) return;
    std::error_code ignored;
    std::ignore = socket_.shutdown(Socket::shutdown_send, ignored);
  }

  void defer() override {
    if (std::exchange(isDeferred_, true)) return;
    asio::post(socket_.get_executor(), [self = shared_from_this()] {
      self->isDeferred_ = false;
      if (!self->isDropped_) self->handlers_.wrote();
    });
  }

  void fail(const std::string& why) override {
    if (std::exchange(isBroken_, true)) return;
    closeSocket();
    asio::post(socket_.get_executor(), [self = shared_from_this(), why] {
      if (!self->isDropped_) self->handlers_.closed(why);
    });
  }

  void drop() override {
    flush();
    isBroken_ = isDropped_ = true;
    closeSocket();
  }

 private:
  // Cancels the socket's operation, unless the timer is destroyed before.
  std::shared_ptr<asio::steady_timer> cancelAfter(Duration delay) {
    const auto timer = std::make_shared<asio::steady_timer>(socket_.get_executor(), delay);
    timer->async_wait([self = shared_from_this(), alive = std::weak_ptr(timer)](std::error_code e) {
      if (!alive.expired()) std::ignore = self->socket_.cancel(e);
    });
    return timer;
  }

  void closeSocket() {
    acknowledgedBytes();  // nobody can ask afterwards
    std::error_code ignored;
    std::ignore = socket_.close(ignored);
  }

  // `dialled` is null on the side that has accepted.
  void handshake(const Address* dialled) {
    std::error_code error;
    if (socket_.set_option(tcp::no_delay(true), error)) return fail(error.message());
    if (tlsContext_ == nullptr) return begin();
    tls_ = std::make_unique<asio::ssl::stream<Socket&>>(socket_, *tlsContext_);
    if (dialled != nullptr && !requireHostName(SSL_get0_param(tls_->native_handle()), *dialled)) {
      return fail("TLS: cannot check the name " + dialled->host);
    }
    tls_->async_handshake(dialled != nullptr ? tls_->client : tls_->server,
                          [self = shared_from_this()](std::error_code error) {
                            if (error) self->fail(self->describe(error));
                            if (!self->isBroken_) self->begin();
                          });
  }

  void begin() {
    isOpen_ = true;
    buffer_.resize(std::min(sizes_.read, tls_ ? socketBufferBytes : sizes_.idleRead));
    if (handlers_.opened) handlers_.opened();
    read();
    write();
  }

  // Asio tries each read at once, so a drained socket costs a recv() that finds nothing. Waiting
  // for readiness first saves nothing: async_wait() calls epoll_ctl(), which takes as long.
  void read() {
    if (isPaused_ || isBroken_ || std::exchange(isReading_, true)) return;
    auto done = [self = shared_from_this()](std::error_code error, std::size_t size) {
      if (!error || isEnd(error)) self->writtenAtLastRead_ = self->writtenBytes_;
      if (error) return self->stopReading(error);
      if (!self->isBroken_) error = self->deliver(size);
      if (error) return self->stopReading(error);
      self->isReading_ = false;
      self->read();
    };
    if (tls_) return tls_->async_read_some(asio::buffer(buffer_), std::move(done));
    socket_.async_read_some(asio::buffer(buffer_), std::move(done));
  }

  // Takes so many bytes from the buffer. An idle one would cut a message in two, so it grows first.
  // Returns the error of that further read, unless the next one will find it again.
  std::error_code deliver(std::size_t size) {
    std::error_code error;
    const std::size_t usual = std::min(sizes_.read, socketBufferBytes);
    if (size == buffer_.size() && size < usual) {
      buffer_.resize(usual);
      size += socket_.read_some(asio::buffer(buffer_) + size, error);
    }
    handlers_.received({buffer_.data(), size});
    if (size == buffer_.size()) buffer_.resize(std::min(sizes_.read, 2 * size));
    if (!tls_ && sizes_.idleRead < usual && size < sizes_.idleRead && buffer_.size() == usual)
      buffer_ = std::vector<char>(sizes_.idleRead);
    return error == asio::error::would_block || isEnd(error) ? std::error_code() : error;
  }

  void stopReading(std::error_code error) {
    if (isBroken_ || writeError_ || !handlers_.ended || !isEnd(error)) return fail(describe(error));
    handlers_.ended();
  }

  static bool isEnd(std::error_code error) {
    return error == asio::error::eof || error == asio::ssl::error::stream_truncated;
  }

  // Asio sends with MSG_NOSIGNAL, so a closed socket raises no SIGPIPE.
  void write() {
    if (!tls_ && !unsent_.empty()) {
      // Nearly always the socket takes all at once, which saves the loop an event.
      std::error_code error;
      wrote(socket_.write_some(nextBytes(), error));
      if (error && error != asio::error::would_block) return stopWriting(error);
    }
    isWriting_ = !unsent_.empty();
    if (!isWriting_) return;
    auto done = [self = shared_from_this()](std::error_code error, std::size_t size) {
      if (self->isBroken_) return;
      if (error) return self->stopWriting(error);
      self->wrote(size);
      self->write();
      if (self->handlers_.wrote && !self->isBroken_) self->handlers_.wrote();
    };
    if (tls_) return tls_->async_write_some(nextBytes(), std::move(done));
    socket_.async_write_some(nextBytes(), std::move(done));
  }

  asio::const_buffer nextBytes() const { return asio::buffer(unsent_.front()) + sentOfFirst_; }

  void wrote(std::size_t size) {
    unsentBytes_ -= size;
    writtenBytes_ += size;
    sentOfFirst_ += size;
    if (sentOfFirst_ < unsent_.front().size()) return;
    unsent_.pop_front();
    sentOfFirst_ = 0;
  }

  // The other side's last bytes may say why it has closed. So the read reports the end.
  void stopWriting(std::error_code error) {
    writeError_ = error;
    if (handlers_.ended) return fail(error.message());  // a client's last bytes are of no use
    std::ignore = socket_.shutdown(Socket::shutdown_both, error);
  }

  std::string describe(std::error_code error) const {
    if (isEnd(error)) return writeError_ ? writeError_.message() : "Connection closed by peer";
    if (error.category() != asio::error::get_ssl_category()) return error.message();
    const auto verdict = SSL_get_verify_result(tls_->native_handle());
    if (verdict == X509_V_OK) return "TLS: " + error.message();
    return std::string("TLS: the peer's certificate is refused: ") +
           X509_verify_cert_error_string(verdict);
  }

  Socket socket_;
  asio::ssl::context* tlsContext_;
  std::unique_ptr<asio::ssl::stream<Socket&>> tls_;
  Handlers handlers_;
  Sizes sizes_;
  std::vector<char> buffer_;
  std::deque<std::string> unsent_;
  std::size_t sentOfFirst_ = 0;
  std::uint64_t unsentBytes_ = 0;
  std::uint64_t writtenBytes_ = 0;
  std::uint64_t writtenAtLastRead_ = 0;
  std::uint64_t acknowledgedBytes_ = 0;
  std::error_code writeError_;
  bool isOpen_ = false;
  bool isWide_ = false;
  bool wasRefused_ = false;
  bool isWatched_ = false;
  bool isDeferred_ = false;
  bool isPaused_ = false;
  bool isReading_ = false;  // also after the end
  bool isWriting_ = false;
  bool isBroken_ = false;
  bool isDropped_ = false;
};

}  // namespace raft::runtime
