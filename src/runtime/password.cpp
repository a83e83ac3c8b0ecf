#include "runtime/password.h"

#include <array>

#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "runtime/system.h"

namespace raft::runtime {

std::string HostWithPassword::sign(std::string_view text) {
  if (password_.empty()) return {};
  std::array<unsigned char, EVP_MAX_MD_SIZE> mac = {};
  unsigned int size = 0;
  const auto* bytes = reinterpret_cast<const unsigned char*>(text.data());
  if (HMAC(EVP_sha256(), password_.data(), static_cast<int>(password_.size()), bytes, text.size(),
           mac.data(), &size) == nullptr) {
    return {};
  }
  return {mac.begin(), mac.begin() + size};
}

std::string HostWithPassword::nonce() {
  return std::to_string(randomSeed()) + "-" + std::to_string(randomSeed());
}

}  // namespace raft::runtime
