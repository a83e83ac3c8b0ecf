// Readers that follow a stream with XREAD BLOCK see each entry once, and in order.
#include <algorithm>
#include <array>
#include <format>

#include "simulator/workload.h"

namespace raft::simulator {
namespace {

class FollowedStream final : public Workload {
 public:
  explicit FollowedStream(World& world) : world_(world) {}

  void start() override {
    Client& writer = world_.newClient();
    writer.repeat(400ms, [this, &writer] { append(writer); });
    for (Words& seen : seen_) {
      Client& reader = world_.newClient();
      reader.departures = drawDepartures(world_);
      reader.repeat(100ms, [this, &reader, &seen] { follow(reader, seen); });
    }
  }

  void judge() override {
    const Answer answer = world_.insist({{"XRANGE", "feed", "-", "+"}});
    if (world_.hasFailed()) return;
    Words all;
    for (const RespReply& entry : answer.reply.elements) all.push_back(entry.elements.at(0).text);
    for (const std::string& id : acknowledged_) {
      if (std::ranges::count(all, id) != 1) world_.timeline.fail("the stream lacks " + id);
    }
    for (const Words& seen : seen_) {
      const auto wrong = std::ranges::mismatch(seen, all).in1;
      if (wrong != seen.end()) world_.timeline.fail("XREAD gives " + *wrong + " out of turn");
    }
  }

 private:
  void append(Client& client) {
    client.call({{"XADD", "feed", "*", "value", world_.newValue()}}, [this](const Answer& answer) {
      if (answer.call.isDone()) acknowledged_.push_back(answer.reply.text);
    });
  }

  void follow(Client& client, Words& seen) {
    const auto millis = static_cast<int>(100 + world_.timeline.random.below(400));
    const Words command = {"XREAD",   "BLOCK", std::format("{}", millis),
                           "STREAMS", "feed",  seen.empty() ? "0" : seen.back()};
    const bool isBehind = seen.size() < acknowledged_.size();
    client.call({command}, [this, &client, &seen, millis, isBehind](const Answer& answer) {
      if (!answer.call.isDone()) return;
      if (answer.reply.kind == RespReply::Kind::Null) {
        const bool hasWaited = answer.call.end - answer.call.begin >= millis * 1ms;
        return void(client.expect(hasWaited && !isBehind, answer.reply));
      }
      ++world_.timeline.counters["streams followed"];
      for (const RespReply& entry : answer.reply.elements.at(0).elements.at(1).elements)
        seen.push_back(entry.elements.at(0).text);
    });
  }

  World& world_;
  Words acknowledged_ = {};         // the ids of entries
  std::array<Words, 2> seen_ = {};  // by each reader
};

}  // namespace

std::unique_ptr<Workload> streamWorkload(World& world) {
  return std::make_unique<FollowedStream>(world);
}

}  // namespace raft::simulator
