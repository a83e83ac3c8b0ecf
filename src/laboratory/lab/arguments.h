// The arguments of a call from JavaScript: texts, with the byte 0xff after each. UTF-8 never
// contains this byte. lab/ui/module.ts writes them.
#pragma once
#include <cstdint>
#include <string_view>

#include "raft/types.h"
#include "text/text.h"

namespace raft::lab {

class Arguments {
 public:
  explicit Arguments(std::string_view all) : rest_(all) {}

  bool hasNext() const { return !rest_.empty(); }
  std::string_view text() {
    const std::string_view next = rest_.substr(0, rest_.find('\xff'));
    rest_.remove_prefix(next.size() + 1);
    return next;
  }
  // Requires digits.
  std::uint64_t number() { return text::parseCount(text()).value_or(0); }
  Time time() { return Time(static_cast<std::int64_t>(number())); }

 private:
  std::string_view rest_;
};

}  // namespace raft::lab
