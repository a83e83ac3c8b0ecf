#include "text/text.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <initializer_list>
#include <span>
#include <utility>

namespace raft::text {
namespace {

char lower(char c) { return 'A' <= c && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; }

// Damerau-Levenshtein (adjacent letters swapped count one), without regard to case.
std::size_t distance(std::string_view a, std::string_view b) {
  std::vector<std::vector<std::size_t>> d(a.size() + 1, std::vector<std::size_t>(b.size() + 1));
  for (std::size_t i = 0; i <= a.size(); ++i) d[i][0] = i;
  for (std::size_t j = 0; j <= b.size(); ++j) d[0][j] = j;
  for (std::size_t i = 1; i <= a.size(); ++i) {
    for (std::size_t j = 1; j <= b.size(); ++j) {
      const bool same = lower(a[i - 1]) == lower(b[j - 1]);
      d[i][j] = std::min({d[i - 1][j] + 1, d[i][j - 1] + 1, d[i - 1][j - 1] + (same ? 0 : 1)});
      if (i > 1 && j > 1 && lower(a[i - 1]) == lower(b[j - 2]) &&
          lower(a[i - 2]) == lower(b[j - 1])) {
        d[i][j] = std::min(d[i][j], d[i - 2][j - 2] + 1);
      }
    }
  }
  return d[a.size()][b.size()];
}

std::string list(const std::vector<std::string>& words, std::string_view last) {
  if (words.size() < 2) return joined(words, {});
  return joined(std::span(words).first(words.size() - 1), ", ").append(last).append(words.back());
}

// Characters that look like a blank or like nothing, by their number: "A\u200b". In a name that is
// copied from a page they are hard to find.
std::string withInvisibleShown(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const auto [character, code] = takeCharacter(text);
    if (nameOfOddBlank(code).empty()) {
      out += character;
      continue;
    }
    const char both[] = {static_cast<char>(code >> 8), static_cast<char>(code)};
    out += "\\u" + hex({both, 2});
  }
  return out;
}

bool isOneOf(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::contains(words, word);
}

// Whether two words stay on one line: "10 ms", "term 2", "1^1 (no-op)", "A > B".
bool belongTogether(std::string_view word, std::string_view next) {
  const std::string_view unit = next.substr(0, next.find_last_not_of(".,;:!?)") + 1);
  const bool isNumber = !word.empty() && '0' <= word.back() && word.back() <= '9';
  return (isNumber && isOneOf(unit, {"us", "ms", "s", "min", "%"})) ||
         isOneOf(word, {"term", "(term", "index", "Client", ">"}) || next == ">" ||
         (word.contains('^') && next.starts_with('('));
}

// Takes the first words off a line, as many as belong together.
std::string_view takeWords(std::string_view& line) {
  const auto wordAt = [&](std::size_t at) { return line.substr(at, line.find(' ', at) - at); };
  std::string_view word = wordAt(0);
  std::size_t end = word.size();
  while (end < line.size() && belongTogether(word, wordAt(end + 1))) {
    word = wordAt(end + 1);
    end += 1 + word.size();
  }
  const std::string_view words = line.substr(0, end);
  line.remove_prefix(std::min(line.find_first_not_of(' ', end), line.size()));
  return words;
}

}  // namespace

Character takeCharacter(std::string_view& text) {
  const auto lead = static_cast<unsigned char>(text[0]);
  const std::uint32_t length = lead >= 0xf0 ? 4 : lead >= 0xe0 ? 3 : lead >= 0x80 ? 2 : 1;
  bool valid = lead < 0x80 || (lead >= 0xc2 && lead <= 0xf4 && text.size() >= length);
  std::uint32_t code = length == 1 ? lead : lead & (0x7fu >> length);
  for (std::uint32_t i = 1; i < length && valid; ++i) {
    valid = (text[i] & 0xc0) == 0x80;
    code = code << 6 | (text[i] & 0x3fu);
  }
  constexpr std::uint32_t least[] = {0, 0, 0x80, 0x800, 0x10000};  // for each length
  const bool isSurrogate = code >= 0xd800 && code < 0xe000;
  valid = valid && code >= least[length] && code <= 0x10ffff && !isSurrogate;
  const std::string_view bytes = text.substr(0, valid ? length : 1);
  text.remove_prefix(bytes.size());
  return {bytes, valid ? code : Character::invalid};
}

bool isUtf8(std::string_view bytes) {
  while (!bytes.empty()) {
    if (takeCharacter(bytes).code == Character::invalid) return false;
  }
  return true;
}

std::string_view nameOfOddBlank(std::uint32_t code) {
  const auto isIn = [&](std::uint32_t first, std::uint32_t last) {
    return first <= code && code <= last;
  };
  if (code == 0xa0 || code == 0x2007 || code == 0x202f) return "a no-break space";
  if (isIn(0x2000, 0x200a) || code == 0x205f || code == 0x3000) return "a typographic space";
  if (code == 0x85 || isIn(0x2028, 0x2029)) return "a line separator of Unicode";
  if (code == 0xfeff) return "a byte order mark";
  if (code == 0xad || isIn(0x200b, 0x200f) || isIn(0x202a, 0x202e) || isIn(0x2060, 0x206f)) {
    return "an invisible character";
  }
  return {};
}

std::string_view withoutByteOrderMark(std::string_view file) {
  constexpr std::string_view mark = "\ufeff";
  while (file.starts_with(mark)) file.remove_prefix(mark.size());
  return file;
}

std::string_view takeLine(std::string_view& text) {
  const auto end = std::ranges::find_if(text, [](char c) { return c == '\r' || c == '\n'; });
  const std::string_view line(text.begin(), end);
  text.remove_prefix(line.size());
  if (text.starts_with('\r')) text.remove_prefix(1);
  if (text.starts_with('\n')) text.remove_prefix(1);
  return line;
}

std::vector<std::string_view> linesOfFile(std::string_view file) {
  std::vector<std::string_view> lines;
  for (file = withoutByteOrderMark(file); !file.empty();) lines.push_back(takeLine(file));
  return lines;
}

std::optional<ForeignByte> firstForeignByte(std::string_view file) {
  file = withoutByteOrderMark(file);
  for (std::uint32_t number = 1; !file.empty(); ++number) {
    const std::string_view line = takeLine(file);
    for (std::string_view rest = line; !rest.empty();) {
      const auto [bytes, code] = takeCharacter(rest);
      if (code != Character::invalid && code != 0) continue;
      return ForeignByte{
          number, static_cast<std::uint32_t>(line.size() - rest.size()),
          "the byte 0x" + hex(bytes) + " is not text in UTF-8: save the file as UTF-8"};
    }
  }
  return std::nullopt;
}

std::string lowered(std::string_view text) {
  std::string out(text);
  std::ranges::transform(out, out.begin(), lower);
  return out;
}

std::string hex(std::string_view bytes) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::string out;
  for (const char each : bytes) {
    const auto byte = static_cast<unsigned char>(each);
    out += {digits[byte >> 4], digits[byte & 15]};
  }
  return out;
}

void appendJsonString(std::string& out, std::string_view utf8) {
  const auto isPlain = [](char c) { return 0x20 <= c && c < 0x7f && c != '"' && c != '\\'; };
  out += '"';
  for (;;) {
    const auto plain = std::ranges::find_if_not(utf8, isPlain);
    out.append(utf8.begin(), plain);
    utf8 = {plain, utf8.end()};
    if (utf8.empty()) break;
    const auto [character, code] = takeCharacter(utf8);
    if (code == Character::invalid) {
      out += "\\ufffd";
    } else if (code == '\n') {
      out += "\\n";
    } else if (code < 0x20 || code == 0x7f) {
      out += "\\u00" + hex(character);
    } else {
      if (code < 0x80) out += '\\';
      out += character;
    }
  }
  out += '"';
}

std::string inQuotes(std::string_view utf8) {
  std::string out;
  appendJsonString(out, utf8);
  return out;
}

std::string takePrintable(std::string_view& text) {
  const auto [character, code] = takeCharacter(text);
  const bool isControl = code < 0x20 || (0x7f <= code && code < 0xa0);
  if (!isControl && code != Character::invalid) return std::string(character);
  std::string out;
  for (const char& byte : character) out += "\\x" + hex({&byte, 1});
  return out;
}

std::string printable(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const bool isBreak = text[0] == '\n';
    const std::string character = takePrintable(text);
    out += isBreak ? "\n" : character;
  }
  return out;
}

std::string inAscii(std::string_view text) {
  using Spelling = std::pair<std::string_view, std::string_view>;
  constexpr auto spellings = std::to_array<Spelling>({{"✓", "ok:"},
                                                      {"✗", "FAILED:"},
                                                      {"§", "sec. "},
                                                      {"—", "-"},
                                                      {"…", "..."},
                                                      {"→", "->"},
                                                      {"⇒", "=>"},
                                                      {"≥", ">="},
                                                      {"⋮", ":"},
                                                      {"·", "-"},
                                                      {"’", "'"}});
  std::string out;
  while (!text.empty()) {
    const auto [character, code] = takeCharacter(text);
    const auto spelling = std::ranges::find(spellings, character, &Spelling::first);
    out += code < 0x80 ? character : spelling != spellings.end() ? spelling->second : "?";
  }
  return out;
}

std::uint32_t columns(std::string_view utf8) {
  return static_cast<std::uint32_t>(std::ranges::count_if(
      utf8, [](char byte) { return (static_cast<unsigned char>(byte) & 0xc0) != 0x80; }));
}

std::string shortened(std::string_view text, std::uint32_t most, std::string_view end) {
  if (columns(text) <= most) return std::string(text);
  std::string out;
  while (!text.empty() && columns(out) + 1 < most) out += takeCharacter(text).bytes;
  return out.append(end);
}

std::vector<std::string> linesOf(std::string_view text, std::uint32_t width) {
  std::vector<std::string> lines;
  bool isOpen = false;  // whether the last line takes more words
  while (!text.empty()) {
    std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    if (line.empty() || line[0] == ' ') {
      lines.emplace_back(line);
      isOpen = false;
      continue;
    }
    while (!line.empty()) {
      const std::string_view words = takeWords(line);
      if (isOpen && columns(lines.back()) + 1 + columns(words) <= width) {
        lines.back().append(" ").append(words);
      } else {
        lines.emplace_back(words);
      }
      isOpen = true;
    }
  }
  return lines;
}

std::string wrapped(std::string_view text, std::uint32_t width, std::uint32_t indent) {
  std::string out;
  for (const std::string& line : linesOf(text, width - std::min(width, indent))) {
    out += (line.empty() ? "" : std::string(indent, ' ') + line) + "\n";
  }
  return out;
}

std::string counted(std::uint64_t count, std::string_view one, std::string_view many) {
  const std::string out = std::to_string(count) + " ";
  if (count != 1 && !many.empty()) return out + std::string(many);
  return out + std::string(one) + (count == 1 ? "" : "s");
}

std::string orList(const std::vector<std::string>& words) { return list(words, " or "); }
std::string andList(const std::vector<std::string>& words) { return list(words, " and "); }

std::optional<std::string> nearest(std::string_view word, const std::vector<std::string>& words) {
  std::optional<std::string> best;
  std::size_t least = std::max<std::size_t>(1, word.size() / 3) + 1;
  if (word.size() > 100) return best;
  for (const std::string& candidate : words) {
    const std::size_t far = distance(word, candidate);
    if (far < least && far < candidate.size()) {
      least = far;
      best = candidate;
    }
  }
  return best;
}

std::string suggestion(std::string_view word, const std::vector<std::string>& words,
                       std::string_view otherwise) {
  if (const std::optional<std::string> near = nearest(word, words)) {
    return "; did you mean '" + *near + "'?";
  }
  return "; expected " + std::string(otherwise);
}

std::optional<std::uint64_t> parseCount(std::string_view text) {
  std::uint64_t number = 0;
  const char* end = text.data() + text.size();
  const auto [rest, error] = std::from_chars(text.data(), end, number);
  if (text.empty() || error != std::errc() || rest != end) return std::nullopt;
  return number;
}

std::string_view trimmed(std::string_view text) {
  const std::size_t first = text.find_first_not_of(" \t\n\r");
  if (first == text.npos) return {};
  return text.substr(first, text.find_last_not_of(" \t\n\r") - first + 1);
}

std::string quoted(std::string_view text) {
  std::string out(text.substr(0, 60));
  // Not in the middle of a character.
  if (out.size() < text.size()) {
    while (!out.empty() && (text[out.size()] & 0xc0) == 0x80) out.pop_back();
    out += "…";
  }
  for (char& c : out) {
    if (c == '\n' || c == '\r' || c == '\t') c = ' ';
  }
  return "'" + withInvisibleShown(out) + "'";
}

std::string Style::in(std::string_view code, std::string_view text) const {
  if (!colour) return std::string(text);
  return "\x1b[" + std::string(code) + "m" + std::string(text) + "\x1b[0m";
}

}  // namespace raft::text
