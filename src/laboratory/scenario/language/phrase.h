// Parses a phrase word by word from the left. Internal to the parsers.
#pragma once
#include <algorithm>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "scenario/language/parse.h"

namespace raft::scenario {

// The words of a phrase. A comma is a word.
class Tokens {
 public:
  explicit Tokens(std::string_view text) : text_(trimmed(text)) {  // which must outlive it
    constexpr std::string_view space = " \t\n\r";
    for (std::size_t i = 0; i < text_.size(); i = text_.find_first_not_of(space, i)) {
      const std::size_t end = std::min(text_.find_first_of(" \t\n\r,", i), text_.size());
      words_.push_back(text_.substr(i, std::max<std::size_t>(end - i, 1)));  // or the comma itself
      i += words_.back().size();
    }
  }
  explicit Tokens(std::string&&) = delete;

  std::string_view text() const { return text_; }
  bool atEnd() const { return at_ == words_.size(); }
  std::string_view peek(std::size_t ahead = 0) const {
    return at_ + ahead < words_.size() ? words_[at_ + ahead] : std::string_view();
  }
  std::string_view take() { return atEnd() ? std::string_view() : words_[at_++]; }
  // Removes the next words if they are these. `phrase` has one blank between words.
  bool accept(std::string_view phrase) {
    std::size_t ahead = 0;
    while (!phrase.empty()) {
      const std::size_t end = std::min(phrase.find(' '), phrase.size());
      if (peek(ahead++) != phrase.substr(0, end)) return false;
      phrase.remove_prefix(std::min(end + 1, phrase.size()));
    }
    at_ += ahead;
    return true;
  }
  bool accept(std::initializer_list<std::string_view>) = delete;  // {"a", "b"}: no string_view
  // Removes the next words if they are one of these.
  bool acceptAny(std::initializer_list<std::string_view> words) {
    return std::ranges::any_of(words, [&](std::string_view word) { return accept(word); });
  }
  // The text before the next word, and from there on.
  std::string_view before() const { return trimmed(text_.substr(0, text_.size() - rest().size())); }
  std::string_view rest() const {
    return atEnd() ? std::string_view() : text_.substr(words_[at_].data() - text_.data());
  }
  std::string_view takeRest() {
    const std::string_view out = rest();
    at_ = words_.size();
    return out;
  }
  std::size_t position() const { return at_; }
  void backTo(std::size_t position) { at_ = position; }

 private:
  std::string_view text_;
  std::vector<std::string_view> words_;
  std::size_t at_ = 0;
};

// The first mistake ends it: no words are left then, and the functions return arbitrary values.
class Phrase : public Tokens {
 public:
  Phrase(std::string_view text, const Cast& cast) : Tokens(text), cast_(cast) {}

  Target target();  // "A", "the leader", "a follower"
  Who who();        // "A", "A and B", "A, B or C", "nobody"

  // The parsed value, if nothing follows it.
  template <class T>
  Parsed<T> alone(T read, std::string_view after) {
    if (!atEnd()) fail("expected nothing after {}, not {}", after, next());
    return wrong_.empty() ? Parsed<T>{std::move(read)} : Parsed<T>{{}, wrong_};
  }

 protected:
  template <class... Parts>
  std::nullopt_t fail(std::string_view pattern, const Parts&... parts) {
    if (wrong_.empty()) wrong_ = filled(pattern, parts...);
    takeRest();
    return std::nullopt;
  }
  // The remaining text, for a message: 'text', or "the end".
  std::string next() const { return atEnd() ? "the end" : quoted(rest()); }
  // The row of a table in vocabulary.h whose words come next, or null.
  template <class Rows>
  const auto* word(const Rows& rows) {
    const auto row = std::ranges::find_if(
        rows, [&](const auto& each) { return accept(each.one) || accept(each.many); });
    return row == std::end(rows) ? nullptr : &*row;
  }

  const Cast& cast_;
  std::string wrong_ = {};
};

struct ParsedSentence : Parsed<Condition> {
  bool lacksACommandAlone = false;  // the only mistake: the file does not contain the command
};
// The same as parseCondition(), but without suggestions.
ParsedSentence parseSentence(std::string_view text, const Cast& cast);
// The condition that a wrong sentence may mean, in quotes. Empty if none is near.
std::string conditionMeantBy(std::string_view text, const Cast& cast);
// "A has SetX=1" for "SetX=1 is stored on A": to be stored is not to be committed (§5.4.2). Empty
// for other sentences.
std::string aboutTheHolders(std::string_view text);

}  // namespace raft::scenario
