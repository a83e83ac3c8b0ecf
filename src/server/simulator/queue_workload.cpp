// No job is lost, duplicated or out of order, beyond what docs/server/queues.md allows.
#include <algorithm>
#include <format>
#include <map>
#include <set>

#include "simulator/queue_kinds.h"
#include "simulator/workload.h"
#include "torment/messaging/queue_judge.h"

namespace raft::simulator {
namespace {

using torment::Pop;
using torment::QueueHistory;
using torment::QueueVerdict;

QueueKind drawQueueKind(World& world) {
  const std::vector<QueueKind> kinds = queueKinds();
  if (world.swarm.has("rare commands")) return world.timeline.oneOf(kinds);
  return kinds[world.timeline.oneIn(4) ? 1 : 0];
}

Words filled(Words command, const std::string& blank, const std::string& value) {
  std::ranges::replace(command, blank, value);
  return command;
}

class Queue final : public Workload {
 public:
  explicit Queue(World& world) : world_(world), kind_(drawQueueKind(world)) {
    world.timeline.note("the consumers use " + kind_.pops[0][0]);
    if (!kind_.setUp.empty()) world.insist({kind_.setUp});
    history_.isReliable = !kind_.removal.empty();
    redelivers_ = !history_.isReliable && world.timeline.oneIn(2);
    world.insist({{"CONFIG", "SET", "redelivery", redelivers_ ? "yes" : "no"}});
    parksAll_ = std::ranges::none_of(
        world.servers, [](const auto& it) { return it.member.settings.maxVersion.has_value(); });
  }

  // In some runs jobs wait, and in others consumers do.
  void start() override {
    const Duration consumerPause = world_.timeline.oneIn(2) ? 50ms : 300ms;
    const std::vector<Departure> departures = drawDepartures(world_);
    for (int i = 0; i < 2; ++i) {
      Client& client = world_.newClient();
      client.repeat(150ms, [this, &client] { produce(client); });
    }
    for (int i = 0; i < 4; ++i) {
      Client& client = world_.newClient();
      client.departures = departures;
      client.repeat(consumerPause, [this, &client] { consume(client); });
    }
  }

  void judge() override {
    const Answer rest = world_.insist(
        {{"MULTI"}, {"EVAL", kind_.waiting, "0"}, {"EVAL", kind_.taken, "0"}, {"EXEC"}});
    if (world_.hasFailed()) return;
    history_.finalRead = rest.call;
    for (const RespReply& job : rest.reply.elements.at(0).elements)
      history_.waiting.push_back(job.text);
    for (const RespReply& job : rest.reply.elements.at(1).elements)
      history_.moved.push_back(job.text);
    if (redelivers_) markRedeliveries();
    const QueueVerdict verdict = judgeQueue(history_);
    world_.timeline.counters[history_.isReliable ? "jobs moved" : "jobs popped"] +=
        verdict.delivered;
    world_.timeline.counters["jobs lost with their reply"] += verdict.lostWithReplies;
    if (!verdict.mistake) return;
    world_.timeline.note(
        std::format("the calls{}:\n{}", redelivers_ ? ", with redelivery" : "", linesOf(history_)));
    world_.timeline.fail(*verdict.mistake);
  }

 private:
  void produce(Client& client) {
    const std::string job = world_.newValue();
    client.call(
        {filled(world_.anyOf(kind_.pushes), "JOB", job)},
        [this, job](const Answer& answer) { history_.pushes.push_back({answer.call, job}); });
  }

  void consume(Client& client) {
    const auto millis = static_cast<int>(100 + world_.timeline.random.below(900));
    Words command = filled(world_.anyOf(kind_.pops), "SECONDS", std::format("0.{}", millis));
    command = filled(command, "MILLIS", std::format("{}", millis));
    client.call({command}, [this, &client, millis](const Answer& answer) {
      history_.pops.push_back({.call = answer.call, .timeout = millis * 1ms});
      onPop(client, history_.pops.size() - 1, answer);
    });
  }

  void onPop(Client& client, std::size_t index, const Answer& answer) {
    Pop& pop = history_.pops[index];
    const RespReply& reply = answer.reply;
    if (answer.isUnanswered) whenSettled(answer, [this, index] { markReturned(index); });
    const bool isUnknown =
        reply.kind == RespReply::Kind::Error && reply.text.starts_with("UNKNOWN");
    if (isUnknown && parksAll_ && !history_.isReliable) {
      if (Process* process = processOf(answer))
        process->whenSettledAtLast([this, index] { markReturned(index); });
    }
    if (!pop.call.isDone()) return;
    if (reply.kind == RespReply::Kind::Null) {
      ++world_.timeline.counters["pops timed out"];
      client.expect(pop.call.end - pop.call.begin >= pop.timeout, reply);
    } else if (reply.elements.size() == 1) {  // one stream, with one entry
      const std::vector<RespReply>& entry =
          reply.elements[0].elements.at(1).elements.at(0).elements;
      pop.job = entry.at(1).elements.at(1).text;
      remove(client, index, filled(kind_.removal, "ID", entry[0].text));
    } else if (history_.isReliable) {
      pop.job = reply.text;
      remove(client, index, filled(kind_.removal, "JOB", reply.text));
    } else if (client.expect(reply.elements.size() >= 2, reply)) {
      pop.job = poppedIn(reply);
      if (answer.socket->isClosed()) return;  // the member cannot know that the reply has arrived
      whenSettled(answer, [this, index] { markReleased(index); });
    }
  }

  void remove(Client& client, std::size_t index, const Words& command) {
    client.call({command}, [this, index](const Answer& answer) {
      Call& removal = history_.pops[index].removal = answer.call;
      if (removal.isDone() && answer.reply.text != "1") removal.outcome = linear::Outcome::Mismatch;
    });
  }

  // Null if the process that has answered is gone.
  Process* processOf(const Answer& answer) const {
    Process* process = world_.servers[answer.call.server].process.get();
    return process != nullptr && process->owns(answer.socket) ? process : nullptr;
  }

  // A failed proposal just before the pop delays what the member puts back.
  void whenSettled(const Answer& answer, std::function<void()> then) {
    if (Process* process = processOf(answer))
      process->whenSettled(answer.call.begin - redis::waiterRetryMillis * 1ms, std::move(then));
  }

  // Whatever this pop has taken must be back by now.
  void markReturned(std::size_t index) {
    ++world_.timeline.counters["pops that excuse no loss"];
    Pop& pop = history_.pops[index];
    pop.job.reset();
    pop.call.outcome = linear::Outcome::Unknown;
    pop.call.end = world_.now();
    pop.isReturned = true;
  }

  // This pop's job must not come back, unless the leader has had the time to undo the pop.
  void markReleased(std::size_t index) {
    const Duration parked = world_.now() - history_.pops[index].call.begin;
    if (parked < redis::redeliveryDelayMillis * 1ms - serve::tickInterval) released_.insert(index);
  }

  // With redelivery no pop excuses a loss. One whose release is not proven excuses a duplicate.
  void markRedeliveries() {
    std::map<std::string, int> copies;
    for (const std::string& job : history_.waiting) ++copies[job];
    for (const Pop& pop : history_.pops) {
      if (pop.job) ++copies[*pop.job];
    }
    for (std::size_t index = 0; index < history_.pops.size(); ++index) {
      const Pop& pop = history_.pops[index];
      if (pop.job && copies[*pop.job] > 1 && !released_.contains(index)) {
        ++world_.timeline.counters["jobs delivered again"];
        --copies[*pop.job];
        markReturned(index);
      } else if (pop.call.outcome == linear::Outcome::Unknown && !pop.isReturned) {
        markReturned(index);
      }
    }
  }

  World& world_;
  const QueueKind kind_;
  QueueHistory history_ = {.name = "queue"};
  bool redelivers_ = false;
  bool parksAll_ = false;                // no member is held at an earlier version
  std::set<std::size_t> released_ = {};  // indexes of pops
};

}  // namespace

std::unique_ptr<Workload> queueWorkload(World& world) { return std::make_unique<Queue>(world); }

}  // namespace raft::simulator
