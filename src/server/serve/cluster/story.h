// The logs of a cluster's members as one story.
#pragma once
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "serve/member/log.h"

namespace raft::serve {

// The caller reports when a member ends or restarts. So the story leaves out what the members log
// about that, and shows only once what they all log.
class ClusterStory {
 public:
  // A line of that member's log.
  void addLine(std::uint64_t member, const LogLine& line);
  // A sentence of the caller, at the present time.
  void add(std::string sentence);
  // Adds a sentence about a member's exit, before the other members' reactions.
  void addEnd(std::uint64_t member, std::string sentence);

  // What was added since the last call, in the order of time: lines for a terminal.
  std::string take();

 private:
  struct Item {
    std::uint64_t author = 0;  // the member that logged it; 0: none did
    LogLine line = {};
  };

  // For a line that all members log: whether it differs from the last of its kind.
  bool isNews(const LogEntry& entry);

  std::vector<Item> lines_;
  // The voters and the learners that it has shown last.
  std::pair<std::vector<std::uint64_t>, std::vector<std::uint64_t>> configuration_;
  std::uint64_t version_ = 0;  // the highest that it has shown
};

}  // namespace raft::serve
