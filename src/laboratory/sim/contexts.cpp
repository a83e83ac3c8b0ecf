#include "sim/contexts.h"

#include "sim/streams.h"
#include "trace/notation.h"

namespace raft::sim {

Contexts::Contexts(std::uint64_t seed, MachineVersion known) : last_{.version = known} {
  Random chance = streamOf(seed, Purpose::Context, 0);
  seed_ = chance.next();
  step_ = 1000 * (1 + chance.below(9));
  for (std::uint64_t digits = chance.below(8); digits > 0; --digits) step_ *= 10;
  entriesPerStep_ = 1 + chance.below(3);
  if (known.value <= 1) return;

  const auto lowerFrom = [&](MachineVersion least) {
    return least + static_cast<std::uint32_t>(chance.below(known.value - least.value));
  };
  if (chance.below(2) == 0) first_ = lowerFrom(1);
  middle_.version = lowerFrom(first_);
  // Some runs commit a few entries, and others hundreds.
  last_.after = chance.below(std::uint64_t{4} << chance.below(7));
  middle_.after = chance.below(last_.after.value + 1);
}

Context Contexts::of(Index index) const {
  constexpr std::uint64_t origin = 1'700'000'000'000'000;  // microseconds since 1970
  const std::uint64_t steps = index.value / entriesPerStep_;
  const std::uint64_t time = origin + steps * step_ + Random::stream(seed_, 0, steps).below(step_);
  return {.index = index,
          .time = Duration(static_cast<Duration::rep>(time)),
          .seed = hashWith(seed_, index.value),
          .version = versionAfter(index - 1)};
}

std::string Contexts::versionsText() const {
  MachineVersion version = versionAfter(0);
  std::string out = "version " + trace::text(version.value);
  for (const Index after : {middle_.after, last_.after}) {
    if (versionAfter(after) == version) continue;
    version = versionAfter(after);
    out += " up to entry " + trace::text(after.value);
    out += ", then version " + trace::text(version.value);
  }
  return out;
}

}  // namespace raft::sim
