// Runs in which the syncs of stores fail, and an operator puts other stores in their place.
//
// The judge's rule: no member destroys the last copy of any data.
#include <format>

#include "node/directory/file_kinds.h"
#include "node/simulator/nemesis.h"
#include "node/simulator/retries.h"
#include "node/simulator/run.h"

namespace raft::node::simulator {

namespace {

class StoreRun {
 public:
  explicit StoreRun(std::uint64_t seed)
      : cluster_(seed, drawFounders(seed, Profile::Stores)),
        swarm_(cluster_, seed, Profile::Stores) {}

  const Timeline& timeline() const { return timeline_; }
  void play() {
    nemesis_.begin(endOfFaults, 1s);
    found();
    for (int step = 0; step < 12 && isGoing(); ++step) {
      write();
      SimulatedMember& member = timeline_.oneOf(cluster_.members);
      if (member.isAwake()) disturb(member);
      timeline_.run(timeline_.upTo(100ms));
      startAll();
    }
    timeline_.run(std::max(endOfFaults - timeline_.now(), Duration()));
    for (SimulatedMember& member : cluster_.members) {
      member.store.failsNextSync = false;
      member.crash(Crash::PowerCut);
    }
    startAll();
    for (SimulatedMember& member : cluster_.members) {
      if (isGoing() && !cluster_.await(member.call({.kind = ClientRequest::Kind::Read}, 30s)))
        timeline_.fail(member.name() + " does not serve");
    }
    cluster_.checks.finish();
  }

 private:
  static constexpr Time endOfFaults = 3s;  // of the swarm

  bool isGoing() const { return timeline_.failure().empty(); }

  void found() {
    for (SimulatedMember& member : cluster_.members) {
      member.keepsState = true;
      member.store.failsNextSync = swarm_.has("failed sync of a store") && timeline_.oneIn(5);
    }
    startAll();
  }

  void write() {
    SimulatedMember& member = timeline_.oneOf(cluster_.members);
    for (std::uint64_t left = timeline_.random.below(4); left > 0 && member.isAwake(); --left)
      await(member, member.call({.value = std::format("v{}", ++values_)}, 2s));
  }
  template <class T>
  void await(const SimulatedMember& member, const FutureResult<T>& answer) {
    timeline_.runUntil([&] { return answer->has_value() || !member.isUp(); }, 5s);
  }

  void disturb(SimulatedMember& member) {
    const Crash crash = timeline_.oneIn(2) ? Crash::Kill : Crash::PowerCut;
    switch (timeline_.random.below(7)) {
      case 0: return member.crash(crash);
      case 1: return offerOtherStore(member);
      case 2: member.crashAfter(timeline_.random.below(12), crash, Worker::Machine); break;
      case 3: member.store.failsNextSync = swarm_.has("failed sync of a store"); break;
      case 4: return interruptLoad(member);
      default: break;
    }
    await(member, member.snapshot(2s));
  }

  // The others compact their logs meanwhile, so the member needs a snapshot.
  void interruptLoad(SimulatedMember& member) {
    if (cluster_.members.size() < 3 || !swarm_.has("kill in a store")) return;
    member.crash(Crash::Kill);
    for (SimulatedMember& other : cluster_.members) {
      if (other.isAwake()) await(other, other.call({}, 2s));
      if (other.isAwake()) await(other, other.snapshot(2s));
    }
    member.killIn(StoreCall::Load);
  }

  // No disk loses what it has synced. So only a passing fault excuses a refusal.
  void startAll() {
    for (SimulatedMember& member : cluster_.members) {
      while (isGoing() && !member.isUp()) {
        nemesis_.harmStart(member);
        if (!member.start()) timeline_.run(50ms);
        if (timeline_.now() > 10min) timeline_.fail(member.name() + " never starts again");
      }
    }
  }

  // A copy of the member meets that store, so that the cluster goes on whatever it decides.
  void offerOtherStore(SimulatedMember& member) {
    if (!swarm_.strikes("foreign store")) return;
    member.crash(Crash::Kill);
    SimulatedMember& copy = cluster_.copyOf(member);
    Contents other{.firstState = 2};
    other.values[0] = "precious";
    if (timeline_.oneIn(3)) other.mark = Mark{1, 1, 1}.bytes();
    copy.store.commits = {other};
    // Within a load, a store may have any data and any mark.
    if (copy.folder.files().contains(fileName(FileKind::StoreLoading))) return;
    if (copy.start() || copy.store.commits != std::vector{other})
      timeline_.fail(copy.name() + " has accepted data that the cluster never had");
  }

  Cluster cluster_;
  Timeline& timeline_ = cluster_.timeline;
  Swarm swarm_;
  Nemesis nemesis_{swarm_};
  Retries retries_{swarm_, endOfFaults};
  std::uint64_t values_ = 0;
};

}  // namespace

Outcome runWithStores(std::uint64_t seed) {
  StoreRun run(seed);
  return outcomeOf(run.timeline(), [&] { run.play(); });
}

}  // namespace raft::node::simulator
