// The events of a run in words, for the terminal and the page. They say what a server did, and
// never why: the grader sees actions, not code.
#pragma once
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "grade/record.h"
#include "grade/story/story.h"
#include "grade/story/words.h"

namespace raft::grade::story {

// The most telling come first.
enum class Kind : std::uint8_t {
  Network,
  Crashed,
  Restarted,
  Stopped,
  Resumed,
  BecameLeader,
  Truncated,
  Replied,
  Applied,
  Committed,
  Appended,
  BecameCandidate,
  Voted,
  BecameFollower,
  TermChanged,
  Command,
  Stored,
  Sent,
  Lost,
  Copied,
  Started,
  Received,
  Woken,
  Printed,
};

// One thing that happens in an event.
struct Act {
  Kind kind;
  std::string words;                          // after the server's name: "votes for n1"
  std::optional<std::uint64_t> message = {};  // that it sends, receives, loses or copies
};

struct Passage {
  std::size_t event = 0;       // its place in Record::events; of merged changes of links, the last
  Time time = {};              // in whole milliseconds
  ServerId server = 0;         // 0: the network, and the words of its act are whole
  std::vector<Act> acts = {};  // of a step: its cause, its changes, its lines, what it printed
  Kind kind = Kind::Woken;     // of its most telling act
  std::string sentence = {};   // without what it printed
  bool routine = false;        // nothing changes, and its messages tell nothing new
};

struct Narration {
  std::vector<Passage> passages;       // in order; none for a tick in which a server does nothing
  std::vector<Label> labels;           // of each message
  std::vector<bool> quiet;             // of each message: a heartbeat or the like
  std::optional<std::size_t> culprit;  // the passage of the step that ended with the finding
};

Narration narrate(const Record& record);

// lastEvents(), each with the place of its passage.
struct KeyEvent {
  std::size_t passage;
  Told told;
};
std::vector<KeyEvent> keyEvents(const Record& record, const Narration& narration,
                                std::size_t count);

}  // namespace raft::grade::story
