#include "redis/protocol/parser.h"

#include <utility>

#include "redis/limits.h"

namespace raft::redis {

namespace {

constexpr std::string_view blanks = " \t\r\n\v\f";

// Consumes the escape sequence after a backslash, and returns its byte. `text` is not empty.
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

// Returns the number in a line such as "$12\r".
std::optional<std::int64_t> parseLengthLine(std::string_view line) {
  if (line.size() < 2 || !line.ends_with('\r')) return std::nullopt;
  return parseInteger(line.substr(1, line.size() - 2));
}

// Consumes a line such as "$12\r\n" with a number from 1 to 9999999, and returns that. Returns 0
// for anything else.
std::uint64_t takeUsualLength(std::string_view& text, char type) {
  constexpr std::size_t maxDigits = 7;
  if (text.size() < 4 || text[0] != type || text[1] == '0') return 0;
  const std::size_t last = std::min(1 + maxDigits, text.size() - 2);
  std::uint64_t number = 0;
  std::size_t end = 1;
  for (; end < last && text[end] >= '0' && text[end] <= '9'; ++end) {
    number = (10 * number) + static_cast<std::uint64_t>(text[end] - '0');
  }
  if (text[end] != '\r' || text[end + 1] != '\n') return 0;
  text.remove_prefix(end + 2);
  return number;
}

}  // namespace

Parser::Outcome Parser::parse(std::string_view input, std::uint64_t limit, bool isAuthenticated) {
  if (std::exchange(needsReset_, false)) reset();
  limit_ = limit;
  isAuthenticated_ = isAuthenticated;
  if (input.empty()) return Outcome::Incomplete;
  if (input[0] != '*') return parseInline(input);
  if (offset_ == 0 && isAuthenticated && parseUsual(input.substr(0, limit))) return complete(input);
  Outcome outcome = wordCount_ ? Outcome::Complete : parseCount(input);
  while (outcome == Outcome::Complete && slices_.size() < wordCount_) outcome = parseWord(input);
  return outcome == Outcome::Complete ? complete(input) : outcome;
}

void Parser::reset() {
  offset_ = searched_ = 0;
  wordCount_ = wordSize_ = std::nullopt;
  slices_.clear();
  words_.clear();
  unquoted_.clear();
  if (slices_.capacity() <= maxIdleWords) return;
  slices_.shrink_to_fit();
  words_.shrink_to_fit();
}

// Takes a command that is whole and has no empty word, in one pass. It leaves all others, and all
// errors, to the general steps.
bool Parser::parseUsual(std::string_view input) {
  std::string_view rest = input;
  std::uint64_t count = takeUsualLength(rest, '*');
  if (count == 0 || count > maxIdleWords) return false;
  for (; count > 0; --count) {
    const std::uint64_t size = takeUsualLength(rest, '$');
    if (size == 0 || rest.size() < size + 2 || rest[size] != '\r' || rest[size + 1] != '\n') {
      words_.clear();
      return false;
    }
    words_.emplace_back(rest.data(), size);
    rest.remove_prefix(size + 2);
  }
  offset_ = input.size() - rest.size();
  return true;
}

Parser::Outcome Parser::parseInline(std::string_view input) {
  constexpr std::string_view tooLong = "too big inline request";
  std::optional<std::string_view> line = takeLine(input);
  if (!line) return awaitLine(input, tooLong);
  if (offset_ > limit_) return failAtLimit(tooLong);
  for (std::size_t word = 0; (word = line->find_first_not_of(blanks)) != std::string_view::npos;) {
    line->remove_prefix(word);
    const std::size_t first = unquoted_.size();
    if (!takeInlineWord(*line, unquoted_)) return fail("unbalanced quotes in request");
    slices_.push_back({first, unquoted_.size() - first});
  }
  return complete(unquoted_);
}

Parser::Outcome Parser::parseCount(std::string_view input) {
  const std::optional<std::string_view> line = takeLine(input);
  if (!line) return awaitLine(input, "too big mbulk count string");
  const std::optional<std::int64_t> count = parseLengthLine(*line);
  if (!count) return fail("invalid multibulk length");
  if (std::cmp_greater(*count, limit_)) return failAtLimit("invalid multibulk length");
  if (!isAuthenticated_ && *count > maxUnauthenticatedWords) {
    return fail("unauthenticated multibulk length");
  }
  wordCount_ = std::max<std::int64_t>(*count, 0);
  return Outcome::Complete;
}

Parser::Outcome Parser::parseWord(std::string_view input) {
  if (!wordSize_) {
    const std::size_t first = offset_;
    const std::optional<std::string_view> line = takeLine(input);
    if (!line) return awaitLine(input, "too big bulk count string");
    if (input[first] != '$') return fail(std::string("expected '$', got '") + input[first] + "'");
    const std::int64_t size = parseLengthLine(*line).value_or(-1);
    if (size < 0) return fail("invalid bulk length");
    if (!isAuthenticated_ && size > maxUnauthenticatedWordBytes) {
      return fail("unauthenticated bulk length");
    }
    wordSize_ = size;
    if (offset_ + *wordSize_ + 2 > limit_) return failAtLimit("invalid bulk length");
  }
  if (input.size() < offset_ + *wordSize_ + 2) return Outcome::Incomplete;
  if (input.substr(offset_ + *wordSize_, 2) != "\r\n") {
    return fail("a bulk string has another length");
  }
  slices_.push_back({offset_, *wordSize_});
  offset_ += *wordSize_ + 2;
  wordSize_.reset();
  return Outcome::Complete;
}

// Consumes a line and returns it without its \n. Returns nothing if the line is incomplete.
std::optional<std::string_view> Parser::takeLine(std::string_view input) {
  const std::size_t end =
      input.substr(0, offset_ + maxLineBytes).find('\n', std::max(offset_, searched_));
  if (end == std::string_view::npos) return std::nullopt;
  const std::size_t first = std::exchange(offset_, end + 1);
  return input.substr(first, end - first);
}

Parser::Outcome Parser::awaitLine(std::string_view input, std::string_view tooLong) {
  searched_ = input.size();
  return input.size() - offset_ >= maxLineBytes ? fail(tooLong) : Outcome::Incomplete;
}

Parser::Outcome Parser::complete(std::string_view bytes) {
  for (const Slice& slice : slices_) words_.push_back(bytes.substr(slice.begin, slice.size));
  needsReset_ = true;
  return Outcome::Complete;
}

Parser::Outcome Parser::fail(std::string_view reason) {
  error_ = "ERR Protocol error: " + std::string(reason);
  isTooLarge_ = false;
  needsReset_ = true;
  return Outcome::Failed;
}

Parser::Outcome Parser::failAtLimit(std::string_view reason) {
  fail(std::string(reason) + "; a request has at most " + std::to_string(limit_) +
       " bytes (--max-request)");
  isTooLarge_ = true;
  return Outcome::Failed;
}

}  // namespace raft::redis
