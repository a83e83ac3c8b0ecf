// Clients send what the generator of the store's laws draws, on keys of their own. So each command
// with keys meets each fault, and the run's own judges apply: each call ends, the members' stores
// are equal, and no member holds anything for a client that has left.
#include <algorithm>

#include "redis/laws/generator_test_support.h"
#include "simulator/workload.h"

namespace raft::simulator {
namespace {

using redis::CommandSpec;
using redis::laws::Drawn;

// The smallest limit of a request in a run is 4000 bytes.
constexpr std::size_t maxCommandBytes = 1000;

bool namesKeys(const CommandSpec& row) {
  return redis::laws::runsInStore(row) &&
         (row.keys.first != 0 || row.has(CommandSpec::MovableKeys));
}

// A garbled command may name the key of another workload, or wait for ever.
bool isGarbled(const Drawn& command) {
  return command.isGarbled || std::ranges::any_of(command.calls, isGarbled);
}

bool isResult(const RespReply& reply) {
  return reply.errorCode() != "CLUSTERDOWN" && reply.errorCode() != "UNKNOWN" &&
         !reply.text.contains("clients");
}

class WholeTable final : public Workload {
 public:
  explicit WholeTable(World& world)
      : world_(world), generator_(world.timeline.random.next(), clock_, {namesKeys, {"table:"}}) {}

  void start() override {
    for (int i = 0; i < 3; ++i) {
      Client& client = world_.newClient();
      client.isResult = isResult;
      client.departures = drawDepartures(world_);
      client.repeat(60ms, [this, &client] { call(client); });
    }
  }

  void judge() override {}

 private:
  void call(Client& client) {
    if (const redis::Store* store = world_.firstStore()) clock_ = store->data().now();
    client.call({draw()}, [this](const Answer& answer) {
      if (answer.call.isDone() && !answer.reply.isError())
        ++world_.timeline.counters["commands of the table"];
    });
  }

  Words draw() {
    for (;;) {
      const Drawn command = generator_.draw();
      std::size_t bytes = 0;
      for (const std::string& word : command.words) bytes += word.size() + 8;
      if (bytes <= maxCommandBytes && !isGarbled(command)) return command.words;
    }
  }

  World& world_;
  redis::Millis clock_ = 0;
  redis::laws::Generator generator_;
};

}  // namespace

std::unique_ptr<Workload> tableWorkload(World& world) {
  return std::make_unique<WholeTable>(world);
}

}  // namespace raft::simulator
