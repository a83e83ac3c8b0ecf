#include "runtime/trust_store.h"

#include <array>

#include <openssl/err.h>

namespace raft::runtime {

void trustSystemCas(SSL_CTX* context, const std::string& root) {
  SSL_CTX_set_default_verify_paths(context);  // it reads the two variables
  // The release archive has Debian's OpenSSL, whose default paths other systems lack.
  const std::array bundles = {
      X509_get_default_cert_file(),
      "/etc/ssl/certs/ca-certificates.crt",                 // Debian, Ubuntu, Arch
      "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",  // Fedora, RHEL, Amazon Linux
      "/etc/ssl/ca-bundle.pem",                             // SUSE
      "/etc/ssl/cert.pem",                                  // Alpine
  };
  for (const char* bundle : bundles) {
    if (SSL_CTX_load_verify_locations(context, (root + bundle).c_str(), nullptr) == 1) break;
  }
  ERR_clear_error();
}

}  // namespace raft::runtime
