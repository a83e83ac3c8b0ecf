// The tree of a text in YAML, and messages about its mistakes for the authors of scenarios. The
// parser's own messages name tokens; these use the text around the place that it had reached.
#include <algorithm>
#include <string_view>
#include <utility>

#include "scenario/language/task.h"
#include "scenario/language/words.h"
#include "scenario/odd_spaces.h"
#include "scenario/yaml.h"

namespace raft::scenario {
namespace {

using Reached = YamlTree::Reached;

class Lines {
 public:
  explicit Lines(std::string_view file) : lines_(text::linesOfFile(file)) {}

  const std::vector<std::string_view>& all() const { return lines_; }
  std::uint32_t count() const { return static_cast<std::uint32_t>(lines_.size()); }
  std::string_view line(std::uint32_t number) const {
    return 1 <= number && number <= lines_.size() ? lines_[number - 1] : std::string_view();
  }
  std::string_view from(Position at) const {
    const std::string_view line = this->line(at.line);
    return line.substr(std::min<std::size_t>(at.column - 1, line.size()));
  }
  // The column of its first word.
  std::uint32_t indentOf(std::uint32_t number) const {
    const std::size_t first = line(number).find_first_not_of(" \t");
    return first == std::string_view::npos ? 0 : static_cast<std::uint32_t>(first);
  }
  // The same, after the '- ' of an item.
  std::uint32_t contentOf(std::uint32_t number) const {
    std::uint32_t column = indentOf(number);
    while (line(number).substr(column).starts_with("- ")) column += 2;
    return column;
  }
  // The closing quote of a text that begins at `open`.
  std::optional<Position> closingQuote(Position open) const {
    const char quote = from(open).front();
    Position at{open.line, open.column + 1};
    for (; at.line <= count(); at = {at.line + 1, 1}) {
      const std::string_view rest = from(at);
      for (std::size_t i = 0; i < rest.size(); ++i) {
        const bool escapes = quote == '"' ? rest[i] == '\\' : rest.substr(i).starts_with("''");
        if (escapes) {
          ++i;
        } else if (rest[i] == quote) {
          return Position{at.line, at.column + static_cast<std::uint32_t>(i)};
        }
      }
    }
    return std::nullopt;
  }

 private:
  std::vector<std::string_view> lines_;
};

// Whether the text begins with one of these characters.
bool begins(std::string_view text, std::string_view with) {
  return !text.empty() && with.find(text[0]) != with.npos;
}

// YAML's words for an empty value.
bool isNull(std::string_view word) {
  return word == "~" || word == "null" || word == "Null" || word == "NULL";
}

// The first word of a line: "crash" in "  crash: leader".
std::string firstWord(std::string_view line) {
  line = trimmed(line);
  return quoted(line.substr(0, line.find(':')));
}

std::string inQuotes(std::string_view text) {
  const char quote = text.find('"') == text.npos ? '"' : '\'';
  return quote + std::string(trimmed(text)) + quote;
}

// The first quote, from `line` on, that opens a text without an end.
std::optional<Position> quoteWithoutEnd(const Lines& lines, std::uint32_t line) {
  for (Position at{line, 1}; at.line <= lines.count(); ++at.line) {
    const std::string_view text = lines.line(at.line);
    for (std::size_t i = text.find_first_of("\"'"); i != text.npos;
         i = text.find_first_of("\"'", i + 1)) {
      at.column = static_cast<std::uint32_t>(i + 1);
      const bool opens = i == 0 || std::string_view(" [{,").find(text[i - 1]) != text.npos;
      if (opens && !lines.closingQuote(at)) return at;
    }
  }
  return std::nullopt;
}

const char* const neverCloses = "this quote never closes: expected another one after the text";

// A text in quotes that ends at the wrong place.
std::optional<Mistake> ofQuotes(const Lines& lines, Position at, const Reached& reached) {
  if (!reached.lastQuoted || !begins(lines.from(*reached.lastQuoted), "\"'")) return std::nullopt;
  const Position open = *reached.lastQuoted;
  const std::optional<Position> close = lines.closingQuote(open);
  if (!close) return Mistake{open, neverCloses};
  if (close->line != at.line || at < *close) return std::nullopt;
  if (close->line != open.line) {
    return Mistake{open, "this quote closes only in line " + std::to_string(close->line) +
                             ": expected another one after the text"};
  }
  const std::string_view rest = trimmed(lines.from({close->line, close->column + 1}));
  return Mistake{*close, "the text ends with this quote, and " + quoted(rest) +
                             " follows: expected quotes of the other kind around all of it"};
}

// The end of the key on this line whose value has another colon at `at`.
std::size_t colonBefore(std::string_view line, Position at) {
  return at.column < 3 ? line.npos : line.rfind(": ", at.column - 3);
}

// Both should be keys of one mapping.
std::string besideKey(const std::string& way, const Key& key) {
  return " is further " + way + " than " + quoted(key.text) + " in line " +
         std::to_string(key.at.line) + ": expected both in column " + std::to_string(key.at.column);
}

// "note: Raft: a talk", and keys that are not below each other.
Mistake ofColon(const Lines& lines, Position at, const Reached& reached) {
  const std::string_view line = lines.line(at.line);
  if (const std::size_t colon = colonBefore(line, at); colon != line.npos) {
    std::string_view rest = line.substr(colon + 2);
    if (!reached.open.empty() && begins(lines.from(reached.open.back().at), "[{")) {
      rest = rest.substr(0, rest.find_first_of(",]}"));
    }
    const std::string text(trimmed(rest));
    const std::string_view key = trimmed(line.substr(0, colon));
    const bool remark = key.ends_with("note") || key == "title" || key == "about";
    return {at, "a text with ': ' in it needs quotes: expected " + inQuotes(text) +
                    (remark || text.ends_with(':') ? "" : ", or a mapping: {" + text + "}")};
  }
  const std::uint32_t indent = lines.contentOf(at.line);
  std::uint32_t before = at.line - 1;
  while (before > 0 && trimmed(lines.line(before)).empty()) --before;
  const std::string_view other = trimmed(lines.from({before, lines.contentOf(before) + 1}));
  if (before > 0 && lines.contentOf(before) == indent && other.find(": ") == other.npos) {
    const std::size_t place = other.find(':');
    const Position start{before, indent + 1};
    if (place == other.npos) {
      return {start, quoted(other) +
                         " has no key: expected `key: value`, or a text that stands "
                         "further right than its key"};
    }
    return {start, "expected a space after the colon: `" + std::string(other.substr(0, place + 1)) +
                       " " + std::string(other.substr(place + 1)) + "`"};
  }
  const std::string word = firstWord(line);
  if (!reached.lastKey) return {at, word + " is no key here"};
  return {{at.line, indent + 1}, word + besideKey("right", *reached.lastKey)};
}

// A line that is not below the keys of any mapping around it.
Mistake ofIndentation(const Lines& lines, Position at, const Reached& reached) {
  const std::string_view rest = lines.from(at);
  if (rest.starts_with("- ")) {
    return {at,
            "this '-' does not stand below the others: expected all items of a list in one column"};
  }
  if (rest.starts_with('-')) return {at, "expected a space after the '-' that begins an item"};
  const std::string word = firstWord(rest);
  if (!reached.lastKey) return {at, word + " does not stand below what it belongs to"};
  const std::string way = at.column < reached.lastKey->at.column ? "left" : "right";
  return {at, word + besideKey(way, *reached.lastKey) + ", or '- ' before " + word +
                  " to begin another item"};
}

// Begins a list or a mapping without an end.
Mistake lacksEnd(const Lines& lines, Position open) {
  return {open, begins(lines.from(open), "[") ? "a list that '[' begins lacks its ']'"
                                              : "a mapping that '{' begins lacks its '}'"};
}

// A bracket without its counterpart.
Mistake ofBracket(const Lines& lines, Position at, const Reached& reached) {
  for (auto open = reached.open.rbegin(); open != reached.open.rend(); ++open) {
    if (begins(lines.from(open->at), "[{")) return lacksEnd(lines, open->at);
  }
  return {at, "a list or a mapping lacks its closing bracket"};
}

// "[{crash: A]": the bracket at `at` does not close the innermost one.
std::optional<Mistake> ofOtherBracket(const Lines& lines, Position at) {
  const bool list = lines.from(at).starts_with(']');
  for (Position open = at; open.line > 0; --open.line) {
    std::string_view before = lines.line(open.line);
    if (open.line == at.line) before = before.substr(0, at.column - 1);
    const std::size_t last = before.rfind(list ? '{' : '[');
    if (last == before.npos || before.find(list ? '}' : ']', last) != before.npos) continue;
    open.column = static_cast<std::uint32_t>(last + 1);
    return lacksEnd(lines, open);
  }
  return std::nullopt;
}

// A mistake that the parser's message explains without the text around it.
Mistake ofMessage(const Mistake& stop) {
  const Position at = stop.at;
  const std::string& message = stop.message;
  if (message.starts_with("invalid unicode")) {
    return {at, "this escape is no character of Unicode: expected the character itself"};
  }
  if (message.starts_with("unknown escape character") ||
      message.starts_with("bad character found")) {
    return {at,
            "in double quotes a '\\' begins a special character, and this is not one: expected "
            "'\\\\', or single quotes around the text"};
  }
  return {at, "this is not YAML: " + message};
}

// `stop` has the parser's own message.
Mistake yamlMistake(const std::string& text, const Mistake& stop, const Reached& reached) {
  const Position at = stop.at;
  const Lines lines(text);
  const std::string_view line = lines.line(at.line);
  const std::string_view indent = line.substr(0, lines.indentOf(at.line));
  const auto says = [&](std::string_view words) { return stop.message.starts_with(words); };
  if (says("bad file") && !reached.open.empty()) {
    return {reached.open.back().at,
            "lists and mappings are nested too deeply: expected at most 498 levels"};
  }
  if (indent.find('\t') != indent.npos || says("illegal tab")) {
    return {at, "this line is indented with a tab: expected blanks"};
  }
  if (std::optional<Mistake> quotes = ofQuotes(lines, at, reached)) return *quotes;
  if (says("illegal EOF")) {
    const std::uint32_t from = reached.lastKey ? reached.lastKey->at.line : 1;
    if (const std::optional<Position> quote = quoteWithoutEnd(lines, from)) {
      return {*quote, neverCloses};
    }
  }
  const std::string_view rest = lines.from(at);
  const bool another = rest.starts_with(':') && colonBefore(line, at) != line.npos;
  if (says("illegal map value") || another) return ofColon(lines, at, reached);
  if (says("end of sequence flow") || says("end of map flow")) return ofBracket(lines, at, reached);
  if (says("end of map") || says("end of sequence")) return ofIndentation(lines, at, reached);
  if (says("illegal flow end")) {
    if (const std::optional<Mistake> other = ofOtherBracket(lines, at)) return *other;
    return {at, "no bracket was opened that " + quoted(rest.substr(0, 1)) + " could close"};
  }
  if (says("illegal block entry")) {
    return {at, "an item that '- ' begins needs a line of its own; a text needs quotes: " +
                    inQuotes(rest)};
  }
  if (says("unexpected character in block scalar")) {
    return {at, "the text begins in the line below '|', further right than its key"};
  }
  const bool atSign = says("unknown token") || says("the referenced anchor");
  if (atSign || says("alias not found") || says("anchor not found")) {
    const std::size_t sign = atSign ? 0 : 1;  // the parser is after '*' and '&'
    const Position begin{at.line, at.column - static_cast<std::uint32_t>(sign)};
    const std::string_view value = lines.from(begin);
    return {begin, "a text that begins with " + quoted(value.substr(0, 1)) +
                       " needs quotes: expected " + inQuotes(value)};
  }
  return ofMessage(stop);
}

}  // namespace

void YamlTree::refuse(Position at, std::string message) {
  if (!isWhole_) mistakes_.add(at, std::move(message));
}

void YamlTree::take(const Event& event) {
  const auto& [kind, at, text, tag, isAnchored] = event;
  const bool isQuoted = tag == "!";
  if (isAnchored) refuse(at, "anchors (&name) are not part of the language: remove it");
  if (!tag.empty() && tag != "?" && !isQuoted) {
    refuse(at, "tags such as " + quoted(tag) + " are not part of the language: remove it");
  }
  Document& document = current();
  std::vector<Value>& open = document.reached.open;
  switch (kind) {
    case Event::Kind::Begin:
      document.begun = true;
      document.root.at = at;
      break;
    case Event::Kind::Alias:
      refuse(at, "aliases (*name) are not part of the language: write it out");
      [[fallthrough]];
    case Event::Kind::Nothing: return add({.at = at});
    case Event::Kind::Scalar:
      if (!raft::text::isUtf8(text)) refuse(at, "this text is not UTF-8: save the file as UTF-8");
      if (isQuoted) document.reached.lastQuoted = at;
      if (!isQuoted && isNull(text)) return add({.at = at});
      return add({.kind = Value::Kind::Scalar, .at = at, .text = text, .quoted = isQuoted});
    case Event::Kind::Sequence: open.push_back({.kind = Value::Kind::Sequence, .at = at}); break;
    case Event::Kind::Mapping: open.push_back({.kind = Value::Kind::Mapping, .at = at}); break;
    case Event::Kind::End: {
      Value done = std::move(open.back());
      open.pop_back();
      return add(std::move(done));
    }
    case Event::Kind::Next: isWhole_ = true; break;
    case Event::Kind::Fail: error_ = {at, text}; break;
  }
}

void YamlTree::add(Value value) {
  auto& [begun, root, reached] = current();
  if (reached.open.empty()) {
    root = std::move(value);
    return;
  }
  Value& parent = reached.open.back();
  if (!parent.isMapping() || parent.keys.size() > parent.items.size()) {
    // An empty value has no position, so it gets that of its key.
    if (value.isNothing() && parent.isMapping()) value.at = parent.keys.back().at;
    parent.items.push_back(std::move(value));
    return;
  }
  if (!value.isScalar()) {
    refuse(value.at, "expected a word as key, not " +
                         std::string(value.isNothing() ? "nothing" : "a list or mapping"));
  }
  parent.keys.push_back({.text = value.text, .at = value.at});
  reached.lastKey = parent.keys.back();
}

ParsedYaml YamlTree::finish(const std::string& text) const {
  const Position start = first_.root.at;
  const Position next = second_.root.at;
  // YAML takes everything after an indented first line as another document.
  const bool isIndented = second_.begun && start.column != 1 && next.column < start.column;
  const Mistake indented{start, "this line is indented, and line " + std::to_string(next.line) +
                                    " is not: expected both in column 1"};
  Mistakes mistakes = mistakes_;
  // A quote that never closes, which the parser reports at the end of the text.
  const Lines lines(text);
  if (const auto quote = ofQuotes(lines, {lines.count() + 1, 1}, first_.reached)) {
    mistakes.add(*quote);
  }
  if (error_ && !isWhole_) {  // earlier mistakes may be wrong, too
    mistakes = {};
    mistakes.add(yamlMistake(text, *error_, first_.reached));
  } else if (mistakes.empty() && isIndented) {
    mistakes.add(indented);
  } else if (mistakes.empty() && error_) {
    mistakes.add(yamlMistake(text, *error_, second_.reached));
  } else if (mistakes.empty() && second_.begun) {
    mistakes.add({next, "a second document begins here: expected one scenario in a file"});
  }
  ParsedYaml out{.mistakes = mistakes.sorted()};
  if (out.mistakes.empty()) out.root = first_.root;
  return out;
}

Read readParsed(ParsedYaml parsed, const std::string& text, Contradictions contradictions) {
  Read out = parsed.root ? readScenario(*parsed.root, contradictions)
                         : Read{.mistakes = std::move(parsed.mistakes)};
  const Lines lines(text);
  nameOddSpaces(lines.all(), out.scenario ? out.scenario->warnings : out.mistakes);
  if (!out.scenario) {
    addOddSpaces(lines.all(), out.mistakes);
    return out;
  }
  std::ranges::move(ignoredTasks(text, *parsed.root, *out.scenario),
                    std::back_inserter(out.scenario->warnings));
  return out;
}

}  // namespace raft::scenario
