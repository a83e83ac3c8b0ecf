#include <initializer_list>
#include <string_view>
#include <vector>

#include <gtest/gtest.h>

#include "check/form.h"

namespace raft::check::number_test {
namespace {

using Texts = std::vector<std::string_view>;

TEST(Numbers, OfOneValueHaveOneText) {
  const std::pair<std::string, Texts> same[] = {
      {"7", {"7", "7.0", "+7", "7N", "7e0", "0.7e1", "70e-1", "7M", "7.00M", "14/2", "0x7", "07"}},
      {"100", {"100", "1e2", "100.0", "1E+2", "0x64", "0144", "3r10201", "1.00e2M"}},
      {"0", {"0", "-0", "0.0", "-0.0", "0e5", "0/3", "0x0", "00"}},
      {"-1.5", {"-1.5", "-1.50", "-15e-1", "-3/2", "-1.5M"}},
      {"0.5", {"2/4", "1/2", "0.5", "5e-1"}},
      {"1/3", {"1/3", "2/6"}},
      {"0.1", {"0.1", "0.10000000000000001", "1/10", "0.1M"}},
      {"140254606582016", {"0x7f8f9200e100", "140254606582016"}},
      {"1e23", {"1e23", "100000000000000000000000", "1.0E23", "1e23M"}},
      {"1.5e300", {"1.5e300", "15E299"}},
      {"1e-9", {"0.000000001", "1e-9"}},
      {"1e400", {"1e400", "10E399"}}};
  for (const auto& [canonical, texts] : same) {
    for (const std::string_view text : texts) {
      EXPECT_EQ(canonicalNumber(text), canonical) << text;
    }
  }
}

TEST(Numbers, OfDifferentValuesDiffer) {
  for (const auto& [one, other] : std::initializer_list<std::pair<const char*, const char*>>{
           {"0.1", "0.2"},
           {"0.3", "0.30000000000000004"},
           {"9007199254740993", "9007199254740992"},
           {"9007199254740993", "9007199254740992.0"},
           {"123456789012345678901", "123456789012345678902"},
           {"0.1M", "0.10000000000000001M"},
           {"1e400", "1e401"},
           {"1/3", "0.3333333333333333"},
           {"1", "-1"},
           {"0x10", "10"}}) {
    EXPECT_NE(canonicalNumber(one), canonicalNumber(other)) << one << " and " << other;
  }
}

TEST(Numbers, AreTheseOfEdn) {
  for (const std::string_view text : Texts{"1", "-1", "12N", "1.", "1.5e3M", "2/3", "0x1fN", "017",
                                           "36rZz", "2r101", "1e-3", "-0xFF"}) {
    EXPECT_TRUE(canonicalNumber(text)) << text;
  }
  for (const std::string_view text :
       Texts{"1x", "08", "0x", "0xg", "2r3", "37r1", "1/", "1e", "1.5N", "--1", "1r0", "2r"}) {
    EXPECT_FALSE(canonicalNumber(text)) << text;
  }
}

// Whatever a file holds: no number takes long.
TEST(Numbers, MayBeLong) {
  const std::string digits(1'000'000, '7');
  EXPECT_EQ(canonicalNumber(digits), digits);
  EXPECT_EQ(canonicalNumber("0x" + digits), "0x" + digits);
  EXPECT_EQ(canonicalNumber("1e99999999999999999999M"), "1e99999999999999999999M");
}

}  // namespace
}  // namespace raft::check::number_test
