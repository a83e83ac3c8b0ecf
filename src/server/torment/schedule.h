// The faults that a seed draws. Nothing here has an effect: nemesis.h injects them.
#pragma once
#include <array>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "node/result.h"
#include "raft/random.h"

namespace raft::torment {

enum class FaultKind : std::uint8_t {
  Kill,
  Pause,
  Partition,
  OneWay,
  Delay,
  Reset,
  Members,
  Transfer,
  BitFlip,
  Clock,
  PowerCut,
  FullDisk,
  SlowLink,
  Large,
  Wipe,
  Spare,
  AllFull,
};
using FaultKinds = std::set<FaultKind>;

FaultKinds allFaultKinds();
// Whether it may justly cause an election. The others are harmless.
bool isDisruptive(FaultKind kind);
// As in --faults: "power-cut".
std::string nameOf(FaultKind kind);
std::vector<std::string> namesOf(const FaultKinds& kinds);
// "kill,pause".
Result<FaultKinds> parseFaultKinds(const std::string& list);

// The faults of one lane follow each other, and those of different lanes overlap. All that takes a
// member away for good is in one lane, so the cluster never lacks more than one.
enum class FaultLane : std::uint8_t {
  Processes,
  Network,
  Membership,
  Machines,
  Clocks,
  Links,
  Load,
  Alone,  // these faults overlap with no other
};
constexpr std::array faultLanes = {FaultLane::Processes, FaultLane::Network, FaultLane::Membership,
                                   FaultLane::Machines,  FaultLane::Clocks,  FaultLane::Links,
                                   FaultLane::Load,      FaultLane::Alone};

// No disruptive fault begins in a truce, so that harmless ones also act alone. A truce takes the
// first fifth of a run, or of each two minutes. Returns what is left of it after `passed`.
Duration restOfTruce(const FaultKinds& kinds, Duration runLength, Duration passed);

// Whom a fault hits. The nemesis picks the members. Several: at least one, and not all.
// Minority: the largest one, with the leader.
enum class Victims : std::uint8_t { Leader, One, Several, All, Minority };

struct Fault {
  FaultKind kind = FaultKind::Kill;
  Victims victims = Victims::One;
  Duration pauseBefore = {};
  Duration length = {};
  std::uint64_t seed = 0;  // for its further choices
  bool operator==(const Fault&) const = default;
};

// The endless faults of one lane. They come in rounds: each variant once, in a random order.
class Schedule {
 public:
  Schedule(std::uint64_t seed, FaultLane lane, const FaultKinds& kinds);
  bool isEmpty() const { return variants_.empty(); }
  Fault next();  // requires that it is not empty

 private:
  Random random_;
  std::vector<std::size_t> variants_ = {};
  std::vector<std::size_t> round_ = {};  // the variants not yet drawn
  Duration rest_ = {};                   // the pause that the last fault needs after it
  Duration extraPause_ = {};
};

}  // namespace raft::torment
