#include <gtest/gtest.h>

#include "posix/descriptor.h"
#include "posix/line_reader.h"

namespace raft::posix::posix_test {
namespace {

using Lines = std::vector<std::string>;

bool isOpen(int number) { return ::fcntl(number, F_GETFD) >= 0; }

struct PosixPipe : testing::Test {
  void put(std::string_view bytes) const {
    ASSERT_EQ(::write(pipe.writer.get(), bytes.data(), bytes.size()), std::ssize(bytes));
  }

  Pipe pipe = makePipe().value_or(Pipe());
  LineReader reader{pipe.reader.get()};
};

TEST_F(PosixPipe, ADescriptorIsClosedByItsLastOwner) {
  const int number = pipe.reader.get();
  {
    const Descriptor owner = std::move(pipe.reader);
    pipe.reader = {};
    EXPECT_TRUE(isOpen(number));
  }
  EXPECT_FALSE(isOpen(number));
}

TEST_F(PosixPipe, AnAssignmentClosesTheOldDescriptor) {
  const int number = pipe.writer.get();
  EXPECT_EQ(::fcntl(number, F_GETFD), FD_CLOEXEC);
  pipe.writer = Descriptor(-1);
  EXPECT_FALSE(pipe.writer);
  EXPECT_FALSE(isOpen(number));
}

TEST_F(PosixPipe, LinesComeWholeAndTheLastNeedsNoLineBreak) {
  EXPECT_EQ(reader.readLines(), Lines{});
  put("one\n\ntw");
  EXPECT_EQ(reader.readLines(), (Lines{"one", ""}));
  put("o\nthree");
  pipe.writer = {};
  EXPECT_EQ(reader.readLines(), Lines{"two"});
  EXPECT_FALSE(reader.isClosed());
  EXPECT_EQ(reader.readLines(), Lines{"three"});
  EXPECT_LT(reader.descriptor(), 0);
  EXPECT_EQ(reader.readLines(), Lines{});
}

TEST_F(PosixPipe, ALongLineKeepsItsBeginning) {
  put("123456\nabcdef");
  EXPECT_EQ(reader.readLines(4), Lines{"1234"});
  EXPECT_EQ(reader.rest(), "abcd");
  put("gh\nok\n");
  EXPECT_EQ(reader.readLines(4), (Lines{"abcd", "ok"}));
}

TEST_F(PosixPipe, LinesThatAreNotTakenSurviveTheNextRead) {
  put("a\nb\nc");
  EXPECT_EQ(reader.fill(), 5U);
  EXPECT_EQ(reader.takeLine(), "a");
  put("d");
  EXPECT_EQ(reader.fill(), 1U);
  EXPECT_EQ(reader.takeLine(), "b");
  EXPECT_EQ(reader.takeLine(), std::nullopt);
  reader.endLine();
  EXPECT_EQ(reader.takeLine(), "cd");
}

TEST_F(PosixPipe, AnEmptyPipeThatDoesNotBlockStaysOpen) {
  ASSERT_EQ(::fcntl(pipe.reader.get(), F_SETFL, O_NONBLOCK), 0);
  EXPECT_EQ(reader.fill(), 0U);
  EXPECT_FALSE(reader.isClosed());
}

}  // namespace
}  // namespace raft::posix::posix_test
