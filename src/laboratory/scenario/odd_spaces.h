// Characters that look like a blank, and that YAML takes as part of a word. Texts
// from web pages and word processors have them.
#pragma once
#include <string_view>
#include <vector>

#include "scenario/language/value.h"

namespace raft::scenario {

// Names such a character in each of the messages whose line has one. `lines` are those of the file.
void nameOddSpaces(const std::vector<std::string_view>& lines, std::vector<Mistake>& messages);

// Adds a mistake for each other line in which one stands where YAML needs a blank. The parser may
// notice that only in another line.
void addOddSpaces(const std::vector<std::string_view>& lines, std::vector<Mistake>& mistakes);

}  // namespace raft::scenario
