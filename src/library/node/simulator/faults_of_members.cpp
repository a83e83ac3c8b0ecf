// Members that stay learners, or are lost for good: a wiped disk, and spares that join and vanish.
//
// A run has at most one such loss, in a cluster that is whole, and no removal or move beside it.
// So the members that are left must be a majority.
#include <algorithm>
#include <format>

#include "node/directory/file_kinds.h"
#include "node/simulator/faults.h"
#include "wal/format.h"

namespace raft::node::simulator {

// Whether all members vote, are connected to each other, and have applied commands.
bool Faults::mayLoseMembers(std::uint64_t fewest) const {
  const std::uint64_t size = cluster_.members.size();
  const auto isWhole = [&](const SimulatedMember& member) {
    if (!member.isAwake() || member.mayStop || !member.isEstablished()) return false;
    const std::vector<MemberStatus> listed = member.status().members;
    return listed.size() == size && std::ranges::all_of(listed, [](const MemberStatus& each) {
             return each.isVoter && each.isConnected;
           });
  };
  return !hasLosses_ && !hasCorrupted_ && size >= fewest &&
         std::ranges::all_of(cluster_.members, isWhole);
}

// A cluster is seldom whole while other faults go on.
void Faults::retry(Fault fault) {
  timeline_.after(100ms, [this, fault] {
    if (!isOver() && !hasLosses_) (this->*fault)();
  });
}

void Faults::lose(SimulatedMember& member) {
  member.mayStop = true;
  swarm_.causes.onMixUp();
  states_[member.number()].isLost = true;
  member.crash(anyCrash());
}

// A newcomer that would raise the majority gets no vote while a voter is away. When that one
// returns, the leader is left with the learner alone, who must count for nothing.
void Faults::addLearner() {
  SimulatedMember* leader = cluster_.leader();
  if (cluster_.members.size() != 3 && cluster_.members.size() != 5) return;
  if (leader == nullptr || !mayLoseMembers(3)) return retry(&Faults::addLearner);
  swarm_.count("long learner");
  const SimulatedMember& absent = cluster_.members[leader->number() % cluster_.members.size()];
  const std::vector<std::string> others = cluster_.addresses();
  SimulatedMember& learner = cluster_.newMember();
  learner.settings.join = others;
  manage(learner);
  const Duration stay = timeline_.upTo(end_ - timeline_.now());
  timeline_.note(
      std::format("{} joins, and {} is away for {} ms", learner.name(), absent.name(), stay / 1ms));
  cluster_.isolate(absent, stay);
  timeline_.after(stay - (stay / 100),
                  [this, leader, &learner] { leaveLeaderWith(*leader, learner); });
}

void Faults::leaveLeaderWith(const SimulatedMember& leader, const SimulatedMember& learner) {
  if (isOver()) return;
  const Duration cut = drawDuration(leader.name() + " reaches only " + learner.name());
  for (const SimulatedMember& other : cluster_.members) {
    if (&other == &leader || &other == &learner) continue;
    cluster_.separate(leader, other, cut);
    cluster_.separate(learner, other, cut);
  }
}

// Once it is admitted, the standby loses its option, and is left alone with the leader or promoted.
void Faults::addStandby() {
  if (cluster_.members.size() > 5) return;
  const std::vector<std::string> others = cluster_.addresses();
  SimulatedMember& standby = cluster_.newMember();
  timeline_.note(standby.name() + " is a new standby");
  standby.settings.join = others;
  standby.settings.standby = true;
  manage(standby);
  timeline_.after(timeline_.upTo(end_ - timeline_.now()), [this, &standby] {
    SimulatedMember* contact = awakeMember();
    if (contact == nullptr || standby.lastId() == ServerId{0}) return;
    standby.settings.standby = false;
    contact->add(standby.settings.address, 1s);
    if (swarm_.strikes("promotion")) {
      swarm_.standbys.onPromotion(standby.lastId());
      contact->promote(standby.lastId(), timeline_.upTo(2s));
    } else if (const SimulatedMember* leader = cluster_.leader()) {
      leaveLeaderWith(*leader, standby);
    }
  });
}

// Another simulated member plays the same machine with its empty disk.
void Faults::wipeDisk() {
  if (!mayLoseMembers(3)) return retry(&Faults::wipeDisk);
  hasLosses_ = true;
  SimulatedMember& old = victim();
  timeline_.note(old.name() + " loses its disk");
  swarm_.count("lost disk");
  if (!old.settings.bootstrap.empty()) return restartEmpty(old);
  const ServerId id = old.status().id;
  lose(old);
  timeline_.after(timeline_.upTo(3s), [this, id] {
    keepRemoving([id](const MemberStatus& each) { return each.id == id; });
  });
  // A founder of one would serve for as long as a partition hides it from the others.
  const bool foundsAgain = old.settings.cluster.size() > 1 && freeAddresses_.empty();
  SimulatedMember* founder = nullptr;
  if (foundsAgain && timeline_.oneIn(2)) {
    founder = &cluster_.newMember();
    founder->settings = old.settings;
    founder->isChecked = false;
    founder->mayStop = true;
    founder->hasCauseToStop = [](const Status& last) {
      return last.problemCode == Error::Code::Replaced;
    };
    std::ignore = founder->start();
  }
  timeline_.after(std::min(timeline_.upTo(1s), end_ - timeline_.now()), [this, &old, founder] {
    if (founder != nullptr) lose(*founder);
    SimulatedMember& joiner = cluster_.newMember();
    joiner.settings.address = old.settings.address;
    joiner.settings.join = cluster_.addresses();
    manage(joiner);
    if (isOver()) endFaultsOf(joiner);
  });
}

void Faults::wipeDuringBootstrap() {
  if (isOver()) return;
  SimulatedMember& old = timeline_.oneIn(2) ? cluster_.members.front() : victim();
  const bool isRemoving = std::ranges::any_of(cluster_.members, &SimulatedMember::mayStop);
  if (old.settings.bootstrap.size() < 3 || hasLosses_ || hasCorrupted_ || isRemoving ||
      !freeAddresses_.empty())
    return;
  hasLosses_ = true;
  timeline_.note(old.name() + " loses its disk");
  swarm_.count("wipe in a bootstrap");
  restartEmpty(old);
  timeline_.at(end_ + 5s, [this] { emptyStrandedFounders(); });
}

// The last Hello of a wiped member can cross the bootstrap of its successor. Only one of the two
// clusters gets a majority, and the operator follows the alarm of the other.
void Faults::emptyStrandedFounders() {
  for (std::size_t i = cluster_.members.size(); i-- > 0;) {
    SimulatedMember& member = cluster_.members[i];
    if (member.isUp() && member.status().term == Term{0} &&
        member.status().problem.contains("with an empty data directory"))
      restartEmpty(member);
  }
}

// With `bootstrap`, no operator has to act, unless the cluster has not recorded the member's move.
// The cluster then admits the successor as a further member.
void Faults::restartEmpty(SimulatedMember& old) {
  const bool isMoving = old.folder.files().contains(fileName(FileKind::Moved));
  lose(old);
  old.isChecked = false;
  SimulatedMember& successor = cluster_.newMember();
  successor.settings.address = old.settings.address;
  successor.settings.bootstrap = old.settings.bootstrap;
  // The operator has kept the list up to date.
  for (const SimulatedMember& member : cluster_.members) {
    std::vector<std::string>& list = successor.settings.bootstrap;
    if (old.isEstablished() && std::ranges::count(list, member.settings.address) == 0)
      list.push_back(member.settings.address);
  }
  manage(successor);
  if (isOver()) endFaultsOf(successor);
  if (!isMoving) return;
  keepRemoving([&successor, id = old.status().id](const MemberStatus& each) {
    return each.id == id && successor.status().id != ServerId{0} &&
           each.address != successor.settings.address;
  });
}

// As pods without a volume do. Nobody removes them before the faults end.
void Faults::addVanishingSpares() {
  if (!mayLoseMembers(2)) return retry(&Faults::addVanishingSpares);
  hasLosses_ = true;
  swarm_.count("vanishing spares");
  addVanishingSpare(3);
  timeline_.at(end_, [this] {
    keepRemoving([this](const MemberStatus& each) { return spares_.contains(each.address); });
  });
}

void Faults::addVanishingSpare(std::uint32_t left) {
  if (left == 0 || isOver()) return;
  const std::vector<std::string> others = cluster_.addresses();
  SimulatedMember& spare = cluster_.newMember();
  spare.settings.join = others;
  spare.mayStop = true;
  spares_.insert(spare.settings.address);
  std::ignore = spare.start();
  timeline_.after(std::min(timeline_.upTo(1s), end_ - timeline_.now()), [this, &spare, left] {
    timeline_.note(spare.name() + " vanishes");
    if (spare.status().id != ServerId{0}) ++timeline_.counters["spares vanished"];
    lose(spare);
    addVanishingSpare(left - 1);
  });
}

// The removals never end, since a spare's admission may still be on its way.
void Faults::keepRemoving(const std::function<bool(const MemberStatus&)>& isLost) {
  if (!restarts_) return;
  if (SimulatedMember* leader = cluster_.leader(); leader != nullptr && leader->isAwake()) {
    for (const MemberStatus& each : leader->status().members) {
      if (isLost(each)) leader->remove(each.id, 500ms);
    }
  }
  timeline_.after(500ms, [this, isLost] { keepRemoving(isLost); });
}

}  // namespace raft::node::simulator
