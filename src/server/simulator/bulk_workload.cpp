// Under backpressure, each reply is whole and in its place.
#include "simulator/workload.h"

namespace raft::simulator {
namespace {

class Bulk final : public Workload {
 public:
  explicit Bulk(World& world) : world_(world) {}

  // All go to one server, whose budgets they share.
  void start() override {
    const std::vector<Departure> departures = drawDepartures(world_);
    const std::size_t server = world_.timeline.random.below(world_.servers.size());
    for (int i = 0; i < 6; ++i) {
      Client& client = world_.newClient();
      client.departures = departures;
      client.onlyServer = server;
      client.repeat(1s, [this, &client] { write(client); });
    }
  }

  // The leader must free expired keys although nobody writes.
  void judge() override {
    world_.insist({{"SET", "bulk:last", "", "PX", "50"}});
    world_.await([this] {
      const redis::Store* store = world_.firstStore();
      const bool isFreed = store != nullptr && store->data().nextDeadline() > store->data().now() &&
                           store->data().database(0).find("bulk:last") == nullptr;
      return isFreed ? "" : "an expired key stays";
    });
  }

 private:
  // Each value has its own key, since a write of unknown outcome may take effect late.
  void write(Client& client) {
    const std::string key = "bulk:" + world_.newValue();
    const std::string value = key + std::string(world_.timeline.random.below(3000), '.');
    client.call({{"SET", key, value}}, [=, this, &client](const Answer& answer) {
      if (answer.call.isDone()) read(client, key, value);
    });
  }

  // A GET fills the buffer for replies, and an ECHO also that for input.
  void read(Client& client, const std::string& key, const std::string& value) {
    Timeline& timeline = world_.timeline;
    Commands commands;
    Words expected;
    for (std::uint64_t left = 1 + timeline.random.below(12); left > 0; --left) {
      const bool echoes = timeline.oneIn(2);
      expected.push_back(echoes ? world_.newValue() + value : value);
      commands.push_back(echoes ? Words{"ECHO", expected.back()} : Words{"GET", key});
    }
    client.call(commands, [=, this, &client](const Answer& answer) {
      for (std::size_t i = 0; i < answer.replies.size(); ++i) {
        const RespReply& reply = answer.replies[i];
        client.expect(reply.isError() || reply.text == expected[i], reply);
      }
      world_.timeline.counters["replies in pipelines"] += answer.replies.size();
      client.call({{"PEXPIRE", key, "20"}}, [](const Answer&) {});
    });
    if (timeline.oneIn(3)) client.stopReadingFor(timeline.upTo(3s));
  }

  World& world_;
};

}  // namespace

std::unique_ptr<Workload> bulkWorkload(World& world) { return std::make_unique<Bulk>(world); }

}  // namespace raft::simulator
