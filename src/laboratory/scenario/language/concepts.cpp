#include "scenario/language/concepts.h"

#include <algorithm>
#include <set>
#include <span>

#include "scenario/language/event_question.h"
#include "scenario/language/words.h"

namespace raft::scenario {
namespace concepts {
namespace {

using Words = std::vector<std::string>;
using Stems = std::set<std::string>;

// These words name no subject.
constexpr std::string_view grammar =
    "a an the is are be do does it its to of in for and or what whats why how we i you me raft "
    "exactly actually really even please explain tell about have has there use uses used work "
    "works";
// Nor do these, in a question of the FAQ.
constexpr std::string_view moreGrammar =
    "can could should would will when if that with on at by from my their they get gets server "
    "servers node nodes cluster ever so as which";
// These words ask for a meaning, or go with a term.
constexpr std::string_view defining =
    "mean means meant meaning by define definition describe purpose point role job good need needs "
    "needed necessary important property rpc rpcs message entry server difference between differ "
    "different from vs versus";
// The first word of a group stands for the others.
constexpr std::string_view synonyms[] = {
    "random randomized randomised randomly randomize randomness",
    "crash fail fails die dies failure failures",
    "majority quorum",
    "timeout timer timers",
    "need necessary require requires required purpose point important",
    "persist persistent save saved",
    "elect chosen",
    "older old previous earlier",
    "two 2 multiple",
    "not no never"};

// A common beginning of the word's inflections.
std::string stemOf(std::string word) {
  constexpr std::size_t shortest = 3;
  const auto drop = [&](std::string_view end) {
    if (word.ends_with(end) && word.size() >= shortest + end.size())
      word.resize(word.size() - end.size());
  };
  for (const char* end : {"s", "ility", "le", "ing", "ed", "ion", "e", "i", "y"}) drop(end);
  if (word.size() > shortest && word.back() == word[word.size() - 2]) word.pop_back();
  return word;
}

Stems subjectsOf(std::string_view text) {
  Stems out;
  for (std::string word : plainWordsOf(text)) {
    if (isAmong(grammar, word) || isAmong(moreGrammar, word)) continue;
    for (const std::string_view group : synonyms) {
      if (isAmong(group, word)) word = group.substr(0, group.find(' '));
    }
    out.insert(stemOf(word));
  }
  return out;
}

std::size_t sharedBy(const Stems& some, const Stems& others) {
  return std::ranges::count_if(some, [&](const auto& it) { return others.contains(it); });
}

// The same for "commit index" and "commitIndex".
std::string keyOf(std::span<const std::string> words) {
  std::string out;
  for (const std::string& word : words) out += word;
  return stemOf(out);
}

// A phrase of a question, and the glossary's articles about it.
struct Mention {
  std::string phrase;
  std::vector<Article> articles = {};
};

// Divides the words into the longest terms of the glossary, and single other words.
std::vector<Mention> mentionsIn(std::span<const std::string> words) {
  constexpr std::size_t longestTerm = 4;  // in words
  const std::vector<Article> articles = glossary();
  std::vector<Stems> keys(articles.size());
  for (std::size_t i = 0; i < articles.size(); ++i) {
    for (const std::string_view name : piecesOf(articles[i].title, "(),"))
      keys[i].insert(keyOf(plainWordsOf(name)));
  }
  std::vector<Mention> out;
  while (!words.empty()) {
    Mention& mention = out.emplace_back(Mention{words[0]});
    std::size_t length = std::min(longestTerm, words.size()) + 1;
    while (length > 1 && mention.articles.empty()) {
      const std::string key = keyOf(words.first(--length));
      for (std::size_t i = 0; i < articles.size(); ++i) {
        if (keys[i].contains(key)) mention.articles.push_back(articles[i]);
      }
    }
    for (std::size_t i = 1; i < length; ++i) mention.phrase += " " + words[i];
    words = words.subspan(length);
  }
  return out;
}

bool isFrame(const Mention& it) {
  return isAmong(grammar, it.phrase) || isAmong(defining, it.phrase);
}

// Whether it is the term itself or its plural. "Find" only has the stem of "finding".
bool isNamed(const Mention& it) {
  const std::string last = it.phrase.substr(it.phrase.rfind(' ') + 1);
  const std::string forms = filled("{} {}", last, last.substr(0, last.size() - 1));
  return !it.articles.empty() && hasAnyOf(plainWordsOf(it.articles[0].title), forms);
}

// "Why is the entry committed?" and "How does a server vote?" ask for more than a meaning.
bool mayAskForMeaning(const Words& words) {
  if (words.empty() || isAmong("is are do does has have", words[0])) return false;
  const bool asksPurpose =
      hasAnyOf(words, "need needs needed necessary important use we there what how");
  if (words[0] == "why") return asksPurpose || !hasAnyOf(words, "is are do does has have");
  return words[0] != "how" || hasAnyOf(words, "work works differ different");
}

// Whether the question is this one of the article's title. It may leave out a third of the words,
// or add some from the article. If it does both, it has changed the subject.
bool repeats(std::string_view question, std::string_view clause, const Article& article) {
  const Stems asked = subjectsOf(question);
  const Stems own = subjectsOf(clause);
  const std::size_t inClause = sharedBy(asked, own);
  const std::size_t inTitle = sharedBy(asked, subjectsOf(article.title));
  if (inTitle < 2 || own.empty() || asked.contains("not") != own.contains("not")) return false;
  if (asked == own) return true;
  if (hasAnyOf(plainWordsOf(question), "why") != hasAnyOf(plainWordsOf(clause), "why"))
    return false;
  if (inTitle == asked.size()) return 3 * inClause >= 2 * own.size();
  std::string text = article.title;
  for (const std::string& paragraph : article.paragraphs) text += " " + paragraph;
  return inClause == own.size() && 2 * inTitle > asked.size() &&
         sharedBy(asked, subjectsOf(text)) == asked.size();
}

}  // namespace
}  // namespace concepts

std::vector<std::string> plainWordsOf(std::string_view text) {
  std::vector<std::string> out;
  for (const std::string_view piece : piecesOf(text, " \t\n,.;:?!()\"`-")) {
    std::string word = lowered(piece);
    if (word.ends_with("n't") || word == "cannot") {
      out.push_back(word == "can't"   ? "can"
                    : word == "won't" ? "will"
                                      : word.substr(0, word.size() - 3));
      word = "not";
    }
    if (word.ends_with("'s")) word.resize(word.size() - 2);
    std::erase(word, '\'');
    if (!word.empty()) out.push_back(word);
  }
  return out;
}

bool hasAnyOf(const std::vector<std::string>& words, std::string_view wanted) {
  return std::ranges::any_of(words, [&](const auto& it) { return isAmong(wanted, it); });
}

std::vector<Article> definitionsFor(std::string_view question) {
  using namespace concepts;
  const Words words = plainWordsOf(question);
  if (!mayAskForMeaning(words)) return {};
  std::vector<Mention> terms = mentionsIn(words);
  std::erase_if(terms, [](const Mention& it) { return it.articles.empty() && isFrame(it); });
  if (terms.size() > 1) std::erase_if(terms, [](const Mention& it) { return it.phrase == "raft"; });
  const bool isList = hasAnyOf(words, "and or vs versus differ different");
  if (terms.size() > 1 && !isList) std::erase_if(terms, isFrame);
  if (terms.size() > 1 && !isList) return {};
  std::vector<Article> out;
  for (const Mention& term : terms) {
    if (term.articles.empty()) return {};
    for (const Article& article : term.articles) {
      if (std::ranges::count(out, article.title, &Article::title) == 0) out.push_back(article);
    }
  }
  return out;
}

std::optional<Article> faqFor(std::string_view question) {
  using namespace concepts;
  const Stems asked = subjectsOf(question);
  std::optional<Article> best;
  std::size_t most = 0;
  for (const Article& article : faq()) {
    if (plainWordsOf(article.title) == plainWordsOf(question)) return article;
    // A statement before the question only sets the scene.
    const std::string_view asking = piecesOf(article.title, ".").back();
    for (const std::string_view clause : piecesOf(asking, ",?()")) {
      const Stems own = subjectsOf(clause);
      const std::size_t score = sharedBy(asked, own) + (asked == own ? 1 : 0);
      if (score <= most || !repeats(question, clause, article)) continue;
      best = article;
      most = score;
    }
  }
  return best;
}

std::vector<std::string> conceptsNear(std::string_view question) {
  using namespace concepts;
  Stems asked = subjectsOf(question);
  asked.erase("not");
  std::vector<std::string> out;
  std::size_t most = 2;
  for (const Article& article : faq()) {
    const std::size_t shared = sharedBy(asked, subjectsOf(article.title));
    if (shared > most) out.clear();
    most = std::max(most, shared);
    if (shared == most && out.size() < 2) out.push_back(article.title);
  }
  for (const Mention& term : mentionsIn(plainWordsOf(question))) {
    const std::string offer = filled("What does '{}' mean?", term.phrase);
    if (isNamed(term) && !isFrame(term) && std::ranges::count(out, offer) == 0)
      out.push_back(offer);
  }
  return out;
}

}  // namespace raft::scenario
