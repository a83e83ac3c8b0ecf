// The faults that must cause no election.
#include <algorithm>
#include <array>
#include <format>

#include "torment/cache_client.h"
#include "torment/large_command.h"
#include "torment/nemesis.h"

namespace raft::torment {

// The lock client judges that it has no effect.
bool Nemesis::jumpClocks(ActiveFault& active) {
  const auto jump = std::chrono::hours(1 + active.random.below(12));
  announce(active, std::format("the clock of {} is {} h ahead, then as far behind, {}",
                               active.victimNames, jump.count(), forHowLong(active.fault)));
  const auto alarms = [&] {
    std::uint64_t sum = 0;
    for (const std::size_t server : active.victims) sum += testbed_.logCounts(server).clockAlarms;
    return sum;
  };
  const auto setOffsets = [&](std::chrono::seconds offset) {
    for (const std::size_t server : active.victims)
      checkSetup(testbed_.clock(server).setOffset(offset));
  };
  const std::uint64_t before = alarms();
  for (const std::chrono::hours offset : {jump, -jump}) {
    setOffsets(offset);
    run_.sleep(active.fault.length / 2);
  }
  setOffsets({});
  return alarms() > before;
}

bool Nemesis::slowLinks(ActiveFault& active) {
  constexpr std::array<std::uint64_t, 4> rates = {100, 100, 30, 10};
  constexpr std::uint64_t bytesPerMegabit = 125'000;
  const std::uint64_t megabits = rates.at(active.random.below(rates.size()));
  announce(active, std::format("the links of {} carry {} Mbit/s, {}", active.victimNames, megabits,
                               forHowLong(active.fault)));
  Proxy& proxy = testbed_.proxy();
  const auto limitLinks = [&](std::uint64_t bytesPerSecond) {
    for (const std::size_t victim : active.victims) {
      for (std::size_t other = 0; other < testbed_.size(); ++other) {
        proxy.limit(victim, other, bytesPerSecond);
        proxy.limit(other, victim, bytesPerSecond);
      }
    }
  };
  const std::uint64_t before = proxy.counts().slowedBytes;
  limitLinks(megabits * bytesPerMegabit);
  run_.sleep(active.fault.length);
  limitLinks(0);
  return proxy.counts().slowedBytes > before;
}

bool Nemesis::sendLargeCommand(ActiveFault& active) {
  LargeCommand command(testbed_, run_, largeCommands_++, active.victims[0]);
  bool hasResult = false;
  withoutCacheLimit(testbed_, run_, [&] {
    announce(active, std::format("{} gets {}", active.victimNames, command.description()));
    hasResult = command.perform();
    command.cleanUp();
  });
  return hasResult;
}

}  // namespace raft::torment
