#include "serve/member/endpoints.h"

#include "runtime/address.h"
#include "runtime/system.h"

namespace raft::serve {

Result<Endpoints> endpointsForClients(const ServerSettings& settings, const std::string& flag,
                                      const std::string& listen) {
  if (listen.empty()) return Endpoints();
  const Result<runtime::Address> address = runtime::parseAddress(listen);
  if (!address) return notDone("In " + flag + ", " + address.error().message);
  const auto ips =
      address->isNumeric ? std::vector{address->host} : runtime::resolveHost(address->host);
  if (!ips) {
    return runtime::cannotListen("Cannot listen at " + listen + ": " + ips.error().message +
                                 ". Correct " + flag + ".");
  }
  Endpoints endpoints = runtime::endpointsOf(*ips, address->port);
  if (runtime::areLoopback(endpoints) || !settings.password.lines.empty() || settings.insecure) {
    return endpoints;
  }
  const char* harm = flag == "--listen" ? "read and change the data" : "force a failover";
  return notDone("Other machines can reach " + listen + ", and any of them could " + harm +
                 ". Give --password-file, or --insecure if you trust the network.");
}

std::unexpected<Error> cannotListenForClients(const std::string& flag, const std::string& listen,
                                              std::error_code error) {
  const std::string advice =
      error.value() == EADDRINUSE
          ? "Stop the program that has this port, or give " + flag + " another."
          : "Give " + flag + " another address.";
  return runtime::cannotListen(
      "Cannot listen for clients at " + listen + ": " + error.message() + ". " + advice, error);
}

Error withPeerFlag(Error error, const Options& member) {
  if (error.code == Error::Code::CannotListen) {
    error.message.insert(0, member.listen.empty() ? "--peer: " : "--peer-listen: ");
  }
  return error;
}

}  // namespace raft::serve
