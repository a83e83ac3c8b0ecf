// Clients cache counters that only rise. After each reply, a cache must be as new as all that was
// acknowledged before the request. At the end, it must be current without any request.
#include <deque>
#include <format>
#include <map>

#include "redis/protocol/words.h"
#include "simulator/workload.h"

namespace raft::simulator {

namespace {

class Tracking final : public Workload {
 public:
  explicit Tracking(World& world) : world_(world) {}

  void start() override {
    for (const char* mode : {"NOLOOP", "OPTIN", "OPTOUT", "BCAST"}) {
      Cache& cache = caches_.emplace_back(Cache{world_.newClient(), mode});
      cache.client.onPush = [this, &cache](const RespReply& push) { invalidate(cache, push); };
      cache.client.repeat(150ms, [this, &cache] { cache.isOn() ? read(cache) : connect(cache); });
    }
    Client& writer = world_.newClient();
    writer.repeat(100ms, [this, &writer] { write(writer); });
  }

  // A client notices a power cut only when it sends, so one more write follows its PING.
  void finish() override {
    for (Cache& cache : caches_) {
      if (cache.isOn()) ask(cache, {{"PING"}}, {});
      world_.await([&] { return cache.client.whyBusy(); });
    }
    for (const std::string& key : keys_) note(key, world_.insist({{"INCR", key}}));
    for (const Cache& cache : caches_) world_.await([&] { return whyStale(cache, acknowledged_); });
  }

  void judge() override {}

 private:
  using Counters = std::map<std::string, std::int64_t>;
  struct Cache {
    bool isOn() const { return isTracking && client.isConnected(); }

    Client& client;
    std::string mode;
    bool isTracking = false;
    Counters values = {};
  };

  static std::int64_t valueIn(const RespReply& reply) {
    return redis::parseInteger((reply.elements.empty() ? reply : reply.elements.back()).text)
        .value_or(0);
  }

  void note(const std::string& key, const Answer& answer) {
    if (answer.call.isDone())
      acknowledged_[key] = std::max(acknowledged_[key], valueIn(answer.reply));
  }

  void write(Client& writer) {
    const std::string key = world_.timeline.oneOf(keys_);
    writer.call(
        {world_.anyOf({{"INCR", key}, {"EVAL", "return redis.call('INCR', KEYS[1])", "1", key}})},
        [this, key](const Answer& answer) { note(key, answer); });
  }

  static void connect(Cache& cache) {
    cache.isTracking = false;
    cache.values.clear();
    Words tracking = {"CLIENT", "TRACKING", "ON", cache.mode};
    if (cache.mode == "BCAST") tracking.insert(tracking.end(), {"PREFIX", "tracked:"});
    cache.client.call({{"HELLO", "3"}, tracking},
                      [&cache](const Answer& answer) { cache.isTracking = answer.call.isDone(); });
  }

  void read(Cache& cache) {
    if (world_.timeline.oneIn(4)) return ask(cache, {{"PING"}}, {});
    const std::string key = world_.timeline.oneOf(keys_);
    Commands commands = {
        world_.anyOf({{"GET", key},
                      {"MGET", "none", key},
                      {"EVAL_RO", "return redis.call('GET', KEYS[1])", "1", key}})};
    if (world_.timeline.oneIn(4)) commands = {{"MULTI"}, {"PTTL", key}, {"GET", key}, {"EXEC"}};
    if (cache.mode == "OPTIN") commands.insert(commands.begin(), {"CLIENT", "CACHING", "YES"});
    ask(cache, commands, key);
  }

  // The last reply is the value of `key`, unless that is empty.
  void ask(Cache& cache, const Commands& commands, const std::string& key) {
    cache.client.call(commands, [this, &cache, key, before = acknowledged_](const Answer& answer) {
      if (!answer.call.isDone()) return;
      if (!key.empty()) cache.values[key] = valueIn(answer.reply);
      world_.timeline.counters["cached values checked"] += cache.values.size();
      if (const std::string why = whyStale(cache, before); !why.empty()) world_.timeline.fail(why);
    });
  }

  void invalidate(Cache& cache, const RespReply& push) {
    if (!cache.client.expect(push.elements.size() == 2 && push.elements[0].text == "invalidate",
                             push))
      return;
    ++world_.timeline.counters["invalidations"];
    if (push.elements[1].kind == RespReply::Kind::Null) cache.values.clear();
    for (const RespReply& key : push.elements[1].elements) cache.values.erase(key.text);
  }

  static std::string whyStale(const Cache& cache, const Counters& least) {
    for (const auto& [key, value] : least) {
      if (cache.isOn() && cache.values.contains(key) && cache.values.at(key) < value)
        return std::format("{} keeps a stale {} with {}", cache.client.name, key, cache.mode);
    }
    return {};
  }

  World& world_;
  const Words keys_ = {"tracked:1", "tracked:2", "tracked:3"};
  std::deque<Cache> caches_ = {};
  Counters acknowledged_ = {};
};

}  // namespace

std::unique_ptr<Workload> trackingWorkload(World& world) {
  return std::make_unique<Tracking>(world);
}

}  // namespace raft::simulator
