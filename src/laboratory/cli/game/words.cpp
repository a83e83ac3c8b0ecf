#include "cli/game/words.h"

#include <algorithm>
#include <iterator>
#include <ranges>
#include <sstream>

#include "scenario/language/event_question.h"
#include "text/text.h"

namespace raft::cli::game {
namespace {

auto isListedIn(std::string_view list) {
  return [list](const std::string& word) {
    const std::string plain = word.substr(0, word.find_last_not_of(".,:!?") + 1);
    return scenario::isAmong(list, scenario::lowered(plain));
  };
}

std::string withBlanks(auto begin, auto end) {
  return text::joined(std::ranges::subrange(begin, end), " ");
}

}  // namespace

std::vector<std::string> wordsIn(const std::string& text) {
  std::istringstream in(text);
  return {std::istream_iterator<std::string>(in), {}};
}

bool hasWord(const std::string& text, std::string_view words) {
  return std::ranges::any_of(wordsIn(text), isListedIn(words));
}

std::string withoutWords(const std::string& text, std::string_view fillers) {
  std::vector<std::string> all = wordsIn(text);
  std::erase_if(all, isListedIn(fillers));
  return withBlanks(all.begin(), all.end());
}

std::string afterWords(const std::string& text, std::string_view fillers) {
  std::vector<std::string> all = wordsIn(text);
  return withBlanks(std::ranges::find_if_not(all, isListedIn(fillers)), all.end());
}

std::pair<std::string, std::string> splitAt(const std::string& text, std::string_view words) {
  std::vector<std::string> all = wordsIn(text);
  const auto at = std::ranges::find_if(all, isListedIn(words));
  return {withBlanks(all.begin(), at), at == all.end() ? "" : withBlanks(at + 1, all.end())};
}

scenario::Wrong notUnderstood(std::string_view words) {
  return {"{} is not understood here", text::quoted(words)};
}

}  // namespace raft::cli::game
