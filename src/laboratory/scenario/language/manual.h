// The glossary and the FAQ, as plain text.
#pragma once
#include <string>
#include <string_view>
#include <vector>

namespace raft::scenario {

// docs/glossary.md and docs/questions.md. cmake/RaftlabManual.cmake defines both.
std::string_view glossaryPage();
std::string_view faqPage();

struct Article {
  std::string title;  // "majority (quorum)", or a question
  std::vector<std::string> paragraphs = {};
  std::vector<std::string> scenarios = {};  // the shipped ones that show it
};

// One article for each term or property, and for each question, in the order of the page.
std::vector<Article> glossary();
std::vector<Article> faq();

// The trimmed parts of the text between any of these signs, without empty ones.
std::vector<std::string_view> piecesOf(std::string_view text, std::string_view signs);

}  // namespace raft::scenario
