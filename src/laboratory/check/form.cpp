#include "check/form.h"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <cstdint>
#include <format>
#include <map>
#include <ranges>
#include <string_view>

#include "text/text.h"

namespace raft::check {

const Form* Form::find(std::string_view key) const {
  for (std::size_t i = 0; i + 1 < items.size(); i += 2) {
    if (items[i].isName(key)) return &items[i + 1];
  }
  return nullptr;
}

const Form* Form::findAny(std::initializer_list<std::string_view> keys) const {
  for (const std::string_view key : keys) {
    if (const Form* found = find(key)) return found;
  }
  return nullptr;
}

std::string Form::called() const {
  switch (kind) {
    case Kind::Nil: return "nil";
    case Kind::Boolean: return text;
    case Kind::Number: return "the number " + text::quoted(text);
    case Kind::Character: return "a character";
    case Kind::String: return "the string " + text::quoted(text);
    case Kind::Keyword: return "the keyword " + text::quoted(":" + text);
    case Kind::Symbol: return "the symbol " + text::quoted(text);
    case Kind::List: return "a list of " + std::to_string(items.size());
    case Kind::Map: return "a map";
    case Kind::Set: return "a set";
    case Kind::Tagged: return "a value tagged " + text::quoted("#" + text);
  }
  return "";
}

linear::ValueId valueOf(const Form& form, linear::Values& values) {
  using Kind = Form::Kind;
  // Of a map or a tagged value, only the text is kept.
  const bool isText = form.kind == Kind::Map || form.kind == Kind::Tagged;
  std::optional<linear::Values> parts;
  linear::Values& inner = isText ? parts.emplace() : values;
  std::vector<linear::ValueId> items;
  for (const Form& item : form.items) items.push_back(valueOf(item, inner));
  const auto tell = [&](linear::ValueId value) { return inner.tell(value, linear::never); };
  switch (form.kind) {
    case Kind::Nil: return linear::nil;
    case Kind::Boolean:
    case Kind::Symbol: return values.atom(form.text);
    case Kind::Number: return values.atom(canonicalNumber(form.text).value_or(form.text));
    case Kind::Character: return values.atom("\\" + form.text);
    case Kind::String: return values.string(form.text);
    case Kind::Keyword: return values.atom(":" + form.text);
    case Kind::List: return values.list(items);
    case Kind::Tagged: return values.atom("#" + form.text + " " + tell(items[0]));
    case Kind::Map:
    case Kind::Set: break;
  }
  // Their order has no meaning.
  const bool isSet = form.kind == Kind::Set;
  std::map<std::string, linear::ValueId> sorted;
  for (std::size_t i = 0; i < items.size(); i += isSet ? 1 : 2) {
    sorted[isSet ? tell(items[i]) : tell(items[i]) + " " + tell(items[i + 1])] = items[i];
  }
  if (!isSet)
    return values.atom(std::format("{{{}}}", text::joined(std::views::keys(sorted), " ")));
  items.clear();
  for (const auto& [told, item] : sorted) items.push_back(item);
  return values.set(items);
}

std::optional<Form> parseValue(const std::string& text) {
  Bytes bytes = Bytes::of(text);
  try {
    skipToForm(bytes);
    Form form = beginsJson(bytes.ahead(400)) ? readJson(bytes) : readEdn(bytes);
    skipToForm(bytes);
    if (bytes.peek() != Bytes::end) return std::nullopt;
    // A word is a string, or null in JSON.
    if (form.kind == Form::Kind::Symbol) {
      form.kind = form.text == "null" ? Form::Kind::Nil : Form::Kind::String;
    }
    return form;
  } catch (const Unreadable&) {
    return std::nullopt;
  }
}

namespace {

using Kind = Form::Kind;

bool isOneOf(int byte, std::string_view bytes) {
  return byte != Bytes::end && bytes.find(static_cast<char>(byte)) != bytes.npos;
}
bool isBlank(int byte) { return isOneOf(byte, " ,\n\t\r\f\v"); }
bool endsToken(int byte) {
  return byte == Bytes::end || isBlank(byte) || isOneOf(byte, "()[]{}\";@^`~\\");
}
bool isDigit(int byte) { return byte >= '0' && byte <= '9'; }

// The UTF-8 encoding of a code point.
void appendUtf8(std::string& out, std::uint32_t c) {
  if (c < 0x80) {
    out += static_cast<char>(c);
    return;
  }
  const int more = c < 0x800 ? 1 : c < 0x10000 ? 2 : 3;  // bytes
  out += static_cast<char>((0xff00u >> (more + 1) & 0xff) | c >> 6 * more);
  for (int i = more; i-- > 0;) out += static_cast<char>(0x80 | (c >> 6 * i & 0x3f));
}

// One spelling for each character: "a" for u0061 and o141, "newline" for u000a.
std::string canonicalCharacter(const std::string& text) {
  const char* const end = text.data() + text.size();
  const int base = text[0] == 'u' && text.size() == 5 ? 16 : 8;
  std::uint32_t code = 0;
  const bool isCode = (base == 16 || (text[0] == 'o' && text.size() > 1 && text.size() < 5)) &&
                      std::from_chars(text.data() + 1, end, code, base).ptr == end;
  if (!isCode) return text;
  constexpr const char* names[] = {"newline", "return", "space", "tab", "formfeed", "backspace"};
  const std::size_t named = std::u32string_view(U"\n\r \t\f\b").find(code);
  if (named != std::u32string_view::npos) return names[named];
  std::string out;
  appendUtf8(out, code);
  return out;
}

// Gives equal values of EDN's own two tags the same text.
void makeCanonical(std::string_view tag, std::string& text) {
  if (tag == "uuid") {
    text = text::lowered(text);
  } else if (const auto instant = tag == "inst" ? parseInstant(text) : std::nullopt) {
    text = textOf(*instant);
  }
}

// Reads one form with a limited length.
class Edn {
 public:
  explicit Edn(Bytes& bytes) : bytes_(bytes), begin_(bytes.taken()) {}

  void skip(std::uint32_t depth) {
    checkDepth(depth);
    for (;;) {
      if (depth == 0) skipByteOrderMark(bytes_);
      const int byte = bytes_.peek();
      if (byte == '#' && bytes_.peek(1) == '_') {
        const Position at = bytes_.at();
        take();
        take();
        skip(depth + 1);
        if (bytes_.peek() == Bytes::end) unreadable(at, "nothing follows #_");
        read(depth + 1);
        continue;
      }
      if (byte == ';') {
        while (!endsLine(bytes_.peek())) bytes_.take();
      } else if (isBlank(byte)) {
        bytes_.take();
      } else {
        return;
      }
      if (depth == 0) begin_ = bytes_.taken();
    }
  }

  Form read(std::uint32_t depth) {
    checkDepth(depth);
    expect("a value");
    const int byte = bytes_.peek();
    switch (byte) {
      case '(': return readItems(Kind::List, ')', depth);
      case '[': return readItems(Kind::List, ']', depth);
      case '{': return readItems(Kind::Map, '}', depth);
      case '"': return readString();
      case '\\': return readCharacter();
      case '#': return readDispatch(depth);
      case ')':
      case ']':
      case '}': unreadable(bytes_.at(), "{} closes nothing that is open", byteText(byte));
      default: break;
    }
    if (byte < 0x20 || byte == 0x7f || endsToken(byte)) {
      unreadable(bytes_.at(), "{} found here: expected a value", byteText(byte));
    }
    return readToken();
  }

 private:
  void checkDepth(std::uint32_t depth) const {
    if (depth <= deepest) return;
    unreadable(bytes_.at(), "values are nested more than {} deep: expected an operation", deepest);
  }
  // Requires that the file does not end here.
  void expect(const char* what) {
    if (bytes_.peek() == Bytes::end) {
      endsEarly(bytes_.at(), ": expected {}", what);
    }
  }

  int take() {
    if (bytes_.taken() - begin_ >= longest) {
      unreadable(bytes_.at(),
                 "this operation, or what else it may be, has no end within {} MB: expected a "
                 "history, an operation a line",
                 longest / 1'000'000);
    }
    return bytes_.take();
  }
  void takeToken(std::string& to) {
    while (!endsToken(bytes_.peek())) {
      refuseOddBlank(bytes_);
      to += static_cast<char>(take());
    }
  }

  Form readItems(Kind kind, char closing, std::uint32_t depth) {
    Form form{.kind = kind, .at = bytes_.at()};
    const int opening = take();
    for (skip(depth + 1); bytes_.peek() != closing; skip(depth + 1)) {
      if (bytes_.peek() == Bytes::end) {
        const std::string expected =
            std::format("expected {} for the {} of {}:{}", byteText(closing), byteText(opening),
                        form.at.line, form.at.column);
        if (bytes_.wrong().empty()) endsEarly(bytes_.at(), ": {}", expected);
        unreadable(bytes_.at(), "the readable part of the file ends here: {}", expected);
      }
      form.items.push_back(read(depth + 1));
    }
    take();
    if (kind == Kind::Map && form.items.size() % 2 != 0) {
      const Form& last = form.items.back();
      unreadable(last.at, "{} has no value: a map is of pairs", last.called());
    }
    return form;
  }

  Form readString() {
    Form form{.kind = Kind::String, .at = bytes_.at()};
    take();
    for (;;) {
      const Position at = bytes_.at();
      const int byte = take();
      if (byte == Bytes::end) {
        endsEarly(at, ": expected '\"' for that of {}:{}", form.at.line, form.at.column);
      }
      if (byte == '"') return form;
      if (byte == '\\') {
        appendUtf8(form.text, readEscape(at));
      } else {
        form.text += static_cast<char>(byte);
      }
    }
  }

  // The character of an escape sequence, after the backslash at `at`.
  std::uint32_t readEscape(Position at) {
    const int escaped = take();
    constexpr std::string_view letters = "ntrbf\"\\/";
    const std::size_t letter =
        escaped == Bytes::end ? letters.npos : letters.find(static_cast<char>(escaped));
    if (letter != letters.npos) return static_cast<std::uint32_t>("\n\t\r\b\f\"\\/"[letter]);
    if (escaped >= '0' && escaped <= '7') {
      int code = escaped - '0';
      for (int i = 0; i < 2 && bytes_.peek() >= '0' && bytes_.peek() <= '7'; ++i) {
        code = 8 * code + take() - '0';
      }
      return static_cast<std::uint32_t>(code);
    }
    if (escaped != 'u') {
      unreadable(at,
                 "a backslash comes before an unknown character: expected one of "
                 "\\n \\t \\r \\b \\f \\\" \\\\ \\u0000");
    }
    const std::uint32_t code = hexDigits(at);
    if (code < 0xd800 || code >= 0xdc00 || bytes_.ahead(2) != "\\u") return code;
    take();
    take();
    return 0x10000 + ((code - 0xd800) << 10) + (hexDigits(at) & 0x3ff);
  }
  std::uint32_t hexDigits(Position at) {
    const std::string_view digits = bytes_.ahead(4);
    std::uint32_t value = 0;
    const char* const end = digits.data() + digits.size();
    const bool all = std::from_chars(digits.data(), end, value, 16).ptr == end;
    if (digits.size() < 4 || !all) unreadable(at, "\\u needs four hexadecimal digits");
    for (int i = 0; i < 4; ++i) take();
    return value;
  }

  Form readCharacter() {
    Form form{.kind = Kind::Character, .at = bytes_.at()};
    take();
    expect("a character");
    if (isBlank(bytes_.peek()) && bytes_.peek() != ',') {
      unreadable(form.at,
                 "nothing follows a backslash: expected a character, as in \\a or \\newline");
    }
    form.text += static_cast<char>(take());
    takeToken(form.text);
    form.text = canonicalCharacter(form.text);
    return form;
  }

  Form readToken() {
    Form form{.kind = Kind::Symbol, .at = bytes_.at()};
    std::string& token = form.text;
    takeToken(token);
    if (token.empty()) unreadable(form.at, "nothing follows a #: expected a name");
    if (token == "nil") return {.kind = Kind::Nil, .at = form.at};
    const bool sign = token[0] == '+' || token[0] == '-';
    if (token == "true" || token == "false") {
      form.kind = Kind::Boolean;
    } else if (token == ":") {
      expect("a keyword");
      unreadable(form.at, "nothing follows a colon: expected a keyword, as in :ok");
    } else if (token[0] == ':') {
      token.erase(0, 1);
      form.kind = Kind::Keyword;
    } else if (isDigit(token[sign ? 1 : 0])) {
      if (!canonicalNumber(token)) {
        unreadable(form.at, "{} is not a number", text::quoted(token));
      }
      form.kind = Kind::Number;
    }
    return form;
  }

  // Forms that begin with #.
  Form readDispatch(std::uint32_t depth) {
    Form form{.kind = Kind::Tagged, .at = bytes_.at()};
    take();
    if (bytes_.peek() == '{') {
      form.items = readItems(Kind::Set, '}', depth).items;
      form.kind = Kind::Set;
    } else if (bytes_.peek() == ':') {
      form.items = readNamespaced(depth);
      form.kind = Kind::Map;
    } else if (bytes_.peek() == '#') {  // ##Inf, ##NaN
      take();
      form.text = readToken().text;
      form.kind = Kind::Number;
    } else {
      takeToken(form.text);
      if (form.text.empty() || !std::isalpha(static_cast<unsigned char>(form.text[0]))) {
        unreadable(form.at, "nothing follows '#': expected a set #{{…}}, a tag #inst …, or #_ …");
      }
      skip(depth + 1);
      form.items.push_back(read(depth + 1));
      if (form.items[0].kind == Kind::String) makeCanonical(form.text, form.items[0].text);
    }
    return form;
  }

  // #:name{:a 1} is {:name/a 1}.
  std::vector<Form> readNamespaced(std::uint32_t depth) {
    const Form name = readToken();
    skip(depth + 1);
    if (bytes_.peek() != '{') {
      unreadable(bytes_.at(), "expected the map that #:{} begins", name.text);
    }
    std::vector<Form> items = readItems(Kind::Map, '}', depth).items;
    for (std::size_t i = 0; i < items.size(); i += 2) {
      Form& key = items[i];
      if (key.kind == Kind::Keyword && key.text.find('/') == key.text.npos) {
        key.text = name.text + "/" + key.text;
      }
    }
    return items;
  }

  Bytes& bytes_;
  std::uint64_t begin_;  // the number of bytes before the form
};

}  // namespace

void skipToForm(Bytes& bytes) { Edn(bytes).skip(0); }

Form readEdn(Bytes& bytes) { return Edn(bytes).read(0); }

// Characters that editors and web pages put into a file, and that nobody sees there.

std::string_view oddBlankAt(std::string_view text) {
  if (text.empty() || (text[0] & 0x80) == 0) return {};
  const text::Character character = text::takeCharacter(text);
  return text::nameOfOddBlank(character.code).empty() ? std::string_view() : character.bytes;
}

void refuseOddBlank(Bytes& bytes) {
  if (bytes.peek() < 0x80) return;
  std::string_view text = bytes.ahead(4);
  const std::uint32_t code = text::takeCharacter(text).code;
  if (const std::string_view name = text::nameOfOddBlank(code); !name.empty()) {
    unreadable(bytes.at(), "{} (U+{:04X}) found here: expected a plain space or line end", name,
               code);
  }
}

void skipByteOrderMark(Bytes& bytes) {
  while (bytes.peek() >= 0x80 && text::withoutByteOrderMark(bytes.ahead(3)).empty()) {
    for (int i = 0; i < 3; ++i) bytes.take();
  }
}

}  // namespace raft::check
