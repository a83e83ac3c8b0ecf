// The words for each kind of fact. Internal to trace/.
#pragma once
#include <string_view>

#include "trace/fact.h"
#include "trace/phrase.h"

namespace raft::trace {

struct Words {
  // The text after the subject: "refuse[s] to vote for $candidate". If it begins with 's, the
  // subject is a thing of the server. Empty if sentence.cpp has a function for it.
  std::string_view deed = {};
  // "$to did not become leader in time <thesis §3.10>", for Phrase::citing(). Empty if the fact
  // needs no reason.
  std::string_view reason = {};
};
const Words& wordsFor(const What& what);

// A row of a table of words.
struct Row : Words {
  std::uint64_t place;  // of the kind
};
template <class Kind>
consteval Row is(std::string_view deed, std::string_view reason = {}) {
  return {{deed, reason}, placeOf<Kind, What::Kinds>};
}

Phrase::Fields fieldsOf(const What& what);
// Fills the pattern with `fields`, the fields of the fact, and the other values that texts name.
std::string inWords(std::string_view pattern, const Fact& fact, const Phrase& say,
                    std::vector<Phrase::Fields> fields = {});

// Values for patterns that are not fields of a fact.
struct Moment {
  ServerId server = 0;  // Fact::server
  Term currentTerm = 0;
  // For reasons alone:
  Term nextTerm = 0;
  Configuration configuration = {};
  bool isJoint = false;
  bool isVoter = false;
  bool leads = false;
  Index lastIndex = 0;
  Term lastTerm = 0;
  Index commitIndex = 0;
  Index lastApplied = 0;
  Index baseIndex = 0;
  std::uint32_t ownPriority = 0;
  std::optional<ServerId> transferee = {};  // the next leader in a transfer
  bool standsIn = false;                    // it lacks the setting canLead
};
inline std::string yes(bool is) { return is ? "yes" : ""; }  // for Texts

}  // namespace raft::trace
