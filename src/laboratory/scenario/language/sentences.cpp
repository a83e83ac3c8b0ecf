// What people mean by a sentence that is not a condition.
#include <algorithm>
#include <array>
#include <set>

#include "scenario/language/phrase.h"
#include "scenario/language/vocabulary.h"

namespace raft::scenario {
namespace {

using Words = std::vector<std::string>;

// With blanks between the words, but not before a comma.
std::string joined(const Words& words) {
  std::string out;
  for (const std::string& word : words) {
    if (!out.empty() && word != ",") out += ' ';
    out += word;
  }
  return out;
}

// Replaces each of `said`, in this order, as whole words.
struct Synonyms {
  std::string_view means;
  std::vector<std::string_view> said;
};
const std::vector<Synonyms> synonyms = {
    {"is not", {"isn't", "wasn't"}},
    {"are not", {"aren't", "weren't"}},
    {"has not", {"hasn't"}},
    {"have not", {"haven't"}},
    {"does not", {"doesn't"}},
    {"do not", {"don't"}},
    {"did not", {"didn't"}},
    {"is", {"has been", "was"}},
    {"are", {"have been", "were"}},
    {"not committed", {"uncommitted"}},
    {"not applied", {"unapplied"}},
    {"stored", {"durable", "replicated"}},
    {"a majority",
     {"a quorum", "most servers", "a majority of servers", "a majority of the servers"}},
    {"are in the same term", {"have the same term", "agree on the term"}},
    {"in progress", {"underway", "under way"}},
    {"membership change", {"configuration change", "change of members"}},
    {"no membership change is", {"no change is"}},
    {"aborted", {"given up"}},
    {"do not agree", {"differ", "are different"}},
    {"agree", {"are equal", "are identical"}},
    {"the logs agree", {"all have the same log"}},
    {"there is no leader", {"nobody has a leader", "there are no leaders"}},
    {"one leader", {"only one leader", "1 leader"}},
    {"two leaders", {"2 leaders", "more than one leader"}},
    {"at most one leader", {"no two leaders"}},
    {"there are two leaders", {"there is two leaders"}},
    {"there is at most", {"there are at most"}},
    {"somebody is leader in term", {"there is a leader in term"}},
    {"nobody is leader in term", {"there is no leader in term"}},
    {"", {"at once", "at the same time"}},
    {"client 1 is", {"clients are"}},
    {"done", {"finished"}},
    {"leader", {"elected"}},
    {"is leader", {"leads"}},
    {"is not leader", {"does not lead"}},
    {"up", {"alive", "online"}},
    {"down", {"offline", "dead"}},
    {"running", {"unpaused"}},
    {"crashes", {"dies"}},
    {"has", {"contains", "holds", "stores", "has stored"}},
    {"is", {"equals", "="}},
};

// Words of conditions that are in no table of vocabulary.h.
constexpr std::string_view otherWords =
    "a agree all an and answered anybody anything applied are change client committed do done down "
    "entry everywhere follow for from have in logs majority membership new no no-op nobody not "
    "nothing of on one or paused progress read returned running same server snapshot somebody "
    "stored term the there to up voted";

// Words without much meaning. They may be missing or redundant.
constexpr std::string_view small[] = {"a",   "the", "an",   "is",    "of",   "in", "to",
                                      "for", "on",  "term", "entry", "from", "up"};
constexpr std::string_view superfluous[] = {"a",   "the",     "an",    "is",     "of",   "to",
                                            "now", "already", "again", "server", "node", "still"};

Words wordsOf(std::string_view text) {
  Words out;
  for (Tokens in(text); !in.atEnd();) out.emplace_back(in.take());
  return out;
}

std::string withoutSynonyms(std::string_view text) {
  std::string out = " " + joined(wordsOf(text)) + " ";
  for (const auto& [means, said] : synonyms) {
    for (const std::string_view each : said) {
      const std::string from = filled(" {} ", each);
      for (std::size_t at = 0; (at = out.find(from, at)) != out.npos; at += means.size() + 1) {
        out.replace(at + 1, each.size(), means);
      }
    }
  }
  return std::string(trimmed(out));
}

// "A has committed entry 1" as a sentence about the entry.
std::string aboutTheEntry(std::string_view text) {
  Tokens in(text);
  for (; !in.atEnd(); in.take()) {
    const std::string_view who = in.before();
    const bool denied = in.acceptAny({"has not", "have not"});
    if (!denied && !in.acceptAny({"has", "have"})) continue;
    if (in.peek() != "committed" && in.peek() != "applied") continue;
    const std::string_view stage = in.take();
    return filled("{} is {}{} on {}", in.rest(), denied ? "not " : "", stage, who);
  }
  return {};
}

// Splits "entry1" into two words, and changes "entries 1 are" to "entry 1 is".
Words withNumbersApart(Words words) {
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::size_t number = words[i].find_first_of(digits);
    const std::string word = words[i].substr(0, number);
    if (number == word.npos) continue;
    if (word == "entry" || word == "term" || word == "client") {
      words.insert(words.begin() + i + 1, words[i].substr(number));
      words[i] = word;
    }
    if (word.empty() && i > 0 && i + 1 < words.size() && words[i - 1] == "entries") {
      words[i - 1] = "entry";
      if (words[i + 1] == "are") words[i + 1] = "is";
    }
  }
  return words;
}

class Nearest {
 public:
  // `elsewhere`: a sentence may also be right in another file, with other commands.
  Nearest(const Cast& cast, bool elsewhere) : cast_(cast), elsewhere_(elsewhere) {
    if (elsewhere) cast_.commands.admitAll();
    std::string words = "is has does follows ";
    const auto add = [&](std::string_view text) { words.append(text).append(" "); };
    const auto addAll = [&](const auto& texts) { std::ranges::for_each(texts, add); };
    const auto addTable = [&](const auto& rows) {
      for (const auto& row : rows) add(row.one);
      for (const auto& row : rows) add(row.many);
    };
    for (const auto& event : vocabulary::events) add(event.one);
    add(otherWords);
    addTable(vocabulary::roles);
    addTable(vocabulary::standings);
    for (const auto& event : vocabulary::events) add(event.many);
    addTable(vocabulary::messages);
    for (const auto& phrase : vocabulary::wholePhrases()) addAll(phrase.words);
    for (const Synonyms& each : synonyms) {
      for (const std::string_view said : each.said) add(said.contains(' ') ? "" : said);
    }
    addAll(superfluous);
    addAll(cast.servers);
    addAll(cast.named);
    addAll(cast.commands.all());
    known_ = wordsOf(words);
    std::erase_if(known_, [](const std::string& word) { return parseCount(word).has_value(); });
    isKnown_.insert(known_.begin(), known_.end());
  }

  // The nearest right sentence, in quotes, or the list of two that stand in one. Empty if none is
  // near. It says yes where `text` says yes, and no where `text` says no.
  std::string to(std::string_view text) const {
    constexpr std::size_t longest = 30;  // in words; conditions are shorter
    const Words words = withNumbersApart(wordsOf(withoutSynonyms(text)));
    if (words.empty() || words.size() > longest) return {};
    // "A is leader and B is follower"
    for (std::size_t i = 1; i + 1 < words.size(); ++i) {
      if (words[i] != "and" && words[i] != ",") continue;
      const Words first(words.begin(), words.begin() + i);
      const Words second(words.begin() + i + 1, words.end());
      if (isRight(first) && isRight(second)) {
        return filled("the list [{}, {}]", joined(first), joined(second));
      }
    }
    const Words spelled = corrected(wordsOf(text));
    const std::string out = joined(isRight(spelled) ? spelled : rightFormOf(words));
    return out.empty() || out == text ? "" : quoted(out);
  }

 private:
  bool isRight(const Words& sentence) const {
    const std::optional<Condition> right = parseSentence(joined(sentence), cast_).value;
    if (!right || !elsewhere_) return right.has_value();
    // Another file may have any key, but a server's name is not meant as one.
    const auto* value = right->what.as<ValueIs>();
    return !value || std::ranges::count(cast_.words(), value->key) == 0;
  }

  // Corrects each typo by itself.
  Words corrected(Words said) const {
    for (std::string& word : said) {
      if (isKnown_.contains(word) || word == "," || parseCount(word)) continue;
      word = nearest(word, known_).value_or(word);
    }
    return said;
  }

  // The right sentence with the fewest changes, or an empty one.
  Words rightFormOf(const Words& said) const {
    const std::string plain = withoutSynonyms(joined(corrected(said)));
    const Words forms[] = {said,
                           wordsOf(plain),
                           wordsOf(aboutTheEntry(plain)),
                           wordsOf(aboutTheHolders(plain)),
                           wordsOf("there is " + plain),
                           wordsOf("there are " + plain)};
    for (const Words& each : forms) {
      if (isRight(each)) return each;
    }
    for (const Words& form : forms) {
      if (Words changed = withOneChange(form); !changed.empty()) return changed;
    }
    return {};
  }

  // The first right sentence that differs in one word, with the most likely changes first.
  Words withOneChange(const Words& from) const {
    Words out;
    const auto isRightWith = [&](std::size_t at, std::size_t count, const Words& words) {
      out = from;
      out.erase(out.begin() + at, out.begin() + at + count);
      out.insert(out.begin() + at, words.begin(), words.end());
      return isRight(out);
    };
    for (std::size_t i = 0; i < from.size(); ++i) {
      for (const std::string& server : cast_.servers) {  // "a is leader"
        const bool isNear = server.size() == from[i].size() && nearest(from[i], {server});
        if (isNear && isRightWith(i, 1, {server})) return out;
      }
      if (isKnown_.contains(from[i])) continue;
      Words others = known_;
      for (int tries = 0; tries < 4; ++tries) {
        const std::optional<std::string> near = nearest(from[i], others);
        if (!near) break;
        if (isRightWith(i, 1, {*near})) return out;
        std::erase(others, *near);
      }
    }
    for (std::size_t i = 0; i <= from.size(); ++i) {
      const bool onServer = i < from.size() && std::ranges::count(cast_.servers, from[i]) != 0;
      for (const std::string_view word : small) {
        if ((word != "on" || onServer) && isRightWith(i, 0, {std::string(word)})) return out;
      }
    }
    const bool isShort = from.size() >= 3 && from.size() <= 4;  // "x is 1"
    const bool mayLackAPlace = isShort && !isKnown_.contains(from.back());
    if (mayLackAPlace && isRightWith(from.size(), 0, {"everywhere"})) return out;
    for (std::size_t i = 0; i < from.size(); ++i) {
      if (std::ranges::count(superfluous, from[i]) != 0 && isRightWith(i, 1, {})) return out;
    }
    return {};
  }

  Cast cast_;
  bool elsewhere_;
  Words known_;  // possible corrections of a typo, the most likely first
  std::set<std::string> isKnown_;
};

std::string nearestCondition(std::string_view text, const Cast& cast, bool lacksACommandAlone) {
  const std::string near = Nearest(cast, false).to(text);
  return !near.empty() || lacksACommandAlone ? near : Nearest(cast, true).to(text);
}

// "two leaders in one term"
bool isElectionSafety(std::string_view text) {
  constexpr std::string_view several[] = {"two leaders", "2 leaders", "several leaders",
                                          "more than one leader", "at most one leader"};
  return std::ranges::any_of(several, [&](auto words) { return text.contains(words); }) &&
         text.contains(" term") && !text.contains(" terms") && !text.contains(" and ");
}

}  // namespace

std::string aboutTheHolders(std::string_view text) {
  for (Tokens in(text); !in.atEnd(); in.take()) {
    const std::string_view what = in.before();
    if (!in.accept("is")) continue;
    const bool denied = in.accept("not");
    const bool stored = in.accept("stored");
    const bool named = in.acceptAny({"on", "to", "by"});
    if (!named && !stored) return {};
    const std::string_view who = named ? in.rest() : in.accept("everywhere") ? "all" : "a majority";
    const bool several = who == "all" || who.contains(" and ");
    return filled("{} {} {}{}", who, several ? "have" : "has", denied ? "no " : "", what);
  }
  return {};
}

std::string conditionMeantBy(std::string_view text, const Cast& cast) {
  const ParsedSentence read = parseSentence(text, cast);
  const bool hasOtherAdvice = read.value || read.lacksACommandAlone || isElectionSafety(text);
  return hasOtherAdvice ? std::string() : nearestCondition(text, cast, false);
}

Parsed<Condition> parseCondition(std::string_view text, const Cast& cast) {
  const ParsedSentence out = parseSentence(text, cast);
  if (out.value) return out;
  if (isElectionSafety(text)) {
    return Wrong(
        "'{}' is not a condition: every run already checks that no term has two leaders "
        "(ElectionSafety)",
        text);
  }
  const std::string near = nearestCondition(text, cast, out.lacksACommandAlone);
  if (near.empty()) return out;
  return Wrong("{}; did you mean {}?",
               out.lacksACommandAlone ? out.wrong : quoted(text) + " is not a condition", near);
}

std::string timeInCondition(std::string_view text, const Cast& cast) {
  const auto isTime = [](std::string_view said) {
    return !parseCount(said) && parseDuration(said).value;
  };
  // The word before a time, its key, and the keys beside which that stands.
  constexpr std::string_view held = "`when`, `always` or `never`, or in `measure`";
  static constexpr std::array<std::string_view, 3> times[] = {
      {"for", "for", held},
      {"for at least", "for", held},
      {"since", "for", held},
      {"until", "until", "`always` or `never`"},
      {"within", "within", "`when` or in `measure`"},
      {"after", "after", "`expect`"},
      {"at", "at", "`expect`"}};
  for (const auto& [word, key, beside] : times) {
    const std::size_t begin = filled(" {}", text).rfind(filled(" {} ", word));
    if (begin == text.npos) continue;
    const std::string_view time = trimmed(text.substr(begin + word.size()));
    const std::string_view before = trimmed(text.substr(0, begin));
    if (!isTime(time)) continue;
    if (before.empty()) {
      return filled("'{}' is not a condition but a time: expected `{}: {}`", text, key, time);
    }
    const ParsedSentence said = parseSentence(before, cast);
    if (said.lacksACommandAlone) return {};
    const std::string near = said.value ? quoted(before) : nearestCondition(before, cast, false);
    if (near.empty()) return {};
    return filled("'{}' contains a time: expected {}, and `{}: {}` in a step, as a key beside {}",
                  text, near, key, time, beside);
  }
  const std::string_view alone = text.substr(0, text.rfind(" later"));
  if (!isTime(alone)) return {};
  return filled("'{}' is not a condition but a time: expected `after: {}`", text, alone);
}

}  // namespace raft::scenario
