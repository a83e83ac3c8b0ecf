// A small state machine for tests: "put KEY VALUE" sets a key. All other commands count.
#pragma once
#include <charconv>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "raft/command.h"

namespace raft::sim {

struct Puts {
  std::uint64_t others = 0;
  std::string lines = {};  // each put, in order

  std::string apply(std::string_view command) {
    const bool puts = command.starts_with("put ");
    puts ? void((lines += command) += '\n') : void(++others);
    return "done";
  }
  std::string save() const { return std::to_string(others) + '\n' + lines; }
  void load(std::string_view bytes) {
    const std::size_t end = bytes.find('\n');
    std::from_chars(bytes.data(), bytes.data() + end, others);
    lines = bytes.substr(end + 1);
  }
  std::optional<Command> find(const Command& key) const {
    const std::string put = "put " + std::string(key.bytes()) + " ";
    const std::size_t last = lines.rfind(put);
    if (last == lines.npos) return std::nullopt;
    const std::string_view value = std::string_view(lines).substr(last + put.size());
    return Command(value.substr(0, value.find('\n')));
  }
};

}  // namespace raft::sim
