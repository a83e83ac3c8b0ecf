// Phrases: "B or C is leader in term 2", "A, B and the leader", "A <-> others".
//
// Each function reads one scalar. It returns a value, or a sentence about what is there and what
// was expected.
#pragma once
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "scenario/language/condition.h"
#include "scenario/language/scenario.h"
#include "scenario/language/words.h"

namespace raft::scenario {

// The commands in a scenario's file: in steps, in logs at the start, and of clients. A condition
// about any other command could never hold.
class Commands {
 public:
  void add(std::string_view command);
  // Adds the commands of clients, and those on the disks.
  void add(const Scenario& scenario);
  // Makes has() and hasKey() true for every possible command and key.
  void admitAll() { admitsAll_ = true; }

  // Whether a log of this run may contain `command`, with or without its session.
  bool has(std::string_view command) const;
  // Whether a command of this run names `key`.
  bool hasKey(std::string_view key) const;
  // A key of the file that differs from `key` only in capital letters.
  std::optional<std::string> keyInOtherCase(std::string_view key) const;
  // All commands that the file contains.
  const std::vector<std::string>& all() const { return all_; }

  // "append x 1" of "@2#1 append x 1"; any other text as it is.
  static std::string_view withoutSession(std::string_view command);

 private:
  std::vector<std::string> all_ = {};
  std::set<std::string, std::less<>> texts_ = {};  // of the commands, with and without sessions
  std::set<std::string, std::less<>> keys_ = {};   // of the commands
  // Without commands of its own, a client invents some: c1.1, c1.2 …, or operations on its keys.
  std::vector<ClientSettings> clients_ = {};
  bool admitsAll_ = false;
};

// The message for a command that the file does not contain.
std::string unheardOf(std::string_view command);
std::string unheardOfKey(std::string_view key);
// The message for a command that the state machine cannot read. Empty if it can, and for KEY=VALUE,
// which it ignores.
std::string unreadable(std::string_view command);
// Whether the state machine knows its first word, and refuses the rest: `put x`.
bool isMalformed(std::string_view command);
// The message for a wrong key to read, such as a command, or a key with a server after it.
std::string wrongKey(std::string_view key);

// The names and commands that a phrase may contain.
struct Cast {
  std::vector<std::string> servers = {};
  std::vector<std::string> named = {};  // by steps: `as:` and `name:`
  std::size_t clients = 0;              // numbered from 1
  // The words that may replace a name, for messages.
  std::vector<std::string> roles = {"leader", "a follower", "followers", "all"};
  Commands commands = {};  // that logs may contain

  std::vector<std::string> words() const;  // all names and words for servers
};
Cast castOf(const Scenario& scenario);

// Why a server cannot have this name, as a sentence. Empty if it can.
std::string wrongName(std::string_view name);

// "A", "the leader", "a follower".
Parsed<Target> parseTarget(std::string_view text, const Cast& cast);
// "A, B and C", "followers": for actions.
Parsed<std::vector<Target>> parseTargets(std::string_view text, const Cast& cast);
// The same, and "A or B", "nobody": for conditions.
Parsed<Who> parseWho(std::string_view text, const Cast& cast);
// "A -> B", "A <-> B, C".
Parsed<Arrow> parseArrow(std::string_view text, const Cast& cast);
// An entry in a list: "3" (its term), "1 SetX=10", "SetX=10", "2 no-op", "3^2 (SetX=10)".
Parsed<EntryPattern> parseEntry(std::string_view text);
// An entry in a sentence: "entry 3 of term 2", "SetX=10", "a no-op", "3^2".
Parsed<EntryPattern> parseThing(std::string_view text);
// A disk fault: "stalls for 1 s", "fails its next write", "flips a bit of entry 3".
Parsed<DiskAction> parseDisk(std::string_view text);
std::string textOf(const DiskAction& action);
// A message's outcome: "is lost", "takes 40 ms", "takes 2 ms and its copy 40 ms".
Parsed<sim::Carriage> parseCarriage(std::string_view text);
std::string textOf(const sim::Carriage& carriage);
// "message 3 is lost", "… arrives now", "… arrives in 1 s", "… gets a copy that arrives in 40 ms".
Parsed<MessageFate> parseMessageFate(std::string_view text);
std::string textOf(const MessageFate& fate);
// "5 % fast", "0.1 % slow", in parts of a million; below 0: slow.
Parsed<std::int32_t> parseDrift(std::string_view text);
std::string driftText(std::int32_t drift);
// A whole phrase. Does not set Condition::at.
Parsed<Condition> parseCondition(std::string_view text, const Cast& cast);
// Whether the text is a question in English: "Why is A not leader?", "is there a leader".
bool isQuestion(std::string_view text, const Cast& cast);
// A question, as the condition that it asks about: "A is not leader", or an Occurred. Or a
// condition itself. A question that it cannot read is an Occurred without kinds, whose answer
// is in answers/other_questions.h.
Parsed<Condition> parseQuestion(std::string_view text, const Cast& cast);
// The same for a file, where a question that it cannot read is a mistake.
Parsed<Condition> parseKnownQuestion(std::string_view text, const Cast& cast);
// The mistake in "A is leader for 5 s", or an empty text: in a file, a time has its own key.
std::string timeInCondition(std::string_view text, const Cast& cast);

}  // namespace raft::scenario
