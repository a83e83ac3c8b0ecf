#include "machine/mark.h"

#include <algorithm>
#include <charconv>

namespace raft {

std::string Mark::bytes() const {
  using std::to_string;
  return to_string(index.value) + "-" + to_string(term.value) + "-" + to_string(directory);
}

Mark Mark::fromBytes(std::string_view bytes) {
  Mark mark;
  if (bytes.empty()) return mark;
  const char* next = bytes.begin();
  for (std::uint64_t* field : {&mark.index.value, &mark.term.value, &mark.directory}) {
    next = std::min(std::from_chars(next, bytes.end(), *field).ptr, bytes.end() - 1) + 1;
  }
  return mark.bytes() == bytes ? mark : Mark{.directory = UINT64_MAX};
}

}  // namespace raft
