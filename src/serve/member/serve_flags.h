// The flags of the subcommand `serve`.
#pragma once
#include <cstdint>
#include <vector>

#include "redis/versions.h"
#include "serve/flags/flag.h"
#include "serve/member/settings.h"

namespace raft::serve {

// What the flags set. resolveSettings() makes Settings of it.
struct ServeFlags {
  ServerSettings settings = {.member = {.data = "raftlab-data"}};
  Tls peerTls = {};
  bool noScripts = false;
  bool waitsForAdd = false;
  bool logsJson = false;
  bool logsReplication = false;
  std::uint64_t maxVersion = redis::latestVersion.value;
};

// `out` must outlive the flags.
std::vector<Flag> flagsOf(ServeFlags& out);

}  // namespace raft::serve
