#include "node/simulator/member.h"

#include <format>
#include <utility>

#include "node/wire/frame.h"
#include "raft/wire.h"

namespace raft::node::simulator {

namespace {

std::string signatureOf(std::string_view text, const std::string& key) {
  return key.empty() ? "" : std::to_string(hashWith(hashOf(key), hashOf(text)));
}

}  // namespace

SimulatedMember::SimulatedMember(std::uint32_t number, Settings settings, Timeline& timeline,
                                 Network& network, Checks& checks)
    : settings(std::move(settings)),
      folder(Random{timeline.random.next()}, "m" + std::to_string(number)),
      number_(number),
      timeline_(timeline),
      network_(network),
      checks_(checks) {}

// Processes.

Result<> SimulatedMember::start() {
  if (incarnation_ != 0) timeline_.disturb();
  for (Judge* judge : judges) judge->beforeStart(*this);
  Result<> started = open();
  for (Judge* judge : judges) judge->afterStart(*this, started);
  return started;
}

Result<> SimulatedMember::open() {
  timeline_.note(
      std::format("{} starts at {}, and knows version {}", name(), settings.address, knownVersion));
  process_ = std::make_unique<Process>();
  process_->machine = service != nullptr ? service->attach() : newMachine();
  const auto ofService = service != nullptr ? serviceSettings.onHistoryLost : nullptr;
  serviceSettings.onHistoryLost = [this, ofService](const HistoryLoss& loss) {
    onHistoryLost(loss);
    if (ofService) ofService(loss);
  };
  process_->maxVersion = settings.maxVersion;
  if (leaseDraws) drawLease(*leaseDraws);
  if (!timeoutDraws.empty()) settings.electionTimeout = timeline_.oneOf(timeoutDraws);
  Result<std::unique_ptr<Node>> node;
  const auto openNode = [&] {
    node = Node::open(settings, timeline_.random.next(), *this, folder, *process_->machine);
  };
  if (!survives(openNode)) return notDone(Error::Code::Stopped, "It has crashed.");
  if (node) process_->node = std::move(*node);
  if (folder.isPowerCut()) {
    ++timeline_.counters["crashes in a start"];
    crash(nextCrash_);
    return notDone(Error::Code::Stopped, "It has crashed.");
  }
  if (!node) {
    timeline_.note(name() + " does not start: " + node.error().message);
    end(false);
    return std::unexpected(node.error());
  }
  if (keepsState && status().lastApplied > status().snapshotIndex)
    ++timeline_.counters["starts from a store"];
  network_.listen(*this, settings.address);
  wake();
  if (service != nullptr) service->onStarted();
  return {};
}

// Promises run on the true time, so these rates reach the largest difference that leases allow.
void SimulatedMember::drawLease(Random& random) {
  constexpr std::array percents{90, 90, 100, 110};
  settings.leaseReads = random.below(4) != 0;
  process_->clockPercent = percents[random.below(percents.size())];
  if (settings.leaseReads)
    timeline_.note(
        std::format("{} has leases, by a clock at {} %", name(), process_->clockPercent));
}

void SimulatedMember::crash(Crash crash) {
  timeline_.note(name() + (crash == Crash::Kill ? " is killed" : " loses power"));
  if (isUp()) ++timeline_.counters[crash == Crash::Kill ? "kills" : "power cuts"];
  folder.cutPowerAfter(0);  // no destructor cleans up
  if (isUp()) end(crash == Crash::PowerCut);
  cancelCrash();
  if (storeAtKill_) store = std::move(*storeAtKill_);
  storeAtKill_.reset();
  loseCommits();
  if (crash == Crash::Kill) return;
  store.dropCache();
  const auto before = folder.files();
  folder.crash();
  for (const auto& [file, bytes] : folder.files()) {
    const bool isTorn = file.contains("log") && before.contains(file) && before.at(file) != bytes;
    if (isTorn) ++timeline_.counters["torn tails"];
  }
}

void SimulatedMember::crashAfter(std::uint64_t operations, Crash crash,
                                 std::optional<Worker> worker) {
  nextCrash_ = crash;
  if (worker) {
    plannedCrash_ = {operations, *worker};
  } else {
    folder.cutPowerAfter(operations);
  }
}

void SimulatedMember::cancelCrash() {
  plannedCrash_.reset();
  fatalCall_.reset();
  folder.cutPowerAfter(UINT64_MAX);
}

void SimulatedMember::pause(Duration duration) {
  ++timeline_.counters["pauses"];
  timeline_.disturb(duration);
  pausedUntil_ = std::max(pausedUntil_, timeline_.now() + duration);
}

void SimulatedMember::suspend(Duration duration) {
  pause(duration);
  suspendedUntil_ = pausedUntil_;
  slept_ += duration;
}

// A busy member's sockets keep sending for a moment, and the rest waits in the process.
void SimulatedMember::beBusy(Duration duration) {
  busyUntil_ = std::max(busyUntil_, timeline_.now()) + duration;
  pause(busyUntil_ - timeline_.now());
  if (duration <= 50ms) return;
  timeline_.after(50ms, [this] { network_.holdAllFrom(number_, busyUntil_ - timeline_.now()); });
}

void SimulatedMember::stall(Worker worker, Duration duration) {
  ++timeline_.counters["stalls"];
  timeline_.disturb(duration);
  process_->workers[std::to_underlying(worker)].stalledUntil = timeline_.now() + duration;
}

void SimulatedMember::stop() {
  timeline_.note(name() + " is told to stop");
  process_->isStopping = true;
  process_->node->stop();
  wake();
}

void SimulatedMember::exitAfterStop() {
  timeline_.note(name() + " has stopped");
  const Status last = status();
  const bool isTooOld =
      last.problemCode == Error::Code::NeedsUpgrade && last.knownVersion < checks_.highestRaise();
  if (isTooOld) ++timeline_.counters["stops at an unknown version"];
  const bool isRotten = mayRot && last.problemCode == Error::Code::CorruptState;
  if (!process_->isStopping && !hasCauseToStop(last) && !isTooOld && !isRotten) {
    timeline_.fail(name() + " stops without cause: " + last.problem);
  }
  if (!process_->calls.empty()) timeline_.fail(name() + " stops without ending all calls");
  end(false);
}

void SimulatedMember::end(bool isSilent) {
  for (const auto& [call, due] : process_->calls) checkInTime(due);
  if (process_->node) lastStatus_ = status();
  process_.reset();
  network_.leave(*this, isSilent);
  pausedUntil_ = suspendedUntil_ = busyUntil_ = {};
  slept_ = {};
  hasLostPower_ = isSilent;
  ++incarnation_;
  if (service != nullptr) service->detach();
  onDown();
}

// Events.

void SimulatedMember::post(Time time, std::function<void()> event) {
  timeline_.at(time, [this, incarnation = incarnation_, event = std::move(event)]() mutable {
    if (incarnation != incarnation_) return;
    if (!isAwake()) return post(pausedUntil_ + timeline_.upTo(2ms), std::move(event));
    event();
    if (isUp() && folder.isPowerCut()) crash(nextCrash_);
  });
}

void SimulatedMember::turnAt(Time time) {
  if (time >= process_->nextTurn) return;
  process_->nextTurn = time;
  post(time, [this, time] {
    if (process_->nextTurn == time) turn();
  });
}

void SimulatedMember::turn() {
  process_->nextTurn = Time::max();
  for (Judge* judge : judges) judge->beforeTurn(*this);
  if (service != nullptr) service->beforeTurn();
  linger();
  // Any other exception ends the run.
  if (!store.failsNextSync) {
    process_->node->turn();
  } else if (!survives([this] { process_->node->turn(); })) {
    return;
  }
  process_->node->assertInvariants();
  if (busyUntil_ > timeline_.now()) {
    post(busyUntil_, [this] { flush(); });
  } else {
    flush();
  }
  if (service != nullptr && !folder.isPowerCut()) service->afterTurn();
  for (Judge* judge : judges) judge->afterTurn(*this);
  if (process_->node->isStopped()) return exitAfterStop();
  const Time deadline = std::min(process_->node->deadline(), Time::max() - slept_) + slept_;
  process_->idleTurns = deadline > timeline_.now() ? 0 : process_->idleTurns + 1;
  if (process_->idleTurns > 1000) timeline_.fail(name() + " turns without rest");
  // After a long turn, what has arrived meanwhile comes first, as in the runtime.
  turnAt(std::max({deadline, timeline_.now() + 10us, busyUntil_ + 1ms}));
}

LinkId SimulatedMember::accepted() {
  wake();
  return process_->node->accepted();
}

void SimulatedMember::received(LinkId link, std::string_view bytes) {
  std::string seen(bytes);
  onReceive(link, seen);
  process_->node->received(link, seen);
  checks_.leases.check();
  wake();
}

void SimulatedMember::closed(LinkId link, const std::string& why) {
  process_->node->closed(link, why);
  wake();
}

DiskUsage SimulatedMember::diskUsage() {
  if (folder.capacity() == UINT64_MAX) return {};
  const std::uint64_t used = folder.usedBytes();
  constexpr std::uint64_t othersBytes = 100'000;  // the files of other programs
  return {used, folder.capacity() - std::min(folder.capacity(), used),
          folder.capacity() + othersBytes, folder.freeInodes()};
}

void SimulatedMember::onHistoryLost(const HistoryLoss& loss) {
  timeline_.note(name() + " reports: " + sentenceOf(loss));
  reports_ += sentenceOf(loss);
  for (Judge* judge : judges) judge->lostHistory(*this, loss);
}

// The rest of Host.

std::vector<std::string> SimulatedMember::signWithEach(std::string_view text) {
  if (secondPassword.empty()) return {signatureOf(text, password)};
  return {signatureOf(text, password), signatureOf(text, secondPassword)};
}

std::vector<std::string> SimulatedMember::signAsClient(std::string_view text) {
  if (!hasAdminPassword()) return {};
  return {signatureOf(text, serviceSettings.clientPasswords().front())};
}

void SimulatedMember::addAdminPassword(const std::string& admin) {
  serviceSettings.clientPasswords = [client = std::exchange(password, admin)] {
    return std::vector{client};
  };
}

// Reading the clock has no side effect, since compilers evaluate operands in different orders.
Time SimulatedMember::now() { return ownTime(std::max(timeline_.now(), busyUntil_)); }

Time SimulatedMember::bootTime() {
  return timeline_.now().sinceOrigin() * process_->clockPercent / 100 + suspendedFor;
}

void SimulatedMember::linger() {
  if (hasLongTurns && timeline_.oneIn(10)) timeline_.skip(timeline_.upTo(8ms));
}

// The cluster's time depends on the order in which a member reads its two clocks. So time may pass
// between them, and an expression that reads this one must read no other.
Duration SimulatedMember::wallTime() {
  linger();
  if (wallOffset > 0s) checks_.time.clockIsAhead(id_);
  const Duration busy = std::max(busyUntil_ - timeline_.now(), Duration::zero());
  checks_.time.clockIsRead(busy);
  const Duration time = checks_.time.trueTime() + busy + wallOffset;
  linger();
  return time;
}

void SimulatedMember::dial(LinkId link, const std::string& address) {
  network_.dial(*this, link, address);
}

void SimulatedMember::send(LinkId link, std::string bytes) {
  linger();
  onSend(bytes);
  if (folder.isPowerCut()) return;
  if (!judges.empty()) showPackets(bytes);
  process_->unsent.emplace_back(link, std::move(bytes));
}

void SimulatedMember::showPackets(std::string_view bytes) {
  while (!bytes.empty()) {
    const auto body = takeFrame(bytes, maxFrameBytes).value_or(std::nullopt);
    const std::optional<Packet> packet = wire::valueOf<Packet>(body.value_or(""));
    if (!packet) return timeline_.fail(name() + " sends a broken frame");
    for (Judge* judge : judges) judge->sent(*this, *packet);
  }
}

void SimulatedMember::flush() {
  for (const auto& [link, bytes] : std::exchange(process_->unsent, {}))
    network_.send(*this, link, bytes);
}

void SimulatedMember::close(LinkId link) {
  flush();
  network_.close(*this, link);
}

void SimulatedMember::report(const node::Event& event) {
  const std::string sentence = sentenceOf(event);
  timeline_.note(name() + " reports: " + sentence);
  reports_ += sentence + "\n";
  events_.push_back(event);
  onEvent(event);
  if (service != nullptr) service->onEvent(event);
  for (Judge* judge : judges) judge->reported(*this, event);
  if (std::holds_alternative<event::StatesAgree>(event)) process_->knowsItIsWrong = false;
  const auto* diverged = std::get_if<event::StateDiverged>(&event);
  if (diverged == nullptr) return;
  if (!mayDiffer) timeline_.fail(name() + " reports: " + sentence);
  process_->knowsItIsWrong =
      diverged->verdict == event::StateDiverged::Verdict::SelfWrong && !diverged->isOfReplies;
  if (process_->knowsItIsWrong) ++timeline_.counters["members found wrong"];
}

void SimulatedMember::started(const Server& server) {
  id_ = server.id;
  process_->entries.onStart(server, folder);
  process_->server = &server;
  if (settings.leaseReads) {
    checks_.leases.watch(number_, [this] {
      return isChecked && runningNode() && runningNode()->holdsLease() ? process_->server : nullptr;
    });
  }
  if (wallOffset > 0s) checks_.time.clockIsAhead(id_);  // the Hello went out without an id
  const MachineVersion known = process_->machine->knownVersion();
  if (isChecked)
    checks_.started(process_->entries.of(server), std::exchange(hasStartedServer_, true),
                    std::min(known, process_->maxVersion.value_or(known)));
}

void SimulatedMember::stepped(const Input& input, const Effects& effects, const Server& server) {
  const auto judge = [&](const Effects& whole, const Server& after) {
    if (isChecked) checks_.stepped(input, whole, after);
    onStep(whole, after);
    for (Judge* each : judges) each->stepped(*this, whole, after);
  };
  WholeEntries& entries = process_->entries;
  entries.onStep(effects);
  const bool sends = WholeEntries::sendsEvicted(effects);
  const bool applies = WholeEntries::hasEvicted(effects.apply.entries);
  if (sends) ++timeline_.counters["evicted entries sent"];
  if (applies) ++timeline_.counters["evicted entries applied"];
  const bool isFirst = !std::exchange(process_->hasStepped, true);
  isFirst || sends || applies ? judge(entries.of(effects), entries.of(server))
                              : judge(effects, server);
  linger();
}

}  // namespace raft::node::simulator
