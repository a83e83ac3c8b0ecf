// The events of a run in words, for the terminal and the page. They say what a server did, and
// never why: the grader sees actions, not code.
#pragma once
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "autograder/record.h"
#include "autograder/story/phrases.h"
#include "autograder/story/story.h"

namespace raft::autograder::story {

// In order of importance. Code compares kinds by this order.
enum class ActionKind : std::uint8_t {
  Network,
  Crashed,
  Restarted,
  Stopped,
  Resumed,
  BecameLeader,
  Truncated,
  Replied,
  Applied,
  Snapshot,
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
struct Action {
  ActionKind kind;
  std::string words;                          // after the server's name: "votes for n1"
  std::optional<std::uint64_t> message = {};  // that it sends, receives, loses or copies
  // Actions of one server with the same kind and pattern are repeats: they differ only in numbers.
  std::string pattern = {};
};

// The description of one event.
struct Passage {
  std::size_t event = 0;  // the index in Record::events; for merged link changes, the last
  Time time = {};         // in whole milliseconds
  ServerId server = 0;    // 0: the network; then the words have their own subject
  std::vector<Action> actions = {};     // a step's cause, changes, lines and debug output
  ActionKind kind = ActionKind::Woken;  // the most important action's kind
  std::string sentence = {};            // without what it printed
  bool routine = false;                 // nothing changes, and its messages say nothing new
};

struct Narration {
  std::vector<Passage> passages;       // in order; none for a tick in which a server does nothing
  std::vector<Label> labels;           // by message
  std::vector<bool> quiet;             // by message: whether it is a heartbeat or the like
  std::optional<std::size_t> culprit;  // the passage of the step that ended with the finding
};

Narration narrate(const Record& record);

// lastEvents(), each with the index of its passage.
struct KeyEvent {
  std::size_t passage;
  StoryLine line;
};
std::vector<KeyEvent> keyEvents(const Record& record, const Narration& narration,
                                std::size_t count);

}  // namespace raft::autograder::story
