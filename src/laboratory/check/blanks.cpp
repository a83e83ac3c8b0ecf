// Characters that editors and web pages put into a file, and that nobody sees there.
#include <cstdint>
#include <string_view>

#include "check/form.h"
#include "check/text.h"

namespace raft::check {
namespace {

// Null for all other characters.
const char* nameOfOddBlank(std::uint32_t code) {
  if (code == 0xa0 || code == 0x2007 || code == 0x202f) return "a no-break space";
  if (code == 0xfeff) return "a byte order mark";
  if (code == 0x85 || code == 0x2028 || code == 0x2029) return "a line separator of Unicode";
  if ((code >= 0x200b && code <= 0x200f) || code == 0x2060) return "an invisible character";
  if ((code >= 0x2000 && code <= 0x200a) || code == 0x3000) return "a typographic space";
  return nullptr;
}

}  // namespace

std::string_view oddBlankAt(std::string_view text) {
  if (text.empty() || (text[0] & 0x80) == 0) return {};
  const Character character = takeCharacter(text);
  return nameOfOddBlank(character.code) ? character.bytes : std::string_view();
}

void refuseOddBlank(Bytes& bytes) {
  if (bytes.peek() < 0x80) return;
  std::string_view text = bytes.ahead(4);
  const std::uint32_t code = takeCharacter(text).code;
  if (const char* const name = nameOfOddBlank(code)) {
    unreadable(bytes.at(), "{} (U+{:04X}) found here: expected a plain space or line end", name,
               code);
  }
}

void skipByteOrderMark(Bytes& bytes) {
  while (bytes.peek() == 0xef && bytes.ahead(3) == "\xef\xbb\xbf") {
    for (int i = 0; i < 3; ++i) bytes.take();
  }
}

}  // namespace raft::check
