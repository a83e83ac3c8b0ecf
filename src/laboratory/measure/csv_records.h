// The records of a CSV file, as spreadsheets, R and pandas save it.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace raft::measure {

// Goes through a text record by record. Lines end in LF, CR LF or CR.
struct CsvRecords {
  std::string_view text;  // what is left
  char separator = ',';
  std::uint32_t line = 1;  // where the next record begins

  // The fields of the next record, without their quotes. Nothing if a quote does not close.
  std::optional<std::vector<std::string>> next();
  // Goes to the next line, also within quotes. Returns the line that it has passed.
  std::string_view takeLine();
};

}  // namespace raft::measure
