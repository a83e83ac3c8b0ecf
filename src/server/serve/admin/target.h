// The member that `admin` talks to: by its flags, and by the settings file of `serve`.
#pragma once
#include <string>
#include <vector>

#include "serve/admin/resp_client.h"
#include "serve/flags/flag.h"

namespace raft::serve {

// Each is empty unless it is given.
struct TargetFlags {
  std::string address = {};
  std::string password = {};
  std::string adminPassword = {};
  Tls tls = {};
  std::string settingsFile = {};
};

// `out` must outlive the flags.
std::vector<Flag> targetFlags(TargetFlags& out);
// Takes from the settings file what the flags leave open. An error names the flag or the line.
Result<RespClientOptions> resolveTarget(TargetFlags flags);

}  // namespace raft::serve
