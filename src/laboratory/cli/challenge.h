// The requirements of the challenge, and whether the demo's runs have shown them.
//
// A scenario marks an expectation with a comment on its line: `# shows: terms; heartbeats`.
#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "cli/play.h"

namespace raft::cli {

// What a run has made of the expectations on one line.
enum class Check : std::uint8_t { Held, NotReached, Failed };

// A marked line of a story, for one of the requirements that it names.
struct Mark {
  std::string requirement;
  std::string story = {};  // its label in the demo
  std::uint32_t line = 0;
  Check check = Check::NotReached;
};

// A line for each mark that names no requirement or stands beside no expectation. Empty if there
// is none.
std::string wrongMarks(const Loaded& loaded);
// Whether the story shows requirements, but none of the challenge's three examples.
bool isEdgeCase(const Loaded& loaded);
// The marks of the story with this label, after a run with this outcome.
std::vector<Mark> marksOf(const Loaded& loaded, const std::string& story, const Outcome& outcome);

// Whether each requirement has a mark, and all marks have held.
bool isSolved(const std::vector<Mark>& marks);
// Lists each requirement with a tick and the stories that show it, or a cross and the reason.
std::string checklist(const std::vector<Mark>& marks, const Options& options);

}  // namespace raft::cli
