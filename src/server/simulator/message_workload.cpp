// All subscribers see one order of the messages, without a gap.
#include <algorithm>
#include <map>

#include "simulator/workload.h"
#include "torment/messaging/message_judge.h"

namespace raft::simulator {
namespace {

using torment::Message;
using torment::MessageHistory;
using torment::Receipt;
using torment::Subscription;

constexpr const char* publishScript =
    "redis.call(ARGV[5], ARGV[1], ARGV[2]) return redis.call(ARGV[5], ARGV[3], ARGV[4])";

class Messages final : public Workload {
 public:
  explicit Messages(World& world)
      : world_(world), paddingBytes_(world.timeline.oneIn(4) ? 400 : 0) {}

  void start() override {
    const std::vector<Departure> departures = drawDepartures(world_);
    for (int i = 0; i < 2; ++i) {
      Client& client = world_.newClient();
      client.departures = departures;
      client.repeat(200ms, [this, &client] { publish(client); });
    }
    for (int i = 0; i < 4; ++i) {
      Client& client = world_.newClient();
      if (i % 2 == 0) client.departures = departures;
      client.repeat(300ms,
                    [this, &client] { client.isConnected() ? dawdle(client) : subscribe(client); });
    }
  }

  // Only a later message shows a gap, so each open subscription must get a last one.
  void finish() override {
    Client& client = world_.newClient();
    client.onlyServer = world_.staying().front()->index();
    const std::size_t before = history_.publications.size();
    world_.await([&]() -> std::string {
      if (client.isCalling()) return client.whyBusy();
      client.leave(Departure::Close);
      if (history_.publications.size() > before && history_.publications.back().call.isDone())
        return {};
      const Message last = {channels_.front(), world_.newValue()};
      publish(client, {last}, {commandOf(last)});
      return "PUBLISH fails";
    });
    world_.await([this] { return whoLacks(history_.publications.back().messages.front()); });
  }

  void judge() override {
    const std::optional<std::string> mistake = judgeMessages(history_);
    if (!mistake) return;
    world_.timeline.note("the calls:\n" + linesOf(history_));
    world_.timeline.fail(*mistake);
  }

 private:
  struct Listener {
    const Client* client;
    std::size_t subscription;
  };

  Words commandOf(const Message& message) const {
    return {verbs_[0], message.channel, message.text};
  }
  Message newMessage() {
    return {world_.timeline.oneOf(channels_), world_.newValue() + std::string(paddingBytes_, '.')};
  }

  void publish(Client& client) {
    const Message a = newMessage();
    if (world_.timeline.oneIn(2)) return publish(client, {a}, {commandOf(a)});
    const Message b = newMessage();
    if (world_.timeline.oneIn(4)) {
      return publish(
          client, {a, b},
          {{"EVAL", publishScript, "0", a.channel, a.text, b.channel, b.text, verbs_[0]}});
    }
    publish(client, {a, b}, {{"MULTI"}, commandOf(a), commandOf(b), {"EXEC"}});
  }

  void publish(Client& client, const std::vector<Message>& messages, const Commands& commands) {
    client.call(commands, [this, messages](const Answer& answer) {
      history_.publications.push_back({answer.call, messages});
    });
  }

  void subscribe(Client& client) {
    const bool isPattern = verbs_[0] == "PUBLISH" && world_.timeline.oneIn(2);
    const Words channels = isPattern ? channels_ : Words{channels_.front()};
    const Words command = isPattern ? Words{"PSUBSCRIBE", "news:*"} : Words{verbs_[1], channels[0]};
    client.call({command}, [this, &client, channels](const Answer& answer) {
      if (!answer.call.isDone()) return client.leave(Departure::Close);
      const std::vector<RespReply>& words = answer.reply.elements;
      client.expect(words.size() == 3 && words[0].text.ends_with("subscribe"), answer.reply);
      const Listener listener = listeners_[client.name] = {&client, history_.subscriptions.size()};
      history_.subscriptions.push_back({answer.call, channels});
      client.onPush = [this, listener](const RespReply& reply) { receive(listener, reply); };
    });
  }

  void dawdle(Client& client) {
    Timeline& timeline = world_.timeline;
    if (client.departures.empty() || !timeline.oneIn(8)) return;
    timeline.oneIn(2) ? client.leave(timeline.oneOf(client.departures))
                      : client.stopReadingFor(timeline.upTo(2s));
  }

  void receive(const Listener& listener, const RespReply& reply) {
    const std::vector<RespReply>& words = reply.elements;
    if (!listener.client->expect(words.size() >= 3 && words[0].text.ends_with("message"), reply))
      return;
    ++world_.timeline.counters["messages received"];
    history_.subscriptions[listener.subscription].receipts.push_back(
        {{words[words.size() - 2].text, words.back().text}, world_.now()});
  }

  std::string whoLacks(const Message& message) const {
    for (const auto& [name, listener] : listeners_) {
      const Subscription& subscription = history_.subscriptions[listener.subscription];
      if (listener.client->isConnected() &&
          std::ranges::count(subscription.receipts, message, &Receipt::message) == 0) {
        return "the subscription " + whereAndWhen(subscription.call) + " lacks the last message";
      }
    }
    return {};
  }

  World& world_;
  const std::size_t paddingBytes_;
  const Words verbs_ = world_.anyOf({{"PUBLISH", "SUBSCRIBE"}, {"SPUBLISH", "SSUBSCRIBE"}});
  const Words channels_ = {"news:x", "news:y"};
  MessageHistory history_ = {};
  std::map<std::string, Listener> listeners_ = {};  // by the client's name
};

}  // namespace

std::unique_ptr<Workload> messageWorkload(World& world) {
  return std::make_unique<Messages>(world);
}

}  // namespace raft::simulator
