// A program's debug output.
#include <algorithm>

#include "autograder/process/protocol.h"

namespace raft::autograder {

void keepPrinted(std::string_view line, std::vector<std::string>& printed) {
  if (line.ends_with('\r')) line.remove_suffix(1);
  if (line.empty() || printed.size() > maxPrintedLines) return;
  if (printed.size() == maxPrintedLines) line = "… and more lines";
  std::size_t length = std::min(line.size(), maxPrintedLineBytes);
  // Not in the middle of a character.
  for (int i = 0; i < 3 && length < line.size() && (line[length] & 0xc0) == 0x80; ++i) --length;
  printed.emplace_back(line.substr(0, length));
  if (length < line.size()) printed.back() += "…";
}

}  // namespace raft::autograder
