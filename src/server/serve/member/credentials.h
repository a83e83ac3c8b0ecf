// The passwords and the files of TLS for the clients' port, at a start and at a reload.
#pragma once
#include <memory>
#include <string>

#include "node/result.h"
#include "node/service_settings.h"
#include "redis/session.h"
#include "runtime/connection.h"
#include "serve/member/settings.h"

namespace raft::serve {

// Null without TLS.
Result<std::unique_ptr<asio::ssl::context>> tlsForClients(const Tls& files);

// What a reload brings for the clients' port.
struct ClientCredentials {
  PasswordFile password = {};
  PasswordFile adminPassword = {};
  std::shared_ptr<asio::ssl::context> tls = {};  // null without TLS
};

// Reads the files again. It fails if one is bad, or the certificate is not valid at present.
Result<ClientCredentials> readCredentials(const ServerSettings& settings);

// Fails if a client's password would make it an admin.
Result<> checkPasswordsDiffer(const PasswordFile& password, const PasswordFile& adminPassword);
// The one that members prove to each other.
std::string passwordOfPeers(const PasswordFile& password, const PasswordFile& adminPassword);
void setPasswords(redis::ServerContext& service, const PasswordFile& password,
                  const PasswordFile& adminPassword);
// Lets the node ask the service for the passwords beside its own. The service must outlive it.
void tellPasswords(const redis::ServerContext& service, node::ServiceSettings& settings);

}  // namespace raft::serve
