// Makes an accepted socket into what a ClientConnection needs.
#pragma once
#include <limits>
#include <memory>
#include <string>

#include "runtime/connection.h"
#include "serve/limits.h"
#include "serve/member/client.h"

namespace raft::serve {

inline std::string endpointText(const asio::ip::tcp::endpoint& endpoint) {
  const std::string host = endpoint.address().to_string();
  return (endpoint.address().is_v6() ? "[" + host + "]" : host) + ":" +
         std::to_string(endpoint.port());
}

// Transport::open takes the socket. `tls` is null for plain TCP.
inline ClientConnection::Transport transportOf(runtime::Socket& socket, asio::ssl::context* tls) {
  // Without keepalive, a client whose machine has vanished would hold its connection for ever.
  runtime::enableKeepalive(socket.native_handle(), keepaliveSeconds);
  const auto open = [&socket, tls](runtime::Stream::Handlers handlers) {
    return std::make_shared<runtime::Connection>(
        std::move(socket), tls, std::move(handlers),
        runtime::Connection::Sizes{clientReadBytes, std::numeric_limits<std::uint64_t>::max(),
                                   idleClientReadBytes});
  };
  const auto refuse = [&socket, tls](std::string_view error) {
    std::error_code ignored;
    if (tls == nullptr) socket.write_some(asio::buffer(error), ignored);
  };
  std::error_code ignored;
  return {endpointText(socket.remote_endpoint(ignored)),
          {endpointText(socket.local_endpoint(ignored)), socket.native_handle()},
          open,
          refuse};
}

}  // namespace raft::serve
