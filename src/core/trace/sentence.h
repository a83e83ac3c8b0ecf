// Facts as sentences.
#pragma once
#include <string>

#include "trace/fact.h"
#include "trace/notation.h"

namespace raft::trace {

// The text after the subject, without the reason: "refuses to vote for A" or "'s write 3 fails".
// `many`: for several subjects ("refuse to vote for A").
std::string predicate(const Fact& fact, const Names& names, bool many = false);
// "C refuses to vote for A", "C's write 3 fails".
std::string withSubject(const std::string& subject, const std::string& predicate);
// The same for a fact. A fact of the world has its own subject.
std::string deed(const Fact& fact, const Names& names);
// "C refuses to vote for A: C has already voted for B in term 2 (§5.2)", without a full stop.
std::string sentence(const Fact& fact, const Names& names);

}  // namespace raft::trace
