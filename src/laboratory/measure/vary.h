// A scenario in several forms: `--vary 'election timeout: [150..155 ms, 150..300 ms]'`.
#pragma once
#include <string>
#include <vector>

#include "scenario/language/scenario.h"
#include "scenario/language/value.h"

namespace raft::measure {

struct Variant {
  std::string name = {};  // "election timeout: 150..155 ms, pre-vote: on"; empty: as in the file
  scenario::Scenario scenario = {};
};

struct Variants {
  std::vector<Variant> all = {};
  std::string wrong = {};  // a sentence, if a text cannot be used
};

// Each text has a top-level key of the file and a list of values for it. Returns all combinations.
// The values of the last text change first. Requires a `file` without mistakes.
Variants variantsOf(const scenario::Value& file, const std::vector<std::string>& texts);

}  // namespace raft::measure
