#include "node/simulator/health_check.h"

#include <algorithm>
#include <format>

namespace raft::node::simulator {

namespace {

// The faults of some disks, which last for as long as this object.
class SickDisks {
 public:
  explicit SickDisks(Timeline& timeline) : timeline_(timeline) {}
  SickDisks(const SickDisks&) = delete;
  ~SickDisks() {
    for (SimulatedMember* member : broken_) member->folder.cancelFailures();
    for (SimulatedMember* member : full_) member->folder.setCapacity(UINT64_MAX);
    for (SimulatedMember* member : hung_) {
      if (member->isUp()) member->stall(Worker::Log, {});
    }
  }

  // Without a reserve, a full disk is a broken one.
  void add(SimulatedMember& member) {
    const std::uint64_t kind = timeline_.random.below(member.settings.reserveBytes == 0 ? 2 : 3);
    (kind == 0 ? broken_ : kind == 1 ? hung_ : full_).push_back(&member);
    const char* verb = kind == 0 ? " breaks" : kind == 1 ? " hangs" : " fills up";
    timeline_.note("the disk of " + member.name() + verb);
  }

  void run(Duration duration) {
    const auto renew = [this] {
      for (SimulatedMember* member : broken_) member->folder.failNextSync();
      for (SimulatedMember* member : full_) member->folder.setCapacity(member->folder.usedBytes());
      for (SimulatedMember* member : hung_) {
        if (member->isUp()) member->stall(Worker::Log, 1s);
      }
      return false;
    };
    renew();
    timeline_.runUntil(renew, duration);
  }

  // A member may have all the room that it needs, until its log grows.
  void awaitAlarms() {
    for (SimulatedMember* member : full_) {
      for (int i = 0; i < 30 && member->isAwake(); ++i) {
        if (std::ranges::count(member->status().alarms, Error::Code::DiskFull, &Alarm::code) != 0)
          break;
        member->call({}, 1s);
        run(100ms);
      }
    }
  }

  template <class T>
  bool succeeds(const FutureResult<T>& answer) {
    for (int i = 0; i < 200 && !answer->has_value(); ++i) run(100ms);
    return answer->value_or(unknown("It has not ended.")).has_value();
  }

 private:
  Timeline& timeline_;
  std::vector<SimulatedMember*> broken_ = {};
  std::vector<SimulatedMember*> hung_ = {};
  std::vector<SimulatedMember*> full_ = {};
};

bool areSettledVoters(const Cluster& cluster, const std::vector<SimulatedMember*>& members) {
  return std::ranges::all_of(cluster.members, [&](const SimulatedMember& member) {
    if (std::ranges::count(members, &member) == 0) return member.mayStop && !member.isUp();
    const std::vector<MemberStatus> listed = member.status().members;
    return member.isAwake() && !member.mayStop && !member.mayDiffer &&
           listed.size() == members.size() && std::ranges::all_of(listed, &MemberStatus::isVoter);
  });
}

void checkViewOf(const SimulatedMember& member, const ServerSet& sick, Timeline& timeline) {
  const Status status = member.status();
  if (status.failureTolerance != 0) timeline.fail(member.name() + " tolerates one more failure");
  for (const MemberStatus& each : status.members) {
    if (each.isUsable == sick.contains(each.id))
      timeline.fail(member.name() + " wrongly says: " + sentenceOf(each.id, each.health));
  }
}

}  // namespace

void checkThatOnlyStoringMembersCount(Cluster& cluster, std::vector<SimulatedMember*> members) {
  Timeline& timeline = cluster.timeline;
  // A disk that was full counts as such until its member has refilled its reserve.
  const auto isFull = [](const SimulatedMember* it) {
    return it->isUp() &&
           std::ranges::count(it->status().alarms, Error::Code::DiskFull, &Alarm::code) != 0;
  };
  timeline.runUntil([&] { return std::ranges::none_of(members, isFull); }, 15s);
  if (members.size() < 3 || members.size() % 2 == 0 || !areSettledVoters(cluster, members)) return;
  ++timeline.counters["sick minority"];
  const std::vector<SimulatedMember*> all = members;
  SickDisks disks(timeline);
  ServerSet sick;
  while (sick.size() < all.size() / 2) {
    SimulatedMember* member = timeline.oneOf(members);
    disks.add(*member);
    sick.insert(member->lastId());
    std::erase(members, member);
  }
  disks.awaitAlarms();
  disks.run(200ms + timeline.upTo(500ms));

  const SimulatedMember& needed = *timeline.oneOf(members);
  SimulatedMember& asked = *timeline.oneOf(members);
  const bool isRemoved = disks.succeeds(asked.remove(needed.lastId(), 2s));
  if (isRemoved || !asked.isAwake() || !disks.succeeds(asked.call({}, 15s)))
    return timeline.fail("the removal of " + needed.name() + " leaves no majority that can store");

  disks.run(maxDiskJobTime + 1s);
  for (const SimulatedMember* member : all) {
    if (member->isUp()) checkViewOf(*member, sick, timeline);
  }
  if (asked.isAwake() && disks.succeeds(asked.transfer(sick.last(), 1s)))
    timeline.fail(std::format("member {} leads, although it cannot store", sick.last()));
}

}  // namespace raft::node::simulator
