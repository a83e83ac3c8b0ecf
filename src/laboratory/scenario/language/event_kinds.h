// The kinds of events that a question can ask about: their topics, and the facts that tell them.
#pragma once
#include <cstdint>
#include <span>
#include <string_view>

#include "scenario/language/condition.h"
#include "trace/fact.h"

namespace raft::scenario {

// Where the subject of a question stands in the fact.
enum class Voice : std::uint8_t {
  Does,       // the subject is the fact's server: "A crashes", "A is elected"
  DoesTo,     // as Does, and the object is another party: "B refuses A", "A is refused by B"
  Suffers,    // the subject is another party: "C wins", of the votes for C
  TakesPart,  // the subject is any party: "A is cut off"
};

// The part of the present state that says why such an event has not happened.
enum class Matter : std::uint8_t {
  None,
  Role,
  Leader,
  Vote,
  Log,
  Deletion,
  Commit,
  Apply,
  Snapshot,
  Members,
  Transfer,
  Read,
};

struct EventKind {
  // Sets of topics (event_words.h), separated by `|`. A question must have all topics of one set.
  // With `not`, the fact is an obstacle: it tells why something did not happen. A question with a
  // subject has the topic `named`. One with a server as its object has `object`, any other
  // `intransitive`.
  std::string_view topics;
  bool (*fits)(const trace::Fact&);
  Voice voice;
  // What follows "A has not". May name $other and $thing, and for a message $message.
  std::string_view participle = {};
  Matter matter = Matter::None;
};

// Each kind of fact that a story tells of servers, the network or clients is among them.
std::span<const EventKind> eventKinds();

// The servers that a question names as the subject of a kind with this voice, and as its object.
// Empty: any.
ServerSet subjectOf(const Occurred& asked, Voice voice);
ServerSet objectOf(const Occurred& asked, Voice voice);

// The question about the deletion of an entry, which says why no log has it.
Occurred deletionOf(const EntryPattern& thing);
// The event that a condition asks about: its own, or the deletion of the entry that it names.
std::optional<Occurred> eventOf(const Condition& condition);

}  // namespace raft::scenario
