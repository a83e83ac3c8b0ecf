// The logs of a cluster's members as one story.
#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "serve/member/log.h"

namespace raft::serve {

// Whoever runs the members says when one ends or returns. So this leaves out what each of the
// others says about that, and other news that they all repeat.
class ClusterStory {
 public:
  // A line of that member's log.
  void addLine(std::uint64_t member, const LogLine& line);
  // A sentence of the present moment.
  void add(std::string sentence);
  // The same about the end of a member. It stands before all that the others did because of it.
  void addEnd(std::uint64_t member, std::string sentence);

  // What was added since the last call, in the order of time: lines for a terminal.
  std::string take();

 private:
  std::vector<LogLine> lines_;
  std::string voters_;  // the last sentence about them
};

}  // namespace raft::serve
