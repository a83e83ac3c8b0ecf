#include "sim/world.h"

#include <algorithm>

#include "raft/assert.h"
#include "raft/codec.h"
#include "raft/invariants.h"
#include "sim/streams.h"

namespace raft::sim {

namespace {

// Of server number `i`, counted from 0. The last ones hold for all later servers.
HostSettings settingsOf(std::uint32_t i, const std::vector<HostSettings>& all) {
  return all.empty() ? HostSettings() : all[std::min<std::uint64_t>(i, all.size() - 1)];
}

void requirePossible(const Host& host) {
  RAFT_ASSERT(
      Duration(0) <= host.speed.latencyMin && host.speed.latencyMin <= host.speed.latencyMax,
      "a disk's latency lies between its ends and is not negative");
  const std::int32_t drift = host.clock.driftPerMillion;
  RAFT_ASSERT(-Clock::mostDrift <= drift && drift <= Clock::mostDrift,
              "time advances on each clock");
}

void requirePossible(const ClientSettings& client) {
  const Duration none(0);
  RAFT_ASSERT(none <= client.start, "a client starts when the run does, or later");
  RAFT_ASSERT(none < client.interval && none < client.timeout && none < client.retry,
              "time passes between two requests");
}

}  // namespace

World::World(const WorldSettings& settings)
    : seed_(settings.seed),
      network_(settings.servers, settings.link, settings.seed),
      alarms_(3 * settings.servers + static_cast<std::uint32_t>(settings.clients.size())),
      foreign_(settings.foreign) {
  RAFT_ASSERT(1 <= settings.servers && settings.servers <= ServerSet::maxServers,
              "a cluster has 1 to 256 servers");
  const ServerSet members = settings.members.value_or(ServerSet::firstServers(settings.servers));
  hosts_.reserve(settings.servers);
  for (std::uint32_t i = 0; i < settings.servers; ++i) {
    const ServerId id = i + 1;
    HostSettings its = settingsOf(i, settings.hosts);
    its.durable.log.takeChange();
    const ServerSet base = members.contains(id) ? members : ServerSet{};
    Host& host = hosts_.emplace_back(Host{
        .server =
            Server::startUnchecked(id, base, its.raft, timerSeed(seed_, id, 1), now_, its.durable),
        .base = base,
        .machine = settings.machine,
        .disk = its.durable,
        .speed = its.disk,
        .clock = its.clock,
        .entriesKept = its.entriesKept.value_or(its.raft.beyond.compactAfter)});
    host.machine.drawFrom(seed_);
    host.machine.restore(its.durable.snapshot);
    if (its.pace != MachinePace()) host.slow = SlowMachine{.pace = its.pace};
    requirePossible(host);
    if (its.firstTimeout) host.server.as<Follower>()->electionDeadline = now_ + *its.firstTimeout;
  }
  for (const ClientSettings& its : settings.clients) {
    requirePossible(its);
    const auto id = static_cast<std::uint32_t>(clients_.size()) + 1;
    clients_.push_back({.id = id, .settings = its, .workload = its.workload});
  }
  drawFrom(settings.seed);
  for (Host& host : hosts_) armTimer(host, now_);
  for (Client& client : clients_) {
    client.server = static_cast<std::uint32_t>(client.chance.below(size())) + 1;
    alarms_.set(alarmOf(client), at(client.settings.start));
  }
}

// Begins all streams of random numbers but those of the servers.
void World::drawFrom(std::uint64_t seed) {
  seed_ = seed;
  network_.reseed(seed);
  for (Host& host : hosts_) {
    host.chance = streamOf(seed, Purpose::Disk, host.server.id.value);
    if (host.slow) host.slow->chance = streamOf(seed, Purpose::Machine, host.server.id.value);
  }
  for (Client& client : clients_) {
    client.chance = streamOf(seed, Purpose::Client, client.id);
    client.operations = streamOf(seed, Purpose::Operation, client.id);
  }
}

const Host& World::host(ServerId id) const {
  RAFT_ASSERT(1 <= id.value && id.value <= size(), "the server exists");
  return hosts_[id.value - 1];
}

Host& World::hostFor(ServerId id, Observer& observer) {
  tellStart(observer);
  return const_cast<Host&>(host(id));
}

std::optional<ServerId> World::leader() const {
  const Server* leader = nullptr;
  for (const Host& host : hosts_) {
    if (host.state != Host::State::Running || !host.server.is<Leader>()) continue;
    if (!leader || leader->currentTerm < host.server.currentTerm) leader = &host.server;
  }
  return leader ? std::optional(leader->id) : std::nullopt;
}

void World::tellStart(Observer& observer) {
  if (startTold_) return;
  startTold_ = true;
  for (const Host& host : hosts_) {
    const std::int32_t drift = host.clock.driftPerMillion;
    if (drift != 0) observer.changed(now_, host.server.id, trace::ClockDrifts{drift});
  }
  for (const Host& host : hosts_) observer.started(now_, host.server, false);
  for (Host& host : hosts_) startForeign(host, observer);
}

void World::startForeign(Host& host, Observer& observer) {
  if (!foreign_) return;
  scratch_.effects.clear();
  foreign_->start(now_, host.server, scratch_.effects);
  perform(host, observer);
}

std::optional<Time> World::nextEvent() const {
  const Time next = std::min(messages_.next().time, alarms_.next().time);
  return next == never ? std::nullopt : std::optional(next);
}

void World::step(Observer& observer) {
  tellStart(observer);
  const Moment message = messages_.next();
  const Moment alarm = alarms_.next();
  const bool messageFirst = message < alarm;
  RAFT_ASSERT((messageFirst ? message : alarm).time != never, "something is still to happen");
  ++events_;
  if (messageFirst) {
    now_ = message.time;
    arrive(messages_.pop(), observer);
  } else {
    now_ = alarm.time;
    ring(alarms_.nextOwner(), observer);
  }
}

void World::runUntil(Time limit, Observer& observer) {
  tellStart(observer);
  for (std::optional<Time> next = nextEvent(); next && *next <= limit; next = nextEvent()) {
    step(observer);
  }
  now_ = std::max(now_, limit);
}

void World::skipTo(Time time) {
  RAFT_ASSERT(now_ <= time && time <= nextEvent().value_or(never), "time passes no event");
  now_ = time;
}

void World::arrive(const MessageQueue::Event& event, Observer& observer) {
  ticket_ = messages_.ticketOf(event.slot);
  receive(messages_[event.slot], event.life, observer);
  messages_.release(event.slot);
}

// `life` is that of MessageQueue::Event.
void World::receive(Input& input, std::uint32_t life, Observer& observer) {
  Envelope& message = *std::get_if<Envelope>(&input);
  Host& host = hosts_[message.to.value - 1];
  const bool forgotten = life != 0 && life != host.life;  // it has crashed since
  if (life == 0 && !network_.isUp(message.from, message.to)) {
    observer.lost(now_, message, Lost::LinkDown);
  } else if (forgotten || host.state == Host::State::Crashed) {
    observer.lost(now_, message, Lost::ReceiverDown);
  } else if (host.state == Host::State::Paused) {
    host.waiting.push_back({std::move(message), ticket_});
  } else {
    stepServer(host, input, observer);
    perform(host, observer);
  }
}

void World::ring(std::uint32_t owner, Observer& observer) {
  if (owner >= 3 * size()) return takeTurn(clients_[owner - 3 * size()], observer);
  Host& host = hosts_[owner % size()];
  if (owner < size()) return timeOut(host, observer);
  if (owner < 2 * size()) return finishWrites(host, observer);
  finishWork(host, observer);
}

void World::timeOut(Host& host, Observer& observer) {
  stepServer(host, Timeout{}, observer);
  perform(host, observer);
  // A server with a mistake may keep its deadline. Time must go on nevertheless.
  if (alarms_.of(timerOf(host)).time <= now_) armTimer(host, now_ + Duration(1));
}

void World::finishWrites(Host& host, Observer& observer) {
  if (host.faults.until <= now_) {
    host.faults = {};
    tellWorks(host, true, observer);
  }
  const bool faulty = host.faults.any();
  const Host::Finished finished = host.finishWrites(now_);
  if (finished.some) {
    tellWritten(host, observer);
    armDisk(host);
    perform(host, observer);
  }
  if (finished.failing) {
    stepServer(host, WriteFailed{host.fail(now_)}, observer);
    tellWorks(host, faulty, observer);
    armDisk(host);
    perform(host, observer);
  }
  if (!finished.some && !finished.failing) armDisk(host);
}

void World::tellWorks(Host& host, bool faulty, Observer& observer) {
  if (faulty && !host.faults.any()) {
    observer.changed(now_, host.server.id, trace::DiskWorks{});
  }
}

// The server learns that a write is durable before the messages that waited for it leave.
void World::tellWritten(Host& host, Observer& observer) {
  stepServer(host, Written{host.durable}, observer);
  auto mayLeave = host.held.begin();
  for (; mayLeave != host.held.end() && mayLeave->after <= host.durable; ++mayLeave) {
    transmit(std::move(mayLeave->envelope), observer);
  }
  host.held.erase(host.held.begin(), mayLeave);
}

// Performs a step, informs the observer and checks the invariants. The effects are in
// scratch_.effects.
void World::stepServer(Host& host, const Input& input, Observer& observer) {
  Effects& effects = scratch_.effects;
  if (foreign_) [[unlikely]] {
    effects.clear();
    return foreign_->step(now_, host.server, input, effects);
  }
  const Vitals before = Vitals::of(host.server);
  effects.listening = observer.wantsFacts();
  const Time clock = clockOf(host);
  host.server.step(clock, input, effects);
  observer.stepped({.time = now_,
                    .input = input,
                    .effects = effects,
                    .after = host.server,
                    .clockAhead = clock - now_});
  if (const char* broken = brokenInvariant(before, host.server, effects)) {
    observer.invariantBroken(now_, host.server, broken);
  }
}

void World::handInSnapshot(Host& host, const Compact& snapshot, Observer& observer) {
  stepServer(host, snapshot, observer);
  host.snapshot.reset();
}

// Performs the effects of the last step, and of the steps that follow at once: after a write
// without latency, or after a snapshot.
void World::perform(Host& host, Observer& observer) {
  Effects& effects = scratch_.effects;
  for (bool more = true; more;) {
    const WriteId durable = host.durable;
    const bool faulty = host.faults.any();
    Host::Finished written;
    if (effects.write) {
      written = host.begin(std::move(*effects.write), now_);
      if (host.writing.size() == 1) armDisk(host);
    }
    for (Send& send : effects.send) {
      if (send.after <= durable) {
        transmit(std::move(send.envelope), observer);
      } else {
        host.held.push_back(std::move(send));
      }
    }
    if (host.slow) [[unlikely]] {
      giveWork(host);
    } else {
      if (effects.more->restore) {
        host.machine.restore(*effects.more->restore);
        host.snapshot.reset();  // the newer one replaces it
      }
      if (!effects.apply.entries.empty()) apply(host, effects.apply, observer);
    }
    for (const Fate& fate : effects.more->fates) tell(host, fate, observer);
    if (!host.reading.empty()) {
      const ReadId readable = host.slow ? ReadId{0} : effects.more->readable;
      answerReads(host, readable, effects.more->readsLost, observer);
    }
    if (effects.more->compaction == Compaction::Wanted && !host.snapshot && !host.slow) {
      host.snapshot = host.takeSnapshot();
    }
    const bool due = host.snapshotIsDue();
    more = written.some || written.failing || due;
    if (written.some) {
      tellWritten(host, observer);
    } else if (written.failing) {
      stepServer(host, WriteFailed{host.fail(now_)}, observer);
      tellWorks(host, faulty, observer);
    } else if (due) {
      handInSnapshot(host, *host.snapshot, observer);
    }
  }
  armTimer(host, now_);
}

void World::transmit(Envelope&& message, Observer& observer) {
  const bool exists = 1 <= message.to.value && message.to.value <= size();
  RAFT_ASSERT(exists, "a server sends to servers of its cluster");
  ticket_ = {network_.takeNumber(message.from, message.to), now_};
  observer.sent(now_, message);
  const bool arranged = network_.isArranged(message.from, message.to);
  Carriage carriage = network_.carry(message.from, message.to);
  if (network_.link(message.from, message.to).bitsPerSecond) [[unlikely]]
    queue(message, carriage);
  if (arranged) [[unlikely]] {
    const Duration latest = std::max(carriage.latency, carriage.copyLatency.value_or(Duration(0)));
    const Duration usual = network_.link(message.from, message.to).latencyMax;
    if (carriage.lost || latest > usual) observer.intervened(now_, latest);
  }
  if (carriage.lost) return observer.lost(now_, message, *carriage.lost);
  const Moment arrival = at(now_ + carriage.latency);
  const Ticket ticket = {ticket_.number, arrival.time};
  if (carriage.copyLatency) sendCopy(message, at(now_ + *carriage.copyLatency), observer);
  messages_.push(arrival, std::move(message), ticket);
}

void World::sendCopy(const Envelope& message, Moment arrival, Observer& observer) {
  ticket_ = {network_.takeNumber(message.from, message.to), arrival.time};
  observer.duplicated(now_, message);
  messages_.push(arrival, Envelope(message), ticket_);
}

// Over a link with a bandwidth, the message arrives later. A lost one takes its time, too.
void World::queue(const Envelope& message, Carriage& carriage) {
  if (carriage.lost == Lost::LinkDown) return;
  scratch_.bytes.clear();
  encode(message, scratch_.bytes);
  const Duration leaves = network_.leave(message.from, message.to, now_, scratch_.bytes.size());
  carriage.latency += leaves;
  if (carriage.copyLatency) *carriage.copyLatency += leaves;
}

// A deadline that passed during a pause is due at `earliest`.
void World::armTimer(Host& host, Time earliest) {
  const Time due = std::max(deadlineOf(host), earliest);
  if (alarms_.of(timerOf(host)).time != due) alarms_.set(timerOf(host), at(due));
}

void World::armDisk(Host& host) {
  Time due = host.faults.until;
  if (!host.writing.empty() && !host.faults.stalls) {
    due = std::min(due, host.writing.front().durableAt);
  }
  if (due == never) return alarms_.turnOff(diskOf(host));
  alarms_.set(diskOf(host), at(std::max(due, now_)));
}

void World::turnOff(const Host& host) {
  for (const std::uint32_t owner : {timerOf(host), diskOf(host), machineOf(host)}) {
    alarms_.turnOff(owner);
  }
}

}  // namespace raft::sim
