#include "redis/pubsub/sentinel_channels.h"

#include <algorithm>
#include <array>

namespace raft::redis::pubsub {
namespace {

// A sign alone reserves nothing: applications name channels after phone numbers and negative ids.
constexpr auto signedEvents = std::to_array<std::string_view>({"config-update-from",
                                                               "convert-to-slave",
                                                               "dup-sentinel",
                                                               "elected-leader",
                                                               "monitor",
                                                               "new-epoch",
                                                               "odown",
                                                               "promoted-slave",
                                                               "reboot",
                                                               "redirect-to-master",
                                                               "replica",
                                                               "reset-master",
                                                               "role-change",
                                                               "sdown",
                                                               "selected-slave",
                                                               "sentinel",
                                                               "slave",
                                                               "tilt",
                                                               "try-failover",
                                                               "vote-for-leader"});
constexpr auto signedEventPrefixes =
    std::to_array<std::string_view>({"failover-", "replica-reconf-", "sentinel-", "slave-reconf-"});
// Lettuce or npm's redis also heeds these without a sign.
constexpr auto eventsWithOptionalSign = std::to_array<std::string_view>(
    {"failover-end", "failover-end-for-timeout", "fix-slave-config", "switch-master"});

}  // namespace

bool isSentinelChannel(std::string_view channel) {
  const bool hasSign = channel.starts_with('+') || channel.starts_with('-');
  const std::string_view event = channel.substr(hasSign ? 1 : 0);
  if (std::ranges::count(eventsWithOptionalSign, event) != 0) return true;
  const auto begins = [event](std::string_view prefix) { return event.starts_with(prefix); };
  return hasSign && (std::ranges::count(signedEvents, event) != 0 ||
                     std::ranges::any_of(signedEventPrefixes, begins));
}

}  // namespace raft::redis::pubsub
