// The part of a node's host with which members prove their password.
#pragma once
#include <string>
#include <string_view>

#include "node/host.h"
#include "runtime/options.h"

namespace raft::runtime {

class HostWithPassword : public node::Host {
 public:
  explicit HostWithPassword(const Options& options)
      : hasTls_(options.tls.has_value()), password_(options.password) {}

  void replacePassword(const std::string& password) { password_ = password; }

  // A certificate is the better proof, so it replaces the password.
  bool hasPassword() const override { return !hasTls_ && !password_.empty(); }
  // HMAC-SHA-256. Empty if OpenSSL fails: that proves nothing.
  std::string sign(std::string_view text) override;
  std::string nonce() override;

 private:
  bool hasTls_;
  std::string password_;
};

}  // namespace raft::runtime
