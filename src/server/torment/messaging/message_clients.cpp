#include "torment/messaging/message_clients.h"

#include <algorithm>
#include <atomic>
#include <format>
#include <mutex>
#include <thread>

#include "raft/random.h"
#include "torment/messaging/message_judge.h"

namespace raft::torment {
namespace message_clients {
namespace {

using namespace std::chrono_literals;
using Kind = serve::RespReply::Kind;
using Words = serve::RespClient::Words;

constexpr Duration roundTime = 10s;           // so that a subscription outlasts several faults
constexpr Duration maxPublisherPause = 40ms;  // for each member
constexpr Duration pollTime = 100ms;
constexpr int maxSilentPolls = 200;
constexpr const char* publishScript =
    "redis.call('PUBLISH', ARGV[1], ARGV[2]) return redis.call('PUBLISH', ARGV[3], ARGV[4])";

// Returns the message, if any, in a reply that a subscriber gets.
std::optional<Message> messageIn(const serve::RespReply& reply) {
  const std::vector<serve::RespReply>& words = reply.elements;
  const bool isMessage = (words.size() == 3 && words[0].text == "message") ||
                         (words.size() == 4 && words[0].text == "pmessage");
  if (!isMessage) return std::nullopt;
  return Message{words[words.size() - 2].text, words.back().text};
}

bool isConfirmation(const serve::RespReply& reply) {
  return reply.elements.size() == 3 && reply.elements[0].text.ends_with("subscribe");
}

// The life of two channels.
class Round {
 public:
  Round(const MessagingEnvironment& environment, std::uint64_t seed, std::uint64_t number)
      : env_(environment),
        seed_(hashWith(seed, number)),
        prefix_(std::format("news:{}:", number)),
        channels_{prefix_ + "x", prefix_ + "y"} {}

  MessageHistory run() {
    std::vector<std::jthread> clients;
    for (std::size_t server = 0; server < env_.testbed.size(); ++server) {
      clients.emplace_back(&Round::publishAgainAndAgain, this, server);
      clients.emplace_back(&Round::subscribeAgainAndAgain, this, server, true);
      clients.emplace_back(&Round::subscribeAgainAndAgain, this, server, false);
    }
    env_.run.sleep(roundTime);
    isOver_ = true;
    clients.clear();
    return std::move(history_);
  }

 private:
  Message newMessage(std::size_t server, const std::string& channel) {
    return {channel, std::format("{}-{}", letterOf(server), ++messages_)};
  }

  void publishAgainAndAgain(std::size_t server) {
    Random random = Random::stream(seed_, hashOf("publishers"), server);
    Caller caller(env_, server);
    const auto members = static_cast<Duration::rep>(env_.testbed.size() - 1);
    const auto draw = [&] { return newMessage(server, channels_[random.below(channels_.size())]); };
    while (!isOver_) {
      std::this_thread::sleep_for(random.between(0ms, maxPublisherPause * members));
      if (!caller.connect()) continue;
      const Message a = draw();
      if (random.below(2) == 0) {
        publish(caller, {a}, {commandOf(a)});
      } else if (const Message b = draw(); random.below(2) == 0) {
        publish(caller, {a, b}, {{"MULTI"}, commandOf(a), commandOf(b), {"EXEC"}});
      } else {
        publish(caller, {a, b},
                {{"EVAL", publishScript, "0", a.channel, a.text, b.channel, b.text}});
      }
    }
  }

  static Words commandOf(const Message& message) {
    return {"PUBLISH", message.channel, message.text};
  }

  Call publish(Caller& caller, std::vector<Message> messages, const Commands& commands) {
    const auto [call, reply] = caller.call(commands);
    const auto isCount = [](const serve::RespReply& each) { return each.kind == Kind::Integer; };
    const bool fits = isCount(reply) || (reply.elements.size() == messages.size() &&
                                         std::ranges::all_of(reply.elements, isCount));
    caller.expect(fits || !call.isDone(), commands.back().front(), reply);
    env_.stats.record("publications", call.outcome, call.begin);
    const std::lock_guard lock(mutex_);
    history_.publications.push_back({call, std::move(messages)});
    return call;
  }

  // One subscriber of a server stays as long as it can. The other comes and goes.
  void subscribeAgainAndAgain(std::size_t server, bool stays) {
    Random random = Random::stream(seed_, hashOf(stays ? "subscribers" : "visitors"), server);
    while (!isOver_) {
      const Duration end = stays ? Duration::max() : env_.run.now() + random.between(100ms, 3s);
      Caller caller(env_, server);
      Subscription subscription = {.channels = channels_};
      Words command = {"PSUBSCRIBE", prefix_ + "*"};
      if (random.below(2) == 0) {
        subscription.channels.resize(1 + random.below(channels_.size()));
        command = {"SUBSCRIBE"};
        command.insert(command.end(), subscription.channels.begin(), subscription.channels.end());
      }
      if (caller.connect() && subscribe(caller, command, subscription)) {
        listen(caller, subscription, end);
        const std::lock_guard lock(mutex_);
        history_.subscriptions.push_back(std::move(subscription));
      }
      std::this_thread::sleep_for(random.between(0ms, pollTime));
    }
  }

  bool subscribe(Caller& caller, const Words& command, Subscription& subscription) const {
    const auto [call, reply] = caller.call({command});
    env_.stats.count("subscriptions", call.outcome);
    subscription.call = call;
    return call.isDone() && caller.expect(isConfirmation(reply), command[0], reply);
  }

  // Returns false if the connection has ended. A member may say why, in an error.
  bool poll(Caller& caller, Subscription& subscription) const {
    if (!caller.awaitInput(pollTime)) return true;
    const std::optional<serve::RespReply> reply = caller.receive();
    if (!reply || reply->isError()) return false;
    std::optional<Message> message = messageIn(*reply);
    if (!message) return caller.expect(isConfirmation(*reply), "SUBSCRIBE", *reply);
    subscription.receipts.push_back({std::move(*message), env_.run.now()});
    return true;
  }

  // Only a later message shows a gap. So before it leaves, a subscriber publishes one at its own
  // member. Once that has acknowledged it, no fault but the member's end can keep it away.
  void listen(Caller& caller, Subscription& subscription, Duration end) {
    while (!isOver_ && env_.run.now() < end) {
      if (!poll(caller, subscription)) return;
    }
    const std::size_t server = subscription.call.server;
    const Message last = newMessage(server, channels_.front());
    Caller publisher(env_, server);
    if (!publisher.connect()) return;
    const Call call = publish(publisher, {last}, {commandOf(last)});
    const std::vector<Receipt>& receipts = subscription.receipts;
    for (int silentPolls = 0; call.isDone() && silentPolls < maxSilentPolls;) {
      const std::size_t before = receipts.size();
      if (!poll(caller, subscription)) return;
      if (receipts.size() == before) {
        ++silentPolls;
      } else if (receipts.back().message == last) {
        return;
      }
    }
    if (!call.isDone()) return;
    env_.run.fail(std::format("The subscription {} is open, but never got {} on {}, published {}.",
                              whereAndWhen(subscription.call), last.text, last.channel,
                              whereAndWhen(call)));
  }

  const MessagingEnvironment& env_;
  const std::uint64_t seed_;
  const std::string prefix_;
  const std::vector<std::string> channels_;
  std::atomic<bool> isOver_ = false;
  std::atomic<std::uint64_t> messages_ = 0;
  std::mutex mutex_ = {};
  MessageHistory history_ = {};
};

}  // namespace
}  // namespace message_clients

std::uint64_t runMessageClients(std::uint64_t seed, const MessagingEnvironment& environment) {
  std::uint64_t received = 0;
  for (std::uint64_t number = 1; !environment.run.isOver(); ++number) {
    const MessageHistory history = message_clients::Round(environment, seed, number).run();
    for (const Subscription& each : history.subscriptions) received += each.receipts.size();
    if (const std::optional<std::string> mistake = judgeMessages(history)) {
      environment.fail(*mistake, "messages.txt", linesOf(history));
    }
  }
  return received;
}

}  // namespace raft::torment
