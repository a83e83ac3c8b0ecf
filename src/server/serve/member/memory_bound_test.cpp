// The formula for the resident memory, and the warning, with the files of cgroups in a folder.
#include "serve/member/memory_bound.h"

#include <cstdlib>
#include <fstream>

#include <gmock/gmock.h>

namespace raft::serve::memory_bound_test {
namespace {

using testing::HasSubstr;

struct MemoryBound : testing::Test {
  void SetUp() override { ASSERT_NE(::mkdtemp(root.data()), nullptr); }
  void TearDown() override { std::filesystem::remove_all(root); }

  void write(const char* name, const char* text) const {
    const std::filesystem::path path = std::filesystem::path(root) / name;
    std::filesystem::create_directories(path.parent_path());
    std::ofstream(path) << text << '\n';
  }
  std::string warning() const { return checkCgroupMemory(settings, root).value_or(""); }

  std::string root = testing::TempDir() + "cgroup-XXXXXX";
  ServerSettings settings = {};
};

TEST_F(MemoryBound, IsThatOfTheManual) {
  EXPECT_EQ(residentBound(settings) >> 20, 3744U);
  settings.limits = {.replyBytes = 16U << 20, .memoryBytes = 64U << 20, .scriptBytes = 32U << 20};
  settings.member.snapshotAfterBytes = 32U << 20;
  EXPECT_EQ(residentBound(settings) >> 20, 736U);
}

TEST_F(MemoryBound, TheLowestLimitOfVersion2Counts) {
  EXPECT_EQ(warning(), "");
  write("proc/self/cgroup", "0::/pod/a:b");
  write("sys/fs/cgroup/pod/a:b/memory.max", "max");
  write("sys/fs/cgroup/pod/memory.max", "3925868544");
  EXPECT_EQ(warning(), "");
  write("sys/fs/cgroup/pod/a:b/memory.max", "3925864448");
  EXPECT_THAT(warning(), HasSubstr("allows 3743 MiB, and it may need 3744 MiB"));
  write("sys/fs/cgroup/pod/memory.max", "1073741824");
  EXPECT_THAT(warning(), HasSubstr("allows 1024 MiB"));
}

TEST_F(MemoryBound, TheClustersLimitRisesOnlyAsFarAsEachCgroupAllows) {
  Status status;
  const auto addMember = [&](ServerId id) {
    const MemberDetails details = {.metadata = toMetadata({}, memoryCeiling(settings, root))};
    status.members.push_back({.id = id, .details = std::make_shared<MemberDetails>(details)});
  };
  addMember(1);
  EXPECT_EQ(whyTooMuchMemory(status, 1, 0), "");
  write("proc/self/cgroup", "0::/");
  write("sys/fs/cgroup/memory.max", "3925868544");
  addMember(2);
  constexpr std::uint64_t gib = 1U << 30;
  EXPECT_EQ(whyTooMuchMemory(status, 1, gib), "");
  EXPECT_THAT(whyTooMuchMemory(status, 1, gib + 1), HasSubstr("member 2 has room for 1073741824"));
  EXPECT_NE(whyTooMuchMemory(status, 1, 0), "");
  EXPECT_EQ(whyTooMuchMemory(status, 0, 2 * gib), "");
}

TEST_F(MemoryBound, AContainerOfVersion1HasItsGroupAtTheMountPoint) {
  settings.limits.memoryBytes = 0;
  write("proc/self/cgroup", "5:cpu,cpuacct:/\n4:memory:/docker/7\n0::/");
  write("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712");
  EXPECT_EQ(warning(), "");
  write("sys/fs/cgroup/memory/memory.limit_in_bytes", "8589934592");
  EXPECT_THAT(warning(), HasSubstr("allows 8192 MiB, and its data has no limit"));
}

}  // namespace
}  // namespace raft::serve::memory_bound_test
