// The words of a line of `raftlab play`. A move uses each word, or lists it as a filler, or refuses
// the line.
#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "scenario/language/words.h"

namespace raft::cli::game {

// The words between blanks, as typed.
std::vector<std::string> wordsIn(const std::string& text);
// Whether the text has one of `words`, in any case. Blanks separate the words of such a list.
bool hasWord(const std::string& text, std::string_view words);
// The text without the `fillers`, or without those at its beginning.
std::string withoutWords(const std::string& text, std::string_view fillers);
std::string afterWords(const std::string& text, std::string_view fillers);
// The text before and after the first of `words`. All is before it if there is none.
std::pair<std::string, std::string> splitAt(const std::string& text, std::string_view words);

// The refusal of words for which a move has no use.
scenario::Wrong notUnderstood(std::string_view words);

}  // namespace raft::cli::game
