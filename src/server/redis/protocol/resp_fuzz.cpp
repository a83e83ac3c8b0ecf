// Any bytes from a client. However they are split, the replies and the data must be the same.
#include <cstdint>

#include "raft/assert.h"
#include "redis/session_test_support.h"

namespace {

struct Outcome {
  std::string replies;
  std::uint64_t keys;
  bool operator==(const Outcome&) const = default;
};

Outcome play(std::string_view bytes, std::size_t piece, bool hasPassword) {
  raft::redis::InProcessServer member;
  member.service.limits = {.requestBytes = 2048, .scriptInstructions = 20'000};
  if (hasPassword) member.service.password = "p";
  raft::redis::RespSession session(member.service, 1, "127.0.0.1:1");
  std::string replies;
  for (std::size_t at = 0; at < bytes.size(); at += piece) {
    replies += member.talk(session, bytes.substr(at, piece));
  }
  return {replies, member.store.data().keyCount()};
}

// Their replies depend on an entry's seed, or on how much input waits.
bool dependsOnSplit(std::string_view bytes) {
  const std::string lower = raft::redis::lowerCase(bytes);
  return lower.contains("random") || lower.contains("client") || lower.contains("eval");
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const std::string_view bytes(reinterpret_cast<const char*>(data) + 1, size - 1);
  const bool hasPassword = data[0] >= 240;
  const Outcome whole = play(bytes, size, hasPassword);
  const Outcome split = play(bytes, 1 + (data[0] % 16), hasPassword);
  RAFT_ASSERT(whole == split || dependsOnSplit(bytes), "The replies depend on the split.");
  return 0;
}
