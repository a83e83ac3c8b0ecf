// A cache keeps the rules of docs/server/memory.md. Database 1 has pages, and database 2 sessions.
// Database 0 has little data, so an OOM there fails the run, as any unexpected error does.
#include <array>
#include <format>

#include "simulator/workload.h"

namespace raft::simulator {
namespace {

constexpr std::uint64_t cacheLimit = 48'000;
constexpr std::uint64_t maxVisitBytes = 2000;

struct CacheKind {
  std::string_view policy = {};
  bool pinsPages = false;  // they have no TTL, so the policy cannot evict them
};
constexpr auto cacheKinds = std::to_array<CacheKind>(
    {{"allkeys-lru"}, {"volatile-lru"}, {"volatile-ttl"}, {"volatile-lru", true}});

// The TTLs outlast any jump of the clocks.
// Scripts select their database, since a pipeline would go on after a SELECT that has failed.
constexpr const char* fillScript = R"(
  for i = 1, 50 do redis.call('ZADD', 'scores', i, string.rep('m', 80) .. i) end
  redis.call('SELECT', 1)
  for i = 1, 60 do
    redis.call('SET', i, string.rep('.', 500))
    if ARGV[1] ~= 'pin' then redis.call('EXPIRE', i, 9000000) end
  end
  redis.call('SELECT', 2)
  for i = 1, 8 do redis.call('SETEX', i, 9000000, 'session') end)";

// Caches a page, and then renews all sessions. Returns how many are missing, or the error's code.
constexpr const char* visitScript = R"(
  redis.call('SELECT', 1)
  local failure = redis.pcall('SET', KEYS[1], string.rep('.', 500)).err
  if failure and failure:find('disks') then return {err = failure} end
  if failure then return failure:sub(1, 3) end
  if ARGV[1] ~= 'pin' then redis.call('EXPIRE', KEYS[1], 9000000) end
  redis.call('SELECT', 2)
  local missing = 8
  for i = 1, 8 do missing = missing - redis.call('EXPIRE', i, 9000000) end
  return missing)";

// Caches a page, and counts a try in the key with the nearest deadline.
constexpr const char* tryScript = R"(
  redis.call('SELECT', 1)
  redis.call('SETEX', KEYS[1], 9000000, string.rep('.', 500))
  redis.call('SET', 'tries', 0, 'NX', 'EX', 1000000)
  return redis.call('INCR', 'tries'))";

class Cache final : public Workload {
 public:
  // The held lock is the oldest key, and has the nearest deadline.
  explicit Cache(World& world) : world_(world), kind_(world.timeline.oneOf(cacheKinds)) {
    world.timeline.note(std::format("the cache has {}, and pages {}", kind_.policy, pageMode()));
    world.insist({{"SET", "lock:held", "owner", "EX", "900000"}});
    world.insist({{"EVAL", fillScript, "0", pageMode()}});
    world.insist({{"CONFIG", "SET", "maxmemory", std::to_string(cacheLimit), "maxmemory-databases",
                   "1,2", "maxmemory-policy", std::string(kind_.policy)}});
  }

  void start() override {
    repeat(100ms, &Cache::visit);
    repeat(200ms, &Cache::lock);
    if (world_.timeline.oneIn(2)) repeat(1s, &Cache::unite);
  }

  void judge() override {
    if (kind_.policy == "volatile-ttl") judgeRateLimit();
    demand(world_.insist({{"GET", "lock:held"}}).reply.text == "owner", "a held lock is lost");
    world_.await([this] {
      const redis::Store* store = world_.firstStore();
      return store != nullptr && isBounded(store->data()) ? "" : "the cache exceeds the limit";
    });
  }

 private:
  void repeat(Duration maxPause, void (Cache::*action)(Client&)) {
    Client& client = world_.newClient();
    client.repeat(maxPause, [this, action, &client] { (this->*action)(client); });
  }

  // No session is older than any page, so LRU must not take one, whatever it samples.
  void visit(Client& client) {
    const Words command = {"EVAL", visitScript, "1", world_.newValue(), pageMode()};
    client.call({command}, [this](const Answer& answer) {
      if (!answer.call.isDone()) return;
      const bool isRefused = answer.reply.text == "OOM";
      ++world_.timeline.counters[isRefused ? "pages refused" : "pages cached"];
      if (kind_.pinsPages) return;
      demand(!isRefused, "a page gets OOM beside keys that can be evicted");
      if (kind_.policy.ends_with("lru"))
        demand(answer.reply.text == "0", "a session is evicted before an older page");
    });
  }

  // Each lock has its own key, since a write of unknown outcome may take effect late.
  void lock(Client& client) {
    const std::string key = "lock:" + world_.newValue();
    client.call({{"SET", key, "", "NX", "EX", "900000"}},
                [this, &client, key](const Answer& answer) {
                  if (answer.call.isDone()) release(client, key);
                });
  }

  void release(Client& client, const std::string& key) {
    client.call({{"DEL", key}}, [this](const Answer& answer) {
      if (!answer.call.isDone()) return;
      ++world_.timeline.counters["locks released"];
      demand(answer.reply.text == "1", "a lock is lost before its release");
    });
  }

  // The result is larger than a small --max-request.
  void unite(Client& client) {
    client.call({{"DEL", "union"}, {"ZUNIONSTORE", "union", "1", "scores"}},
                [this, &client](const Answer& answer) {
                  if (!answer.call.isDone()) return;
                  ++world_.timeline.counters["unions stored"];
                  client.expect(answer.reply.text == "50", answer.reply);
                });
  }

  // A sample may have the counter, but not again and again.
  void judgeRateLimit() {
    for (int i = 0; i < 200 && !world_.hasFailed(); ++i) {
      if (world_.insist({{"EVAL", tryScript, "1", world_.newValue()}}).reply.text == "4") return;
    }
    demand(false, "a rate limit's counter is evicted again and again");
  }

  bool isBounded(const redis::Dataset& data) const {
    const std::uint64_t cached = data.database(1).bytes() + data.database(2).bytes();
    return kind_.pinsPages ? cached <= cacheLimit + maxVisitBytes
                           : cached + data.database(0).bytes() <= cacheLimit;
  }
  const char* pageMode() const { return kind_.pinsPages ? "pin" : "expire"; }
  void demand(bool holds, const char* mistake) {
    if (!holds && !world_.hasFailed()) world_.timeline.fail(mistake);
  }

  World& world_;
  const CacheKind kind_;
};

}  // namespace

std::unique_ptr<Workload> cacheWorkload(World& world) { return std::make_unique<Cache>(world); }

}  // namespace raft::simulator
