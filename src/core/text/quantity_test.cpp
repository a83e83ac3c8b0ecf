#include "text/quantity.h"

#include <utility>

#include <gtest/gtest.h>

namespace raft::text::quantity_test {

using Case = std::pair<std::string_view, std::uint64_t>;

TEST(Quantity, ADurationHasAnyUnitInAnyCase) {
  for (const auto& [text, microseconds] : {Case{"0", 0},
                                           {"-0s", 0},
                                           {"7us", 7},
                                           {"7 µs", 7},
                                           {" 0.25 ms ", 250},
                                           {".5s", 500'000},
                                           {"5.S", 5'000'000},
                                           {"2min", 120'000'000},
                                           {"1h", 3'600'000'000},
                                           {"1.5H", 5'400'000'000}}) {
    EXPECT_EQ(parseMicroseconds(text).value().whole, microseconds) << text;
    EXPECT_EQ(parseMicroseconds(text).value().rest, Amount::Rest::None) << text;
  }
}

TEST(Quantity, ASizeIsDecimalUnlessItsUnitHasAnI) {
  for (const auto& [text, bytes] : {Case{"4096", 4096},
                                    {"+1 b", 1},
                                    {"2k", 2000},
                                    {"2kB", 2000},
                                    {"2Ki", 2048},
                                    {"010MB", 10'000'000},
                                    {"4G", 4'000'000'000},
                                    {"4GB", 4'000'000'000},
                                    {"4GiB", 4ULL << 30},
                                    {"1.5 gb", 1'500'000'000},
                                    {"1TiB", 1ULL << 40},
                                    {"1P", 1'000'000'000'000'000},
                                    {"15.5EiB", 31ULL << 59},
                                    {"18446744073709551615", ~0ULL}}) {
    EXPECT_EQ(parseBytes(text).value().nearest(), bytes) << text;
  }
}

TEST(Quantity, TheCallerChoosesHowToRound) {
  EXPECT_EQ(parseMicroseconds("1.5us").value().whole, 1u);
  EXPECT_EQ(parseMicroseconds("1.5us").value().nearest(), 2u);
  EXPECT_EQ(parseBytes("0.1MiB").value().nearest(), 104'858u);
  EXPECT_EQ(parseBytes("1.1KiB").value().nearest(), 1126u);
  EXPECT_EQ(parseMicroseconds("0.49999999999999999999999us").value().nearest(), 0u);
  EXPECT_EQ(parseBytes("0.0000000000000000000000001kB").value().rest, Amount::Rest::BelowHalf);
}

TEST(Quantity, AMistakeIsNamed) {
  using enum BadAmount::Kind;
  const auto expect = [](const ParsedAmount& parsed, BadAmount::Kind kind, std::string_view words) {
    ASSERT_FALSE(parsed) << words;
    EXPECT_EQ(parsed.error().kind, kind) << words;
    EXPECT_TRUE(parsed.error().sentence.starts_with(words)) << parsed.error().sentence;
  };
  expect(parseMicroseconds(""), Spelling, "'' is no number");
  expect(parseMicroseconds(".s"), Spelling, "'.s' is no number");
  expect(parseMicroseconds("5"), Spelling, "'5' has no unit: expected a time");
  expect(parseMicroseconds("5m"), Spelling, "'5m' ends in 'm'");
  expect(parseMicroseconds("1e3ms"), Spelling, "'1e3ms' ends in 'e3ms'");
  expect(parseMicroseconds("-1s"), Negative, "'-1s' is negative");
  expect(parseBytes("1,5GB"), Spelling, "'1,5GB' ends in ',5GB': expected a size");
  expect(parseBytes("1iB"), Spelling, "'1iB' ends in 'iB'");
  expect(parseBytes("10.000"), Spelling, "'10.000' has a point");
  expect(parseBytes("16EiB"), TooLarge, "'16EiB' is too large");
  expect(parseBytes("15.99999999999999999999EiB"), TooLarge, "'15.9");
  expect(parseWholeNumber("18446744073709551616"), TooLarge, "'18446744073709551616' is too");
  expect(parseWholeNumber("4k"), Spelling, "'4k' ends in 'k': expected a whole number");
}

}  // namespace raft::text::quantity_test
