#include "redis/protocol/reply.h"

#include <array>
#include <charconv>

namespace raft::redis {

void Reply::error(std::string_view text, std::uint64_t scriptBytes) {
  const std::uint64_t fixed = countedErrorBytes(scriptBytes, ErrorSize::Fixed);
  const bool isBelowCap = errorSize_ == ErrorSize::Capped && text.size() + 3 <= fixed;
  if (errorSize_ == ErrorSize::Actual || isBelowCap) return line('-', text);
  std::string encoded;
  Reply(encoded, protocol_).line('-', text);
  raw(encoded, fixed);
}

void Reply::bulk(std::string_view bytes) {
  expectValue(bytes.size());
  number('$', std::uint64_t{bytes.size()});
  if (!hasRoom(bytes.size())) return;
  const std::size_t needed = out_.size() + bytes.size() + 2;
  if (needed > out_.capacity()) out_.reserve(needed);  // so that a large value is copied once
  out_.append(bytes).append("\r\n");
}

void Reply::boolean(bool value) {
  if (!isResp3()) return integer(value ? 1 : 0);
  raw(value ? "#t\r\n" : "#f\r\n");
}

void Reply::verbatim(std::string_view format, std::string_view text) {
  if (!isResp3()) return bulk(text);
  number('=', std::uint64_t{format.size() + 1 + text.size()});
  for (const std::string_view part : {format, {":"}, text, {"\r\n"}}) raw(part);
}

void Reply::line(char type, std::string_view text) {
  if (!hasRoom(text.size())) return;
  out_ += type;
  for (const char c : text) out_ += c == '\r' || c == '\n' ? ' ' : c;
  out_ += "\r\n";
}

void Reply::number(char type, std::int64_t value) {
  std::array<char, 24> text = {type};
  char* end = std::to_chars(&text[1], &text[22], value).ptr;
  *end++ = '\r';
  *end++ = '\n';
  raw({text.data(), end});
}

}  // namespace raft::redis
