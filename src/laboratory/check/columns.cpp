// Jepsen's columns, as in its history.txt and its log: a process, a type, a function, a value, and
// perhaps an error, which may have several lines.
//
//   4    :invoke  :read  nil
//   INFO  jepsen.util - 4  :ok  :read  7
//   INFO  [jepsen worker 4] jepsen.print: 4  :info  :write  7  indeterminate: timeout
#include <algorithm>
#include <cctype>
#include <cstdint>
#include <format>
#include <optional>
#include <string>
#include <string_view>

#include "check/reading.h"
#include "text/text.h"

namespace raft::check {
namespace {

// A logger's own columns, the process and the type are shorter than this.
constexpr std::size_t lineBeginning = 2000;

std::string_view firstLine(std::string_view text) {
  return {text.begin(), std::ranges::find_if(text, endsLine)};
}

// The length of the blank at the beginning of the text, also of one that only looks so.
std::size_t blankAt(std::string_view text) {
  if (text.starts_with(' ') || text.starts_with('\t')) return 1;
  return oddBlankAt(text).size();
}

void skipBlanks(std::string_view& text) {
  while (const std::size_t length = blankAt(text)) text.remove_prefix(length);
}

std::string_view takeColumn(std::string_view& text) {
  skipBlanks(text);
  std::size_t length = 0;
  while (length < text.size() && blankAt(text.substr(length)) == 0) ++length;
  const std::string_view column = text.substr(0, length);
  text.remove_prefix(length);
  return column;
}

enum class Likeness : std::uint8_t { None, Damaged, Operation };

// How much the beginning of a text is like an operation.
Likeness likenessOf(std::string_view text) {
  const std::string_view process = takeColumn(text);
  if (process.ends_with(":type")) return Likeness::None;  // the text is a map
  const std::string_view type = takeColumn(text);
  const bool hasFunction = takeColumn(text).starts_with(":");
  const std::string_view word = type.substr(type.starts_with(":") ? 1 : 0);
  const bool isEvent = word == "invoke" || word == "ok" || word == "fail" || word == "info";
  if (isEvent && type.starts_with(":") && hasFunction) return Likeness::Operation;
  const bool isNear = isEvent || (type.starts_with(":") && hasFunction);
  return isNear && text::parseCount(process) ? Likeness::Damaged : Likeness::None;
}

// The part of a line where an operation would be: all of it, or what follows Jepsen's logger.
std::string_view messageOf(std::string_view line) {
  if (likenessOf(line) != Likeness::None) return line;
  for (const std::string_view logger : {"jepsen.util", "jepsen.print"}) {
    const std::size_t at = line.find(logger);
    if (at == line.npos) continue;
    std::string_view rest = line.substr(at + logger.size());
    std::string_view afterMark = rest;
    const std::string_view mark = takeColumn(afterMark);
    if (mark == "-" || mark == ":") rest = afterMark;
    if (likenessOf(rest) != Likeness::None) return rest;
  }
  return line;
}

// Whether the columns of a client's operation begin anywhere in the text.
bool containsOperation(std::string_view text) {
  if (!text.contains(':')) return false;
  while (!text.empty()) {
    const std::string_view from = text;
    if (text::parseCount(takeColumn(text)) && likenessOf(from) == Likeness::Operation) return true;
  }
  return false;
}

// The time in a logger's own columns, such as 2030-01-31 14:05:00,250. Empty if they have none.
std::string stampIn(std::string_view columns) {
  constexpr std::string_view shape = "0000-00-00 00:00:00";
  const auto stamp = std::ranges::search(columns, shape, [](char byte, char wanted) {
    if (wanted == '0') return byte >= '0' && byte <= '9';
    return byte == wanted || (wanted == ' ' && byte == 'T');
  });
  const std::string_view rest(stamp.begin(), columns.end());
  std::string out(rest.substr(0, rest.find_first_not_of("0123456789.,", shape.size())));
  std::ranges::replace(out, ',', '.');
  return out;
}

// Whether another column follows in this line.
bool hasMore(Bytes& bytes) {
  while (bytes.peek() == ' ' || bytes.peek() == '\t') bytes.take();
  return !endsLine(bytes.peek());
}

}  // namespace

std::optional<Columns> Columns::detect(std::string_view text, bool isFileStart) {
  // A log may begin with "[2026-…", but no operation does.
  const bool isStamp = text.size() > 1 && text[0] == '[' && std::isalnum(text[1] & 0xff) != 0;
  const bool isForm = !text.empty() && std::string_view("{[(#").contains(text[0]) && !isStamp;
  for (std::string_view rest = text; !rest.empty();) {
    const std::string_view line = firstLine(rest);
    const std::string_view message = messageOf(line);
    if (likenessOf(message) == Likeness::Operation) {
      return Columns(!isFileStart || message.data() != text.data());
    }
    if (isForm) return std::nullopt;
    rest.remove_prefix(std::min(line.size() + 1, rest.size()));
  }
  // Jepsen may log much about its setup before the first operation.
  return text.contains(" jepsen.") ? std::optional(Columns(true)) : std::nullopt;
}

Form Columns::readOperation(Bytes& bytes) {
  hasMore(bytes);
  Form operation{.kind = Form::Kind::Map, .at = bytes.at()};
  const auto add = [&](const char* name) {
    operation.items.push_back({.kind = Form::Kind::Keyword, .at = bytes.at(), .text = name});
    operation.items.push_back(readEdn(bytes));
    return hasMore(bytes);
  };
  add("process");
  add("type");
  // Other types need no known function, and their value may be any text.
  const bool tells = operation.items[3].text == "invoke" || operation.items[3].text == "ok";
  if (add("f") && tells) add("value");
  inError_ = hasMore(bytes) && operation.items[3].text != "invoke";
  if (tells && hasMore(bytes) && containsOperation(firstLine(bytes.ahead(lineBeginning)))) {
    unreadable(bytes.at(), "another operation follows in this line: expected one in each line");
  }
  // Only a response has an error after its value, and no error begins like the rest of a number.
  const bool continuesValue = bytes.peek() == ',' || std::isdigit(bytes.peek()) != 0;
  if (tells && hasMore(bytes) && bytes.peek() != ';' && (!inError_ || continuesValue)) {
    refuseOddBlank(bytes);
    unreadable(bytes.at(), "{} follows the value: expected one value; put a text in quotes",
               byteText(bytes.peek()));
  }
  return operation;
}

// Throws Unreadable if the line must not be skipped.
void Columns::lookAtOtherLine(Bytes& bytes, std::string_view message) {
  const bool isDamaged = likenessOf(message) == Likeness::Damaged;
  const bool isObject = message.starts_with("{\"") && message.contains("\"invoke\"");
  if (!isDamaged && (containsOperation(message) || isObject)) {
    unreadable(bytes.at(),
               "this line contains an operation: expected its columns at the beginning, or after "
               "jepsen.util or jepsen.print; remove the line if no client made it");
  }
  if (!isDamaged && (isLog_ || inError_ || !hasMore(bytes))) return;
  refuseOddBlank(bytes);
  unreadable(bytes.at(),
             "this line is not an operation: expected columns, as in `0 :invoke :read nil`");
}

std::optional<Form> Columns::next(Bytes& bytes) {
  for (;;) {
    skipByteOrderMark(bytes);
    const std::string_view line = firstLine(bytes.ahead(lineBeginning));
    const std::string_view message = messageOf(line);
    std::optional<Form> operation;
    if (likenessOf(message) == Likeness::Operation) {
      const Position at = bytes.at();
      std::string stamp = stampIn(line.substr(0, line.size() - message.size()));
      for (std::size_t left = line.size() - message.size(); left > 0; --left) bytes.take();
      operation = readOperation(bytes);
      if (!stamp.empty()) {
        operation->items.push_back({.kind = Form::Kind::Keyword, .at = at, .text = "time"});
        operation->items.push_back(
            {.kind = Form::Kind::String, .at = at, .text = std::move(stamp)});
      }
    } else if (!line.empty()) {
      lookAtOtherLine(bytes, message);
    }
    while (!endsLine(bytes.peek())) bytes.take();
    if (operation || bytes.take() == Bytes::end) return operation;
  }
}

}  // namespace raft::check
