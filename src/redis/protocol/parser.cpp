#include "redis/protocol/parser.h"

#include <utility>

namespace raft::redis {

namespace {

// These three are Redis's.
constexpr std::size_t longestLine = std::size_t{64} << 10;
constexpr std::int64_t mostUnauthenticatedWords = 10;
constexpr std::int64_t longestUnauthenticatedWord = 16384;

constexpr std::size_t mostKeptWords = 1024;  // after a longer command, its memory is freed
constexpr std::string_view blanks = " \t\r\n\v\f";

// Takes what follows a backslash in double quotes. `text` is not empty.
char takeEscaped(std::string_view& text) {
  if (text.size() >= 3 && text[0] == 'x') {
    std::uint8_t byte = 0;
    const std::string_view digits = text.substr(1, 2);
    if (std::from_chars(digits.begin(), digits.end(), byte, 16).ptr == digits.end()) {
      text.remove_prefix(3);
      return static_cast<char>(byte);
    }
  }
  const char letter = text[0];
  text.remove_prefix(1);
  const std::size_t known = std::string_view("nrtba").find(letter);
  return known == std::string_view::npos ? letter : "\n\r\t\b\a"[known];
}

// Moves one word of an inline command to `out`. Returns false if a quote is not closed, or does not
// end the word.
bool takeInlineWord(std::string_view& text, std::string& out) {
  char quote = 0;
  while (!text.empty() && (quote != 0 || !blanks.contains(text[0]))) {
    const char c = text[0];
    text.remove_prefix(1);
    const bool escapes = c == '\\' && !text.empty() && (quote == '"' || quote == text[0]);
    if (quote == 0 && (c == '"' || c == '\'')) {
      quote = c;
    } else if (quote != 0 && c == quote) {
      return text.empty() || blanks.contains(text[0]);
    } else {
      out += quote != 0 && escapes ? takeEscaped(text) : c;
    }
  }
  return quote == 0;
}

// The number in a line such as "$12\r".
std::optional<std::int64_t> numberOfLine(std::string_view line) {
  if (line.size() < 2 || !line.ends_with('\r')) return std::nullopt;
  return parseInteger(line.substr(1, line.size() - 2));
}

}  // namespace

Parser::Outcome Parser::parse(std::string_view input, std::uint64_t limit, bool isAuthenticated) {
  if (std::exchange(hasEnded_, false)) begin();
  limit_ = limit;
  isAuthenticated_ = isAuthenticated;
  if (input.empty()) return Outcome::Incomplete;
  if (input[0] != '*') return parseInline(input);
  Outcome outcome = count_ ? Outcome::Complete : parseCount(input);
  while (outcome == Outcome::Complete && places_.size() < count_) outcome = parseWord(input);
  return outcome == Outcome::Complete ? complete(input) : outcome;
}

void Parser::begin() {
  at_ = searched_ = 0;
  count_ = wordSize_ = std::nullopt;
  places_.clear();
  words_.clear();
  unquoted_.clear();
  if (places_.capacity() <= mostKeptWords) return;
  places_.shrink_to_fit();
  words_.shrink_to_fit();
}

Parser::Outcome Parser::parseInline(std::string_view input) {
  constexpr std::string_view tooLong = "too big inline request";
  std::optional<std::string_view> line = takeLine(input);
  if (!line) return awaitLine(input, tooLong);
  if (at_ > limit_) return fail(std::string(tooLong) + limitInWords());
  for (std::size_t word = 0; (word = line->find_first_not_of(blanks)) != std::string_view::npos;) {
    line->remove_prefix(word);
    const std::size_t first = unquoted_.size();
    if (!takeInlineWord(*line, unquoted_)) return fail("unbalanced quotes in request");
    places_.push_back({first, unquoted_.size() - first});
  }
  return complete(unquoted_);
}

Parser::Outcome Parser::parseCount(std::string_view input) {
  const std::optional<std::string_view> line = takeLine(input);
  if (!line) return awaitLine(input, "too big mbulk count string");
  const std::optional<std::int64_t> count = numberOfLine(*line);
  if (!count) return fail("invalid multibulk length");
  if (std::cmp_greater(*count, limit_)) return fail("invalid multibulk length" + limitInWords());
  if (!isAuthenticated_ && *count > mostUnauthenticatedWords) {
    return fail("unauthenticated multibulk length");
  }
  count_ = std::max<std::int64_t>(*count, 0);
  return Outcome::Complete;
}

Parser::Outcome Parser::parseWord(std::string_view input) {
  if (!wordSize_) {
    const std::size_t first = at_;
    const std::optional<std::string_view> line = takeLine(input);
    if (!line) return awaitLine(input, "too big bulk count string");
    if (input[first] != '$') return fail(std::string("expected '$', got '") + input[first] + "'");
    const std::int64_t size = numberOfLine(*line).value_or(-1);
    if (size < 0) return fail("invalid bulk length");
    if (!isAuthenticated_ && size > longestUnauthenticatedWord) {
      return fail("unauthenticated bulk length");
    }
    wordSize_ = size;
    if (at_ + *wordSize_ + 2 > limit_) return fail("invalid bulk length" + limitInWords());
  }
  if (input.size() < at_ + *wordSize_ + 2) return Outcome::Incomplete;
  if (input.substr(at_ + *wordSize_, 2) != "\r\n") return fail("a bulk string has another length");
  places_.push_back({at_, *wordSize_});
  at_ += *wordSize_ + 2;
  wordSize_.reset();
  return Outcome::Complete;
}

// Without its \n.
std::optional<std::string_view> Parser::takeLine(std::string_view input) {
  const std::size_t end = input.substr(0, at_ + longestLine).find('\n', std::max(at_, searched_));
  if (end == std::string_view::npos) return std::nullopt;
  const std::size_t first = std::exchange(at_, end + 1);
  return input.substr(first, end - first);
}

Parser::Outcome Parser::awaitLine(std::string_view input, std::string_view tooLong) {
  searched_ = input.size();
  return input.size() - at_ >= longestLine ? fail(tooLong) : Outcome::Incomplete;
}

Parser::Outcome Parser::complete(std::string_view bytes) {
  for (const Place& place : places_) words_.push_back(bytes.substr(place.begin, place.size));
  hasEnded_ = true;
  return Outcome::Complete;
}

Parser::Outcome Parser::fail(std::string_view why) {
  error_ = "ERR Protocol error: " + std::string(why);
  hasEnded_ = true;
  return Outcome::Failed;
}

std::string Parser::limitInWords() const {
  return "; a request has at most " + std::to_string(limit_) + " bytes (--max-request)";
}

}  // namespace raft::redis
