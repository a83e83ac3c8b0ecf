#include "scenario/odd_spaces.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string>

#include "scenario/language/words.h"

namespace raft::scenario {
namespace {

struct OddSpace {
  std::string_view before;  // in its line
  std::uint32_t code;

  std::string sentence() const {
    std::string digits;
    for (const unsigned shift : {12u, 8u, 4u, 0u}) digits += "0123456789ABCDEF"[code >> shift & 15];
    return filled("column {} has {} (U+{}): expected a plain blank, or nothing",
                  text::columns(before) + 1, text::nameOfOddBlank(code), digits);
  }
};

// The first one of a line, unless a remark begins before it.
std::optional<OddSpace> oddSpaceIn(std::string_view line) {
  for (std::string_view rest = line; !rest.empty();) {
    const std::string_view before = line.substr(0, line.size() - rest.size());
    const std::uint32_t code = text::takeCharacter(rest).code;
    if (code == '#' && (before.empty() || before.ends_with(' '))) break;
    if (!text::nameOfOddBlank(code).empty()) return OddSpace{before, code};
  }
  return std::nullopt;
}

}  // namespace

void nameOddSpaces(const std::vector<std::string_view>& lines, std::vector<Mistake>& messages) {
  std::uint32_t last = 0;  // a line may be long, and have many mistakes
  for (Mistake& each : messages) {
    if (each.at.line == last || each.at.line - 1 >= lines.size()) continue;
    last = each.at.line;
    const std::optional<OddSpace> space = oddSpaceIn(lines[last - 1]);
    if (!space) continue;
    each.message += (each.message.ends_with('?') ? " But " : "; ") + space->sentence();
  }
}

void addOddSpaces(const std::vector<std::string_view>& lines, std::vector<Mistake>& mistakes) {
  std::set<std::uint32_t> told;
  for (const Mistake& each : mistakes) told.insert(each.at.line);
  for (std::uint32_t line = 1; line <= lines.size(); ++line) {
    const std::optional<OddSpace> space = oddSpaceIn(lines[line - 1]);
    if (!space || told.contains(line)) continue;
    const std::string_view before = space->before;
    if (before.find_first_not_of(" -") != before.npos && !before.ends_with(':')) continue;
    mistakes.push_back({{line, static_cast<std::uint32_t>(before.size() + 1)}, space->sentence()});
  }
  std::ranges::stable_sort(mistakes, {}, &Mistake::at);
}

}  // namespace raft::scenario
