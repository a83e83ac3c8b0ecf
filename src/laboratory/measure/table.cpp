#include "measure/table.h"

#include <algorithm>
#include <format>
#include <utility>

#include "text/text.h"

namespace raft::measure {
namespace {

using Row = std::vector<std::string>;

// A longer name stands in a line of its own, so that the table fits in 80 columns.
constexpr std::uint32_t widestName = 11;

// "312.4"; with a digit for each microsecond if all of the curve is below 10 ms: "0.312". Counts
// are whole, except for their mean.
std::string cell(const std::optional<std::int64_t>& value, const Curve& curve,
                 const Distribution& all, bool isMean = false) {
  if (!value) return "never";
  const bool fine = all.values().back() < 10'000;
  const int digits = curve.unit != "ms" ? (isMean ? 2 : 0) : fine ? 3 : 1;
  return std::format("{:.{}f}", static_cast<double>(*value) / 1000, digits);
}

// "0 %", "0.03 %", "12.5 %".
std::string shareText(std::uint64_t part, std::uint64_t whole) {
  return std::format("{:.3g} %", 100 * static_cast<double>(part) / static_cast<double>(whole));
}

Row rowOf(const Curve& curve, const Distribution& all) {
  Row out = {text::printable(curve.name), std::to_string(all.count())};
  if (all.values().empty()) {
    out.resize(9, "never");
  } else {
    out.push_back(cell(all.values().front(), curve, all));
    out.push_back(cell(all.mean(), curve, all, true));
    for (const std::uint32_t perMille : {500u, 900u, 990u, 999u}) {
      out.push_back(cell(all.quantile(perMille), curve, all));
    }
    out.push_back(cell(all.values().back(), curve, all));
  }
  out.push_back(shareText(all.neverEnded(), all.count()));
  return out;
}

std::string textOf(std::vector<Row> rows) {
  std::vector<std::string> above(rows.size());
  const bool apart =
      std::ranges::any_of(rows, [](const Row& row) { return text::columns(row[0]) > widestName; });
  for (std::size_t i = 1; apart && i < rows.size(); ++i) {
    above[i] = std::exchange(rows[i][0], "") + "\n";
  }
  std::vector<std::uint32_t> widths(rows[0].size());
  for (const Row& row : rows) {
    for (std::size_t i = 0; i < row.size(); ++i) {
      widths[i] = std::max(widths[i], text::columns(row[i]));
    }
  }
  std::string out;
  for (const Row& row : rows) {
    out += above[static_cast<std::size_t>(&row - rows.data())];
    for (std::size_t i = 0; i < row.size(); ++i) {
      const std::string blanks(widths[i] - text::columns(row[i]), ' ');
      out += i == 0 ? row[i] + blanks : "  " + blanks + row[i];
    }
    out += '\n';
  }
  return out;
}

}  // namespace

std::string tableOf(const std::vector<Curve>& curves) {
  std::vector<std::vector<Row>> tables;  // by unit
  for (const Curve& each : curves) {
    const Distribution all(each);
    if (all.count() == 0) continue;
    auto table = std::ranges::find_if(
        tables, [&](const std::vector<Row>& rows) { return rows[0][0] == each.unit; });
    if (table == tables.end()) {
      tables.push_back({{each.unit, "number", "min", "mean", "p50", "p90", "p99", "p99.9", "max",
                         "never ended"}});
      table = tables.end() - 1;
    }
    table->push_back(rowOf(each, all));
  }
  std::string out;
  for (std::vector<Row>& each : tables) {
    out += (out.empty() ? "" : "\n") + textOf(std::move(each));
  }
  return out;
}

}  // namespace raft::measure
