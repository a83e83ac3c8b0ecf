// The flags of the subcommand `serve`.
#pragma once
#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "redis/versions.h"
#include "serve/flags/flag.h"
#include "serve/member/settings.h"

namespace raft::serve {

constexpr Duration maxHistory = std::chrono::days(365);

// What the flags set. resolveSettings() makes Settings of it.
struct ServeFlags {
  ServerSettings settings = {.member = {.data = "raftlab-data"}};
  Tls peerTls = {};
  bool noScripts = false;
  bool waitsForAdd = false;
  bool logsJson = false;
  bool logsReplication = false;
  // Whether these two were given. If not, remembered_flags.h may set them.
  bool hasHistory = false;
  bool hasMaxMemory = false;
  std::uint64_t maxVersion = redis::latestVersion.value;
  // By peer address. An empty one stands for this member.
  std::map<std::string, std::uint64_t> priorities = {};

  std::uint32_t priorityOf(const std::string& address) const {
    const auto found = priorities.find(priorities.contains(address) ? address : "");
    return found == priorities.end() ? 0 : static_cast<std::uint32_t>(found->second);
  }
};

// `out` must outlive the flags.
std::vector<Flag> flagsOf(ServeFlags& out);

}  // namespace raft::serve
