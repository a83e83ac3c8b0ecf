#include "torment/tracking_client.h"

#include <format>

#include "raft/random.h"
#include "torment/history.h"
#include "torment/object_pool.h"

namespace raft::torment {
namespace tracking {
namespace {

using namespace std::chrono_literals;
using serve::RespClient;

constexpr Duration patience = 1s;

// Nothing after any error.
std::optional<std::string> ask(RespClient& client, const RespClient::Words& command) {
  const Result<serve::RespReply> reply = client.call(command, patience);
  return reply && !reply->isError() ? std::optional(reply->text) : std::nullopt;
}

bool track(RespClient& reader, RespClient& listener) {
  const std::optional<std::string> id = ask(listener, {"CLIENT", "ID"});
  return id && ask(listener, {"SUBSCRIBE", "__redis__:invalidate"}) &&
         ask(reader, {"CLIENT", "TRACKING", "ON", "REDIRECT", *id});
}

// Whether an invalidation precedes the answer to a PING. Nothing if the connection has ended.
std::optional<bool> isInvalidated(RespClient& listener) {
  const Result<serve::RespReply> first = listener.call({"PING"}, patience);
  if (!first || first->elements.empty()) return std::nullopt;
  return first->elements[0].text == "message";
}

// Nothing if a fault has kept it from finding out.
std::optional<bool> invalidates(const Testbed& testbed, std::size_t cacheAt, std::size_t writeAt,
                                const std::string& key) {
  const auto reader = RespClient::open({testbed.clientAddress(cacheAt)}, patience);
  const auto listener = RespClient::open({testbed.clientAddress(cacheAt)}, patience);
  if (!reader || !listener || !track(**reader, **listener) || !ask(**reader, {"GET", key}))
    return std::nullopt;
  if (!callServer(testbed, writeAt, {"SET", key, "new", "EX", "5"}) ||
      ask(**reader, {"GET", key}) != "new")
    return std::nullopt;
  return isInvalidated(**listener);
}

}  // namespace
}  // namespace tracking

std::uint64_t runTrackingClient(std::uint64_t seed, const Testbed& testbed, RunState& run) {
  Random random = Random::stream(seed, hashOf("tracking"), 0);
  std::uint64_t invalidations = 0;
  for (std::uint64_t number = 1; run.sleep(std::chrono::milliseconds(200)); ++number) {
    const Servers members = testbed.members();
    const std::size_t cacheAt = members[random.below(members.size())];
    const std::size_t writeAt = members[random.below(members.size())];
    if (!testbed.isListening(cacheAt)) continue;
    const std::string key = std::format("{}tracked:{}", expiringPrefix, number);
    const std::optional<bool> isTold = tracking::invalidates(testbed, cacheAt, writeAt, key);
    invalidations += isTold == true ? 1 : 0;
    if (isTold != false) continue;
    run.fail(std::format("At {}, {} shows a new value of {}, and has not invalidated the old one.",
                         secondsOf(run.now()), letterOf(cacheAt), key));
  }
  return invalidations;
}

}  // namespace raft::torment
