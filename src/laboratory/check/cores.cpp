#include "check/cores.h"

#include <algorithm>
#include <fstream>
#include <string>
#include <thread>

#include <sched.h>

namespace raft::check {
namespace {

// The line "0::/a/b" names the group of version 2. The others are of version 1.
std::filesystem::path ownGroup(const std::filesystem::path& root) {
  std::ifstream groups(root / "proc/self/cgroup");
  for (std::string line; std::getline(groups, line);) {
    if (line.starts_with("0::")) return line.substr(3);
  }
  return "/";
}

// taskset and Slurm set this mask, and hardware_concurrency() ignores it.
std::uint32_t allowedCores() {
#ifdef __linux__
  cpu_set_t allowed;
  if (sched_getaffinity(0, sizeof allowed, &allowed) == 0) {
    return static_cast<std::uint32_t>(CPU_COUNT(&allowed));
  }
#endif
  return std::thread::hardware_concurrency();
}

}  // namespace

std::optional<std::uint64_t> cpuQuota(const std::filesystem::path& root) {
  std::optional<std::uint64_t> lowest;
  std::filesystem::path folder = root / "sys/fs/cgroup";
  for (const std::filesystem::path& part : ownGroup(root)) {  // the first part is "/"
    folder /= part.relative_path();
    std::ifstream file(folder / "cpu.max");  // "150000 100000", or "max 100000" without a limit
    std::uint64_t quota = 0;
    std::uint64_t period = 0;
    if (!(file >> quota >> period) || period == 0) continue;
    lowest = std::min(lowest.value_or(UINT64_MAX), (quota + period - 1) / period);
  }
  return lowest;
}

std::uint32_t cores() {
  const std::uint64_t usable =
      std::min<std::uint64_t>(allowedCores(), cpuQuota().value_or(UINT32_MAX));
  return std::max(1u, static_cast<std::uint32_t>(usable));
}

}  // namespace raft::check
