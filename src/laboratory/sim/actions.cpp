// The actions on a world.
#include <algorithm>

#include "raft/assert.h"
#include "sim/world.h"

namespace raft::sim {

void World::crash(ServerId id, Observer& observer, std::optional<std::uint64_t> whole,
                  bool losesDisk) {
  Host& host = hostFor(id, observer);
  RAFT_ASSERT(host.state != Host::State::Crashed, "what crashes was up");
  host.crash(now_, whole);
  if (foreign_) foreign_->stop(now_, id, whole);
  turnOff(host);
  for (Client& client : clients_) {
    if (client.server == id) client.accepted.reset();
  }
  observer.crashed(now_, host.server, losesDisk);
  if (host.damage.torn != Index{0}) {
    observer.changed(now_, id, trace::TailTorn{host.damage.torn});
  }
  for (const auto& [message, ticket] : host.waiting) {
    ticket_ = ticket;
    observer.lost(now_, message, Lost::ReceiverDown);
  }
  host.waiting.clear();
  forgetReads(host, observer);
}

void World::restart(ServerId id, Observer& observer) {
  Host& host = hostFor(id, observer);
  RAFT_ASSERT(host.state == Host::State::Crashed, "what restarts had crashed");
  const Index wrong = host.damage.firstWrong(host.disk.log);
  if (wrong != Index{0}) {
    return observer.changed(now_, id, trace::StartRefused{wrong});
  }
  if (const Index torn = std::exchange(host.damage.torn, 0); torn != Index{0}) {
    observer.changed(now_, id, trace::TornTailDropped{torn});
  }
  host.restart(timerSeed(seed_, id, host.life + 1), clockOf(host));
  armTimer(host, now_);
  armDisk(host);
  observer.started(now_, host.server, true);
  startForeign(host, observer);
}

void World::pause(ServerId id, Observer& observer) {
  Host& host = hostFor(id, observer);
  RAFT_ASSERT(host.state == Host::State::Running, "what is paused was running");
  host.state = Host::State::Paused;
  turnOff(host);
  observer.changed(now_, id, trace::Paused{roleOf(host.server)});
}

void World::resume(ServerId id, Observer& observer) {
  Host& host = hostFor(id, observer);
  RAFT_ASSERT(host.state == Host::State::Paused, "what resumes was paused");
  host.state = Host::State::Running;
  observer.changed(now_, id, trace::Resumed{roleOf(host.server)});
  for (auto& [message, ticket] : host.waiting) {
    messages_.push(at(now_), std::move(message), ticket, host.life);
  }
  host.waiting.clear();
  armDisk(host);
  if (host.slow) armMachine(host);
  armTimer(host, now_);
}

void World::timeOut(ServerId id, Observer& observer) {
  Host& host = hostFor(id, observer);
  RAFT_ASSERT(host.state == Host::State::Running && !host.server.isLeader(),
              "a running follower or candidate has an election timeout");
  Follower* follower = host.server.as<Follower>();
  (follower ? follower->electionDeadline : host.server.as<Candidate>()->electionDeadline) =
      clockOf(host);
  observer.intervened(now_, Duration(0));
  timeOut(host, observer);
}

void World::hint(ServerId id, const ServerSet& down, Observer& observer) {
  RAFT_ASSERT(!down.empty(), "a hint names a server");
  if (hostFor(id, observer).state != Host::State::Running || !mayTakeHints(id)) return;
  observer.intervened(now_, Duration(0));
  give(id, Timeout{down}, observer);
}

bool World::mayTakeHints(ServerId id) const {
  const auto hasLeases = [](const Host& each) { return each.server.settings.beyond.leases; };
  return hasLeases(host(id)) || std::ranges::none_of(hosts_, hasLeases);
}

void World::stallDisk(ServerId id, std::optional<Time> until, Observer& observer) {
  Host& host = hostFor(id, observer);
  host.faults = {.stalls = true, .until = until.value_or(never)};
  if (host.state == Host::State::Running) armDisk(host);
  observer.changed(now_, id, trace::DiskStalled{until});
}

void World::failWrites(ServerId id, const trace::WritesFail& which, Observer& observer) {
  RAFT_ASSERT(which.every != 0, "each write fails, or each second …");
  Host& host = hostFor(id, observer);
  host.faults = {
      .failEvery = which.every, .failNext = which.next, .until = which.until.value_or(never)};
  if (host.state == Host::State::Running) armDisk(host);
  observer.changed(now_, id, which);
}

void World::mendDisk(ServerId id, Observer& observer) {
  Host& host = hostFor(id, observer);
  const bool faulty = host.faults.any();
  host.faults = {};
  tellWorks(host, faulty, observer);
  if (host.state == Host::State::Running) armDisk(host);
}

void World::flipBit(ServerId id, Index index, Observer& observer) {
  Host& host = hostFor(id, observer);
  host.damage.flipBit(host.disk.log, index);
  observer.changed(now_, id, trace::BitFlipped{index});
}

void World::loseDisk(ServerId id, Observer& observer) {
  Host& host = hostFor(id, observer);
  RAFT_ASSERT(host.state == Host::State::Crashed, "a server without a disk is down");
  host.disk = {};
  host.faults = {};
  host.damage = {};
  observer.changed(now_, id, trace::DiskLost{});
}

void World::give(ServerId id, const Input& request, Observer& observer) {
  ticket_ = {};
  Host& host = hostFor(id, observer);
  if (host.state != Host::State::Running) return;
  stepServer(host, request, observer);
  perform(host, observer);
}

void World::takeSnapshot(ServerId id, Observer& observer) {
  Host& host = hostFor(id, observer);
  RAFT_ASSERT(host.state == Host::State::Running, "who takes a snapshot runs");
  if (host.slow) {
    host.slow->add(SlowMachine::Save{.asked = true}, now_);
    return armMachine(host);
  }
  handInSnapshot(host, host.takeSnapshot(), observer);
  perform(host, observer);
}

void World::partition(std::vector<ServerSet> groups, Observer& observer) {
  tellStart(observer);
  network_.partition(groups);
  observer.changed(now_, 0, trace::Partitioned{std::move(groups)});
}

void World::setLink(ServerId from, ServerId to, const Link& link, Observer& observer) {
  tellStart(observer);
  RAFT_ASSERT(host(from).server.id != host(to).server.id, "a link has two ends");
  const Link before = network_.link(from, to);
  network_.setLink(from, to, link);
  observer.changed(now_, 0,
                   trace::LinkChanged{.from = from, .to = to, .before = before, .after = link});
}

void World::reseed(std::uint64_t seed) {
  drawFrom(seed);
  for (Host& host : hosts_) {
    host.server.random = {.seed = timerSeed(seed, host.server.id, host.life)};
  }
}

void World::heal(Observer& observer) {
  tellStart(observer);
  network_.heal();
  observer.changed(now_, 0, trace::Healed{});
}

// Observers hear of a link that a partition had taken down as of one that was cut.
void World::heal(ServerId from, ServerId to, Observer& observer) {
  Link up = network_.link(from, to);
  if (!std::exchange(up.up, true)) setLink(from, to, up, observer);
  if (network_.isUp(from, to)) return;
  Link down = up;
  down.up = false;
  network_.join(from, to);
  observer.changed(now_, 0, trace::LinkChanged{from, to, down, up});
}

std::vector<Flight> World::flights() const {
  std::vector<Flight> all = messages_.all();
  for (const Host& host : hosts_) all.insert(all.end(), host.waiting.begin(), host.waiting.end());
  return all;
}

void World::withdraw(const Flight& flight) {
  messages_.remove(flight);
  std::erase(hosts_[flight.message.to.value - 1].waiting, flight);
}

void World::drop(const Flight& flight, Observer& observer) {
  withdraw(flight);
  observer.intervened(now_, Duration(0));
  ticket_ = flight.ticket;
  observer.lost(now_, flight.message, Lost::Chance);
}

void World::delay(const Flight& flight, Duration fromNow, Observer& observer) {
  withdraw(flight);
  observer.intervened(now_, fromNow);
  ticket_ = {flight.ticket.number, now_ + fromNow};
  if (fromNow != Duration(0)) {
    return messages_.push(at(ticket_.due), Envelope(flight.message), ticket_);
  }
  Input message = flight.message;
  receive(message, 0, observer);
}

void World::duplicate(const Flight& flight, Duration fromNow, Observer& observer) {
  observer.intervened(now_, fromNow);
  sendCopy(flight.message, at(now_ + fromNow), observer);
}

}  // namespace raft::sim
