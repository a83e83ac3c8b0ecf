// Samples as CSV, for other programs or to combine the results of several machines.
//
//   measure,seed,at,result,value,unit
//   downtime,1,425,ended,312.417,ms
//   downtime,2,425,never ended,,ms
//
// `at` is the time of the run in milliseconds at which the measurement began.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "measure/sample.h"
#include "scenario/language/value.h"

namespace raft::measure {

// In quotes if it needs them. Text that a spreadsheet would take for a formula gets an apostrophe
// and a blank before it, which reading takes off again.
std::string csvField(std::string_view text);

std::string csvOf(const std::vector<Curve>& curves);

// Joins the samples of CSV files to one curve for each name.
class CsvMerger {
 public:
  explicit CsvMerger(std::vector<Curve> curves = {});

  // Adds the text of csvOf(), also as a spreadsheet, R or pandas has saved it again. Returns a
  // mistake in the text, such as a seed that a curve already has. The merger may then have a part
  // of its curves. The time does not depend on the files that came before.
  std::optional<scenario::Mistake> add(std::string_view bytes);
  // The curves in the order in which their names first came.
  std::vector<Curve> curves() &&;

 private:
  struct Known {
    std::size_t place = 0;  // in curves_
    std::unordered_set<std::uint64_t> seeds = {};
  };
  std::string addCurve(const Curve& from);

  std::vector<Curve> curves_;
  std::unordered_map<std::string, Known> known_;  // by name
};

// CsvMerger::add() for one text and these curves.
std::optional<scenario::Mistake> addCsv(std::string_view text, std::vector<Curve>& curves);

}  // namespace raft::measure
