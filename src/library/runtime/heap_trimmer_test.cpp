// The memory of a state that was loaded on the program's thread, and is replaced on the loop.
#include <fstream>
#include <vector>

#include <gmock/gmock.h>
#include <unistd.h>

#include "runtime/cluster_test_support.h"

namespace raft::runtime::heap_trimmer_test {
namespace {

constexpr std::size_t stateBytes = std::size_t{64} << 20;
constexpr std::size_t partBytes = std::size_t{32} << 10;

// A command replaces most parts. The others keep the old heap from simply shrinking.
struct Parts {
  static constexpr bool mayStayEmpty = true;
  std::string apply(std::string_view command) {
    if (command != "replace") return {};
    for (std::size_t i = 0; i < parts.size(); ++i) {
      if (i % 64 != 63) parts[i] = std::vector<char>(partBytes, 'y');
    }
    return {};
  }
  std::string save() const { return "parts"; }
  void load(std::string_view) { std::ranges::fill(parts, std::vector<char>(partBytes, 'x')); }

  std::vector<std::vector<char>> parts{stateBytes / partBytes};
};

std::size_t residentBytes() {
  std::size_t pages = 0;
  std::ifstream("/proc/self/statm") >> pages >> pages;
  return pages * static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
}

TEST(HeapTrimmer, NewDataTakesThePlaceOfThatOfTheStart) {
#ifdef RAFTLAB_SANITIZERS
  GTEST_SKIP() << "A sanitizer has an allocator of its own.";
#endif
  Cluster<Parts> cluster(1);
  ASSERT_TRUE(cluster.start(0).propose("nothing"));
  cluster[0].stop();
  Replica<Parts>& restarted = cluster.start(0);
  const std::size_t before = residentBytes();
  ASSERT_TRUE(restarted.propose("replace"));
  EXPECT_TRUE(eventually([&] { return residentBytes() < before + stateBytes / 2; }));
}

}  // namespace
}  // namespace raft::runtime::heap_trimmer_test
