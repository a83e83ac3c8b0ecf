// Splits a line of `raftlab play` into clauses, and finds the verb of each.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "scenario/language/words.h"

namespace raft::cli::game {

enum class Verb : std::uint8_t {
  // Actions on the cluster.
  Write,
  Send,
  Stop,
  Start,
  Restart,
  Pause,
  TimeOut,
  Partition,
  Isolate,
  Cut,
  Mend,
  Step,      // any other fault of a scenario
  EndFault,  // ends the last temporary one
  Wait,
  // These leave the cluster alone.
  Status,
  Get,
  Show,  // the status, or a key that exists
  Ask,
  Undo,
  History,
  Save,
  Load,
  Help,
  Quit,
};

// Whether it is a part of a move.
constexpr bool isAction(Verb verb) { return verb <= Verb::Wait; }

struct Clause {
  Verb verb;
  std::string rest = {};     // after the verb; for Write, Step, Status and Ask, all of it
  bool isLater = false;      // than the clause before it, by the word "then"
  bool isTemporary = false;  // a fault "for 1s": a Wait and an EndFault follow
};

// `;` separates clauses. So do a comma and "and", if a verb or a write follows.
scenario::Parsed<std::vector<Clause>> clausesOf(std::string_view line);

// The first verb among the words, or else the one that the first word resembles.
std::optional<Verb> nearestVerb(const std::string& text);

// The first word in lower case, and the rest as it is.
std::pair<std::string, std::string> splitWord(std::string_view text);
// Without blanks around it, and without one pair of quotes.
std::string unquoted(std::string_view text);

}  // namespace raft::cli::game
