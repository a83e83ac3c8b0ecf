// The values of a history, with their positions: EDN (github.com/edn-format/edn), the notation of
// Jepsen's histories, or JSON.
#pragma once
#include <cstdint>
#include <format>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "check/bytes.h"
#include "check/mistake.h"
#include "linear/values.h"

namespace raft::check {

struct Form {
  enum class Kind : std::uint8_t {
    Nil,
    Boolean,
    Number,
    Character,
    String,
    Keyword,
    Symbol,
    List,  // or a vector; they are equal if their items are
    Map,
    Set,
    Tagged,
  };

  Kind kind = Kind::Nil;
  Position at = {};
  std::string text = {};         // of a number, a keyword, a string or a tag
  std::vector<Form> items = {};  // of a map: key, value, key, value …; of a tag: its value

  // Whether it is a keyword or a string of this name. JSON made from EDN may write ":name".
  bool isName(std::string_view name) const {
    if (kind == Kind::String && text.starts_with(":")) return text.substr(1) == name;
    return (kind == Kind::Keyword || kind == Kind::String) && text == name;
  }
  // The value of a key in a map, or null. The key may be a keyword or a string.
  const Form* find(std::string_view key) const;
  // The value of the first of these keys that is in the map, or null.
  const Form* findAny(std::initializer_list<std::string_view> keys) const;
  // A description for messages: "a number", "the keyword :ok".
  std::string called() const;
};

// Reads a value in EDN or JSON. A bare word is a string. Returns nothing if it is not a value.
std::optional<Form> parseValue(const std::string& text);

// The number of the form's value. Equal forms have equal numbers.
linear::ValueId valueOf(const Form& form, linear::Values& values);

// Thrown by readers of forms.
struct Unreadable {
  Mistake mistake;
  bool isAtEnd = false;  // the file ends too early
};
// Throws Unreadable, with a message formatted as by std::format.
template <class... Args>
[[noreturn]] void unreadable(Position at, std::format_string<Args...> message, Args&&... args) {
  throw Unreadable{{at, std::format(message, std::forward<Args>(args)...)}};
}

// The same for a file that ends too early. The message says so, and then has `rest`.
template <class... Args>
[[noreturn]] void endsEarly(Position at, std::format_string<Args...> rest, Args&&... args) {
  throw Unreadable{{at, "the file ends here" + std::format(rest, std::forward<Args>(args)...)},
                   true};
}

// Skips blanks, commas, comments and discarded forms (#_).
void skipToForm(Bytes& bytes);
// Reads a form of EDN. Requires that skipToForm() has found one.
Form readEdn(Bytes& bytes);
// Reads the value of JSON that begins at peek().
Form readJson(Bytes& bytes);
// Whether the text begins with a brace, a string and a colon, which EDN does not have. An
// incomplete text counts as JSON.
bool beginsJson(std::string_view text);

// The same decimal text for all numbers of EDN with an equal value: "100" for 1e2, 100.0 and 0x64,
// "0.5" for 2/4. Nothing if the text is not a number, such as 12, 12N, -1.5e3M, 2/3, 0x1F, 017
// (octal) or 2r101. Whole numbers, fractions and decimals with an M are exact. Other numbers with a
// point or an exponent mean the nearest double, as in JSON and EDN, so 0.10000000000000001 is 0.1.
// If it is too long to convert, returns it unchanged.
std::optional<std::string> canonicalNumber(std::string_view text);

struct Instant {
  std::int64_t seconds;  // since 1970
  std::uint32_t nanoseconds;
};
// Reads a time such as 2026-03-20T10:00:00.5+01:00. As in Clojure, parts at its end may be missing.
std::optional<Instant> parseInstant(std::string_view text);
// The same text for equal instants, in UTC.
std::string textOf(const Instant& instant);

// The bytes of the character at the beginning of the text, if it looks like a blank or like nothing
// and is none in EDN or JSON, such as a no-break space. Otherwise empty.
std::string_view oddBlankAt(std::string_view text);
// Throws Unreadable with the name of such a character, if it is next.
void refuseOddBlank(Bytes& bytes);
// Skips that of UTF-8. Files that were joined have one at the beginning of each part.
void skipByteOrderMark(Bytes& bytes);

// Limits for any file. Histories stay below them.
inline constexpr std::uint32_t deepest = 200;
inline constexpr std::uint64_t longest = 16'000'000;  // bytes of an operation

// A byte for a message: 'x', or byte 0x07.
inline std::string byteText(int byte) {
  if (byte > 0x20 && byte < 0x7f) return std::format("'{}'", static_cast<char>(byte));
  return std::format("byte 0x{:02x}", byte);
}

}  // namespace raft::check
