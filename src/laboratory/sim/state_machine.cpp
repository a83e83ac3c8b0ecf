// The state machines of a world: how they apply entries, take snapshots and answer reads.
#include "sim/state_machine.h"

#include <algorithm>
#include <utility>

#include "sim/world.h"

namespace raft::sim {

// Applies committed entries, and answers the clients that wait for them.
void World::apply(Host& host, const Apply& apply, Observer& observer) {
  scratch_.awaited.clear();
  Index next = apply.first;
  for (const Entry& entry : apply.entries) {
    const Index index = std::exchange(next, next + 1);
    // A core with a mistake may skip entries. The checkers find that.
    if (index != host.machine.lastApplied() + 1) continue;
    std::uint64_t digest = 0;
    Outcome outcome = host.machine.apply(index, entry, &digest);
    const bool awaited = std::ranges::any_of(clients_, [&](const Client& client) {
      return client.server == host.server.id &&
             client.accepted == Accepted{.index = index, .term = entry.term};
    });
    if (awaited) scratch_.awaited.emplace_back(index, outcome.reply);
    observer.replied(now_, host.server.id,
                     {.index = index,
                      .entry = entry,
                      .kind = outcome.kind,
                      .reply = std::move(outcome.reply),
                      .session = outcome.session,
                      .sequence = outcome.sequence,
                      .expired = outcome.expired,
                      .awaited = awaited && outcome.kind != Outcome::Kind::Nothing,
                      .digest = digest});
  }
  answer(host, apply, observer);
}

// State machines that need time.

void SlowMachine::add(decltype(Work::what) what, Time now) {
  std::pair took(Duration(0), Duration(0));
  if (std::holds_alternative<Apply>(what)) took = {pace.applyMin, pace.applyMax};
  if (std::holds_alternative<Save>(what)) took = {pace.saveMin, pace.saveMax};
  if (std::holds_alternative<Snapshot>(what)) took = {pace.installMin, pace.installMax};
  const Time begins = queue.empty() ? now : std::max(now, queue.back().doneAt);
  queue.push_back({std::move(what), begins + chance.between(took.first, took.second)});
}

bool SlowMachine::isSaving() const {
  return std::ranges::any_of(
      queue, [](const Work& each) { return std::holds_alternative<Save>(each.what); });
}

// Gives the effects of the last step to the state machine, in the order in which they count.
void World::giveWork(Host& host) {
  const Effects& effects = scratch_.effects;
  SlowMachine& slow = *host.slow;
  if (effects.more->restore) {
    // The snapshot replaces all work but the answers to reads, which then wait for it.
    std::optional<SlowMachine::AnswerReads> reads;
    for (const SlowMachine::Work& each : slow.queue) {
      if (const auto* answer = std::get_if<SlowMachine::AnswerReads>(&each.what)) reads = *answer;
    }
    slow.queue.clear();
    slow.add(*effects.more->restore, now_);
    if (reads) slow.add(*reads, now_);
    host.snapshot.reset();
  }
  Index index = effects.apply.first;
  for (const Entry& entry : effects.apply.entries) {
    slow.add(Apply{.first = index, .entries = {entry}}, now_);
    ++index;
  }
  if (!host.reading.empty() && effects.more->readable != ReadId{0}) {
    slow.add(SlowMachine::AnswerReads{effects.more->readable}, now_);
  }
  if (effects.more->compaction == Compaction::Wanted && !host.snapshot && !slow.isSaving()) {
    slow.add(SlowMachine::Save{}, now_);
  }
  armMachine(host);
}

void World::finishWork(Host& host, Observer& observer) {
  std::vector<SlowMachine::Work>& queue = host.slow->queue;
  bool isAsked = false;
  while (!queue.empty() && queue.front().doneAt <= now_) {
    const auto done = std::move(queue.front().what);
    queue.erase(queue.begin());
    if (const auto* entry = std::get_if<Apply>(&done)) apply(host, *entry, observer);
    if (const auto* snapshot = std::get_if<Snapshot>(&done)) host.machine.restore(*snapshot);
    if (const auto* save = std::get_if<SlowMachine::Save>(&done)) {
      host.snapshot = host.takeSnapshot();
      isAsked |= save->asked;
    }
    if (const auto* reads = std::get_if<SlowMachine::AnswerReads>(&done)) {
      answerReads(host, reads->until, 0, observer);
    }
  }
  armMachine(host);
  if (!isAsked && !host.snapshotIsDue()) return;
  handInSnapshot(host, *host.snapshot, observer);
  perform(host, observer);
}

void World::armMachine(const Host& host) {
  const std::vector<SlowMachine::Work>& queue = host.slow->queue;
  if (queue.empty()) return alarms_.turnOff(machineOf(host));
  const Time due = std::max(queue.front().doneAt, now_);
  if (alarms_.of(machineOf(host)).time != due) alarms_.set(machineOf(host), at(due));
}

// Reads of the state machine without a log entry (thesis §6.4).

namespace {

using trace::ReadUnanswered;

trace::ReadAnswered answerOf(const Host& host, std::uint64_t read, const Command& key) {
  return {.read = read,
          .server = host.server.id,
          .key = key,
          .value = host.machine.find(key),
          .applied = host.machine.lastApplied()};
}

}  // namespace

void World::read(ServerId id, const Command& key, bool local, Observer& observer) {
  Host& host = hostFor(id, observer);
  const std::uint64_t number = ++reads_;
  lastRead_ = trace::ReadAsked{.read = number, .server = id, .key = key, .local = local};
  observer.read(now_, *lastRead_);
  if (host.state != Host::State::Running) {
    endRead(ReadUnanswered{number, id, ReadUnanswered::Why::Down}, observer);
  } else if (local) {
    endRead(answerOf(host, number, key), observer);
  } else {
    stepServer(host, Read{}, observer);
    const ReadAnswer answer = scratch_.effects.more->read.value_or(NotLeader{});
    if (const auto* accepted = std::get_if<ReadAccepted>(&answer)) {
      host.reading.push_back({.id = accepted->id, .read = number, .key = key});
    } else {
      const std::optional<ServerId> leader = std::get<NotLeader>(answer).leaderId;
      endRead(ReadUnanswered{number, id, ReadUnanswered::Why::NotLeader, leader}, observer);
    }
    perform(host, observer);
  }
}

// Ends the waiting reads up to `last`, each with the fact that `endOf` returns.
void World::endReads(Host& host, ReadId last, Observer& observer, auto endOf) {
  auto next = host.reading.begin();
  for (; next != host.reading.end() && next->id <= last; ++next) endRead(endOf(*next), observer);
  host.reading.erase(host.reading.begin(), next);
}

// Answers the reads up to `readable`, and ends the others up to `lost` without an answer. Requires
// that the entries that the server gave out before are applied.
void World::answerReads(Host& host, ReadId readable, ReadId lost, Observer& observer) {
  endReads(host, readable, observer,
           [&](const Host::WaitingRead& each) { return answerOf(host, each.read, each.key); });
  endReads(host, lost, observer, [&](const Host::WaitingRead& each) {
    return ReadUnanswered{each.read, host.server.id, ReadUnanswered::Why::LeadershipLost,
                          host.server.leader()};
  });
}

// Called when the host has crashed.
void World::forgetReads(Host& host, Observer& observer) {
  endReads(host, ReadId(UINT64_MAX), observer, [&](const Host::WaitingRead& each) {
    return ReadUnanswered{each.read, host.server.id, ReadUnanswered::Why::Down};
  });
}

void World::endRead(const trace::ReadDeed& end, Observer& observer) {
  const auto numberOf = [](const trace::ReadDeed& fact) {
    return std::visit([](const auto& each) { return each.read; }, fact);
  };
  if (numberOf(*lastRead_) == numberOf(end)) lastRead_ = end;
  observer.read(now_, end);
}

}  // namespace raft::sim
