#include "torment/messaging/queue_clients.h"

#include <algorithm>
#include <atomic>
#include <format>
#include <mutex>
#include <thread>

#include "raft/random.h"
#include "text/text.h"
#include "torment/messaging/queue_judge.h"

namespace raft::torment {
namespace queue_clients {
namespace {

using namespace std::chrono_literals;
using linear::Outcome;
using Kind = serve::RespReply::Kind;
using Words = serve::RespClient::Words;

constexpr Duration roundTime = 3s;
constexpr std::size_t consumersPerServer = 2;
// Between two calls, for each member. Consumers are a little faster, so a queue is often empty.
constexpr Duration maxProducerPause = 20ms;
constexpr Duration maxConsumerPause = 30ms;

// The rounds take turns. A consumer that leaves excuses some disorder, so half of them have none.
struct Style {
  bool isReliable;
  bool hasDepartures;
  bool pushesLeft;
};

Style styleOf(std::uint64_t round) {
  return {.isReliable = round % 2 == 1,
          .hasDepartures = round % 4 == 0 || round % 4 == 3,
          .pushesLeft = round % 8 < 4};
}

std::vector<std::string> textsOf(const serve::RespReply& reply) {
  std::vector<std::string> texts;
  texts.reserve(reply.elements.size());
  for (const serve::RespReply& each : reply.elements) texts.push_back(each.text);
  return texts;
}

// One of the numbers of INFO raft.
std::optional<std::uint64_t> askIndex(Caller& caller, const char* field) {
  const Caller::Answer answer = caller.call({{"INFO", "raft"}});
  if (!answer.call.isDone()) return std::nullopt;
  return text::parseCount(fieldsOfInfo(answer.reply.text)[field]);
}

// The life of one queue.
class Round {
 public:
  Round(const MessagingEnvironment& environment, std::uint64_t seed, std::uint64_t number)
      : env_(environment),
        seed_(hashWith(seed, number)),
        style_(styleOf(number)),
        key_(std::format("queue:{}", number + 1)),
        secondKey_(key_ + ":moved"),
        history_{.name = key_, .isReliable = style_.isReliable} {}

  // Returns nothing if the run is aborted.
  std::optional<QueueHistory> run() {
    std::vector<std::jthread> clients;
    for (std::size_t server = 0; server < env_.testbed.size(); ++server) {
      clients.emplace_back(&Round::produce, this, server);
      for (std::size_t i = 0; i < consumersPerServer; ++i) {
        clients.emplace_back(&Round::consume, this, server, i);
      }
    }
    env_.run.sleep(roundTime);
    isOver_ = true;
    clients.clear();
    Random random = Random::stream(seed_, hashOf("final read"), 0);
    if (!env_.run.await(key_ + " is read", [&] { return readRest(anyMember(random)); })) {
      return std::nullopt;
    }
    return std::move(history_);
  }

  void deleteKeys() const {
    Random random = Random::stream(seed_, hashOf("deletion"), 0);
    env_.run.await(key_ + " is deleted", [&] {
      return callServer(env_.testbed, anyMember(random), {"DEL", key_, secondKey_}).has_value();
    });
  }

 private:
  std::size_t anyMember(Random& random) const {
    const Servers members = env_.testbed.members();
    return members[random.below(members.size())];
  }

  bool pause(Random& random, Duration longest) const {
    const auto members = static_cast<Duration::rep>(env_.testbed.size() - 1);
    std::this_thread::sleep_for(random.between(0ms, longest * members));
    return !isOver_;
  }

  void produce(std::size_t server) {
    Random random = Random::stream(seed_, hashOf("producers"), server);
    Caller caller(env_, server);
    const std::string command = style_.pushesLeft ? "LPUSH" : "RPUSH";
    for (std::uint64_t count = 0; pause(random, maxProducerPause);) {
      if (!caller.connect()) continue;
      const std::string job = std::format("{}-{}", letterOf(server), ++count);
      const auto [call, reply] = caller.call({{command, key_, job}});
      caller.expect(!call.isDone() || reply.kind == Kind::Integer, command, reply);
      env_.stats.record("pushes", call.outcome, call.begin);
      const std::lock_guard lock(mutex_);
      history_.pushes.push_back({call, job});
    }
  }

  void consume(std::size_t server, std::size_t number) {
    Random random = Random::stream(seed_, hashOf("consumers"), hashWith(server, number));
    Caller caller(env_, server);
    while (pause(random, maxConsumerPause)) {
      if (!caller.connect()) continue;
      const Duration timeout = std::chrono::milliseconds(20 + random.below(800));
      const bool leaves = style_.hasDepartures && random.below(4) == 0;
      Pop pop = leaves ? popAndLeave(caller, server, timeout, random)
                       : popOf(caller, caller.callAndWait(popCommand(timeout)), timeout);
      const char* const kind = style_.isReliable ? "blocking moves" : "blocking pops";
      env_.stats.count(leaves ? "consumers that leave" : kind,
                       pop.isReturned ? Outcome::Ok : pop.call.outcome);
      if (style_.isReliable && pop.job) pop.removal = remove(caller, *pop.job);
      const std::lock_guard lock(mutex_);
      history_.pops.push_back(std::move(pop));
    }
  }

  Words popCommand(Duration timeout) const {
    const std::string seconds = std::format("{:g}", std::chrono::duration<double>(timeout).count());
    if (!style_.isReliable) return {style_.pushesLeft ? "BRPOP" : "BLPOP", key_, seconds};
    return {"BLMOVE", key_, secondKey_, style_.pushesLeft ? "RIGHT" : "LEFT", "LEFT", seconds};
  }

  Pop popOf(const Caller& caller, const Caller::Answer& answer, Duration timeout) const {
    Pop pop = {.call = answer.call, .timeout = timeout};
    const serve::RespReply& reply = answer.reply;
    if (!pop.call.isDone() || reply.kind == Kind::Null) return pop;
    const bool fits = style_.isReliable
                          ? reply.kind == Kind::Bulk
                          : reply.elements.size() == 2 && reply.elements[0].text == key_;
    if (caller.expect(fits, popCommand(timeout)[0], reply)) {
      pop.job = style_.isReliable ? reply.text : reply.elements[1].text;
    }
    return pop;
  }

  // The member cannot put a job back if it dies, or never learns what its pop has taken: after its
  // --timeout, or if a snapshot replaces that entry. `witness` rules out all three. A member's
  // writes keep their order, so the first follows all open pops, and each of the others the return
  // of one consumer's job. INFO does not tell a loaded snapshot from a saved one, so both count.
  Pop popAndLeave(Caller& witness, std::size_t server, Duration timeout, Random& random) const {
    const std::optional<std::uint64_t> applied = askIndex(witness, "raft_last_applied");
    Caller leaver(env_, server);
    if (applied) leaver.connect();
    // The client should often leave while its pop is under way, on a fast machine and on a slow
    // one.
    const Duration patience = random.between(0ms, 1ms * (1 << random.below(7)));
    Pop pop = popOf(leaver, leaver.callAndLeave(popCommand(timeout), patience), timeout);
    if (!applied || pop.call.outcome != Outcome::Unknown) return pop;
    for (std::size_t i = 0; i < 1 + consumersPerServer; ++i) {
      if (!witness.call({{"DEL", "none"}}).call.isDone()) return pop;
    }
    const std::optional<std::uint64_t> snapshot = askIndex(witness, "raft_snapshot_index");
    const Duration now = env_.run.now();
    pop.isReturned = snapshot && *snapshot <= *applied && now - pop.call.begin < memberTimeout;
    if (pop.isReturned) pop.call.end = now;
    return pop;
  }

  Call remove(Caller& caller, const std::string& job) const {
    auto [call, reply] = caller.call({{"LREM", secondKey_, "0", job}});
    if (call.isDone() && reply.text != "1") call.outcome = Outcome::Mismatch;
    return call;
  }

  // Unlike pops, a read can be repeated until it succeeds.
  bool readRest(std::size_t server) {
    Caller caller(env_, server);
    caller.connect();
    const auto [call, reply] = caller.call(
        {{"MULTI"}, {"LRANGE", key_, "0", "-1"}, {"LRANGE", secondKey_, "0", "-1"}, {"EXEC"}});
    if (!call.isDone() || !caller.expect(reply.elements.size() == 2, "EXEC", reply)) return false;
    history_.finalRead = call;
    history_.waiting = textsOf(reply.elements[0]);
    history_.moved = textsOf(reply.elements[1]);
    if (style_.pushesLeft) std::ranges::reverse(history_.waiting);
    return true;
  }

  const MessagingEnvironment& env_;
  const std::uint64_t seed_;
  const Style style_;
  const std::string key_;
  const std::string secondKey_;
  std::atomic<bool> isOver_ = false;
  std::mutex mutex_ = {};
  QueueHistory history_;
};

}  // namespace
}  // namespace queue_clients

QueueTally runQueueClients(std::uint64_t seed, const MessagingEnvironment& environment) {
  QueueTally tally;
  // Without redelivery, nothing excuses a duplicate.
  const auto takesSetting = [&](std::size_t server) {
    return callServer(environment.testbed, server, {"CONFIG", "SET", "redelivery", "no"})
        .has_value();
  };
  const auto isOff = [&] {
    return std::ranges::any_of(environment.testbed.members(), takesSetting);
  };
  if (!environment.run.await("redelivery is off", isOff)) return tally;
  while (!environment.run.isOver()) {
    queue_clients::Round round(environment, seed, tally.queues);
    const std::optional<QueueHistory> history = round.run();
    if (!history) break;
    const QueueVerdict verdict = judgeQueue(*history);
    ++tally.queues;
    tally.delivered += verdict.delivered;
    tally.lostWithReplies += verdict.lostWithReplies;
    if (verdict.mistake) environment.fail(*verdict.mistake, "queue.txt", linesOf(*history));
    round.deleteKeys();
  }
  return tally;
}

}  // namespace raft::torment
