#include "scenario/language/manual.h"

#include <algorithm>
#include <ranges>

#include "scenario/language/words.h"

namespace raft::scenario {
namespace manual {
namespace {

// Keeps the text of a link, and the address of an external one.
std::string withoutMarkup(std::string_view markdown) {
  std::string out(markdown);
  for (std::size_t at = out.find("]("); at != std::string::npos; at = out.find("](")) {
    const std::size_t length = out.find(')', at) - at;
    const std::string address = out.substr(at + 2, length - 2);
    out.replace(at, length + 1, address.starts_with("http") ? " " + address : "");
  }
  std::erase_if(out, [](char c) { return c == '[' || c == '`' || c == '*'; });
  return out;
}

void addCode(std::string_view line, Article& article) {
  if (line.starts_with("$ ./raftlab run ")) {
    const std::string_view name = piecesOf(line, " ")[3];
    if (name.contains('/')) article.scenarios.emplace_back(name);
  }
}

void addProse(std::string_view line, bool continues, Article& article) {
  const std::string text = withoutMarkup(trimmed(line));
  if (continues && !line.starts_with("- ")) {
    article.paragraphs.back() += " " + text;
  } else {
    article.paragraphs.push_back(text);
  }
}

}  // namespace
}  // namespace manual

std::vector<std::string_view> piecesOf(std::string_view text, std::string_view signs) {
  std::vector<std::string_view> out;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = std::min(text.find_first_of(signs, at), text.size());
    const std::string_view piece = trimmed(text.substr(at, end - at));
    if (!piece.empty()) out.push_back(piece);
    at = end + 1;
  }
  return out;
}

std::vector<Article> glossary() {
  std::vector<Article> out;
  bool isOfTerms = false;  // and not of symbols
  for (const std::string_view line : piecesOf(glossaryPage(), "\n")) {
    const std::vector<std::string_view> cells = piecesOf(line, "|");
    if (!line.starts_with('|') || cells.size() < 2) {
      isOfTerms = false;
    } else if (!isOfTerms) {
      isOfTerms = isAmong("term name", cells[0]);
    } else if (cells[0] != "---") {
      const std::string source = cells.size() > 2 ? filled(" ({})", cells[2]) : "";
      out.push_back({manual::withoutMarkup(cells[0]), {manual::withoutMarkup(cells[1]) + source}});
    }
  }
  return out;
}

std::vector<Article> faq() {
  std::vector<Article> out;
  bool isCode = false;
  bool followsProse = false;
  for (const auto each : std::views::split(faqPage(), '\n')) {
    const std::string_view line(each);
    const bool isFence = line.starts_with("```");
    isCode = isCode != isFence;
    if (line.starts_with("### ")) out.push_back({manual::withoutMarkup(trimmed(line.substr(4)))});
    if (out.empty()) continue;
    const bool isProse =
        !isCode && !isFence && !trimmed(line).empty() && line[0] != '#' && line[0] != '<';
    if (isCode) manual::addCode(line, out.back());
    if (isProse) manual::addProse(line, followsProse, out.back());
    followsProse = isProse;
  }
  return out;
}

}  // namespace raft::scenario
