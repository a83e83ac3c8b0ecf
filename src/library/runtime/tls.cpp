#include "runtime/tls.h"

#include <string>
#include <system_error>

#include <openssl/err.h>
#include <openssl/x509v3.h>

#include "runtime/trust_store.h"

namespace raft::runtime {
namespace {

// The first error in OpenSSL's queue is the cause of the others.
std::string takeOpenSslReason() {
  const auto error = ERR_get_error();
  ERR_clear_error();
  if (ERR_GET_LIB(error) == ERR_LIB_SYS) {
    return std::generic_category().message(ERR_GET_REASON(error));
  }
  const char* reason = ERR_reason_error_string(error);
  return reason != nullptr ? reason : "OpenSSL gives no reason";
}

std::unexpected<Error> badTlsFile(const std::string& option, const std::string& path,
                                  const std::string& expected) {
  return notDone(Error::Code::BadTls, "Cannot use '" + path + "' as " + option + ": " +
                                          takeOpenSslReason() + ". Give a PEM file with " +
                                          expected + ".");
}

// Verifies the member's own certificate as another member will. Returns an X509_V_ code.
int verifyOwnCertificate(SSL_CTX* context, const Address& own, int purpose) {
  const std::unique_ptr<X509_STORE_CTX, decltype(&X509_STORE_CTX_free)> check(X509_STORE_CTX_new(),
                                                                              X509_STORE_CTX_free);
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get0_chain_certs(context, static_cast<void*>(&chain));
  const bool isReady = check &&
                       X509_STORE_CTX_init(check.get(), SSL_CTX_get_cert_store(context),
                                           SSL_CTX_get0_certificate(context), chain) == 1 &&
                       X509_STORE_CTX_set_purpose(check.get(), purpose) == 1 &&
                       requireHostName(X509_STORE_CTX_get0_param(check.get()), own);
  if (!isReady) return X509_V_ERR_OUT_OF_MEM;
  return X509_verify_cert(check.get()) == 1 ? X509_V_OK : X509_STORE_CTX_get_error(check.get());
}

Result<> loadTlsFiles(SSL_CTX* context, const Tls& files, const std::string& prefix,
                      bool isClient = false) {
  // Otherwise OpenSSL asks the terminal for the password of an encrypted key.
  SSL_CTX_set_default_passwd_cb(context, [](char*, int, int, void*) { return -1; });
  const bool verifies = SSL_CTX_get_verify_mode(context) != SSL_VERIFY_NONE;
  if (isClient && files.ca.empty()) {
    trustSystemCas(context);
  } else if (verifies && SSL_CTX_load_verify_locations(context, files.ca.c_str(), nullptr) != 1) {
    return badTlsFile(prefix + "ca", files.ca, "the CA's certificate");
  }
  if (isClient && files.certificate.empty()) return {};
  if (SSL_CTX_use_certificate_chain_file(context, files.certificate.c_str()) != 1) {
    return badTlsFile(prefix + "certificate", files.certificate, "this member's certificate");
  }
  if (SSL_CTX_use_PrivateKey_file(context, files.key.c_str(), SSL_FILETYPE_PEM) != 1 ||
      SSL_CTX_check_private_key(context) != 1) {
    return badTlsFile(prefix + "key", files.key,
                      "the key of '" + files.certificate + "', without a password");
  }
  return {};
}

// SNI, by which hosted servers choose a certificate. It is the name that requireHostName() has set,
// so never an IP address.
void sendServerName(const SSL* connection, int event, int /*value*/) {
  if (event != SSL_CB_HANDSHAKE_START) return;
  SSL* const own = const_cast<SSL*>(connection);
  char* const host = X509_VERIFY_PARAM_get0_host(SSL_get0_param(own), 0);
  if (host != nullptr) SSL_ctrl(own, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, host);
}

}  // namespace

Result<TlsContext> loadTls(const Tls& files, const Address& own, const std::string& prefix) {
  ERR_clear_error();
  TlsContext context(SSL_CTX_new(TLS_method()), SSL_CTX_free);
  if (!context || SSL_CTX_set_min_proto_version(context.get(), TLS1_3_VERSION) != 1) {
    return notDone(Error::Code::BadTls,
                   "OpenSSL cannot set up TLS 1.3: " + takeOpenSslReason() + ".");
  }
  SSL_CTX_set_verify(context.get(), SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
  SSL_CTX_set_num_tickets(context.get(), 0);  // no session resumes, so each shows certificates
  if (Result<> loaded = loadTlsFiles(context.get(), files, prefix); !loaded) {
    return std::unexpected(loaded.error());
  }
  for (const int purpose : {X509_PURPOSE_SSL_SERVER, X509_PURPOSE_SSL_CLIENT}) {
    const int verdict = verifyOwnCertificate(context.get(), own, purpose);
    if (verdict == X509_V_OK) continue;
    ERR_clear_error();
    return notDone(Error::Code::BadTls, "Other members would refuse the certificate '" +
                                            files.certificate +
                                            "': " + X509_verify_cert_error_string(verdict) +
                                            ". It must be signed by '" + files.ca + "', name " +
                                            own.host + ", and be valid for servers and clients.");
  }
  return context;
}

Result<TlsContext> loadTlsForClients(const Tls& files, const std::string& prefix) {
  ERR_clear_error();
  TlsContext context(SSL_CTX_new(TLS_server_method()), SSL_CTX_free);
  if (!context || SSL_CTX_set_min_proto_version(context.get(), TLS1_2_VERSION) != 1) {
    return notDone(Error::Code::BadTls, "OpenSSL cannot set up TLS: " + takeOpenSslReason() + ".");
  }
  if (!files.ca.empty()) {
    SSL_CTX_set_verify(context.get(), SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
  }
  SSL_CTX_set_options(context.get(), SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_TICKET);
  SSL_CTX_set_session_cache_mode(context.get(), SSL_SESS_CACHE_OFF);
  SSL_CTX_set_num_tickets(context.get(), 0);
  if (Result<> loaded = loadTlsFiles(context.get(), files, prefix); !loaded) {
    return std::unexpected(loaded.error());
  }
  return context;
}

Result<TlsContext> loadTlsOfClient(const Tls& files, const std::string& prefix) {
  ERR_clear_error();
  TlsContext context(SSL_CTX_new(TLS_client_method()), SSL_CTX_free);
  if (!context)
    return notDone(Error::Code::BadTls, "OpenSSL cannot set up TLS: " + takeOpenSslReason() + ".");
  SSL_CTX_set_verify(context.get(), SSL_VERIFY_PEER, nullptr);
  SSL_CTX_set_info_callback(context.get(), sendServerName);
  if (Result<> loaded = loadTlsFiles(context.get(), files, prefix, true); !loaded) {
    return std::unexpected(loaded.error());
  }
  return context;
}

bool requireHostName(X509_VERIFY_PARAM* parameters, const Address& address) {
  if (address.isNumeric)
    return X509_VERIFY_PARAM_set1_ip_asc(parameters, address.host.c_str()) == 1;
  return X509_VERIFY_PARAM_set1_host(parameters, address.host.data(), address.host.size()) == 1;
}

}  // namespace raft::runtime
