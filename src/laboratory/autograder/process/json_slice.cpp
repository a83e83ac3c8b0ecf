#include "autograder/process/json_slice.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <memory>

#include <nlohmann/json.hpp>

namespace raft::autograder {
namespace {

bool isJsonWhitespace(char c) { return c == ' ' || c == '\t' || c == '\r' || c == '\n'; }

// Checks the syntax without recursion, so that no nesting overflows the stack. Each function
// consumes what it names, or stops at the error and returns false.
class JsonValidator {
 public:
  explicit JsonValidator(std::string_view text) : text_(text) {}
  std::size_t offset() const { return at_; }

  bool isNumber() { return number() && at_ == text_.size(); }

  bool isValue() {
    std::string closers;
    do {
      if (closers.ends_with('}') && !key()) return false;
      skipWhitespace();
      if (const char opener = peek(); opener == '{' || opener == '[') {
        closers += opener == '{' ? '}' : ']';
        ++at_;
        skipWhitespace();
        if (peek() != closers.back()) continue;
      } else if (!scalar()) {
        return false;
      }
      for (skipWhitespace(); !closers.empty() && consume(closers.back()); skipWhitespace())
        closers.pop_back();
      if (!closers.empty() && !consume(',')) return false;
    } while (!closers.empty());
    return at_ == text_.size();
  }

 private:
  char peek() const { return at_ < text_.size() ? text_[at_] : '\0'; }
  bool consume(char c) {
    if (peek() != c) return false;
    ++at_;
    return true;
  }
  bool consumeOneOf(std::string_view these) { return these.contains(peek()) && consume(peek()); }
  bool word(std::string_view word) {
    if (!text_.substr(at_).starts_with(word)) return false;
    at_ += word.size();
    return true;
  }
  void skipWhitespace() {
    while (isJsonWhitespace(peek())) ++at_;
  }
  bool digits() {
    const std::size_t first = at_;
    while (peek() >= '0' && peek() <= '9') ++at_;
    return at_ > first;
  }
  bool number() {
    consume('-');
    if (!consume('0') && !digits()) return false;
    if (consume('.') && !digits()) return false;
    if (!consume('e') && !consume('E')) return true;
    consumeOneOf("+-");
    return digits();
  }
  bool escape() {
    if (!consume('u')) return consumeOneOf("\"\\/bfnrt");
    for (int digit = 0; digit < 4; ++digit) {
      if (!consumeOneOf("0123456789abcdefABCDEF")) return false;
    }
    return true;
  }
  bool string() {
    if (!consume('"')) return false;
    while (true) {
      const std::string_view rest = text_.substr(at_);
      const auto isSpecial = [](unsigned char c) { return c < ' ' || c == '"' || c == '\\'; };
      at_ += static_cast<std::size_t>(std::ranges::find_if(rest, isSpecial) - rest.begin());
      if (!consume('\\')) return consume('"');
      if (!escape()) return false;
    }
  }
  bool key() {
    skipWhitespace();
    if (!string()) return false;
    skipWhitespace();
    return consume(':');
  }
  bool scalar() {
    switch (peek()) {
      case '"': return string();
      case 't': return word("true");
      case 'f': return word("false");
      case 'n': return word("null");
      default: return number();
    }
  }

  std::string_view text_;
  std::size_t at_ = 0;
};

bool separatesJson(char c) { return c == ',' || c == ':' || isJsonWhitespace(c); }

// Takes the first quote of a valid string, and returns the last.
const char* endOfJsonString(const char* at, const char* end) {
  while (true) {
    at += 1 + std::string_view(at + 1, end).find('"');
    const char* slashes = at;
    while (slashes[-1] == '\\') --slashes;
    if ((at - slashes) % 2 == 0) return at;
  }
}

// Requires a value inside a valid array or object, whose closing bracket bounds the search.
const char* endOfJsonValue(const char* at, const char* end) {
  for (std::size_t depth = 0;; ++at) {
    const char c = *at;
    if (c == '"') {
      at = endOfJsonString(at, end);
    } else if (c == '{' || c == '[') {
      ++depth;
    } else if (c == '}' || c == ']') {
      if (depth-- == 0) return at;
    } else if (depth == 0 && separatesJson(c)) {
      return at;
    }
  }
}

std::string_view withoutJsonQuotes(std::string_view text) {
  return text.starts_with('"') ? text.substr(1, text.size() - 2) : text;
}

}  // namespace

std::optional<std::size_t> findJsonSyntaxError(std::string_view text) {
  JsonValidator validator(text);
  if (validator.isValue()) return std::nullopt;
  return validator.offset();
}

std::string JsonSlice::string() const {
  if (!isString()) return {};
  if (text_.contains('\\')) {
    const auto value = nlohmann::json::parse(text_, nullptr, false);
    if (value.is_string()) return value.get<std::string>();
  }
  return std::string(withoutJsonQuotes(text_));
}

std::optional<double> JsonSlice::number() const {
  const std::string_view digits = withoutJsonQuotes(text_);
  if (!JsonValidator(digits).isNumber()) return std::nullopt;
  return std::strtod(std::string(digits).c_str(), nullptr);
}

std::optional<std::int64_t> JsonSlice::integer() const {
  const std::string_view digits = withoutJsonQuotes(text_);
  const char* const begin = std::to_address(digits.begin());
  const char* const end = begin + digits.size();
  std::int64_t exact = 0;
  const auto [stop, error] = std::from_chars(begin, end, exact);
  if (error == std::errc() && stop == end) return exact;
  const std::optional<double> value = number();
  if (!value || std::floor(*value) != *value || std::abs(*value) >= 0x1p63) return std::nullopt;
  return static_cast<std::int64_t>(*value);
}

std::vector<JsonSlice> JsonSlice::parts() const {
  std::vector<JsonSlice> parts;
  if (!isObject() && !isArray()) return parts;
  parts.reserve(16);
  for (const char* at = text_.data() + 1;;) {
    while (separatesJson(*at)) ++at;
    if (*at == '}' || *at == ']') return parts;
    const char* const end = endOfJsonValue(at, text_.data() + text_.size());
    parts.emplace_back(std::string_view(at, end));
    at = end;
  }
}

JsonMembers::JsonMembers(JsonSlice object) {
  if (object.isObject()) parts_ = object.parts();
}

JsonSlice JsonMembers::operator[](std::string_view key) const {
  for (std::size_t end = parts_.size(); end > 0; end -= 2) {
    const JsonSlice name = parts_[end - 2];
    const std::string_view written = withoutJsonQuotes(name.text());
    const bool mayBeEscaped = written.size() > key.size() + 4 && written.contains('\\');
    if (written == key || (mayBeEscaped && name.string() == key)) return parts_[end - 1];
  }
  return {};
}

}  // namespace raft::autograder
