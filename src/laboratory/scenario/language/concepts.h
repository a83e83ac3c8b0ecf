// Finds the articles of the glossary and the FAQ that answer a question. An article answers only
// if it accounts for every word of the question. One that merely shares words is offered.
#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "scenario/language/manual.h"

namespace raft::scenario {

// The terms whose meaning the question asks for. Empty if it asks for anything else.
std::vector<Article> definitionsFor(std::string_view question);
// The question of the FAQ that it repeats, with a few words more or fewer.
std::optional<Article> faqFor(std::string_view question);
// Questions on the same subject that have an article, the closest first.
std::vector<std::string> conceptsNear(std::string_view question);

// The words of a text, in small letters and without punctuation. "Isn't" gives "is" and "not".
std::vector<std::string> plainWordsOf(std::string_view text);
// Whether any of the words is among `wanted`, which blanks separate.
bool hasAnyOf(const std::vector<std::string>& words, std::string_view wanted);

}  // namespace raft::scenario
