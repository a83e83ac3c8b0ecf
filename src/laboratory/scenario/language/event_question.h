// Questions about events: "Why did A step down?", "When was SetX=11 lost?".
//
// People word them in too many ways for a grammar. So the reader picks out the servers, the entry
// and the topics, and chooses the kinds of events (event_kinds.h) that have most of these topics.
#pragma once
#include <optional>
#include <string_view>

#include "scenario/language/parse.h"

namespace raft::scenario {

struct EventQuestion {
  Condition condition;  // an Occurred
  bool isVague;         // a question with only weak topics may be about a state
};

// Reads a question without its question mark. Has neither a value nor a mistake if the question
// names no event; a mistake is a name that no server has.
Parsed<EventQuestion> parseEventQuestion(std::string_view text, const Cast& cast);

// The servers, topics and unknown words of any text, as a question without kinds of events.
Occurred wordingOf(std::string_view text, const Cast& cast);

// The word in small letters, with a plain apostrophe.
std::string lowered(std::string_view word);

}  // namespace raft::scenario
