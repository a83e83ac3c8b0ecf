#include "measure/csv_samples.h"

#include <algorithm>
#include <array>
#include <format>
#include <iterator>
#include <unordered_map>

#include "measure/csv_numbers.h"
#include "measure/csv_records.h"
#include "text/text.h"

namespace raft::measure {
namespace {

using Result = Sample::Result;
using scenario::Mistake;
using Record = std::vector<std::string>;

constexpr std::array<std::string_view, 6> columnNames = {"measure", "seed",  "at",
                                                         "result",  "value", "unit"};
constexpr std::string_view units[] = {"ms", "messages", "bytes", "elections", "terms"};
constexpr Result results[] = {Result::Ended, Result::NeverEnded, Result::NeverBegan};

// In lower case, without the blanks around it.
std::string wordIn(std::string_view field) { return text::lowered(text::trimmed(field)); }

// The number of fields up to the last one that is not empty.
std::size_t widthOf(const Record& record) {
  std::size_t out = record.size();
  while (out > 0 && text::trimmed(record[out - 1]).empty()) --out;
  return out;
}

// What a record says if it is taken for the header.
struct Header {
  std::array<std::size_t, columnNames.size()> places = {};  // column positions, in our order
  std::vector<std::string_view> missing = {};
  std::string_view twice = {};  // a column that it has more than once
  std::size_t width = 0;
  bool padded = false;  // blanks stand around its names, and so around those of the measures
};

Header headerOf(Record record) {
  record[0] = std::string(text::withoutByteOrderMark(record[0]));  // `cat` leaves it between files
  Header out{.width = widthOf(record)};
  for (std::string& field : record) {
    out.padded = out.padded || text::trimmed(field) != field;
    field = wordIn(field);
  }
  for (std::size_t i = 0; i < columnNames.size(); ++i) {
    const auto found = std::ranges::find(record, columnNames[i]);
    out.places[i] = static_cast<std::size_t>(found - record.begin());
    if (found == record.end()) out.missing.push_back(columnNames[i]);
    if (std::ranges::count(record, columnNames[i]) > 1) out.twice = columnNames[i];
  }
  return out;
}

Record fieldsIn(std::string_view line, char separator) {
  return CsvRecords{.text = line, .separator = separator}.next().value_or(Record(1));
}

// A mistake if one of the lines above the header is a sample, as after `sort`.
std::optional<Mistake> sampleAmong(const std::vector<std::string_view>& above, char separator) {
  const auto isResult = [](const std::string& field) {
    return std::ranges::contains(results, wordIn(field), wordOf);
  };
  for (std::uint32_t i = 0; i < above.size(); ++i) {
    if (std::ranges::none_of(fieldsIn(above[i], separator), isResult)) continue;
    return Mistake{{i + 1, 1},
                   std::format("this sample stands above the header in line {}: expected the "
                               "header first",
                               above.size() + 1)};
  }
  return std::nullopt;
}

// Moves `records` to the header, past a title, and gives them the separator of the header.
std::optional<Mistake> findHeader(CsvRecords& records) {
  constexpr std::uint32_t lastLine = 100;
  Mistake wrong{{1, 1},
                std::format("is no CSV file of `raftlab measure --csv`: expected the columns {}",
                            csvColumns)};
  std::vector<std::string_view> above;
  for (CsvRecords rest = records; !rest.text.empty() && rest.line <= lastLine; records = rest) {
    const std::string_view line = rest.takeLine();
    for (const char separator : {',', ';', '\t', '|', ' '}) {
      const std::vector<std::string_view> missing = headerOf(fieldsIn(line, separator)).missing;
      if (missing.empty()) {
        records.separator = separator;
        return sampleAmong(above, separator);
      }
      if (missing.size() > 2 || separator == ' ') continue;  // a title may have some of the words
      wrong = {{records.line, 1},
               std::format("the header has no column '{}': expected the columns {}", missing[0],
                           csvColumns)};
    }
    above.push_back(line);
  }
  return wrong;
}

// The fields of a row that we read.
struct Cells {
  std::string_view name, seed, at, result, value, unit;
};

// Reads a sample from these cells. A sentence if that is impossible.
std::string readSample(const Cells& cells, Sample& out) {
  using text::quoted;
  const std::optional<std::uint64_t> seed = parseSeed(cells.seed);
  if (!seed) {
    const bool isRounded = cells.seed.contains("E+") || cells.seed.contains("e+");
    return quoted(cells.seed) + " is not a seed: expected a whole number" +
           (isRounded ? " with all its digits" : "");
  }
  const auto* word = std::ranges::find(results, wordIn(cells.result), wordOf);
  if (word == std::end(results)) {
    return quoted(cells.result) + " is no result: expected ended, never ended or never began";
  }
  if (std::ranges::count(units, wordIn(cells.unit)) == 0) {
    return quoted(cells.unit) + " is no unit: expected " +
           text::orList({std::begin(units), std::end(units)});
  }
  const auto advice = [](std::string_view cell) {
    return isMissing(cell) ? ""
                           : ": expected a number such as 1234.5, from 0 to 31622400000, without "
                             "separators of thousands";
  };
  out = {.seed = *seed, .result = *word};
  if (out.result != Result::NeverBegan) {
    const std::optional<std::int64_t> at = parseThousandths(cells.at);
    if (!at) return quoted(cells.at) + " is no time in milliseconds" + advice(cells.at);
    out.at = Time(*at);
  }
  if (out.result != Result::Ended) {
    return isMissing(cells.value) ? "" : "expected no value where it " + wordIn(cells.result);
  }
  const std::optional<std::int64_t> value = parseThousandths(cells.value);
  if (!value) {
    return quoted(cells.value) + " is no number of " + wordIn(cells.unit) + advice(cells.value);
  }
  out.value = *value;
  return {};
}

// Takes the records of a file one by one, from its header on.
class TableReader {
 public:
  TableReader(char separator, std::vector<CsvTable>& tables) : marks_(separator), tables_(tables) {}

  // A sentence if the record is neither a header nor a sample, nor empty.
  std::string take(const Record& record, std::uint32_t line) {
    if (widthOf(record) == 0) return {};
    // This quick test spares most rows the search for all columns.
    const auto isSeed = [](const std::string& field) { return wordIn(field).ends_with("seed"); };
    if (std::ranges::none_of(record, isSeed)) return takeRow(record, line);
    Header header = headerOf(record);
    if (!header.missing.empty()) return takeRow(record, line);
    if (!header.twice.empty()) {
      return std::format("the header has the column '{}' twice: expected it once", header.twice);
    }
    header_ = std::move(header);
    tables_.push_back({.line = line});
    places_ = decltype(places_)();  // clear() would visit all buckets, for each table again
    return {};
  }

  // A mistake that only the whole file shows.
  std::optional<Mistake> finish() const {
    const std::string wrong = marks_.ambiguous();
    if (wrong.empty()) return std::nullopt;
    return Mistake{{firstAmbiguous_, 1}, wrong};
  }

 private:
  std::string takeRow(const Record& record, std::uint32_t line) {
    // R's write.table() numbers the rows in a first column that the header does not have.
    const bool isNumbered =
        record.size() == header_.width + 1 && !record.back().empty() && text::parseCount(record[0]);
    const std::size_t first = isNumbered ? 1 : 0;
    if (widthOf(record) > first + header_.width ||
        record.size() <= first + std::ranges::max(header_.places)) {
      return std::format("expected {} columns, not {}", header_.width, record.size());
    }
    const auto field = [&](std::size_t column) {
      const std::string_view all = record[first + header_.places[column]];
      return column == 0 && !header_.padded ? all : text::trimmed(all);
    };
    const Cells cells{field(0), field(1), field(2), field(3), field(4), field(5)};
    Sample sample;
    if (std::string wrong = readSample(cells, sample); !wrong.empty()) return wrong;
    if (sample.result != Result::NeverBegan) marks_.see(cells.at);
    if (sample.result == Result::Ended) marks_.see(cells.value);
    if (firstAmbiguous_ == 0 && !marks_.ambiguous().empty()) firstAmbiguous_ = line;
    Curve& curve = curveOf(cells);
    if (curve.unit != wordIn(cells.unit)) {
      return std::format("the measure {} is in {}: expected the unit of its samples above, {}",
                         text::quoted(curve.name), cells.unit, curve.unit);
    }
    curve.samples.push_back(sample);
    return marks_.mixed();
  }

  Curve& curveOf(const Cells& cells) {
    std::vector<Curve>& curves = tables_.back().curves;
    const auto [place, isNew] = places_.try_emplace(std::string(cells.name), curves.size());
    if (isNew) curves.push_back({.name = place->first, .unit = wordIn(cells.unit)});
    return curves[place->second];
  }

  Header header_;
  DecimalMarks marks_;
  std::uint32_t firstAmbiguous_ = 0;  // a line
  std::vector<CsvTable>& tables_;
  std::unordered_map<std::string, std::size_t> places_;  // curve positions in the last table
};

}  // namespace

std::optional<Mistake> readCsvTables(std::string_view bytes, std::vector<CsvTable>& tables) {
  // The beginnings of .xlsx and .ods, and of .xls.
  if (bytes.starts_with("PK\3\4") || bytes.starts_with("\xd0\xcf\x11\xe0")) {
    return Mistake{{1, 1}, "is a workbook or an archive: expected text; save the sheet as CSV"};
  }
  // UTF-16 has zeros from line 1 on. Below it, the name of a measure may have one.
  const std::optional<text::ForeignByte> byte = text::firstForeignByte(bytes);
  if (byte && (byte->line == 1 || !text::isUtf8(bytes))) {
    return Mistake{{byte->line, byte->column}, byte->sentence};
  }
  CsvRecords records{.text = text::withoutByteOrderMark(bytes)};
  if (std::optional<Mistake> wrong = findHeader(records)) return wrong;
  TableReader reader(records.separator, tables);
  while (!records.text.empty()) {
    const std::uint32_t line = records.line;
    const std::optional<Record> record = records.next();
    const std::string wrong = record ? reader.take(*record, line) : "a quote does not close";
    if (!wrong.empty()) return Mistake{{line, 1}, wrong};
  }
  return reader.finish();
}

}  // namespace raft::measure
