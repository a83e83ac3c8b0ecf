#include "torment/cache_client.h"

#include <algorithm>
#include <format>

#include "raft/random.h"
#include "text/text.h"

namespace raft::torment {
namespace cache {
namespace {

using namespace std::chrono_literals;
using Words = serve::RespClient::Words;

constexpr const char* database = "1";
// While this key exists, the client sets no limit. It watches the key, since a write may come late.
constexpr const char* fenceDatabase = "2";
constexpr const char* fenceKey = "no-limit";

// A larger cache would make snapshots rare.
constexpr std::uint64_t capacity = 500;
constexpr std::uint64_t keysPerRound = 40;
constexpr std::uint64_t keyOverheadBytes = 96;  // as in redis/limits.h

// All keys have one size, and each value is its key in reverse.
std::string keyAt(std::uint64_t number) { return std::format("c{:09x}", number); }
std::string valueOf(const std::string& key) { return {key.rbegin(), key.rend()}; }

class Client {
 public:
  Client(std::uint64_t seed, const MessagingEnvironment& environment)
      : env_(environment), random_(Random::stream(seed, hashOf("cache"), 0)) {}

  CacheTally run() {
    while (env_.run.sleep(100ms)) {
      const Servers members = env_.testbed.members();
      Caller caller(env_, members[random_.below(members.size())]);
      if (!caller.connect() || !ask(caller, {"SELECT", database}) || !write(caller)) continue;
      read(caller);
      adjustLimit(caller);
    }
    return tally_;
  }

 private:
  static std::optional<std::string> ask(Caller& caller, const Words& command) {
    const Caller::Answer answer = caller.call({command});
    return answer.call.isDone() ? std::optional(answer.reply.text) : std::nullopt;
  }

  bool write(Caller& caller) {
    const std::string script = "for _, k in ipairs(KEYS) do redis.call('SET', k, k:reverse()) end";
    const std::string number = std::to_string(sent_);
    Words command = {"EVAL", script + " return " + number, std::to_string(keysPerRound)};
    for (std::uint64_t i = 0; i < keysPerRound; ++i) command.push_back(keyAt(sent_++));
    const auto [call, reply] = caller.call({command});
    if (!call.isDone()) return false;
    stored_ += keysPerRound;
    return caller.expect(reply.text == number, "the cache's script " + number, reply);
  }

  void read(Caller& caller) {
    Words command = {"MGET"};
    for (std::uint64_t i = 0; i < keysPerRound; ++i)
      command.push_back(keyAt(sent_ - 1 - random_.below(std::min(sent_, 2 * capacity))));
    const auto [call, reply] = caller.call({command});
    if (!call.isDone() || !caller.expect(reply.elements.size() == keysPerRound, "MGET", reply))
      return;
    for (std::uint64_t i = 0; i < keysPerRound; ++i) {
      const std::string& key = command[i + 1];
      const serve::RespReply& value = reply.elements[i];
      if (value.kind == serve::RespReply::Kind::Null) continue;
      caller.expect(value.text == valueOf(key), "a read of the cache's key " + key, value);
      ++tally_.hits;
    }
  }

  // INFO comes before DBSIZE, so an eviction between them only makes the limit higher.
  void adjustLimit(Caller& caller) {
    const std::string info = ask(caller, {"INFO", "memory"}).value_or("");
    const auto used = text::parseCount(fieldsOfInfo(info)["used_memory"]);
    const auto keys = text::parseCount(ask(caller, {"DBSIZE"}).value_or(""));
    if (!used || !keys) return;
    tally_.evicted = stored_ - std::min(stored_, *keys);
    if (!ask(caller, {"SELECT", fenceDatabase}) || !ask(caller, {"WATCH", fenceKey})) return;
    if (ask(caller, {"EXISTS", fenceKey}) != "0") return;
    const std::uint64_t keyBytes = keyOverheadBytes + 2 * keyAt(0).size();
    const std::uint64_t limit = *used + capacity * keyBytes - *keys * keyBytes;
    caller.call({{"MULTI"}, {"CONFIG", "SET", "maxmemory", std::to_string(limit)}, {"EXEC"}});
  }

  const MessagingEnvironment& env_;
  Random random_;
  std::uint64_t sent_ = 0;    // keys
  std::uint64_t stored_ = 0;  // those with a reply
  CacheTally tally_ = {};
};

bool awaitAtAnyMember(const Testbed& testbed, RunState& run, const Words& command) {
  const auto succeedsAt = [&](std::size_t server) {
    const auto reply = askServer(testbed, server, {{"SELECT", fenceDatabase}, command}, 2s);
    return reply && !reply->isError();
  };
  return run.await("a member takes the cache's " + command[0],
                   [&] { return std::ranges::any_of(testbed.members(), succeedsAt); });
}

}  // namespace
}  // namespace cache

bool enableEviction(const Testbed& testbed) {
  const cache::Words command = {
      "CONFIG", "SET", "maxmemory-databases", cache::database, "maxmemory-policy", "allkeys-lru"};
  return callServer(testbed, 0, command).has_value();
}

void withoutCacheLimit(const Testbed& testbed, RunState& run, const std::function<void()>& work) {
  if (!cache::awaitAtAnyMember(testbed, run, {"SET", cache::fenceKey, ""})) return;
  if (!cache::awaitAtAnyMember(testbed, run, {"CONFIG", "SET", "maxmemory", "default"})) return;
  work();
  cache::awaitAtAnyMember(testbed, run, {"DEL", cache::fenceKey});
}

CacheTally runCacheClient(std::uint64_t seed, const MessagingEnvironment& environment) {
  return cache::Client(seed, environment).run();
}

}  // namespace raft::torment
