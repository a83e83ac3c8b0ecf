#include "node/simulator/retirement_judge.h"

#include <algorithm>
#include <format>
#include <utility>

#include "node/members/stored.h"

namespace raft::node::simulator {

void RetirementJudge::ordered(const Roster& old, Side side, std::uint64_t successor) {
  orders_.push_back({old, side, successor, timeline_.now()});
  watch(orders_.size() - 1);
}

bool RetirementJudge::isOrdered(const ClusterKey& cluster) const {
  return std::ranges::any_of(
      orders_, [&](const Order& it) { return ClusterKey{it.old.cluster, it.side} == cluster; });
}

bool RetirementJudge::isOfCopy(const Order& order) const {
  return std::ranges::any_of(processes_, [&](const Process& it) {
    const Status status = it.isUp ? it.volume.member.status() : it.last;
    return it.endedAt > order.time && status.cluster == order.old.cluster &&
           status.id == order.old.self.id;
  });
}

// A member that has joined knows of the order once it has stored an entry.
bool RetirementJudge::retires(const Process& successor, const Process& old) const {
  const SimulatedMember& member = successor.volume.member;
  if (!successor.isUp || successor.volume.lineage.lacksFile) return false;
  const SimulatedMember& other = old.volume.member;
  const bool isRotating = !other.secondPassword.empty() && other.secondPassword == member.password;
  if (member.password != other.password && !isRotating) return false;
  if (memberAt(old.roster.members, member.settings.address) == nullptr) return false;
  return std::ranges::any_of(orders_, [&](const Order& it) {
    return it.old.cluster == old.roster.cluster && isPresentMember(it.old, old.roster.self) &&
           it.successor == member.status().cluster && it.hasLed &&
           member.status().lastApplied != Index{0} && !isOfCopy(it) && !it.mayHaveMetQuorum;
  });
}

void RetirementJudge::watch(std::size_t number) {
  noteQuorum(orders_[number]);
  if (!orders_[number].hasLed) timeline_.after(10ms, [this, number] { watch(number); });
}

// From its start to its first election, the successor may find that the old cluster has a quorum.
void RetirementJudge::noteQuorum(Order& order) const {
  if (order.hasLed) return;
  bool isLooking = false;
  bool hasQuorum = false;
  for (const Process& it : processes_) {
    if (!it.isUp) continue;
    const Status status = it.volume.member.status();
    isLooking |= status.cluster == order.successor;
    order.hasLed |= status.cluster == order.successor && status.role == RoleName::Leader;
    const bool isOld = status.cluster != order.successor && isOrdered({status.cluster, order.side});
    hasQuorum |= isOld && (status.leader || !status.noQuorum);
  }
  order.mayHaveMetQuorum |= isLooking && hasQuorum;
}

void RetirementJudge::started(Volume& volume) {
  SimulatedMember& member = volume.member;
  const auto file = readRosterFile(member.folder).value_or(std::nullopt);
  Process& process = processes_.emplace_back(Process{volume, file ? file->roster : Roster()});
  for (Order& order : orders_) noteQuorum(order);
  for (const Process& other : processes_) {
    if (retires(other, process)) process.successor = &other;
  }
  member.onDown = [this, &process, next = member.onDown] {
    next();
    if (!std::exchange(process.isUp, false)) return;
    process.endedAt = timeline_.now();
    const Status& last = process.last = process.volume.member.status();
    if (!last.problem.contains("has retired")) return;
    ++timeline_.counters["members retired"];
    if (!isOrdered({last.cluster, process.volume.lineage.side}))
      timeline_.fail(process.volume.member.name() + " retires without an order");
  };
}

void RetirementJudge::served(const Volume& volume) {
  for (const Process& it : processes_) {
    if (&it.volume != &volume || !it.isUp || !it.successor || !retires(*it.successor, it)) continue;
    timeline_.fail(std::format("{} serves beside its successor {}", volume.member.name(),
                               it.successor->volume.member.name()));
  }
}

}  // namespace raft::node::simulator
