// The end of an operator's run: it keeps one side, and does what the members' problems say, until
// all of them serve as one cluster.
#include <algorithm>
#include <format>
#include <memory>

#include "node/members/stored.h"
#include "node/simulator/operator.h"

namespace raft::node::simulator {

namespace {

constexpr int maxRoundsOfRemedies = 12;
constexpr int probesPerRound = 3;

bool isAdmitted(const Volume* volume) {
  return volume->member.isUp() && volume->member.status().id != ServerId{0};
}

bool hasAlarm(const Volume* volume, Error::Code code) {
  return volume->member.isUp() &&
         std::ranges::count(volume->member.status().alarms, code, &Alarm::code) != 0;
}

bool lacksQuorum(const Volume* volume) {
  const Status status = volume->member.status();
  const bool knowsNoVoter = std::ranges::none_of(status.members, &MemberStatus::isVoter);
  return isAdmitted(volume) && (status.noQuorum || (knowsNoVoter && !status.leader));
}

// Whether an empty member waits for the address of the only one that is not being removed.
bool awaitsLastMember(const std::vector<Volume*>& volumes, Volume& survivor) {
  const auto waits = [](const Volume* it) { return hasAlarm(it, Error::Code::AddressTaken); };
  const auto file = readRosterFile(survivor.member.folder).value_or(std::nullopt);
  if (!file || std::ranges::none_of(volumes, waits)) return false;
  using enum MemberRecord::State;
  return file->roster.self.state == Leaving &&
         std::ranges::count(file->roster.members, Present, &MemberRecord::state) == 1;
}

std::uint64_t clusterAt(const Volume* volume) { return volume->member.status().cluster; }

// Clones of empty directories can found a second cluster with the same id.
bool isListedBy(const Volume* lister, const Volume* volume) {
  return std::ranges::count(lister->member.status().members, volume->member.settings.address,
                            &MemberStatus::address) != 0;
}

}  // namespace

// Returns the members that serve as one cluster.
std::vector<Volume*> Operator::repair() {
  Side kept = timeline_.oneIn(5) ? Side::Staging : Side::Production;
  if (volumesOf(kept).empty()) kept = volumes_.front().lineage.side;
  timeline_.note("the repair begins");
  // An empty member may join the other side while that is being stopped.
  const auto isOther = [&](const Volume& it) {
    return it.member.isUp() && it.lineage.side != kept;
  };
  while (std::ranges::any_of(volumes_, isOther)) stop(*std::ranges::find_if(volumes_, isOther));
  oddStarts_ = 0;
  isRepairing_ = true;
  // With small budgets, the backlog of a slow disk would outlast a round of probes.
  for (Volume& volume : volumes_) volume.member.syncTime = {};
  std::vector<Volume*> volumes = volumesOf(kept);
  std::set<std::string> addresses;
  std::erase_if(volumes, [&](const Volume* each) {
    const std::string& address = each->member.settings.address;
    return (!each->member.isUp() && !isFree(address)) || !addresses.insert(address).second;
  });
  if (volumes.empty()) return {};  // the other side has taken its addresses
  // For both sides, since a member may yet turn out to have joined the other one.
  configurations_.fill(
      {{addresses.begin(), addresses.end()}, configurationOf(*volumes[0]).password});
  for (Volume* volume : volumes) {
    if (!volume->member.isUp()) start(*volume);
  }
  for (int round = 0; round < maxRoundsOfRemedies && !isOver(); ++round) {
    const std::set<const Volume*> serving = probe(volumes);
    const auto isOfFirst = [&](const Volume* it) { return clusterAt(it) == clusterAt(volumes[0]); };
    if (serving.size() == volumes.size() && std::ranges::all_of(volumes, isOfFirst)) return volumes;
    if (!correctConfigurations(volumes)) carryOutRemedies(volumes, serving);
  }
  if (!isOver()) timeline_.fail("the remedies do not bring the cluster back");
  return {};
}

// Returns the members that take a write. Each other one that runs must have named a problem.
std::set<const Volume*> Operator::probe(const std::vector<Volume*>& volumes) {
  const auto serving = std::make_shared<std::set<const Volume*>>();
  std::set<const Volume*> silent(volumes.begin(), volumes.end());
  const auto isDone = [&] {
    const auto isKnown = [&](const Volume* it) {
      return serving->contains(it) || !it->member.isUp();
    };
    return judge_.isOver() || std::ranges::all_of(volumes, isKnown);
  };
  for (int i = 0; i < probesPerRound && !isDone(); ++i) {
    for (const Volume* volume : volumes) {
      if (!volume->member.isUp() || serving->contains(volume)) continue;
      judge_.call(*volume, ClientRequest::Kind::Append, [serving, volume](bool isServed) {
        if (isServed) serving->insert(volume);
      });
      if (!volume->member.status().problem.empty()) silent.erase(volume);
    }
    timeline_.runUntil(isDone, 1100ms);
  }
  std::erase_if(*serving, [](const Volume* it) { return !it->member.isUp(); });
  for (const Volume* volume : volumes) {
    if (serving->contains(volume) || !volume->member.isUp() || isOver()) continue;
    const std::string problem = volume->member.status().problem;
    timeline_.note(std::format("{} does not serve: {}", volume->member.name(), problem));
    if (problem.empty() && silent.contains(volume))
      timeline_.fail(volume->member.name() + " cannot serve, and names no problem");
  }
  return *serving;
}

// "Give all the same list", and the same password. Returns whether any member lacked them.
bool Operator::correctConfigurations(const std::vector<Volume*>& volumes) {
  bool hasCorrected = false;
  for (Volume* volume : volumes) {
    const SimulatedMember& member = volume->member;
    const auto& [list, password] = configurationOf(*volume);
    if (!member.isUp() || (member.settings.bootstrap == list && member.password == password))
      continue;
    start(*volume);
    hasCorrected = true;
  }
  return hasCorrected;
}

void Operator::carryOutRemedies(const std::vector<Volume*>& volumes,
                                const std::set<const Volume*>& serving) {
  const auto serves = [&](const Volume* it) { return serving.contains(it); };
  auto kept = std::ranges::find_if(volumes, serves);
  if (kept == volumes.end()) kept = std::ranges::find_if(volumes, isAdmitted);
  const auto seesOther = [](const Volume* it) { return hasAlarm(it, Error::Code::OtherCluster); };
  const bool hasOtherCluster = std::ranges::any_of(volumes, seesOther);
  const bool isMixed = std::ranges::any_of(
      volumes, [](const Volume* it) { return hasAlarm(it, Error::Code::MixedHistories); });
  const bool hasEmptyTwins = std::ranges::any_of(volumes, [](const Volume* it) {
    return it->member.status().problem.contains("has a copy of another member's data directory");
  });
  // "If a majority has lost its data, or all others are being removed, run recover at a survivor."
  if (kept == volumes.end() || (serving.empty() && lacksQuorum(*kept)) || isMixed ||
      awaitsLastMember(volumes, **kept)) {
    const auto hasData = [](const Volume* it) { return !it->member.isUp() || isAdmitted(it); };
    if (std::ranges::none_of(volumes, hasData) && !hasEmptyTwins) return;
    for (Volume* volume : volumes) stop(*volume);
    kept = std::ranges::find_if(volumes, [this](Volume* it) { return tryToRecover(*it); });
    for (Volume* volume : volumes) {
      if (kept == volumes.end() || volume != *kept) wipe(*volume);
    }
    for (Volume* volume : volumes) start(*volume);
    return;
  }
  for (Volume* volume : volumes) {
    // "Replace the member." "Keep one member's directory, and start the others with empty ones."
    const bool isOfOther =
        isAdmitted(volume) && (clusterAt(volume) != clusterAt(*kept) ||
                               (seesOther(volume) && !isListedBy(*kept, volume)));
    const bool isLeftOut = isAdmitted(volume) && !serves(volume) && volume != *kept &&
                           (seesOther(volume) || lacksQuorum(volume) ||
                            volume->member.status().problemCode == Error::Code::Replaced);
    if (!volume->member.isUp() || (isOfOther && hasOtherCluster) || isLeftOut) replace(*volume);
  }
}

void Operator::replace(Volume& volume) {
  wipe(volume);
  start(volume);
  ++timeline_.counters["members replaced as a remedy"];
}

}  // namespace raft::node::simulator
