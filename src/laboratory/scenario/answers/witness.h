// Watches a run for the events that questions ask about, and remembers each with its causes.
#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "scenario/answers/causes.h"
#include "scenario/answers/chronicle.h"
#include "scenario/answers/elections.h"
#include "scenario/language/condition.h"
#include "trace/narrator.h"

namespace raft::scenario {

// An event, as the story tells it.
struct Testimony {
  Time time;
  std::string deed;                        // "A steps down from leader to follower"
  std::vector<std::string> causes;         // sentences, the story's reason first
  std::optional<std::uint16_t> kind = {};  // the place in eventKinds(), if the question names it
};

// What a run has shown of one question so far.
struct Evidence {
  Occurred question;
  std::optional<Testimony> event = {};     // the latest that fits, or the first if it asks so
  std::optional<Testimony> obstacle = {};  // chosen as `event` is
  std::optional<Testimony> similar = {};   // the latest of that kind, whoever took part in it
  std::uint64_t count = 0;                 // the number of events that fit
  std::optional<Testimony> earliest = {};  // the first event that fits
  bool isObstacleRare = false;             // the obstacle is rare, and later than `event`
  Elections elections = {};
  std::optional<Testimony> rivalry = {};       // a server is elected while another one leads
  std::optional<Testimony> retry = {};         // a client sends a command for the second time
  std::string retried = {};                    // that command
  std::map<ServerId, Time> firstApplied = {};  // when each applied the question's entry
  std::map<ServerId, Time> restarted = {};     // when each restarted after applying it
};

// A value. Its memory does not grow with the length of the run.
class Witness final : public trace::Observers<Witness>, private trace::FactSink {
 public:
  Witness(const std::vector<Occurred>& questions, const trace::Names& names);

  // Null if it was not given this question.
  const Evidence* about(const Occurred& question) const;
  const Chronicle& chronicle() const { return chronicle_; }
  // Adds a fact of the scenario or of the checkers.
  void tell(Time time, trace::What what, std::string reason);

  void started(Time, const Server&, bool again) override;
  void stepped(const trace::Step&) override;

 private:
  friend trace::Observers<Witness>;
  static void each(const Witness& witness, auto visit) { visit(witness.narrator_); }
  static void each(Witness& witness, auto visit) { visit(witness.narrator()); }
  trace::Narrator& narrator();

  struct Known {
    Term term = 0;
    RoleName role = RoleName::Follower;
    Index commitIndex = 0;
    Log log = {};  // shares its storage with the server's
  };
  struct Seen;
  void told(const trace::Fact&) override;
  void note(const Seen&, Evidence&) const;
  void noteForSummaries(const Seen&, Evidence&) const;

  trace::Names names_;
  trace::Narrator narrator_;
  std::vector<Evidence> evidence_ = {};
  Causes causes_;
  Chronicle chronicle_;
  std::map<ServerId, Known> known_ = {};  // before the present step
  const trace::Step* step_ = nullptr;     // during stepped()
};

}  // namespace raft::scenario
