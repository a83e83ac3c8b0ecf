#include "node/wire/nested.h"

#include <gtest/gtest.h>

namespace raft::node::nested_test {

TEST(Nested, HasTheBytesOfTheWriterWhateverWasExpected) {
  const auto sizes = {0U, 1U, 127U, 128U, 16'383U, 16'384U};
  for (const std::uint64_t size : sizes) {
    for (const std::uint64_t expected : sizes) {
      const std::string bytes(size, 'x');
      std::string out = "before";
      appendNested(out, expected, [&] { out += bytes; });
      EXPECT_EQ(out, "before" + wire::bytesOf(std::string_view(bytes)));
    }
  }
}

}  // namespace raft::node::nested_test
