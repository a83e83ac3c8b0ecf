#include "torment/schedule.h"

#include <algorithm>
#include <array>
#include <utility>

#include "raft/fields.h"
#include "text/text.h"

namespace raft::torment {
namespace {

using namespace std::chrono_literals;

constexpr std::array faultNames = {"kill",      "pause",     "partition", "one-way",  "delay",
                                   "reset",     "members",   "transfer",  "bit-flip", "clock",
                                   "power-cut", "full-disk", "slow-link", "large",    "wipe",
                                   "spare",     "all-full"};
static_assert(std::size(faultNames) == enumeratorCount<FaultKind>);

struct FaultVariant {
  FaultLane lane;
  FaultKind kind;
  Victims victims;
  Duration shortest;
  Duration longest;
  Duration restAfter = {};
};

// A leader stays away for long enough that the others elect a new one, and write. A round of any
// lane but the last takes less than half a minute.
constexpr auto faultVariants = std::to_array<FaultVariant>({
    {FaultLane::Processes, FaultKind::Kill, Victims::Leader, 0ms, 2s},
    {FaultLane::Processes, FaultKind::Kill, Victims::Several, 0ms, 1500ms},
    {FaultLane::Processes, FaultKind::Kill, Victims::All, 0ms, 300ms},
    {FaultLane::Processes, FaultKind::Pause, Victims::Leader, 1200ms, 2200ms},
    {FaultLane::Processes, FaultKind::Pause, Victims::Several, 100ms, 1500ms},
    {FaultLane::Network, FaultKind::Partition, Victims::Leader, 1s, 4s},
    {FaultLane::Network, FaultKind::Partition, Victims::Several, 300ms, 2s},
    {FaultLane::Network, FaultKind::OneWay, Victims::Leader, 1s, 2s},
    {FaultLane::Network, FaultKind::OneWay, Victims::One, 300ms, 2s},
    {FaultLane::Network, FaultKind::Delay, Victims::Several, 1s, 2s},
    {FaultLane::Network, FaultKind::Reset, Victims::Leader, 1s, 2s},
    {FaultLane::Membership, FaultKind::Members, Victims::Leader, 0ms, 2s},
    {FaultLane::Membership, FaultKind::Members, Victims::One, 0ms, 2s},
    {FaultLane::Membership, FaultKind::Transfer, Victims::One, 0ms, 0ms},
    {FaultLane::Membership, FaultKind::BitFlip, Victims::One, 0ms, 500ms},
    {FaultLane::Membership, FaultKind::Wipe, Victims::One, 1s, 2500ms},
    {FaultLane::Membership, FaultKind::Spare, Victims::One, 0ms, 1s},
    {FaultLane::Machines, FaultKind::PowerCut, Victims::All, 0ms, 300ms},
    {FaultLane::Machines, FaultKind::PowerCut, Victims::All, 300ms, 1s},
    {FaultLane::Machines, FaultKind::PowerCut, Victims::Several, 0ms, 1s},
    {FaultLane::Machines, FaultKind::FullDisk, Victims::One, 2s, 4s},
    // Late reports of a wrong clock and the next wrong clock must not make a majority.
    {FaultLane::Clocks, FaultKind::Clock, Victims::Minority, 4s, 6s, 5s},
    {FaultLane::Links, FaultKind::SlowLink, Victims::All, 3s, 6s},
    {FaultLane::Links, FaultKind::SlowLink, Victims::One, 3s, 6s},
    {FaultLane::Load, FaultKind::Large, Victims::Leader, 0ms, 0ms},
    {FaultLane::Load, FaultKind::Large, Victims::One, 0ms, 0ms},
    {FaultLane::Alone, FaultKind::AllFull, Victims::All, 1s, 3s},
});

}  // namespace

FaultKinds allFaultKinds() {
  FaultKinds kinds;
  for (const FaultVariant& variant : faultVariants) kinds.insert(variant.kind);
  return kinds;
}

bool isDisruptive(FaultKind kind) {
  return kind != FaultKind::Clock && kind != FaultKind::SlowLink && kind != FaultKind::Large;
}

Duration restOfTruce(const FaultKinds& kinds, Duration runLength, Duration passed) {
  if (std::ranges::all_of(kinds, isDisruptive)) return {};
  const Duration period = std::min<Duration>(runLength, 2min);
  return std::max(period / 5 - passed % period, Duration::zero());
}

std::string nameOf(FaultKind kind) { return faultNames.at(static_cast<std::size_t>(kind)); }

std::vector<std::string> namesOf(const FaultKinds& kinds) {
  std::vector<std::string> names;
  names.reserve(kinds.size());
  for (const FaultKind kind : kinds) names.push_back(nameOf(kind));
  return names;
}

Result<FaultKinds> parseFaultKinds(const std::string& list) {
  const std::vector<std::string> names = namesOf(allFaultKinds());
  FaultKinds kinds;
  for (std::size_t begin = 0; begin <= list.size();) {
    const std::size_t end = std::min(list.find(',', begin), list.size());
    const std::string name = list.substr(begin, end - begin);
    const auto found = std::ranges::find(names, name);
    if (found == names.end()) {
      return notDone("there is no fault " + text::quoted(name) +
                     text::suggestion(name, names, "some of: " + text::andList(names)));
    }
    kinds.insert(static_cast<FaultKind>(found - names.begin()));
    begin = end + 1;
  }
  return kinds;
}

Schedule::Schedule(std::uint64_t seed, FaultLane lane, const FaultKinds& kinds)
    : random_(Random::stream(seed, hashOf("faults"), static_cast<std::uint64_t>(lane))) {
  for (std::size_t i = 0; i < faultVariants.size(); ++i) {
    const FaultVariant& variant = faultVariants.at(i);
    if (variant.lane == lane && kinds.contains(variant.kind)) variants_.push_back(i);
  }
  // This lane stops all other lanes, so it must be rare among them.
  if (lane == FaultLane::Alone && kinds.size() > 1) extraPause_ = 40s;
}

Fault Schedule::next() {
  if (round_.empty()) round_ = variants_;
  std::swap(round_[random_.below(round_.size())], round_.back());
  const FaultVariant& variant = faultVariants.at(round_.back());
  round_.pop_back();
  // Changes of members take long by themselves.
  const int haste = variant.lane == FaultLane::Membership ? 3 : 1;
  return {.kind = variant.kind,
          .victims = variant.victims,
          .pauseBefore = random_.between(500ms, 4s) / haste + extraPause_ +
                         std::exchange(rest_, variant.restAfter),
          .length = random_.between(variant.shortest, variant.longest),
          .seed = random_.next()};
}

}  // namespace raft::torment
