// The numbers of a CSV file, as spreadsheets, R and pandas write them.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace raft::measure {

// Whether a cell is empty or says so, as NA and NaN do.
bool isMissing(std::string_view cell);

// "7", "7.0", "1e+05". Nothing for other numbers, and for those that a spreadsheet has rounded.
std::optional<std::uint64_t> parseSeed(std::string_view cell);

// "158.264", "158,264" or "1.58264E+02" in thousandths, without further digits. Nothing if the
// number is negative or above the milliseconds of a year.
std::optional<std::int64_t> parseThousandths(std::string_view cell);

// Finds out whether the points or commas in the numbers of one file are decimal marks. In "1,234",
// the comma may also separate thousands.
class DecimalMarks {
 public:
  // Between semicolons, a decimal comma is the rule.
  explicit DecimalMarks(char separator) : commaIsDecimal_(separator == ';') {}

  // Requires a cell that parseThousandths() reads.
  void see(std::string_view cell);
  // A sentence if the numbers so far have both marks, and otherwise empty.
  std::string mixed() const;
  // A sentence if no number so far shows what a comma means, and otherwise empty.
  std::string ambiguous() const;

 private:
  bool commaIsDecimal_;
  std::string withPoint_;  // the first such number
  std::string withComma_;
};

}  // namespace raft::measure
