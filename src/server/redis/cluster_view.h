// What a member tells the clients that take it for a node of a Redis Cluster.
#pragma once
#include <cstdint>
#include <string>
#include <vector>

namespace raft::redis {

// There is one shard, which has all slots.
struct ClusterView {
  // A member, as clients reach it.
  struct Node {
    std::string id = {};    // 40 hexadecimal digits
    std::string host = {};  // a name, or an IP address without brackets
    std::uint16_t port = 0;
    bool isMyself = false;
    bool isDown = false;
    std::uint64_t offset = 0;  // the last index that it has applied; 0: unknown
  };

  // The primary comes first. Empty while this member belongs to no cluster.
  std::vector<Node> nodes = {};
  std::uint64_t epoch = 0;

  // Whether clients should ask another member.
  bool isDown() const { return nodes.empty() || nodes.front().isDown; }
};

}  // namespace raft::redis
