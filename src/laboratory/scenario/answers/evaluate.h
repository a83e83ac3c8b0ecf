// Whether a condition holds in a run at this moment, the actual state, and the reason.
#pragma once
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "explain/given_logs.h"
#include "explain/why.h"
#include "scenario/answers/searches.h"
#include "scenario/language/condition.h"
#include "sim/world.h"

namespace raft::scenario {

// An event of a run, for conditions such as "B votes for A" and "A commits entry 1".
struct Happening {
  Happens::Verb verb;
  ServerId server = 0;
  ServerId other = 0;                  // the other server
  std::string_view message = {};       // trace::messageName()
  RoleName role = RoleName::Follower;  // Becomes
  Index first = 0;                     // of the entries concerned
  Entries entries = {};                // these entries, even if deleted
  // The server's role before the event.
  RoleName was = RoleName::Follower;
  Term term = 0;
};

// What conditions need of the past.
class Happenings final : public trace::Observer {
 public:
  // Without `events`, it knows only what was committed. Events need facts, which slow a run down.
  explicit Happenings(bool events) : events_(events) {}

  // The events at `now`.
  std::span<const Happening> at(Time now) const {
    return {all_.data(), time_ == now ? all_.size() : 0};
  }
  // All entries that any server has ever known as committed.
  const Log& committed() const { return committed_; }
  // The server's log with the entries that its snapshot replaced.
  Log wholeLog(const Server& server) const {
    return searches_.whole({server.id}, server.log, committed_);
  }
  Log wholeLog(const Log& log) const { return Searches().whole({}, log, committed_); }
  // They change no result, only its cost. Still, one thread at a time may check conditions.
  Searches& searches() const { return searches_; }

  bool wantsFacts() const override { return events_; }
  void started(Time, const Server&, bool again) override;
  void stepped(const trace::Step& step) override {
    if (committed_.lastIndex() < step.after.commitIndex) noteCommitted(step.after);
    if (events_) noteStep(step);
  }
  void sent(Time now, const Envelope& envelope) override {
    if (events_) noteSent(now, envelope);
  }
  void crashed(Time, const Server&, bool losesDisk) override;

 private:
  using Verb = Happens::Verb;
  struct Known {
    Term term;
    RoleName role = {};
    Log log = {};                                        // shares its storage with the server's
    std::vector<std::pair<Index, Entry>> accepted = {};  // without an outcome, in order
  };
  struct Notes;
  void add(Time now, Happening happening);
  void noteCommitted(const Server&);
  void noteStep(const trace::Step&);
  void noteSent(Time, const Envelope&);

  bool events_;
  Time time_ = Time(-1);
  std::vector<Happening> all_ = {};
  std::map<ServerId, Known> known_ = {};
  Log committed_ = {};
  mutable Searches searches_ = {};
};

// The earlier state with which conditions about changes compare.
struct Baseline {
  Index highestCommit = 0;
  Term highestTerm = 0;
  Term leaderTerm = 0;  // the highest term with a leader
};
Baseline baselineOf(const sim::World& world, const Happenings& happenings);

using Bindings = std::map<std::string, ServerSet>;  // the servers that steps have named

class Witness;

// The state that conditions use. It has references, for the time of one call.
struct Scene {
  const sim::World& world;
  const Happenings& happenings;
  const explain::Journal& journal;
  const Bindings& bindings;
  const Baseline& baseline;
  const trace::Names& names;
  const Witness* witness = nullptr;  // null if nobody asks about events
  trace::Phrase say = trace::Phrase(names);

  ServerSet all() const { return ServerSet::firstServers(world.size()); }
  // The server's log with the entries that its snapshot replaced.
  Log logOf(ServerId server) const { return happenings.wholeLog(world.server(server)); }
};
explain::View viewOf(const Scene& scene);

// The role that the word means. None for other words.
std::optional<RoleName> roleOf(Target::Kind kind);
// The servers that a target means now. None for `Others`, which needs a context.
ServerSet serversOf(const Target& target, const Scene& scene);
// The servers in a condition, or all servers if it names none. "All" means those that are up, and
// with `down` the others, too.
ServerSet spokenOf(const Who& who, const Scene& scene, bool down = false);
// The running leaders, also those of older terms.
ServerSet leadersIn(const Scene& scene);
// The leader, and the running servers that have heard from it in its term.
ServerSet followersOf(ServerId leader, const Scene& scene);
bool isIn(StateWord state, ServerId server, const sim::World& world);
// The state of the latest request of this kind, if there was one.
std::optional<explain::RequestState> stateOf(RequestIs::Kind kind, const explain::Journal& journal);

bool matches(const EntryPattern& pattern, const Entry& entry);
// The first index of `thing` in a log, up to `last`.
std::optional<Index> indexOf(const EntryPattern& thing, const Log& log, Index last);
// The last index that a server has stored, committed or applied.
Index reached(const Server& server, Stage stage);
// The first of the server's entries that is not as listed, and the number of those before it that
// are. Only in a log do no-ops count.
struct Compared {
  std::uint64_t same = 0;
  std::optional<Index> other = {};
};
Compared compare(const EntriesAre& list, ServerId server, const Scene& scene);
// The indexes at which the server's state machine applied the command, without repeated and refused
// requests of a session.
std::vector<Index> placesCarriedOut(const EntryPattern& command, ServerId server,
                                    const Scene& scene);

// Of the entries that fit the pattern, one that a majority has, or else the one that most servers
// have. A server that is down has what is on its disk.
struct Spread {
  Index index;
  Term term;
  bool isOnMajority = false;
};
std::optional<Spread> widestSpread(const EntryPattern& thing, const Scene& scene);
// The servers by their currentTerm.
std::map<Term, ServerSet> byTerm(const ServerSet& servers, const Scene& scene);
// The next election timeout or new leader, from a copy of the world that runs on. Nothing if
// neither comes soon.
std::optional<explain::Forecast> forecastOf(const sim::World& world);

bool holds(const Condition& condition, const Scene& scene);
// Whether steps have already given all names in the condition.
bool namesAreGiven(const Condition& condition, const Scene& scene);

// The actual state, as far as it concerns the condition.
std::string insteadOf(const Condition& condition, const Scene& scene);
// Why the condition holds, or why it does not; may be empty.
explain::Answer whyIs(bool holds, const Condition& condition, const Scene& scene);
// The same without regard to a "not": `so` asks why it holds (explain.cpp).
explain::Answer explainAs(bool so, const Condition::What& what, const Scene& scene);
// Why there is no leader, or why something is not committed, if that is what the condition says and
// what is so. `never`: if it must never hold, and does not. Empty for all others.
explain::Answer whyDenied(const Condition& condition, const Scene& scene, bool never = false);

// Which entry set the value on a server that is up. Empty if that is unknown.
explain::Answer whyValue(ValueIs condition, ServerId server, const Scene& scene);
// Whether the command writes this key.
bool writesKey(const Command& command, std::string_view key);

// Why the condition holds, or why it does not. There is always an answer.
struct Explanation {
  bool holds;
  explain::Answer answer;
  std::string verdict = {};  // what is so: "entry 2 is not committed"; empty for a concept
  Time time = {};            // when it is so: now, or at the event that a question asks about
  // Goes before the verdict: the question as it was understood, and the words that were not. Empty
  // for a plain condition.
  std::string understood = {};
  std::vector<std::string> offers = {};  // only without an answer; `answer` ends with them
  bool isAnswered = true;                // otherwise it only offers questions
  // At 0 ms no server knows of a commit. This is what their logs prove, if one is asked about.
  std::optional<explain::Commitment> byGivenLogs = {};
};
Explanation explain(const Condition& condition, const Scene& scene);
// "SetX=1", "entry 2 of term 1".
std::string thingText(const EntryPattern& thing, const Scene& scene);

// explain_event.cpp. Both require that the scene's witness was given the question.
bool hasOccurred(const Occurred& asked, const Scene& scene);
Explanation explainEvent(const Occurred& asked, bool denied, const Scene& scene);
// Adds how the question about a state was understood and how that state came about.
void addReading(const Condition& state, const Scene& scene, Explanation& out);
// When and why the entry left a log, if the scene's witness has seen that.
explain::Answer whyDeleted(const EntryPattern& thing, const Scene& scene);

}  // namespace raft::scenario
