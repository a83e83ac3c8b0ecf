#include "measure/csv_numbers.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <format>

#include "text/text.h"

namespace raft::measure {
namespace {

// A number from 0 to `most`.
std::optional<double> parseNumber(std::string_view cell, double most) {
  std::string plain(cell.substr(cell.starts_with('+') ? 1 : 0));
  std::ranges::replace(plain, ',', '.');
  double number = 0;
  const char* end = plain.data() + plain.size();
  const auto [rest, error] = std::from_chars(plain.data(), end, number);
  const bool good = error == std::errc() && rest == end && number >= 0 && number <= most;
  return good ? std::optional(number) : std::nullopt;
}

// Whether it has the form of "1,234" or "123.456".
bool mayHaveThousands(std::string_view cell) {
  const std::size_t mark = cell.find_first_of(".,");
  return mark >= 1 && mark <= 3 && cell[0] != '0' && cell.size() == mark + 4 &&
         text::parseCount(cell.substr(mark + 1));
}

}  // namespace

bool isMissing(std::string_view cell) {
  constexpr std::string_view words[] = {"",    "NA",  "<NA>", "N/A",  "n/a",  "#N/A", "NaN",
                                        "nan", "\\N", "NULL", "null", "None", "-"};
  return std::ranges::contains(words, cell);
}

std::optional<std::uint64_t> parseSeed(std::string_view cell) {
  if (const std::optional<std::uint64_t> seed = text::parseCount(cell)) return seed;
  // A spreadsheet writes longer numbers as 1.23457E+11, which is another seed.
  const std::optional<double> number = parseNumber(cell, 99'999'999'999);
  if (!number || *number != std::floor(*number) || mayHaveThousands(cell)) return std::nullopt;
  return static_cast<std::uint64_t>(*number);
}

std::optional<std::int64_t> parseThousandths(std::string_view cell) {
  const std::optional<double> number = parseNumber(cell, 366 * 24 * 3600 * 1000.0);
  if (!number) return std::nullopt;
  // Rounding to millionths removes the error of floating point, as in 158.26399999999998.
  return std::llround(*number * 1e6) / 1000;
}

void DecimalMarks::see(std::string_view cell) {
  if (withPoint_.empty() && cell.contains('.')) withPoint_ = cell;
  if (!cell.contains(',')) return;
  if (withComma_.empty()) withComma_ = cell;
  if (!mayHaveThousands(cell)) commaIsDecimal_ = true;
}

std::string DecimalMarks::mixed() const {
  if (withPoint_.empty() || withComma_.empty()) return {};
  return std::format(
      "{} has a point and {} a comma: expected one decimal mark, and no separators of thousands",
      text::quoted(withPoint_), text::quoted(withComma_));
}

std::string DecimalMarks::ambiguous() const {
  if (withComma_.empty() || commaIsDecimal_) return {};
  return std::format(
      "the comma in {} may mark decimals or thousands: expected decimal points, or semicolons "
      "between the columns",
      text::quoted(withComma_));
}

}  // namespace raft::measure
