// Finds the certificate authorities that the operating system trusts.
#pragma once
#include <string>

#include <openssl/ssl.h>

namespace raft::runtime {

// Adds the system's CAs, and those in SSL_CERT_FILE and SSL_CERT_DIR. It skips what it cannot read.
// `root` precedes the paths of the distributions' bundles.
void trustSystemCas(SSL_CTX* context, const std::string& root = "");

}  // namespace raft::runtime
