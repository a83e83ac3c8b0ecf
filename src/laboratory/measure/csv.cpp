#include "measure/csv.h"

#include <algorithm>
#include <format>
#include <iterator>
#include <map>
#include <tuple>
#include <utility>

#include "measure/chart.h"
#include "measure/csv_samples.h"
#include "text/text.h"

namespace raft::measure {
namespace {

using Result = Sample::Result;
using scenario::Mistake;

// A spreadsheet takes a cell that begins with an apostrophe for text. The blank tells our guard
// from the apostrophe of a name such as '=x, which stored files have without a guard.
constexpr std::string_view formulaGuard = "' ";

// Whether a spreadsheet may compute this text, or would after we took its guards off.
bool needsGuard(std::string_view cell) {
  while (cell.starts_with(formulaGuard)) cell.remove_prefix(formulaGuard.size());
  if (cell.starts_with('\t') || cell.starts_with('\r')) return true;
  cell = text::trimmed(cell);
  return cell.find_first_of("=+-@") == 0 && cell != "-";  // which names standard input
}

void removeGuard(std::string& name) {
  if (name.starts_with(formulaGuard) && needsGuard(name)) name.erase(0, formulaGuard.size());
}

// A sentence if a sample comes again after other seeds, as in a table made from two that overlap.
// Among the rows of one run, equal samples are right: two clients may wait equally long.
std::string repeatedIn(const Curve& curve) {
  if (std::ranges::is_sorted(curve.samples, {}, &Sample::seed)) return {};
  std::map<std::tuple<std::uint64_t, Time, std::int64_t, Result>, std::size_t> groups;
  std::size_t group = 0;  // of neighbouring rows with one seed
  for (std::size_t i = 0; i < curve.samples.size(); ++i) {
    const auto& [seed, at, value, result] = curve.samples[i];
    if (i != 0 && seed != curve.samples[i - 1].seed) ++group;
    if (groups.try_emplace({seed, at, value, result}, group).first->second == group) continue;
    return std::format(
        "a sample of seed {} of {} comes again after other seeds: expected each run once; if the "
        "run has both samples, sort the rows by seed",
        seed, text::quoted(curve.name));
  }
  return {};
}

}  // namespace

std::string csvField(std::string_view text) {
  std::string field = std::string(needsGuard(text) ? formulaGuard : "").append(text);
  // A spreadsheet may also split a line at semicolons and tabs.
  if (field.find_first_of(",;\t\"\r\n") == field.npos) return field;
  std::string out = "\"";
  for (const char c : field) out += c == '"' ? "\"\"" : std::string(1, c);
  return out + "\"";
}

std::string csvOf(const std::vector<Curve>& curves) {
  std::string out = std::string(csvColumns) + "\n";
  for (const Curve& curve : curves) {
    const std::string name = csvField(curve.name);
    for (const Sample& each : curve.samples) {
      const bool began = each.result != Result::NeverBegan;
      const bool ended = each.result == Result::Ended;
      std::format_to(std::back_inserter(out), "{},{},{},{},{},{}\n", name, each.seed,
                     began ? numberText(each.at.count()) : "", wordOf(each.result),
                     ended ? numberText(each.value) : "", curve.unit);
    }
  }
  return out;
}

CsvMerger::CsvMerger(std::vector<Curve> curves) : curves_(std::move(curves)) {
  for (std::size_t i = 0; i < curves_.size(); ++i) {
    Known& known = known_.try_emplace(curves_[i].name, Known{.place = i}).first->second;
    for (const Sample& each : curves_[i].samples) known.seeds.insert(each.seed);
  }
}

std::optional<Mistake> CsvMerger::add(std::string_view bytes) {
  std::vector<CsvTable> tables;
  if (std::optional<Mistake> wrong = readCsvTables(bytes, tables)) return wrong;
  for (CsvTable& table : tables) {
    for (Curve& each : table.curves) {
      removeGuard(each.name);
      std::string wrong = repeatedIn(each);
      if (wrong.empty()) wrong = addCurve(each);
      if (!wrong.empty()) return Mistake{{table.line, 1}, wrong};
    }
  }
  return std::nullopt;
}

// Adds the samples of one table. A sentence if some are already there.
std::string CsvMerger::addCurve(const Curve& from) {
  const auto [found, isNew] = known_.try_emplace(from.name, Known{.place = curves_.size()});
  if (isNew) curves_.push_back({.name = from.name, .unit = from.unit});
  auto& [place, seeds] = found->second;
  Curve& to = curves_[place];
  if (to.unit != from.unit) {
    return std::format("{} is in {}, but in {} in another file", text::quoted(from.name), from.unit,
                       to.unit);
  }
  for (const Sample& each : from.samples) {
    if (!seeds.contains(each.seed)) continue;
    return std::format(
        "seed {} of {} is in another file, too: expected one scenario, and other seeds in each "
        "file",
        each.seed, text::quoted(from.name));
  }
  for (const Sample& each : from.samples) seeds.insert(each.seed);
  to.samples.insert(to.samples.end(), from.samples.begin(), from.samples.end());
  return {};
}

std::vector<Curve> CsvMerger::curves() && {
  for (Curve& each : curves_) {
    std::ranges::stable_sort(each.samples, {},
                             [](const Sample& one) { return std::pair(one.seed, one.at); });
  }
  return std::move(curves_);
}

std::optional<Mistake> addCsv(std::string_view text, std::vector<Curve>& curves) {
  CsvMerger merger(std::move(curves));
  std::optional<Mistake> wrong = merger.add(text);
  curves = std::move(merger).curves();
  return wrong;
}

}  // namespace raft::measure
