// Parts of the grader's sentences.
#pragma once
#include <chrono>
#include <format>
#include <string>
#include <vector>

#include "autograder/process/protocol.h"
#include "raft/server_set.h"
#include "scenario/language/words.h"
#include "text/text.h"

template <>
struct std::formatter<raft::ServerId> : std::formatter<std::string> {
  auto format(raft::ServerId server, auto& out) const {
    return formatter<std::string>::format(raft::autograder::nameOf(server), out);
  }
};

namespace raft::autograder {

// "n1, n2 and n4".
inline std::string namesOf(const ServerSet& servers) {
  std::vector<std::string> names;
  for (const ServerId server : servers) names.push_back(nameOf(server));
  return text::andList(names);
}

// "290 ms", "9 s": without the fractions that a program never sees.
inline std::string spanText(Duration span) {
  return scenario::durationText(Duration(std::chrono::floor<std::chrono::milliseconds>(span)));
}

// "none", "1 entry", "3 entries".
inline std::string entriesOrNone(std::uint64_t count) {
  return count == 0 ? "none" : text::counted(count, "entry", "entries");
}

}  // namespace raft::autograder
