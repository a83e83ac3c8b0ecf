// Sets up OpenSSL's contexts for members, for the server's clients, and for a client.
#pragma once
#include <memory>

#include <openssl/ssl.h>

#include "node/result.h"
#include "runtime/address.h"
#include "runtime/options.h"

namespace raft::runtime {

using TlsContext = std::unique_ptr<SSL_CTX, decltype(&SSL_CTX_free)>;

// Errors name a file as the `prefix` followed by "ca", "certificate" or "key".

// For TLS 1.3 in which both sides show a certificate of the authority. Refuses files with which
// other members would refuse the member at `own`.
Result<TlsContext> loadTls(const Tls& files, const Address& own, const std::string& prefix);

// For TLS 1.2 or 1.3 with clients. Only with `ca` must they show a certificate.
Result<TlsContext> loadTlsForClients(const Tls& files, const std::string& prefix = "tls.");

// For a client of such a server. It shows a certificate only if `files` has one. Without `ca`, it
// trusts the system's CAs.
Result<TlsContext> loadTlsOfClient(const Tls& files, const std::string& prefix = "tls.");

// Requires the peer's certificate to name this host. Returns false if memory runs out.
bool requireHostName(X509_VERIFY_PARAM* parameters, const Address& address);

}  // namespace raft::runtime
