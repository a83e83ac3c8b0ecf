#include "torment/nemesis.h"

#include <algorithm>
#include <csignal>
#include <thread>

#include <fmt/core.h>

#include "text/text.h"
#include "torment/clients.h"

namespace raft::torment {
namespace {

using namespace std::chrono_literals;

std::string forHowLong(const Fault& fault) {
  return fmt::format("for {:.1f} s", std::chrono::duration<double>(fault.length).count());
}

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

void Nemesis::run(std::uint64_t seed, const FaultKinds& kinds) {
  using enum FaultLane;
  std::vector<std::jthread> threads;
  for (const FaultLane lane : {Processes, Network, Membership, Machines}) {
    threads.emplace_back(&Nemesis::runLane, this, Schedule(seed, lane, kinds));
  }
  threads.clear();
  std::ranges::sort(marks_, {}, &Chart::Fault::begin);
}

void Nemesis::runLane(Schedule schedule) {
  while (!schedule.isEmpty()) {
    const Fault fault = schedule.next();
    if (!trial_.sleep(fault.calm)) return;
    Strike strike = aim(fault);
    if (trial_.isOver()) return;
    const bool isEffective = carryOut(strike);
    strike.mark.end = trial_.now();
    const std::lock_guard lock(mutex_);
    ++counts_[fault.kind].tried;
    counts_[fault.kind].effective += isEffective ? 1 : 0;
    if (!strike.mark.kind.empty()) marks_.push_back(strike.mark);
  }
}

// It waits a while for a leader, or most faults would hit a cluster that does nothing anyway.
Nemesis::Strike Nemesis::aim(const Fault& fault) const {
  const Duration latest = trial_.now() + 1500ms;
  std::optional<std::size_t> leader = findLeader(testbed_);
  while (!leader && trial_.now() < latest && trial_.sleep(100ms)) leader = findLeader(testbed_);

  Strike strike = {.fault = fault, .random = {.seed = fault.seed}, .victims = testbed_.members()};
  Servers& victims = strike.victims;
  const auto place = [&](std::size_t server) { return hashWith(fault.seed, server); };
  std::ranges::sort(victims, {}, place);
  if (fault.victims == Victims::Leader && leader) {
    victims = {*leader};
  } else if (fault.victims == Victims::Several) {
    victims.resize(1 + strike.random.below(victims.size() - 1));
  } else if (fault.victims != Victims::All) {
    victims.resize(1);
  }
  for (std::size_t server = 0; server < testbed_.size(); ++server) {
    if (std::ranges::count(victims, server) == 0) strike.others.push_back(server);
  }
  strike.who = fault.victims == Victims::All ? "all" : lettersOf(victims);
  if (fault.victims != Victims::All && leader && std::ranges::count(victims, *leader) != 0) {
    strike.who += victims.size() == 1 ? " (the leader)" : " (" + letterOf(*leader) + " leads)";
  }
  return strike;
}

void Nemesis::announce(Strike& strike, const std::string& what) const {
  strike.mark = {.begin = trial_.now(), .kind = nameOf(strike.fault.kind), .what = what};
  trial_.say(fmt::format("{:<10} {}", strike.mark.kind, what));
}

bool Nemesis::succeeds(const Result<>& result) const {
  if (!result) trial_.giveUp(result.error().message);
  return result.has_value();
}

bool Nemesis::carryOut(Strike& strike) {
  switch (strike.fault.kind) {
    case FaultKind::Kill: return kill(strike);
    case FaultKind::Pause: return pause(strike);
    case FaultKind::Partition:
    case FaultKind::OneWay: return cut(strike);
    case FaultKind::Delay: return delay(strike);
    case FaultKind::Reset: return reset(strike);
    case FaultKind::Members: return changeMembers(strike);
    case FaultKind::Transfer: return transfer(strike);
    case FaultKind::BitFlip: return flipBit(strike);
    case FaultKind::Clock: return jumpClock(strike);
    case FaultKind::PowerCut: return cutPower(strike);
    case FaultKind::FullDisk: return fillDisk(strike);
  }
  return false;
}

bool Nemesis::kill(Strike& strike) {
  announce(strike, fmt::format("kill -9 of {}, down {}", strike.who, forHowLong(strike.fault)));
  testbed_.hold(strike.victims);
  const Servers killed = testbed_.kill(strike.victims);
  trial_.sleep(strike.fault.length);
  testbed_.release(strike.victims);
  return !killed.empty();
}

bool Nemesis::pause(Strike& strike) {
  announce(strike, fmt::format("SIGSTOP to {}, {}", strike.who, forHowLong(strike.fault)));
  const Servers paused = testbed_.signal(strike.victims, SIGSTOP);
  trial_.sleep(strike.fault.length);
  testbed_.signal(paused, SIGCONT);
  return !paused.empty();
}

bool Nemesis::cut(Strike& strike) {
  const bool isOneWay = strike.fault.kind == FaultKind::OneWay;
  const bool isDeaf = !isOneWay || strike.random.below(2) == 0;
  const bool isMute = !isOneWay || !isDeaf;
  const char* const way = !isOneWay ? "to or from" : isDeaf ? "to" : "from";
  announce(strike, fmt::format("no messages {} {}, {}", way, strike.who, forHowLong(strike.fault)));
  Proxy& proxy = testbed_.proxy();
  const std::uint64_t before = proxy.counts().heldBytes;
  const auto cutLink = std::bind_front(&Proxy::cut, &proxy);
  if (isDeaf) forEachLink(strike.others, strike.victims, cutLink);
  if (isMute) forEachLink(strike.victims, strike.others, cutLink);
  trial_.sleep(strike.fault.length);
  proxy.healAll();
  return proxy.counts().heldBytes > before;
}

bool Nemesis::delay(Strike& strike) {
  const auto most = std::chrono::milliseconds(20 + strike.random.below(380));
  announce(strike, fmt::format("messages to and from {} take up to {} ms, {}", strike.who,
                               most.count(), forHowLong(strike.fault)));
  Proxy& proxy = testbed_.proxy();
  const std::uint64_t before = proxy.counts().delayedBytes;
  forBothWays(strike.victims, strike.others, [&](std::size_t from, std::size_t to) {
    proxy.delay(from, to, std::chrono::milliseconds(1 + strike.random.below(most.count())));
  });
  trial_.sleep(strike.fault.length);
  proxy.healAll();
  return proxy.counts().delayedBytes > before;
}

// A short delay keeps commands in flight, so that a member must send them again.
bool Nemesis::reset(Strike& strike) {
  announce(strike, fmt::format("the connections of {} break again and again, {}", strike.who,
                               forHowLong(strike.fault)));
  Proxy& proxy = testbed_.proxy();
  const std::uint64_t before = proxy.counts().resets;
  forEachLink(strike.victims, strike.others,
              [&](std::size_t from, std::size_t to) { proxy.delay(from, to, 15ms); });
  const Duration end = trial_.now() + strike.fault.length;
  while (trial_.sleep(strike.random.between(50ms, 250ms)) && trial_.now() < end) {
    const std::size_t other = strike.others[strike.random.below(strike.others.size())];
    const bool losesAnswer = strike.random.below(2) == 0;
    losesAnswer ? proxy.reset(strike.victims[0], other) : proxy.reset(other, strike.victims[0]);
  }
  proxy.healAll();
  return proxy.counts().resets > before;
}

// The jumps are short, because the cluster's time stands still until the clocks have caught up, and
// no key expires meanwhile.
bool Nemesis::jumpClock(Strike& strike) {
  const std::size_t server = strike.victims[0];
  const auto jump = std::chrono::seconds(2 + strike.random.below(3));
  announce(strike, fmt::format("the clock of {} is {} s ahead, then as far behind, {}", strike.who,
                               jump.count(), forHowLong(strike.fault)));
  const WallClock& clock = testbed_.clock(server);
  bool wasAhead = false;
  succeeds(clock.setOffset(jump));
  const Duration end = trial_.now() + strike.fault.length / 2;
  while (trial_.sleep(200ms) && trial_.now() < end) {
    const std::optional<serve::RespReply> time = askServer(testbed_, server, {"TIME"}, 200ms);
    if (!time || time->elements.empty()) continue;
    const auto seconds = std::chrono::seconds(text::parseCount(time->elements[0].text).value_or(0));
    wasAhead |= seconds > std::chrono::system_clock::now().time_since_epoch();
  }
  succeeds(clock.setOffset(-jump));
  trial_.sleep(strike.fault.length / 2);
  succeeds(clock.setOffset(0s));
  return wasAhead;
}

// The cut follows the reply to an increment at once: nothing overwrites that, so its loss shows.
// The signal comes first, so that no member acts on what a dying disk tells it.
bool Nemesis::cutPower(Strike& strike) {
  std::vector<DiskImage*> disks;
  disks.reserve(strike.victims.size());
  for (const std::size_t server : strike.victims) disks.push_back(&testbed_.disk(server));
  tally_.awaitNext(incrementsName, 2s);
  std::unique_lock lock = testbed_.lockDisks();
  testbed_.hold(strike.victims);
  const Servers killed = testbed_.kill(strike.victims);
  announce(strike, fmt::format("no power for {}, {}", strike.who, forHowLong(strike.fault)));
  succeeds(DiskImage::cutPower(disks));
  testbed_.awaitEnd(killed);
  for (DiskImage* const disk : disks) succeeds(disk->powerOn());
  lock.unlock();
  trial_.sleep(strike.fault.length);
  testbed_.release(strike.victims);
  return !killed.empty();
}

// A member rightly refuses to start on a full disk, so none starts meanwhile.
bool Nemesis::fillDisk(Strike& strike) {
  const std::size_t server = strike.victims[0];
  announce(strike, fmt::format("the disk of {} is full, {}", strike.who, forHowLong(strike.fault)));
  const std::uint64_t before = testbed_.seen(server).writeFailures;
  const Duration end = trial_.now() + strike.fault.length;
  while (!testbed_.isListening(server) && trial_.now() < end && trial_.sleep(50ms)) continue;
  testbed_.hold(strike.victims);
  do {
    const std::unique_lock lock = testbed_.lockDisks();
    if (testbed_.isListening(server)) succeeds(testbed_.disk(server).fill());
  } while (trial_.sleep(200ms) && trial_.now() < end);
  const std::unique_lock lock = testbed_.lockDisks();
  succeeds(testbed_.disk(server).makeRoom());
  testbed_.release(strike.victims);
  return testbed_.seen(server).writeFailures > before;
}

}  // namespace raft::torment
