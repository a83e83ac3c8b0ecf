// How many threads this process can keep busy.
#pragma once
#include <cstdint>
#include <filesystem>
#include <optional>

namespace raft::check {

// The cores on which it may run, but no more than its control group has time for. At least 1.
std::uint32_t cores();

// The lowest `cpu.max` of the process's control group (version 2) and of those above it, in cores,
// rounded up. Nothing if there is no limit. `root` is the folder that contains proc/ and sys/.
std::optional<std::uint64_t> cpuQuota(const std::filesystem::path& root = "/");

}  // namespace raft::check
