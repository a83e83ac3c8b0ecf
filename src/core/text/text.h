// Text in UTF-8: its characters, quotes, lists and suggestions. For a terminal: its width, line
// breaks, colours, and harmless characters.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace raft::text {

// A character, or an invalid byte.
struct Character {
  std::string_view bytes;
  std::uint32_t code;  // Unicode's
  static constexpr std::uint32_t invalid = 0xffffffff;
};
// Takes the first character off a text that is not empty.
Character takeCharacter(std::string_view& text);
bool isUtf8(std::string_view bytes);
// "a no-break space", and so on, for a character that looks like a blank or like nothing. Editors
// and web pages put them into texts. Empty for all other characters.
std::string_view nameOfOddBlank(std::uint32_t code);

// Files that were joined or saved again may have several marks.
std::string_view withoutByteOrderMark(std::string_view file);
// Takes the first line off a text, and returns it without its end: LF, CR LF or CR.
std::string_view takeLine(std::string_view& text);
// The lines of a file, without their ends and without a byte order mark.
std::vector<std::string_view> linesOfFile(std::string_view file);

// A byte that no text in UTF-8 has: an invalid one, or a zero, of which UTF-16 has many.
struct ForeignByte {
  std::uint32_t line;    // from 1
  std::uint32_t column;  // from 1, in bytes
  std::string sentence;  // "the byte 0xe9 is not text in UTF-8: save the file as UTF-8"
};
std::optional<ForeignByte> firstForeignByte(std::string_view file);

// The text with its letters of ASCII in lower case.
std::string lowered(std::string_view text);

// Two digits for each byte: "00ff".
std::string hex(std::string_view bytes);

// Appends the text as a string of JSON, with "\ufffd" for each invalid byte.
void appendJsonString(std::string& out, std::string_view utf8);
std::string inQuotes(std::string_view utf8);  // the same

// Takes the first character off a text that is not empty. Returns control characters and invalid
// bytes as \xNN, because they could command a terminal.
std::string takePrintable(std::string_view& text);
// The whole text like this. Keeps line breaks.
std::string printable(std::string_view text);

// The text in ASCII. Spells out the signs of our own sentences: ✓ as "ok:", § as "sec. ". Others
// become question marks.
std::string inAscii(std::string_view text);

// The number of columns of a text.
std::uint32_t columns(std::string_view utf8);

// The text, or as much of it as fits `most` columns with `end`, which takes one.
std::string shortened(std::string_view text, std::uint32_t most, std::string_view end = "…");

// Breaks text into lines of at most `width` columns, but not within "10 ms" or "term 2". Keeps
// lines that begin with a blank.
std::vector<std::string> linesOf(std::string_view text, std::uint32_t width);
// The same as one text. Indents all lines that are not empty.
std::string wrapped(std::string_view text, std::uint32_t width, std::uint32_t indent = 0);

// "1 key", "3 keys". `many` defaults to `one` + "s".
std::string counted(std::uint64_t count, std::string_view one, std::string_view many = {});
// The texts of a range, with `separator` between them.
std::string joined(auto&& texts, std::string_view separator) {
  std::string out;
  std::string_view before;
  for (const auto& each : texts) out.append(std::exchange(before, separator)).append(each);
  return out;
}
// "a", "a or b", "a, b or c".
std::string orList(const std::vector<std::string>& words);
// The same with "and".
std::string andList(const std::vector<std::string>& words);

// The most similar word, or nothing if none is close. Ignores case.
std::optional<std::string> nearest(std::string_view word, const std::vector<std::string>& words);
// "; did you mean 'leader'?" or, if nothing is near, "; expected `otherwise`".
std::string suggestion(std::string_view word, const std::vector<std::string>& words,
                       std::string_view otherwise);

// A whole number, digits alone.
std::optional<std::uint64_t> parseCount(std::string_view text);

std::string_view trimmed(std::string_view text);
// 'text', shortened if it is long, its line breaks shown as spaces.
std::string quoted(std::string_view text);

struct Style {
  bool colour = false;
  std::string bold(std::string_view text) const { return in("1", text); }
  std::string good(std::string_view text) const { return in("32", text); }
  std::string bad(std::string_view text) const { return in("1;31", text); }
  std::string faint(std::string_view text) const { return in("2", text); }

 private:
  std::string in(std::string_view code, std::string_view text) const;
};

}  // namespace raft::text
