#include "measure/csv_records.h"

#include "text/text.h"

namespace raft::measure {

std::string_view CsvRecords::takeLine() {
  ++line;
  return text::takeLine(text);
}

std::optional<std::vector<std::string>> CsvRecords::next() {
  std::vector<std::string> out(1);
  bool inQuotes = false;
  do {
    const std::string_view before = text;
    const std::string_view part = takeLine();
    for (std::size_t i = 0; i < part.size(); ++i) {
      const char c = part[i];
      if (c == '"' && inQuotes && part.substr(i + 1, 1) == "\"") {
        out.back() += part[++i];
      } else if (c == '"') {
        inQuotes = !inQuotes;
      } else if (c == separator && !inQuotes) {
        out.emplace_back();
      } else {
        out.back() += c;
      }
    }
    if (!inQuotes) return out;
    // The line end belongs to the field.
    out.back() += before.substr(0, before.size() - text.size()).substr(part.size());
  } while (!text.empty());
  return std::nullopt;
}

}  // namespace raft::measure
