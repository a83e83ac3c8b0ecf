#include "scenario/yaml.h"

#include <algorithm>
#include <charconv>
#include <sstream>
#include <string_view>

#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/parser.h>

#include "text/text.h"

namespace raft::scenario {
namespace {

using Style = YAML::EmitterStyle::value;

// yaml-cpp misreads some characters. So it gets a mask for each, a byte that UTF-8 never contains.
// One byte stands for one byte, so all places stay the same.
constexpr std::string_view misread("?\0\x04\\", 4);
constexpr std::string_view masks = "\xf5\xf6\xf7\xf8";
constexpr char notUtf8 = '\xf9';

// Requires one of `misread`.
char maskOf(char c) { return masks[misread.find(c)]; }

// The character of two escapes such as "\ud83d\ude00", if the text begins with them. JSON writes
// characters above U+FFFF so.
std::optional<std::uint32_t> surrogatePair(std::string_view text, char backslash) {
  const auto half = [&](std::size_t at) {
    std::uint32_t code = 0;
    if (text[at] == backslash && text[at + 1] == 'u') {
      std::from_chars(text.data() + at + 2, text.data() + at + 6, code, 16);
    }
    return code;
  };
  if (text.size() < 12 || half(0) >> 10 != 0xd800 >> 10 || half(6) >> 10 != 0xdc00 >> 10) return {};
  return 0x10000 + ((half(0) - 0xd800) << 10) + (half(6) - 0xdc00);
}

// Whether a '?' between these texts can begin a key. yaml-cpp ends a word in brackets at every '?'.
bool beginsKey(std::string_view before, std::string_view after) {
  if (after.empty() || !std::string_view(" \t\r\n").contains(after[0])) return false;
  const std::size_t last = before.find_last_not_of(" \t");
  if (last == before.npos || std::string_view("\n[{,").contains(before[last])) return true;
  return last + 1 < before.size() && std::string_view("-:?").contains(before[last]);
}

std::string masked(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    if (surrogatePair(text, '\\')) {
      for (const char c : text.substr(0, 12)) out += c == '\\' ? maskOf(c) : c;
      text.remove_prefix(12);
    } else if (text.starts_with("\\\\")) {  // the second one begins no escape
      out += "\\\\";
      text.remove_prefix(2);
    } else if (const auto [bytes, code] = text::takeCharacter(text); code == '\r') {
      out += text.starts_with('\n') ? '\r' : '\n';
    } else if (code == '\0' || code == '\x04' || (code == '?' && !beginsKey(out, text))) {
      out += maskOf(bytes[0]);
    } else {
      out += code == text::Character::invalid ? std::string_view(&notUtf8, 1) : bytes;
    }
  }
  return out;
}

std::string unmasked(std::string_view text, bool hasEscapes) {
  std::string out;
  while (!text.empty()) {
    if (const auto code = surrogatePair(text, maskOf('\\')); code && hasEscapes) {
      out += static_cast<char>(0xf0 | *code >> 18);
      for (const int shift : {12, 6, 0}) out += static_cast<char>(0x80 | (*code >> shift & 0x3f));
      text.remove_prefix(12);
      continue;
    }
    const std::string_view bytes = text::takeCharacter(text).bytes;
    // For the escapes \_ and \N, yaml-cpp writes only the second byte of the character.
    if (bytes == "\xa0" || bytes == "\x85") out += '\xc2';
    const std::size_t mask = masks.find(bytes);
    out += mask == masks.npos ? bytes : misread.substr(mask, 1);
  }
  return out;
}

// yaml-cpp refuses tabs on an empty line, and before a remark. YAML allows them.
std::string withoutIdleTabs(std::string text) {
  for (std::size_t line = 0; line < text.size();) {
    const std::size_t end = std::min(text.find_first_not_of(" \t", line), text.size());
    const bool isEmpty = end == text.size() || text[end] == '\n' || text[end] == '\r';
    if (isEmpty || (text[line] == '\t' && text[end] == '#')) {
      text.replace(line, end - line, end - line, ' ');
    }
    line = std::min(text.find('\n', end), text.size()) + 1;
  }
  return text;
}

Position positionOf(const YAML::Mark& mark) {
  if (mark.is_null()) return {};
  return {static_cast<std::uint32_t>(mark.line + 1), static_cast<std::uint32_t>(mark.column + 1)};
}

// Passes yaml-cpp's events on.
struct Handler : YAML::EventHandler {
  using Kind = YamlTree::Event::Kind;

  YamlTree& tree;
  std::string_view input;

  Handler(YamlTree& its, std::string_view text) : tree(its), input(text) {}
  void take(Kind kind, const YAML::Mark& mark, const std::string& tag = {},
            YAML::anchor_t anchor = 0, const std::string& text = {}) {
    tree.take({kind, positionOf(mark), text, tag, anchor != 0});
  }
  void OnDocumentStart(const YAML::Mark& mark) override { take(Kind::Begin, mark); }
  void OnDocumentEnd() override {}
  void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    take(Kind::Nothing, mark, {}, anchor);
  }
  void OnAlias(const YAML::Mark& mark, YAML::anchor_t) override { take(Kind::Alias, mark); }
  void OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                const std::string& text) override {
    const auto begin = static_cast<std::size_t>(mark.pos);
    const bool hasEscapes = begin < input.size() && input[begin] == '"';
    take(Kind::Scalar, mark, tag, anchor, unmasked(text, hasEscapes));
  }
  void OnSequenceStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                       Style) override {
    take(Kind::Sequence, mark, tag, anchor);
  }
  void OnSequenceEnd() override { tree.take({Kind::End}); }
  void OnMapStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                  Style) override {
    take(Kind::Mapping, mark, tag, anchor);
  }
  void OnMapEnd() override { tree.take({Kind::End}); }
};

}  // namespace

ParsedYaml parseYaml(const std::string& text) {
  // In UTF-16 and UTF-32, the first character of a scenario has a zero. YamlTree refuses the other
  // bytes that are not UTF-8, except in remarks.
  if (text.substr(0, 4).contains('\0')) {
    const auto [line, column, sentence] = *text::firstForeignByte(text);
    return {.mistakes = {{{line, column}, sentence}}};
  }
  YamlTree tree;
  try {
    const std::string input = withoutIdleTabs(masked(text::withoutByteOrderMark(text)));
    Handler handler(tree, input);
    std::istringstream in(input);
    YAML::Parser parser(in);
    parser.HandleNextDocument(handler);
    tree.take({Handler::Kind::Next});
    parser.HandleNextDocument(handler);
  } catch (const YAML::Exception& e) {
    tree.take({Handler::Kind::Fail, positionOf(e.mark), e.msg});
  }
  return tree.finish(text);
}

Read readYaml(const std::string& text, Contradictions contradictions) {
  return readParsed(parseYaml(text), text, contradictions);
}

}  // namespace raft::scenario
