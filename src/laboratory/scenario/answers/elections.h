// The tallies of a run's elections, with each voter's reason.
#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "trace/fact.h"
#include "trace/phrase.h"

namespace raft::scenario {

// A value. Of a long run it keeps the first terms and the latest ones.
class Elections {
 public:
  struct Loss {
    Term term;
    Time time;  // the time of the last fact that the tally tells
    std::vector<std::string> tally = {};
  };

  // Call it for each fact, in order. `step` tells it, or is null.
  void note(const trace::Fact&, const trace::Step* step, const trace::Names&);
  // The latest election, or the first, in which one of `candidates` stood and none of them has won.
  // No candidates: any. An election that is over goes before an open one.
  std::optional<Loss> lost(const ServerSet& candidates, bool first, const trace::Names&) const;

 private:
  struct Candidacy {
    Configuration configuration;
    Time time;
    ServerSet votes = {};                          // the votes that the candidate has counted
    ServerSet answered = {};                       // whether or not the answer has arrived
    std::map<ServerId, std::string> reasons = {};  // by voter
    std::string end = {};                          // empty while it is a candidate
    bool won = false;
  };
  Candidacy* find(Term, ServerId candidate);
  static void tell(ServerId candidate, const Candidacy&, const trace::Phrase&, Loss&);

  std::map<Term, std::map<ServerId, Candidacy>> terms_ = {};
  std::map<ServerId, Term> standing_ = {};  // the latest candidacy of each server
};

}  // namespace raft::scenario
