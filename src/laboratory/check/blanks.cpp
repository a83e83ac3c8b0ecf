// Characters that editors and web pages put into a file, and that nobody sees there.
#include <cstdint>
#include <string_view>

#include "check/form.h"
#include "check/text.h"

namespace raft::check {

std::string_view oddBlankAt(std::string_view text) {
  if (text.empty() || (text[0] & 0x80) == 0) return {};
  const Character character = takeCharacter(text);
  return nameOfOddBlank(character.code).empty() ? std::string_view() : character.bytes;
}

void refuseOddBlank(Bytes& bytes) {
  if (bytes.peek() < 0x80) return;
  std::string_view text = bytes.ahead(4);
  const std::uint32_t code = takeCharacter(text).code;
  if (const std::string_view name = nameOfOddBlank(code); !name.empty()) {
    unreadable(bytes.at(), "{} (U+{:04X}) found here: expected a plain space or line end", name,
               code);
  }
}

void skipByteOrderMark(Bytes& bytes) {
  while (bytes.peek() >= 0x80 && withoutByteOrderMark(bytes.ahead(3)).empty()) {
    for (int i = 0; i < 3; ++i) bytes.take();
  }
}

}  // namespace raft::check
