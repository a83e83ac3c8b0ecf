// Runs in which the syncs of stores fail, and an operator puts other stores in their place.
//
// The judge's rule: no member destroys the last copy of any data.
#include <tuple>

#include "node/simulator/cluster.h"
#include "node/simulator/run.h"

namespace raft::node::simulator {

namespace {

class StoreRun {
 public:
  explicit StoreRun(std::uint64_t seed) : cluster_(seed, seed % 2 == 0 ? 1 : 3) {}

  const Timeline& timeline() const { return timeline_; }
  void play() {
    found();
    for (int step = 0; step < 12 && isGoing(); ++step) {
      write();
      SimulatedMember& member = timeline_.oneOf(cluster_.members);
      if (member.isUp()) disturb(member);
      timeline_.run(timeline_.upTo(100ms));
      startAll();
    }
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
  bool isGoing() const { return timeline_.failure().empty(); }

  void found() {
    const bool tellsOfData = !timeline_.oneIn(4);
    cluster_.checks.firstState = timeline_.random.below(2);
    for (SimulatedMember& member : cluster_.members) {
      member.keepsState = true;
      member.store.commits = {{.firstState = cluster_.checks.firstState}};
      member.store.tellsOfData = tellsOfData;
      member.store.syncs = tellsOfData && !timeline_.oneIn(4);
      member.store.loadsAtOnce = timeline_.oneIn(2);
      member.store.failsNextSync = timeline_.oneIn(5);
    }
    startAll();
  }

  void write() {
    SimulatedMember& member = timeline_.oneOf(cluster_.members);
    for (std::uint64_t left = timeline_.random.below(4); left > 0 && member.isUp(); --left)
      await(member, member.call({.value = words("v", ++values_)}, 2s));
  }
  template <class T>
  void await(const SimulatedMember& member, const FutureResult<T>& answer) {
    timeline_.runUntil([&] { return answer->has_value() || !member.isUp(); }, 5s);
  }

  void disturb(SimulatedMember& member) {
    const Crash crash = timeline_.oneIn(2) ? Crash::Kill : Crash::PowerCut;
    switch (timeline_.random.below(6)) {
      case 0: return member.crash(crash);
      case 1: return offerOtherStore(member);
      case 2: member.crashAfter(timeline_.random.below(12), crash, Worker::Machine); break;
      case 3: member.store.failsNextSync = true; break;
      default: break;
    }
    await(member, member.snapshot(2s));
  }

  // No disk loses what it has synced. So a start fails only if its member has dropped a last copy.
  void startAll() {
    for (SimulatedMember& member : cluster_.members) {
      while (isGoing() && !member.isUp()) {
        const Result<> started = member.start();
        if (!started && started.error().code != Error::Code::Stopped)
          timeline_.fail(member.name() + " has lost its data: " + started.error().message);
      }
    }
  }

  // A copy of the member meets that store, so that the cluster goes on whatever it decides.
  void offerOtherStore(SimulatedMember& member) {
    member.crash(Crash::Kill);
    SimulatedMember& copy = cluster_.copyOf(member);
    Contents other{.firstState = 2};
    other.values[0] = "precious";
    if (timeline_.oneIn(3)) other.mark = Mark{1, 1, 1}.bytes();
    copy.store.commits = {other};
    std::ignore = copy.start();  // a refusal keeps the data, too
    copy.crash(Crash::PowerCut);
    const auto hasIt = [](const auto& file) { return file.second.contains("precious"); };
    const bool isInStore = copy.store.loads == member.store.loads;
    if (!isInStore && std::ranges::none_of(copy.folder.files(), hasIt))
      timeline_.fail(copy.name() + " has overwritten data that the cluster never had");
  }

  Cluster cluster_;
  Timeline& timeline_ = cluster_.timeline;
  std::uint64_t values_ = 0;
};

}  // namespace

Outcome runWithStores(std::uint64_t seed) {
  StoreRun run(seed);
  return outcomeOf(run.timeline(), [&] { run.play(); });
}

}  // namespace raft::node::simulator
