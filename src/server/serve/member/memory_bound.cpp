#include "serve/member/memory_bound.h"

#include <algorithm>
#include <format>
#include <fstream>

namespace raft::serve {
namespace {

// Without a limit, version 1 shows a number near 2^63, and version 2 "max".
constexpr std::uint64_t noCgroupLimit = std::uint64_t{1} << 62;

// A container may have its own group at the mount point, whatever the group's path says.
std::uint64_t lowestLimitAlong(std::filesystem::path folder, const std::filesystem::path& group,
                               const char* file) {
  std::uint64_t lowest = noCgroupLimit;
  for (const std::filesystem::path& part : group) {  // the first part is "/"
    folder /= part.relative_path();
    std::uint64_t limit = 0;
    if (std::ifstream(folder / file) >> limit) lowest = std::min(lowest, limit);
  }
  return lowest;
}

// The line is "4:memory:/a/b" in version 1, and "0::/a/b" in version 2.
std::uint64_t cgroupMemoryLimit(const std::filesystem::path& root) {
  const std::filesystem::path mount = root / "sys/fs/cgroup";
  std::uint64_t limit = noCgroupLimit;
  std::ifstream groups(root / "proc/self/cgroup");
  for (std::string id, controller, group; std::getline(groups, id, ':') &&
                                          std::getline(groups, controller, ':') &&
                                          std::getline(groups, group);) {
    if (!controller.empty() && controller != "memory") continue;
    const char* file = controller.empty() ? "memory.max" : "memory.limit_in_bytes";
    limit = std::min(limit, lowestLimitAlong(mount / controller, group, file));
  }
  return limit;
}

}  // namespace

std::optional<std::string> checkCgroupMemory(const ServerSettings& settings,
                                             const std::filesystem::path& root) {
  const std::uint64_t limit = cgroupMemoryLimit(root);
  if (limit == noCgroupLimit) return std::nullopt;
  const std::string risk =
      std::format("The kernel may kill this member: its cgroup allows {} MiB, and ", limit >> 20);
  if (settings.limits.memoryBytes == 0) return risk + "its data has no limit. Set --max-memory.";
  const std::uint64_t needed = residentBound(settings);
  if (limit >= needed) return std::nullopt;
  return std::format(
      "{}it may need {} MiB. Raise that limit, or lower --max-memory, --max-reply, --script-memory "
      "or --snapshot-after.",
      risk, ((needed - 1) >> 20) + 1);
}

std::optional<std::uint64_t> memoryCeiling(const ServerSettings& settings,
                                           const std::filesystem::path& root) {
  const std::uint64_t limit = cgroupMemoryLimit(root);
  if (limit == noCgroupLimit) return std::nullopt;
  const std::uint64_t fixed =
      residentBound(settings) - (residentBytesPerTwoDataBytes * settings.limits.memoryBytes / 2);
  return (limit - std::min(limit, fixed)) * 2 / residentBytesPerTwoDataBytes;
}

std::string whyTooMuchMemory(const Status& status, std::uint64_t present, std::uint64_t wanted) {
  const auto bytesOf = [](std::uint64_t limit) { return limit == 0 ? UINT64_MAX : limit; };
  if (bytesOf(wanted) <= bytesOf(present)) return {};
  for (const MemberStatus& member : status.members) {
    const std::uint64_t ceiling = memoryCeilingOf(member).value_or(UINT64_MAX);
    if (bytesOf(wanted) <= ceiling) continue;
    return std::format(
        "the cgroup of member {} has room for {} bytes of data. Restart that member with more "
        "memory, or with a lower --max-reply, --script-memory or --snapshot-after",
        member.id, ceiling);
  }
  return {};
}

}  // namespace raft::serve
