#include "runtime/trust_store.h"

#include <cstdlib>
#include <filesystem>
#include <iomanip>
#include <optional>
#include <sstream>

#include "runtime/certificates_test_support.h"
#include "runtime/loopback_test_support.h"
#include "runtime/tls.h"

namespace raft::runtime::trust_store_test {
namespace {

// Sets a variable of the environment while it lives.
// NOLINTBEGIN(concurrency-mt-unsafe): these tests start no thread
class Variable {
 public:
  Variable(const char* name, const std::string& value) : name_(name) {
    if (const char* old = std::getenv(name)) old_ = old;
    ::setenv(name, value.c_str(), 1);
  }
  Variable(const Variable&) = delete;
  ~Variable() { old_ ? ::setenv(name_, old_->c_str(), 1) : ::unsetenv(name_); }

 private:
  const char* name_;
  std::optional<std::string> old_;
};
// NOLINTEND(concurrency-mt-unsafe)

class TrustStore : public testing::Test {
 protected:
  std::shared_ptr<X509> certificate() const {
    const std::shared_ptr<BIO> file(BIO_new_file(server.certificate.c_str(), "r"), BIO_free);
    return {PEM_read_bio_X509(file.get(), nullptr, nullptr, nullptr), X509_free};
  }
  bool trusts(const TlsContext& context) const {
    const std::shared_ptr<X509> shown = certificate();
    const std::shared_ptr<X509_STORE_CTX> check(X509_STORE_CTX_new(), X509_STORE_CTX_free);
    X509_STORE_CTX_init(check.get(), SSL_CTX_get_cert_store(context.get()), shown.get(), nullptr);
    return X509_verify_cert(check.get()) == 1;
  }
  void installAt(const std::filesystem::path& path) const {
    std::filesystem::create_directories(path.parent_path());
    std::filesystem::copy_file(server.ca, path);
  }

  Scratch scratch;
  Tls server = Authority(scratch / "ca").issue("IP:127.0.0.1");
};

TEST_F(TrustStore, HasSslCertFileUnlessACaIsGiven) {
  EXPECT_FALSE(trusts(loadTlsOfClient({}).value()));
  const Variable file("SSL_CERT_FILE", server.ca);
  EXPECT_TRUE(trusts(loadTlsOfClient({}).value()));
  const Tls other = Authority(scratch / "other").issue("IP:127.0.0.1");
  EXPECT_FALSE(trusts(loadTlsOfClient(other).value()));
}

TEST_F(TrustStore, HasSslCertDir) {
  std::ostringstream hash;
  hash << std::hex << std::setfill('0') << std::setw(8)
       << X509_issuer_name_hash(certificate().get());
  installAt(scratch / ("trusted/" + hash.str() + ".0"));
  const Variable directory("SSL_CERT_DIR", scratch / "trusted");
  EXPECT_TRUE(trusts(loadTlsOfClient({}).value()));
}

TEST_F(TrustStore, HasTheBundlesOfOtherDistributions) {
  for (const char* bundle : {"/etc/ssl/certs/ca-certificates.crt",
                             "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem"}) {
    const Scratch system;
    installAt((system / "root") + bundle);
    const TlsContext context(SSL_CTX_new(TLS_client_method()), SSL_CTX_free);
    trustSystemCas(context.get(), system / "root");
    EXPECT_TRUE(trusts(context)) << bundle;
  }
}

TEST_F(TrustStore, IsNotForMembers) {
  const Variable file("SSL_CERT_FILE", server.ca);
  const Address own = parseAddress("127.0.0.1:1").value_or(Address());
  EXPECT_TRUE(loadTls(server, own, "tls."));
  EXPECT_FALSE(loadTls({.certificate = server.certificate, .key = server.key}, own, "tls."));
}

}  // namespace
}  // namespace raft::runtime::trust_store_test
