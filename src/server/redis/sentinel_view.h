// What a member tells the clients that take it for a Sentinel.
#pragma once
#include <cstdint>
#include <string>
#include <vector>

namespace raft::redis {

struct SentinelView {
  // A member, as clients reach it.
  struct Instance {
    std::string host = {};  // a name, or an IP address without brackets
    std::uint16_t port = 0;
    bool isDown = false;
  };

  std::string name = {};  // under which clients ask for the cluster
  Instance master = {};   // if it is down, the member has none to offer
  // Whether the master is down for more than an election, so that clients should ask elsewhere.
  bool isStranded = false;
  std::vector<Instance> otherSentinels = {};
  std::uint64_t quorum = 0;
  std::uint64_t epoch = 0;
  std::uint64_t usableVoters = 0;
  std::uint16_t sentinelPort = 0;  // 0: this member has none
  std::vector<Instance> otherSentinelPorts = {};
};

}  // namespace raft::redis
