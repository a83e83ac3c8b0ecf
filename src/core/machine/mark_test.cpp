// The bytes of a mark, which users' stores hold.
#include "machine/mark.h"

#include <gtest/gtest.h>

namespace raft::mark_test {
namespace {

TEST(Mark, ItsBytesAreAStoredFormat) {
  EXPECT_EQ((Mark{12, 3, 456}).bytes(), "12-3-456");
  for (const Mark& mark : {Mark(), Mark{12, 3, 456}, Mark{UINT64_MAX, UINT64_MAX, UINT64_MAX}})
    EXPECT_EQ(Mark::fromBytes(mark.bytes()), mark);
  EXPECT_EQ(Mark::fromBytes({}), Mark());
}

TEST(Mark, OtherBytesAreOfNoDirectoryAndOfNoNewStore) {
  for (const char* bytes : {"0", "-", "x", "1-2", "1-2-", "1-2-3-", "1-2-3-4", "1 2 3", "01-2-3",
                            "-1-2-3", "1-2-3\n", "18446744073709551616-2-3"}) {
    EXPECT_EQ(Mark::fromBytes(bytes), Mark{.directory = UINT64_MAX}) << bytes;
  }
}

}  // namespace
}  // namespace raft::mark_test
