// Clients take a message on a channel of Sentinel for an order, so only the server may send one.
#pragma once
#include <string_view>

namespace raft::redis::pubsub {

bool isSentinelChannel(std::string_view channel);

constexpr std::string_view sentinelChannelIsReserved =
    "only the server publishes on the channels of Sentinel's events: use another channel";

}  // namespace raft::redis::pubsub
