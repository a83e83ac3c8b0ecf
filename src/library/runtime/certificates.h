// When the certificates of a member are valid, and the alarms about that.
#pragma once
#include <chrono>
#include <string>
#include <vector>

#include <openssl/types.h>

#include "runtime/options.h"

namespace raft::runtime {

struct Validity {
  std::string name = {};  // "The certificate 'CN=db1' in 'member.pem'"
  std::chrono::sys_seconds from = {};
  std::chrono::sys_seconds until = {};
};
using Validities = std::vector<Validity>;

// Covers all certificates that the context has loaded from these files: its own, the intermediate
// ones and, if `files` has `ca`, the authorities'. A null context has none.
Validities validitiesOf(SSL_CTX* context, const Tls& files);

// Each returns the sentence of an alarm, or an empty one. `now` counts from the Unix epoch.
std::string whichIsInvalid(const Validities& all, Duration now);
std::string whichEndsSoon(const Validities& all, Duration now);

}  // namespace raft::runtime
