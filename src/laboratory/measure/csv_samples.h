// Reads the samples of one CSV file. docs/measure.md lists the forms that it may have.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "measure/sample.h"
#include "scenario/language/value.h"

namespace raft::measure {

inline constexpr std::string_view csvColumns = "measure,seed,at,result,value,unit";

// A header and the rows below it. A file has several tables if `cat` has joined it from several.
struct CsvTable {
  std::uint32_t line = 1;          // the header's line
  std::vector<Curve> curves = {};  // names as in the cells, samples in the order of the rows
};

// Appends the tables of a file to `tables`. Returns the first mistake in the file.
std::optional<scenario::Mistake> readCsvTables(std::string_view bytes,
                                               std::vector<CsvTable>& tables);

}  // namespace raft::measure
