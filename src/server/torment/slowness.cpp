#include "torment/slowness.h"

#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <cstring>

#include "runtime/posix_folder.h"

namespace raft::torment {
namespace {

constexpr const char* syncVariable = "TORMENT_SYNC_MICROSECONDS";
constexpr Duration maxExtraSyncTime = std::chrono::seconds(2);

}  // namespace

std::string Slowness::variable() const {
  return std::string(syncVariable) + "=" + std::to_string(syncTime.count());
}

void Slowness::obeyVariable() {
  const char* text = ::secure_getenv(syncVariable);
  if (text == nullptr) return;
  Duration::rep microseconds = 0;
  std::from_chars(text, text + std::strlen(text), microseconds);
  runtime::extraSyncTime = std::clamp(Duration(microseconds), Duration(), maxExtraSyncTime);
}

}  // namespace raft::torment
