// What a file leaves open. A history follows the most likely reading, and keeps the others, so that
// judge() can find out whether its verdict depends on the choice.
#pragma once
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "check/mistake.h"
#include "linear/objects.h"

namespace raft::check {

// One question about all lines that raise it: a recorder means the same in each of them.
struct Doubt {
  enum class Kind : std::uint8_t {
    Open,     // the file lacks something that could be anything, so no search can settle it
    Accuses,  // the other reading may have a violation
    Either,   // it may also remove one
  };

  Kind kind;
  std::string sentence;  // the cause and the remedy
  Position at;           // the first place
  std::uint64_t count = 0;
  // The other reading. Each operation replaces the one with its `call`, and NotDone removes it.
  std::vector<linear::Operation> instead = {};
  std::vector<std::uint32_t> placeOfEvent = {};  // another order of the events, or empty
  std::map<linear::ValueId, Position> firstOfKey = {};

  void reread(const linear::Operation& operation, Position where);
  bool hasReading() const { return !instead.empty() || !placeOfEvent.empty(); }
  // "Line 2 and 3 others: …".
  std::string warning() const;
  // The refusal of a history whose verdict on this key depends on the doubt.
  Mistake refusal(linear::ValueId key = linear::untold) const;
};

struct Doubts {
  // Counts a line for the doubt with this sentence. Returns the doubt's place in `all`.
  std::uint32_t add(Doubt::Kind kind, Position at, std::string sentence);
  std::uint64_t bytes() const;

  std::vector<Doubt> all = {};
};

// The operations in the other reading of each of these doubts, in the order of their calls.
std::vector<linear::Operation> inOtherReading(const std::vector<linear::Operation>& operations,
                                              std::span<const Doubt* const> doubts);

}  // namespace raft::check
