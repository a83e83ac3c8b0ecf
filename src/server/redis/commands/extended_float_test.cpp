// The numbers of INCRBYFLOAT, against known results and against the x87, where there is one.
#include "redis/commands/extended_float.h"

#include <array>
#include <cerrno>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <limits>

#include <gtest/gtest.h>

#include "raft/random.h"
#include "redis/limits.h"

namespace raft::redis::extended_float_test {
namespace {

std::string sumOf(std::string_view left, std::string_view right) {
  const auto one = parseFloat(left);
  const auto other = parseFloat(right);
  if (!one || !other) return "invalid";
  const auto sum = finiteSum(*one, *other);
  return sum ? formatFloat(*sum) + " " + std::to_string(binaryExponent(*sum)) : "not finite";
}

TEST(ExtendedFloat, HasTheResultsOfX86OnEveryProcessor) {
  EXPECT_EQ(sumOf("18446744073709551616", "1.0000000000000000001"), "18446744073709551618 64");
  EXPECT_EQ(sumOf("18446744073709551616", "1"), "18446744073709551616 64");
  EXPECT_EQ(sumOf("18446744073709551617.00000000000000000001", "0"), "18446744073709551618 64");
  EXPECT_EQ(sumOf("0.1", "-0x.8p1"), "-0.9 -1");
  EXPECT_EQ(sumOf("0x1p-18", "0"), "0.00000381469726562 -18");
  EXPECT_EQ(sumOf("2e-4951", "-0e99999999999999999999"), "0 -16445");
  EXPECT_EQ(sumOf("1e-4951", "0"), "invalid");
  EXPECT_EQ(sumOf("0x1.0000000000000001p-16446", "0"), "invalid");
  EXPECT_EQ(sumOf("1.2e4932", "0"), "invalid");
  EXPECT_EQ(sumOf("1e4932", "1e4932"), "not finite");
  EXPECT_EQ(sumOf("-Infinity", "inf"), "not finite");
}

// As Redis does it.
std::optional<long double> parseNatively(const std::string& word) {
  if (word.empty() || word.size() > maxFloatBytes || word[0] <= ' ') return std::nullopt;
  char* end = nullptr;
  errno = 0;
  const long double number = std::strtold(word.c_str(), &end);
  const bool isOutOfRange = errno == ERANGE && (std::isinf(number) || number == 0);
  if (end != word.c_str() + word.size() || isOutOfRange || std::isnan(number)) return std::nullopt;
  return number;
}

std::string nativeSumOf(const std::string& left, const std::string& right) {
  const auto one = parseNatively(left);
  const auto other = parseNatively(right);
  if (!one || !other) return "invalid";
  const long double sum = *one + *other;
  if (!std::isfinite(sum)) return "not finite";
  std::array<char, maxFloatBytes> digits = {};
  std::string text(
      digits.begin(),
      std::to_chars(digits.begin(), digits.end(), sum, std::chars_format::fixed, 17).ptr);
  text.erase(text.find_last_not_of('0') + 1);
  if (text.ends_with('.')) text.pop_back();
  return (text == "-0" ? "0" : text) + " " + std::to_string(sum == 0 ? 0 : std::ilogb(sum));
}

struct Words {
  int below(int bound) { return static_cast<int>(random.next() % static_cast<unsigned>(bound)); }
  std::string of(std::string_view letters, int count) {
    std::string word;
    while (count-- > 0) word += letters[random.next() % letters.size()];
    return word;
  }
  // Near 0, or near either end of the range.
  std::string exponent(int place, int lowest, int highest, int spread) {
    const int middle = place == 0 ? lowest : place == 1 ? highest : 0;
    return std::to_string(middle + below(2 * spread) - spread);
  }
  std::string next(int place) {
    std::string word = of("+-", below(2));
    switch (below(6)) {
      case 0: return word + of("0019..eEpPxX+-infa ", below(7));
      case 1: return word + "1844674407370955161" + of("456789", 1) + "." + of("0005", below(24));
      case 2:  // ties, and their neighbours
        word += "0x" + of("1248f", 1) + ".";
        word += of(below(2) == 0 ? "0" : "0f", 14);
        word += of("001248cF", below(5));
        return word + "p" +
               exponent(place, below(2) == 0 ? -16445 : -16385, 16383, below(2) == 0 ? 4 : 70);
      case 3: return word + std::to_string(below(1000)) + "." + of("0123456789", below(4));
      default:
        word += of("0123456789", below(4)) + ".";
        word += of("0123456789", below(below(200) == 0 ? 5120 : 40));
        return word + "e" + exponent(place, -4940, 4931, 25);
    }
  }
  Random random;
};

TEST(ExtendedFloat, AgreesWithTheX87) {
  if (std::numeric_limits<long double>::digits != 64) GTEST_SKIP() << "this processor has no x87";
  Words words{{.seed = static_cast<std::uint64_t>(GTEST_FLAG_GET(random_seed))}};
  const bool isAsDebian12 = !parseNatively("0x1.0000000000000001p-16446");
  for (int i = 0; i < 20'000; ++i) {
    const int place = i % 200 == 1 ? 1 : i % 3 == 0 ? 0 : 2;  // large numbers are slow to print
    const std::string left = words.next(place);
    const std::string right = words.next(place);
    if (!isAsDebian12 && place == 0 && (left + right).contains('x')) continue;
    ASSERT_EQ(sumOf(left, right), nativeSumOf(left, right)) << left << " + " << right;
    const auto ours = parseFloat(left);
    if (!ours || ours->isInfinite) continue;
    // Printing hides the last bits of a small number.
    const long double size =
        std::ldexp(static_cast<long double>(ours->significand), ours->exponent);
    ASSERT_TRUE(parseNatively(left) == (ours->isNegative ? -size : size)) << left;
  }
}

}  // namespace
}  // namespace raft::redis::extended_float_test
