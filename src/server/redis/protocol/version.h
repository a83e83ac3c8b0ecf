// The version of Redis whose protocol and commands the server follows.
#pragma once
#include <string_view>

namespace raft::redis {

// Scripts can read it, so it is stored data.
constexpr std::string_view redisVersion = "7.2.6";
// From firstVersionOfRedis74 of versions.h on.
constexpr std::string_view redisVersion74 = "7.4.1";
constexpr int redisVersionNumber74 = 0x070401;

}  // namespace raft::redis
