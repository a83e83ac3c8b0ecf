// A port that accepts connections. Few sources include this, for Asio is slow to compile.
#pragma once
#include <chrono>
#include <functional>
#include <list>
#include <optional>
#include <string>
#include <vector>

#include "runtime/asio.h"
#include "runtime/connection.h"

namespace raft::runtime {

// `ips` are IP addresses.
inline std::vector<tcp::endpoint> endpointsOf(const std::vector<std::string>& ips,
                                              std::uint16_t port) {
  std::vector<tcp::endpoint> endpoints;
  endpoints.reserve(ips.size());
  for (const std::string& ip : ips) endpoints.emplace_back(asio::ip::make_address(ip), port);
  return endpoints;
}

inline bool areLoopback(const std::vector<tcp::endpoint>& endpoints) {
  return std::ranges::all_of(endpoints,
                             [](const auto& one) { return one.address().is_loopback(); });
}

inline bool isAddressUnavailable(std::error_code error) { return error.value() == EADDRNOTAVAIL; }

// `error` is that of Listener::listen(), or nothing if the name does not resolve.
inline std::unexpected<Error> cannotListen(std::string sentence,
                                           std::optional<std::error_code> error = {}) {
  return std::unexpected(Error{.message = std::move(sentence),
                               .code = Error::Code::CannotListen,
                               .isAddressUnavailable = !error || isAddressUnavailable(*error)});
}

// A listener must outlive every handler that its io_context runs.
class Listener {
 public:
  struct Handlers {
    std::function<void(Socket)> accepted;
    std::function<void(std::error_code)> failing;  // called once for a series of errors
  };

  Listener(asio::io_context& io, Handlers handlers) : io_(io), handlers_(std::move(handlers)) {}

  // A name may also have addresses that this machine lacks, as localhost has without IPv6.
  std::error_code listen(const std::vector<tcp::endpoint>& endpoints) {
    std::error_code error;
    for (const tcp::endpoint& endpoint : endpoints) {
      error = listenAt(endpoint);
      const bool isUnavailable = error.value() == EADDRNOTAVAIL || error.value() == EAFNOSUPPORT;
      if (error && !isUnavailable) return error;
    }
    return ports_.empty() ? error : std::error_code();
  }

  // Meanwhile, new connections wait in the system's queue.
  void suspend() { isSuspended_ = true; }
  void resume() {
    isSuspended_ = false;
    for (Port& port : ports_) {
      if (std::exchange(port.isDue, false)) awaitConnection(port);
    }
  }

  // The system refuses connections, but the ports stay bound. Call resume() only after reopen().
  void refuse() {
    suspend();
    for (Port& port : ports_) ::shutdown(port.acceptor.native_handle(), SHUT_RD);
  }
  std::error_code reopen() {
    std::error_code error;
    for (Port& port : ports_) {
      if (port.acceptor.listen(SOMAXCONN, error)) break;
    }
    if (error) refuse();
    return error;
  }

  // No handler of the io_context may run afterwards.
  void close() { ports_.clear(); }

 private:
  struct Port {
    Port(asio::io_context& io, tcp p) : protocol(p), acceptor(io), pause(io) {}
    tcp protocol;
    asio::basic_socket_acceptor<tcp, asio::io_context::executor_type> acceptor;
    asio::steady_timer pause;
    bool isFailing = false;
    bool isDue = false;  // a connection has arrived while it was suspended
  };

  std::error_code listenAt(const tcp::endpoint& endpoint) {
    Port& port = ports_.emplace_back(io_, endpoint.protocol());
    auto& acceptor = port.acceptor;
    std::error_code error = openSocket(acceptor, endpoint.protocol());
    if (error || acceptor.set_option(Socket::reuse_address(true), error) ||
        acceptor.bind(endpoint, error) || acceptor.listen(SOMAXCONN, error)) {
      ports_.pop_back();
      return error;
    }
    awaitConnection(port);
    return {};
  }

  void awaitConnection(Port& port) {
    port.acceptor.async_wait(Socket::wait_read, [this, &port](std::error_code) { accept(port); });
  }

  void accept(Port& port) {
    port.isDue = isSuspended_;
    if (isSuspended_) return;
    Socket socket(io_);
    const int descriptor = ::accept4(port.acceptor.native_handle(), nullptr, nullptr, SOCK_CLOEXEC);
    const std::error_code error = assignDescriptor(socket, port.protocol, descriptor);
    if (error && error.value() != EAGAIN && error.value() != ECONNABORTED) {
      return pauseAccepting(port, error);
    }
    port.isFailing = false;
    awaitConnection(port);
    if (!error) handlers_.accepted(std::move(socket));
  }

  void pauseAccepting(Port& port, std::error_code error) {
    if (!std::exchange(port.isFailing, true)) handlers_.failing(error);
    port.pause.expires_after(acceptRetryDelay);
    port.pause.async_wait([this, &port](std::error_code) { accept(port); });
  }

  asio::io_context& io_;
  Handlers handlers_;
  std::list<Port> ports_;
  bool isSuspended_ = false;
};

}  // namespace raft::runtime
