#include "torment/nemesis.h"

#include <algorithm>
#include <csignal>
#include <format>
#include <thread>

#include "torment/clients.h"

namespace raft::torment {
namespace {

using namespace std::chrono_literals;

void forEachLink(const Servers& senders, const Servers& receivers, const auto& action) {
  for (const std::size_t from : senders) {
    for (const std::size_t to : receivers) action(from, to);
  }
}

void forBothWays(const Servers& some, const Servers& others, const auto& action) {
  forEachLink(some, others, action);
  forEachLink(others, some, action);
}

}  // namespace

std::string Nemesis::forHowLong(const Fault& fault) {
  return std::format("for {:.1f} s", std::chrono::duration<double>(fault.length).count());
}

void Nemesis::run(std::uint64_t seed, const FaultKinds& kinds, Duration length) {
  const auto truceLeft = [&, begin = run_.now()] {
    return restOfTruce(kinds, length, run_.now() - begin);
  };
  std::vector<std::jthread> threads;
  threads.reserve(faultLanes.size());
  for (const FaultLane lane : faultLanes) {
    threads.emplace_back(&Nemesis::runLane, this, Schedule(seed, lane, kinds), truceLeft);
  }
  threads.clear();
  std::ranges::sort(marks_, {}, &Chart::Fault::begin);
}

void Nemesis::runLane(Schedule schedule, const std::function<Duration()>& truceLeft) {
  while (!schedule.isEmpty()) {
    const Fault fault = schedule.next();
    if (!run_.sleep(fault.pauseBefore)) return;
    const bool disrupts = isDisruptive(fault.kind);
    if (disrupts && !run_.sleep(truceLeft())) return;
    std::unique_lock alone(turn_, std::defer_lock);
    std::shared_lock together(turn_, std::defer_lock);
    {
      const std::lock_guard waiting(turnstile_);
      fault.kind == FaultKind::AllFull ? alone.lock() : together.lock();
    }
    ActiveFault active = chooseVictims(fault);
    if (run_.isOver()) return;
    if (disrupts) judge_.beginFault(run_.now());
    const bool isEffective = inject(active);
    if (disrupts) judge_.endFault(run_.now());
    active.mark.end = run_.now();
    const std::lock_guard lock(mutex_);
    ++counts_[fault.kind].tried;
    counts_[fault.kind].effective += isEffective ? 1 : 0;
    if (!active.mark.kind.empty()) marks_.push_back(active.mark);
  }
}

// Waits a while for a leader, or most faults would hit a cluster that does nothing anyway.
Nemesis::ActiveFault Nemesis::chooseVictims(const Fault& fault) const {
  const Duration latest = run_.now() + 1500ms;
  std::optional<std::size_t> leader = findLeader(testbed_);
  while (!leader && run_.now() < latest && run_.sleep(100ms)) leader = findLeader(testbed_);

  ActiveFault active = {
      .fault = fault, .random = {.seed = fault.seed}, .victims = testbed_.members()};
  Servers& victims = active.victims;
  const auto rank = [&](std::size_t server) { return hashWith(fault.seed, server); };
  std::ranges::sort(victims, {}, rank);
  if (fault.victims == Victims::Leader && leader) {
    victims = {*leader};
  } else if (fault.victims == Victims::Minority) {
    std::ranges::stable_partition(victims, [&](std::size_t server) { return server == leader; });
    const std::size_t founders = testbed_.size() - 1;
    victims.resize((founders - 1) / 2);
  } else if (fault.victims == Victims::Several) {
    victims.resize(1 + active.random.below(victims.size() - 1));
  } else if (fault.victims != Victims::All) {
    victims.resize(1);
  }
  for (std::size_t server = 0; server < testbed_.size(); ++server) {
    if (std::ranges::count(victims, server) == 0) active.others.push_back(server);
  }
  active.victimNames = fault.victims == Victims::All ? "all" : lettersOf(victims);
  if (fault.victims != Victims::All && leader && std::ranges::count(victims, *leader) != 0) {
    active.victimNames +=
        victims.size() == 1 ? " (the leader)" : " (" + letterOf(*leader) + " leads)";
  }
  return active;
}

void Nemesis::announce(ActiveFault& active, const std::string& what) const {
  active.mark = {.begin = run_.now(), .kind = nameOf(active.fault.kind), .what = what};
  run_.log(std::format("{:<10} {}", active.mark.kind, what));
}

bool Nemesis::checkSetup(const Result<>& result) const {
  if (!result) run_.markInconclusive(result.error().message);
  return result.has_value();
}

bool Nemesis::inject(ActiveFault& active) {
  switch (active.fault.kind) {
    case FaultKind::Kill: return kill(active);
    case FaultKind::Pause: return pause(active);
    case FaultKind::Partition:
    case FaultKind::OneWay: return cut(active);
    case FaultKind::Delay: return delay(active);
    case FaultKind::Reset: return reset(active);
    case FaultKind::Members: return changeMembers(active);
    case FaultKind::Transfer: return transfer(active);
    case FaultKind::BitFlip: return flipBit(active);
    case FaultKind::Clock: return jumpClocks(active);
    case FaultKind::PowerCut: return cutPower(active);
    case FaultKind::FullDisk: return fillDisk(active);
    case FaultKind::SlowLink: return slowLinks(active);
    case FaultKind::Large: return sendLargeCommand(active);
    case FaultKind::Wipe: return wipe(active);
    case FaultKind::Spare: return loseSpare(active);
    case FaultKind::AllFull: return fillAllDisks(active);
  }
  return false;
}

bool Nemesis::kill(ActiveFault& active) {
  announce(active,
           std::format("kill -9 of {}, down {}", active.victimNames, forHowLong(active.fault)));
  testbed_.hold(active.victims);
  const Servers killed = testbed_.kill(active.victims);
  run_.sleep(active.fault.length);
  testbed_.release(active.victims);
  return !killed.empty();
}

bool Nemesis::pause(ActiveFault& active) {
  announce(active, std::format("SIGSTOP to {}, {}", active.victimNames, forHowLong(active.fault)));
  const Servers paused = testbed_.signal(active.victims, SIGSTOP);
  run_.sleep(active.fault.length);
  testbed_.signal(paused, SIGCONT);
  return !paused.empty();
}

bool Nemesis::cut(ActiveFault& active) {
  const bool isOneWay = active.fault.kind == FaultKind::OneWay;
  const bool cutsIncoming = !isOneWay || active.random.below(2) == 0;
  const bool cutsOutgoing = !isOneWay || !cutsIncoming;
  const char* const way = !isOneWay ? "to or from" : cutsIncoming ? "to" : "from";
  announce(active,
           std::format("no messages {} {}, {}", way, active.victimNames, forHowLong(active.fault)));
  Proxy& proxy = testbed_.proxy();
  const std::uint64_t before = proxy.counts().heldBytes;
  const auto cutLink = std::bind_front(&Proxy::cut, &proxy);
  if (cutsIncoming) forEachLink(active.others, active.victims, cutLink);
  if (cutsOutgoing) forEachLink(active.victims, active.others, cutLink);
  run_.sleep(active.fault.length);
  proxy.healAll();
  return proxy.counts().heldBytes > before;
}

bool Nemesis::delay(ActiveFault& active) {
  const auto maxDelay = std::chrono::milliseconds(20 + active.random.below(380));
  announce(active, std::format("messages to and from {} take up to {} ms, {}", active.victimNames,
                               maxDelay.count(), forHowLong(active.fault)));
  Proxy& proxy = testbed_.proxy();
  const std::uint64_t before = proxy.counts().delayedBytes;
  forBothWays(active.victims, active.others, [&](std::size_t from, std::size_t to) {
    proxy.delay(from, to, std::chrono::milliseconds(1 + active.random.below(maxDelay.count())));
  });
  run_.sleep(active.fault.length);
  proxy.healAll();
  return proxy.counts().delayedBytes > before;
}

// A short delay keeps commands in flight, so that a member must send them again.
bool Nemesis::reset(ActiveFault& active) {
  announce(active, std::format("the connections of {} break again and again, {}",
                               active.victimNames, forHowLong(active.fault)));
  Proxy& proxy = testbed_.proxy();
  const std::uint64_t before = proxy.counts().resets;
  forEachLink(active.victims, active.others,
              [&](std::size_t from, std::size_t to) { proxy.delay(from, to, 15ms); });
  const Duration end = run_.now() + active.fault.length;
  while (run_.sleep(active.random.between(50ms, 250ms)) && run_.now() < end) {
    const std::size_t other = active.others[active.random.below(active.others.size())];
    const bool losesAnswer = active.random.below(2) == 0;
    losesAnswer ? proxy.reset(active.victims[0], other) : proxy.reset(other, active.victims[0]);
  }
  proxy.healAll();
  return proxy.counts().resets > before;
}

// The cut follows the reply to an increment at once: nothing overwrites that, so its loss shows.
// The signal comes first, so that no member acts on what a dying disk tells it.
bool Nemesis::cutPower(ActiveFault& active) {
  std::vector<DiskImage*> disks;
  disks.reserve(active.victims.size());
  for (const std::size_t server : active.victims) disks.push_back(&testbed_.disk(server));
  stats_.awaitNext(incrementsName, 2s);
  std::unique_lock lock = testbed_.lockDisks();
  testbed_.hold(active.victims);
  const Servers killed = testbed_.kill(active.victims);
  announce(active,
           std::format("no power for {}, {}", active.victimNames, forHowLong(active.fault)));
  checkSetup(DiskImage::cutPower(disks));
  testbed_.awaitEnd(killed);
  for (DiskImage* const disk : disks) checkSetup(disk->powerOn());
  lock.unlock();
  run_.sleep(active.fault.length);
  testbed_.release(active.victims);
  return !killed.empty();
}

// A member that has no reserve yet rightly refuses to start on a full disk, so none starts.
bool Nemesis::fillDisk(ActiveFault& active) {
  run_.noteFullDisk();
  const std::size_t server = active.victims[0];
  announce(active,
           std::format("the disk of {} is full, {}", active.victimNames, forHowLong(active.fault)));
  const std::uint64_t before = testbed_.logCounts(server).writeFailures;
  const Duration end = run_.now() + active.fault.length;
  while (!testbed_.isListening(server) && run_.now() < end && run_.sleep(50ms)) continue;
  testbed_.hold(active.victims);
  do {
    const std::unique_lock lock = testbed_.lockDisks();
    if (testbed_.isListening(server)) checkSetup(testbed_.disk(server).fill());
  } while (run_.sleep(200ms) && run_.now() < end);
  const std::unique_lock lock = testbed_.lockDisks();
  checkSetup(testbed_.disk(server).removeFiller());
  testbed_.release(active.victims);
  return testbed_.logCounts(server).writeFailures > before;
}

}  // namespace raft::torment
