#include "check/cores.h"

#include <fstream>
#include <string>

#include <gtest/gtest.h>
#include <sched.h>
#include <unistd.h>

namespace raft::check::cores_test {
namespace {

namespace fs = std::filesystem;

TEST(Cores, FollowTheAffinityMask) {
  cpu_set_t before;
  ASSERT_EQ(sched_getaffinity(0, sizeof before, &before), 0);
  cpu_set_t one;
  CPU_ZERO(&one);
  CPU_SET(static_cast<std::size_t>(sched_getcpu()), &one);
  ASSERT_EQ(sched_setaffinity(0, sizeof one, &one), 0);
  EXPECT_EQ(cores(), 1u);
  ASSERT_EQ(sched_setaffinity(0, sizeof before, &before), 0);
}

TEST(Cores, TheLowestQuotaOfAGroupAndThoseAboveItCounts) {
  const fs::path root = fs::path(testing::TempDir()) / ("cores-" + std::to_string(getpid()));
  const auto write = [&](const char* name, const char* text) {
    fs::create_directories((root / name).parent_path());
    std::ofstream(root / name) << text;
  };
  EXPECT_EQ(cpuQuota(root), std::nullopt);
  write("proc/self/cgroup", "1:cpu:/other\n0::/jobs/7\n");
  write("sys/fs/cgroup/jobs/7/cpu.max", "max 100000\n");
  EXPECT_EQ(cpuQuota(root), std::nullopt);
  write("sys/fs/cgroup/cpu.max", "800000 100000\n");
  EXPECT_EQ(cpuQuota(root), 8u);
  write("sys/fs/cgroup/jobs/cpu.max", "250000 100000\n");
  EXPECT_EQ(cpuQuota(root), 3u);
  write("sys/fs/cgroup/jobs/7/cpu.max", "400000 100000\n");
  EXPECT_EQ(cpuQuota(root), 3u);
  fs::remove_all(root);
}

}  // namespace
}  // namespace raft::check::cores_test
