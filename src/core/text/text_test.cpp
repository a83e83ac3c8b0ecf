#include "text/text.h"

#include <gtest/gtest.h>

namespace raft::text::text_test {
namespace {

TEST(Text, HasColumnsNotBytes) {
  EXPECT_EQ(columns("○◐● §5.2"), 8u);
  EXPECT_EQ(shortened("○◐● §5.2", 8), "○◐● §5.2");
  EXPECT_EQ(shortened("○◐● §5.2", 4), "○◐●…");
  EXPECT_EQ(shortened("leader", 4, "."), "lea.");
}

TEST(Text, IsUtf8) {
  for (const char* const good :
       {"", "a", "ä", "\xe2\x97\x8b", "\xf4\x8f\xbf\xbf", "\xed\x9f\xbf"}) {
    EXPECT_TRUE(isUtf8(good)) << good;
  }
  // Cut off, a surrogate, above U+10FFFF, and longer than necessary.
  for (const char* const bad : {"\xe2\x97", "\xed\xa0\x80", "\xf4\x90\x80\x80", "\xc0\x80",
                                "\xe0\x9f\xbf", "\x80", "\xff"}) {
    EXPECT_FALSE(isUtf8(bad)) << hex(bad);
  }
}

TEST(Text, CannotCommandATerminal) {
  EXPECT_EQ(printable("a\n\x1b[2J\x7f\xff é"), "a\n\\x1b[2J\\x7f\\xff é");
  EXPECT_EQ(printable("\xc2\x9b"
                      "2J"),
            "\\xc2\\x9b2J");
}

TEST(Text, InQuotesIsAStringOfJson) {
  EXPECT_EQ(inQuotes("a\"\\\n\x01\x7f é\xff"), R"("a\"\\\n\u0001\u007f é\ufffd")");
}

TEST(Text, InAsciiSpellsOutOurSigns) {
  EXPECT_EQ(inAscii("✓ §5.2: A → B…"), "ok: sec. 5.2: A -> B...");
  EXPECT_EQ(inAscii("日本 ä\xff"), "?? ??");
}

TEST(Text, BreaksLinesButNotWithinAmounts) {
  EXPECT_EQ(wrapped("It waits for 10 ms, in term 2, for 1^1 (no-op).", 15, 1),
            " It waits for\n 10 ms, in\n term 2, for\n 1^1 (no-op).\n");
  EXPECT_EQ(wrapped("two\nlines\n\n  kept as they are\nand on", 10),
            "two lines\n\n  kept as they are\nand on\n");
  EXPECT_EQ(wrapped("", 10), "");
}

TEST(Text, ListsWords) {
  EXPECT_EQ(orList({"a"}), "a");
  EXPECT_EQ(orList({"a", "b", "c"}), "a, b or c");
  EXPECT_EQ(andList({"a", "b"}), "a and b");
  EXPECT_EQ(counted(1, "key"), "1 key");
  EXPECT_EQ(counted(2, "key"), "2 keys");
  EXPECT_EQ(counted(0, "entry", "entries"), "0 entries");
}

TEST(Text, AFileHasLinesWithoutMarksAndEnds) {
  const std::vector<std::string_view> lines = {"a", "", "b", "\ufeffc"};
  EXPECT_EQ(linesOfFile("\ufeff\ufeffa\r\n\nb\r\ufeffc\n"), lines);
}

TEST(Text, AByteThatIsNotUtf8HasItsPlace) {
  EXPECT_FALSE(firstForeignByte("\ufeffcafé\r\n").has_value());
  const ForeignByte byte = firstForeignByte("é\r\n\rcaf\xe9 \xff").value_or(ForeignByte{});
  EXPECT_EQ(byte.line, 3U);
  EXPECT_EQ(byte.column, 4U);
  EXPECT_EQ(byte.sentence, "the byte 0xe9 is not text in UTF-8: save the file as UTF-8");
  EXPECT_TRUE(firstForeignByte({"a\0", 2}).has_value());
}

}  // namespace
}  // namespace raft::text::text_test
