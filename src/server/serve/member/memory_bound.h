// The memory that a member needs, and whether its cgroup allows that much.
#pragma once
#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

#include "serve/member/buffer_budget.h"
#include "serve/member/settings.h"

namespace raft::serve {

constexpr std::uint64_t residentBytesPerTwoDataBytes = 5;

// The resident memory under a --max-memory other than 0. docs/server/configuration.md explains each
// term, and says what comes on top.
inline std::uint64_t residentBound(const ServerSettings& settings) {
  constexpr std::uint64_t programBytes = std::uint64_t{64} << 20;
  constexpr std::uint64_t logBytes = std::uint64_t{96} << 20;
  const redis::Limits& limits = settings.limits;
  return (residentBytesPerTwoDataBytes * limits.memoryBytes / 2) +
         std::min(3 * settings.member.snapshotAfterBytes, logBytes) +
         (2 * BufferBudget(limits, {}).limit()) + limits.scriptBytes + (2 * node::maxWaitingBytes) +
         programBytes;
}

// A warning if this process's cgroup, or one above it, allows less. `root` has proc/ and sys/.
std::optional<std::string> checkCgroupMemory(const ServerSettings& settings,
                                             const std::filesystem::path& root = "/");

// The highest memory limit under which there is no such warning. Nothing if any is allowed.
std::optional<std::uint64_t> memoryCeiling(const ServerSettings& settings,
                                           const std::filesystem::path& root = "/");

// Empty if `maxmemory` may change from `present` to `wanted`, as far as the members have told their
// ceilings. It may always fall. Otherwise the reason.
std::string whyTooMuchMemory(const Status& status, std::uint64_t present, std::uint64_t wanted);

}  // namespace raft::serve
