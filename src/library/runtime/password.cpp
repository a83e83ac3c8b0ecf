#include "runtime/password.h"

#include <array>

#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "runtime/system.h"

namespace raft::runtime {

namespace {

std::string hmacOf(std::string_view text, const std::string& password) {
  if (password.empty()) return {};
  std::array<unsigned char, EVP_MAX_MD_SIZE> mac = {};
  unsigned int size = 0;
  const auto* bytes = reinterpret_cast<const unsigned char*>(text.data());
  if (HMAC(EVP_sha256(), password.data(), static_cast<int>(password.size()), bytes, text.size(),
           mac.data(), &size) == nullptr) {
    return {};
  }
  return {mac.begin(), mac.begin() + size};
}

}  // namespace

std::string HostWithPassword::sign(std::string_view text) { return hmacOf(text, password_); }

std::vector<std::string> HostWithPassword::signWithEach(std::string_view text) {
  const std::string second = hmacOf(text, serviceSettings.secondPassword());
  if (second.empty()) return {sign(text)};
  return {sign(text), second};
}

std::vector<std::string> HostWithPassword::signAsClient(std::string_view text) {
  if (!hasAdminPassword()) return {};
  std::vector<std::string> proofs = serviceSettings.clientPasswords();
  for (std::string& each : proofs) each = hmacOf(text, each);
  return proofs;
}

std::string HostWithPassword::nonce() {
  return std::to_string(randomSeed()) + "-" + std::to_string(randomSeed());
}

}  // namespace raft::runtime
