// Resolves the addresses at which a member listens, and names the flag in each error.
#pragma once
#include <string>
#include <system_error>
#include <vector>

#include "runtime/listener.h"
#include "serve/member/settings.h"

namespace raft::serve {

using Endpoints = std::vector<asio::ip::tcp::endpoint>;

// Refuses an address beyond loopback without a password. An empty `listen` has no endpoints.
Result<Endpoints> endpointsForClients(const ServerSettings& settings, const std::string& flag,
                                      const std::string& listen);

std::unexpected<Error> cannotListenForClients(const std::string& flag, const std::string& listen,
                                              std::error_code error);
// Adds the flag to an error about the port for members.
Error withPeerFlag(Error error, const Options& member);

}  // namespace raft::serve
