// Each field of two hashes is written once, most with a short TTL. Once a read has missed a written
// field, no later read at any member may have it. A field without a TTL is never missed.
#include <algorithm>
#include <set>

#include "simulator/workload.h"

namespace raft::simulator {

namespace {

class ExpiringFields final : public Workload {
 public:
  explicit ExpiringFields(World& world) : world_(world) {}

  void start() override {
    for (int i = 0; i < 3; ++i) {
      Client& client = world_.newClient();
      client.repeat(120ms, [this, &client] {
        Hash& hash = world_.timeline.oneIn(2) ? mixed_ : expiring_;
        world_.timeline.oneIn(3) ? write(client, hash) : read(client, hash);
      });
    }
  }

  // The leader must free expired fields although nobody writes.
  void judge() override {
    world_.await([this] {
      const redis::Store* store = world_.firstStore();
      const auto isFreed = [&](const Hash& hash) {
        const redis::Item* item = store->data().database(0).find(hash.key);
        return item == nullptr || !item->hasFieldDeadlines();
      };
      const bool areFreed = store != nullptr && isFreed(mixed_) && isFreed(expiring_) &&
                            store->data().nextDeadline() >= store->data().now();
      return areFreed ? "" : "an expired field stays";
    });
    check(mixed_, Hash(mixed_), world_.insist({{"HKEYS", mixed_.key}}).reply);
  }

 private:
  struct Hash {
    std::string key;
    std::set<std::string> written = {};
    std::set<std::string> gone = {};
  };

  void write(Client& client, Hash& hash) {
    const bool stays = &hash == &mixed_ && world_.timeline.oneIn(10);
    const std::string field = (stays ? "lasting-" : "") + world_.newValue();
    const std::string ttl = std::to_string(1 + world_.timeline.random.below(900));
    const char* script =
        "redis.call('HSET', KEYS[1], ARGV[1], 1) return redis.call('HPEXPIRE', KEYS[1], ARGV[2], "
        "'FIELDS', 1, ARGV[1])";
    const Words expiring = world_.anyOf({{"HSETEX", hash.key, "PX", ttl, "FIELDS", "1", field, "1"},
                                         {"EVAL", script, "1", hash.key, field, ttl}});
    client.call({stays ? Words{"HSET", hash.key, field, "1"} : expiring},
                [&hash, field](const Answer& answer) {
                  if (answer.call.isDone()) hash.written.insert(field);
                });
  }

  void read(Client& client, Hash& hash) {
    client.call({world_.anyOf({{"HKEYS", hash.key}, {"HRANDFIELD", hash.key, "1000"}})},
                [this, &hash, before = hash](const Answer& answer) {
                  if (answer.call.isDone()) check(hash, before, answer.reply);
                });
  }

  void check(Hash& hash, const Hash& before, const RespReply& names) {
    for (const std::string& field : before.written) {
      const bool isThere = std::ranges::count(names.elements, field, &RespReply::text) != 0;
      if (isThere && before.gone.contains(field))
        world_.timeline.fail("the expired field " + field + " returns");
      if (!isThere && field.starts_with("lasting"))
        world_.timeline.fail("the field " + field + " is lost");
      if (!isThere && hash.gone.insert(field).second) ++world_.timeline.counters["fields expired"];
    }
  }

  World& world_;
  Hash mixed_ = {"fields:mixed"};
  Hash expiring_ = {"fields:expiring"};
};

}  // namespace

std::unique_ptr<Workload> fieldWorkload(World& world) {
  return std::make_unique<ExpiringFields>(world);
}

}  // namespace raft::simulator
