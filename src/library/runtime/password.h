// The part of a node's host with which members prove their password.
#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "node/host.h"
#include "runtime/options.h"

namespace raft::runtime {

class HostWithPassword : public node::Host {
 public:
  explicit HostWithPassword(const Options& options)
      : hasTls_(options.tls.has_value()), password_(options.password) {}

  void replacePassword(const std::string& password) { password_ = password; }

  // Also under TLS, since one CA may sign the certificates of several clusters.
  bool hasPassword() const override { return !password_.empty(); }
  bool checksCertificates() const override { return hasTls_; }
  // HMAC-SHA-256. Empty if OpenSSL fails: that proves nothing.
  std::string sign(std::string_view text) override;
  std::vector<std::string> signWithEach(std::string_view text) override;
  std::vector<std::string> signAsClient(std::string_view text) override;
  std::string nonce() override;

 private:
  bool hasTls_;
  std::string password_;
};

}  // namespace raft::runtime
