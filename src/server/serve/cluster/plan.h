// The folders and ports of a cluster on this machine.
#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "runtime/posix_folder.h"
#include "serve/flags/flag.h"

namespace raft::serve {

constexpr std::uint64_t defaultServers = 3;
constexpr std::uint64_t defaultFirstPort = 7001;

// The flags. One that is not given keeps its value of the last start, or else has its default.
struct ClusterOptions {
  std::string data = "raftlab-cluster";
  std::optional<std::uint64_t> servers = {};
  std::optional<std::uint64_t> port = {};
  std::optional<std::uint64_t> peerPort = {};
  std::optional<Duration> electionTimeout = {};  // for this start alone
  bool leaseReads = false;                       // for this start alone
  bool clusterEnabled = false;                   // for this start alone
};
std::vector<Flag> clusterFlags(ClusterOptions& out);

struct PlannedMember {
  std::uint64_t port = 0;               // for clients
  std::vector<std::string> flags = {};  // for `serve`
};

struct ClusterPlan {
  std::vector<PlannedMember> members = {};  // member 1 is the first
  bool hasOldData = false;
  std::unique_ptr<runtime::PosixFolder> folder = {};  // keeps it locked
};

// Creates and locks the folder, and saves the plan in it. Refuses a port that is taken, and another
// number of servers than the folder has, before it changes anything. A cluster may move to other
// ports.
Result<ClusterPlan> planCluster(const ClusterOptions& options);

// A free port for HTTP that goes with this port for clients: the usual one, or else any.
std::uint64_t freeHttpPortFor(std::uint64_t port);

// The reply of the member at this port to `INFO raft`. Empty if none comes within a second.
std::string fetchRaftInfo(std::uint64_t port);

}  // namespace raft::serve
