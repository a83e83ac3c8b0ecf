#include "measure/csv_records.h"

#include <algorithm>
#include <utility>

#include <iconv.h>

#include "check/text.h"

namespace raft::measure {
namespace {

using namespace std::string_view_literals;

// Nothing if the bytes are not valid in this encoding.
std::optional<std::string> inUtf8(std::string bytes, const char* encoding) {
  iconv_t converter = iconv_open("UTF-8", encoding);
  if (reinterpret_cast<std::intptr_t>(converter) == -1) return std::nullopt;
  std::string out(3 * bytes.size(), '\0');  // one byte may become three, as for €
  char* from = bytes.data();
  char* to = out.data();
  std::size_t unread = bytes.size();
  std::size_t room = out.size();
  iconv(converter, &from, &unread, &to, &room);
  iconv_close(converter);
  if (unread != 0) return std::nullopt;
  out.resize(out.size() - room);
  return out;
}

// The encoding that a byte order mark names, or the zeros of a first character from ASCII. Null if
// the text has neither.
const char* wideEncodingOf(std::string_view bytes) {
  if (bytes.size() < 4) return nullptr;
  if (bytes.starts_with("\0\0"sv)) return "UTF-32BE";
  if (bytes.starts_with("\xfe\xff") || bytes[0] == '\0') return "UTF-16BE";
  if (!bytes.starts_with("\xff\xfe") && bytes[1] != '\0') return nullptr;
  return bytes.substr(2, 2) == "\0\0"sv ? "UTF-32LE" : "UTF-16LE";
}

}  // namespace

std::optional<std::string> csvText(std::string_view bytes) {
  std::optional<std::string> out(bytes);
  if (const char* encoding = wideEncodingOf(bytes)) {
    out = inUtf8(std::move(*out), encoding);
  } else if (!check::isUtf8(bytes)) {
    out = inUtf8(std::move(*out), "WINDOWS-1252");
  }
  constexpr std::string_view mark = "\ufeff";
  if (out && out->starts_with(mark)) out->erase(0, mark.size());
  return out;
}

std::string_view CsvRecords::takeLine() {
  const auto end = std::ranges::find_if(text, [](char c) { return c == '\r' || c == '\n'; });
  const std::string_view out(text.begin(), end);
  text.remove_prefix(out.size());
  if (text.starts_with('\r')) text.remove_prefix(1);
  if (text.starts_with('\n')) text.remove_prefix(1);
  ++line;
  return out;
}

std::optional<std::vector<std::string>> CsvRecords::next() {
  std::vector<std::string> out(1);
  bool inQuotes = false;
  do {
    const std::string_view before = text;
    const std::string_view part = takeLine();
    for (std::size_t i = 0; i < part.size(); ++i) {
      const char c = part[i];
      if (c == '"' && inQuotes && part.substr(i + 1, 1) == "\"") {
        out.back() += part[++i];
      } else if (c == '"') {
        inQuotes = !inQuotes;
      } else if (c == separator && !inQuotes) {
        out.emplace_back();
      } else {
        out.back() += c;
      }
    }
    if (!inQuotes) return out;
    // The line end belongs to the field.
    out.back() += before.substr(0, before.size() - text.size()).substr(part.size());
  } while (!text.empty());
  return std::nullopt;
}

}  // namespace raft::measure
