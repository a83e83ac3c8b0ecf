// How a cluster came to its present state: the facts behind each server's role, term and vote, the
// faults that are in force, and what has gone wrong with commands.
#pragma once
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "explain/why.h"
#include "scenario/answers/causes.h"

namespace raft::scenario {

// A value. Its memory does not grow with the length of the run.
class Chronicle {
 public:
  // Each answer tells a fact, and then the faults behind it. It is empty without such a fact.
  struct Past {
    explain::Answer role = {};
    explain::Answer term = {};
    explain::Answer vote = {};  // in its present term; without one, its latest refusal
    std::optional<Time> restarted = {};
  };
  // Commands that a server has refused or deleted, or that their leader has left uncommitted.
  struct Mishap {
    ServerId server;
    Entries entries;
    explain::Answer told;
    bool isSinceLastCommand = true;
  };
  // A server as it was before the fact.
  struct Before {
    const Log& log;
    Index commitIndex;
    Term term;
  };

  explicit Chronicle(trace::Names names) : names_(std::move(names)) {}

  // Call it for each fact, in order, before `causes` remembers that. `step` tells it, or is null.
  void note(const trace::Fact& fact, const Before& before, const trace::Step* step,
            const Causes& causes);

  Past of(ServerId server) const;
  // In order of time.
  explain::Answer faultsInForce() const;
  // How the latest leader to lose its role has lost it. May be empty.
  const explain::Answer& deposal() const { return deposal_; }
  // The latest few, in order of time.
  const std::deque<Mishap>& mishaps() const { return mishaps_; }
  // The latest term from `since` on in which candidates took votes from each other, and none won.
  explain::Answer splitVote(Term since) const;

 private:
  enum class Kind : std::uint8_t { Process, Disk, Partition, Link };
  using Fault = std::tuple<Kind, ServerId, ServerId>;

  void noteFault(const trace::Fact& fact);
  void noteSplit(const trace::Fact& fact);
  void noteUncommitted(const trace::Fact& fact, const Before& before);
  void add(Mishap mishap);

  trace::Names names_;
  std::map<ServerId, Past> servers_ = {};
  std::map<Fault, trace::Fact> faults_ = {};
  std::deque<Mishap> mishaps_ = {};
  explain::Answer deposal_ = {};
  std::map<Term, ServerSet> outvoted_ = {};  // the candidates that lost a vote to another
  Term won_ = 0;                             // the highest term with a leader
};

}  // namespace raft::scenario
