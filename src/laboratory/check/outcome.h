// How an operation ended, according to the fields of its record. Internal.
#pragma once
#include <cstdint>
#include <optional>
#include <span>

#include "check/fields.h"
#include "linear/objects.h"

namespace raft::check {

// Whether callers need the response of the function.
inline bool isQuestion(linear::Function function) {
  return function == linear::Function::Read || function == linear::Function::Dequeue;
}

enum class Ending : std::uint8_t {
  Done,
  Absent,    // the operation found no such key
  Mismatch,  // the operation found another value or version, and changed nothing
  Failed,    // the operation did not take effect
  Unknown,   // the operation may take effect, also later
};

// The meaning of a word such as "ok", "rejected" or "ErrMaybe".
std::optional<Ending> endingOfWord(const Form& word);

// How a record says that its operation succeeded.
struct Success {
  bool isStated = false;
  std::uint8_t flags = 0;             // a bit for each role whose field is true
  std::optional<bool> hasFound = {};  // the key

  bool hasSwapped() const;
};

struct Ended {
  Ending ending = Ending::Done;
  const Field* guess = nullptr;   // the field that leaves the ending open; null: it is certain
  Ending other = Ending::Failed;  // the strictest ending that this field may mean
  Success success = {};
};

// What an operation that changed nothing may have found: no key, or another value.
Ending findingOf(linear::Function function);
// What the text of an error suggests that the operation found. Failed if nothing.
Ending findingIn(const Form& error);

// The ending according to all fields with a role that tells it. Marks them as read. Throws
// Unreadable if it does not understand one, or if two contradict each other.
Ended endingOf(std::span<Field* const> fields, linear::Function function);

// Whether the name or the value of a field without a role suggests that it tells an outcome.
bool mayTellOutcome(const Field& field);
// Whether a field without a role says that a compare-and-set or a delete changed nothing.
bool deniesChange(const Field& field, linear::Function function);
// Whether a field without a role says that a delete found its key.
bool confirmsRemoval(const Field& field, linear::Function function);
// Whether a field is known to tell how an operation was served, and not how it ended.
bool isDetail(const Field& field);
// Whether a status is the word "error", or an HTTP status from 400 on.
bool isErrorStatus(const Form& status);

}  // namespace raft::check
