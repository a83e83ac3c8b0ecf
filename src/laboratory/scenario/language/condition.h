// Conditions, as phrases and as mappings (docs/scenarios.md).
//
// A condition is a value. parse.h reads it from text, and evaluate.h tests it in a run.
#pragma once
#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "explain/journal.h"
#include "raft/server.h"
#include "scenario/language/value.h"

namespace raft::scenario {

using trace::operator==;  // the parts of a scenario are equal if all their fields are

// One or several servers, by name or by their current role.
struct Target {
  enum class Kind : std::uint8_t {
    Server,      // by its name in the file
    Named,       // by a name that a step gave: `as: old`
    Leader,      // the running leader of the highest term
    AFollower,   // one of the running followers; an action draws which
    Followers,   // all running followers
    ACandidate,  // one of the running candidates
    Candidates,  // all of them
    All,         // all servers for which the action or condition is possible
    Others,      // all except those on the other side of an arrow, or earlier in a list
  };
  Kind kind = Kind::All;
  ServerId server = 0;    // Kind::Server
  std::string name = {};  // Kind::Named
};
inline Target serverAlone(ServerId server) {
  return {.kind = Target::Kind::Server, .server = server};
}

// Subjects of a condition: "A and B", "B or C", "nobody", "all".
struct Who {
  enum class Each : std::uint8_t { All, Any, None };
  Each each = Each::All;
  std::vector<Target> targets = {};
};
inline const Who everybody{.targets = {Target{}}};

// An entry or a command. In a sentence: "entry 3", "entry 3 of term 2", "SetX=10". In a list: `3`
// (its term), `1 SetX=10`, `SetX=10`, `2 no-op`.
struct EntryPattern {
  std::optional<Index> index = {};  // absent: any. Likewise:
  std::optional<Term> term = {};
  std::optional<std::string> command = {};
  bool noop = false;
};

enum class StateWord : std::uint8_t { Up, Down, Paused, Running };

// States, which hold for a time.
struct LeaderExists {  // "there is a leader", "there is no leader", "there is one leader"
  enum class Count : std::uint8_t { None, Some, One, Several };
  Count count = Count::Some;
};
struct LeaderIs {  // leader: A or B
  Who who;
};
struct HasRole {
  Who who;
  RoleName role = RoleName::Leader;
  std::optional<Term> term = {};
};
struct HasState {
  Who who;
  StateWord state = StateWord::Up;
};
// A server's place in the leader's committed configuration.
struct Standing {
  enum class Word : std::uint8_t { Voter, Learner, Member };
  Who who;
  Word word = Word::Voter;
};
struct ChangeUnderWay {};  // "a membership change is in progress"
// The result of the latest request of its kind: "the membership change is refused".
struct RequestIs {
  enum class Kind : std::uint8_t { Change, Transfer };
  Kind kind = Kind::Change;
  explain::RequestState state = explain::RequestState::Refused;
};
struct InTerm {
  Who who;
  Term term;
};
struct VotedFor {
  Who who;
  std::optional<Target> candidate = {};  // nobody
};
struct Follows {
  Who who;
  std::optional<Target> leader = {};  // nobody
};
enum class Stage : std::uint8_t { InLog, Committed, Applied };
struct EntriesAre {  // log: [1, 1 SetX=10]; applied: [SetX=10], without no-ops
  Who who;
  Stage stage = Stage::InLog;
  std::vector<EntryPattern> entries = {};
};
struct HasThing {  // "A has entry 3", "SetX=10 is committed everywhere"
  Who who;         // without targets: anywhere
  Stage stage = Stage::InLog;
  EntryPattern thing;
};
struct CarriedOut {  // "SetX=10 is applied once", without repeated requests of a session
  Who who;           // without targets: the highest count of any server
  EntryPattern thing;
  std::uint32_t times = 1;
};
struct ReachedIndex {  // committed: {A: 3}
  Who who;
  Stage stage = Stage::Committed;
  Index index;
};
struct LogsAgree {
  Who who;
};
struct MajorityHas {  // "a majority has SetX=10": the same entry, on voters that are up or down
  EntryPattern thing;
};
struct InSameTerm {
  Who who;
};
struct HasSnapshot {
  Who who;
  std::optional<Index> lastIncluded = {};  // any
};

struct ValueIs {  // "x is 10 on A": in the state machine
  Who who;
  std::string key;
  std::optional<std::string> value = {};  // without: there is no such key
};
struct ClientIsDone {  // "client 1 is done": it has the reply to its last request
  std::uint32_t client = 1;
};

struct ReadReturned {  // "the read returned 10": the result of the latest read
  enum class Outcome : std::uint8_t { Value, Answered, Unanswered };
  Outcome outcome = Outcome::Value;
  std::optional<std::string> value = {};  // Value; without: there is no such key
};

// Changes since an earlier moment.
struct EntryCommits {};   // "an entry commits"
struct TermChanges {};    // the highest term of all servers rises
struct NewLeaderExists {  // a leader of a higher term than any leader before
  enum class HeardBy : std::uint8_t { Anyone, Majority, Everyone };
  HeardBy heardBy = HeardBy::Anyone;  // servers that know it: "a majority has heard …"
};

// Events at this instant.
struct Happens {
  enum class Verb : std::uint8_t {
    TimesOut,
    Becomes,
    VotesFor,
    RefusesVote,
    Sends,
    Receives,
    Commits,
    Applies,
    Appends,
    Removes,
    Declines,  // a proposal
    Doubts,    // of an accepted command: the outcome is unknown …
    Loses,     // … or it will never be committed
    Crashes,
    Restarts,
    TakesSnapshot,
    InstallsSnapshot,
    StepsDown,
    HandsOver,
  };
  Who who;
  Verb verb = Verb::TimesOut;
  RoleName role = RoleName::Leader;        // Becomes
  std::string_view message = {};           // Sends, Receives: as in vocabulary.h; empty: any
  std::optional<Who> other = {};           // the other server
  std::optional<EntryPattern> thing = {};  // Commits, Applies, Appends, Removes, Declines …
};

// What the reader has made of the words of a question.
struct QuestionReading {
  // An answer that takes several events together.
  enum class Summary : std::uint8_t { None, LostElection, Applications, Progress, TwoLeaders };
  Summary summary = Summary::None;
  std::vector<std::string> unread = {};  // the words that have no part in the search
  // Of all its words, also unread ones.
  std::vector<std::string_view> topics = {};
  ServerSet servers = {};
  bool isOfPresent = false;  // by its tense

  bool mentions(std::string_view topic) const { return std::ranges::count(topics, topic) != 0; }
};

// A question about an event at any time so far: "Why did A step down?" (event_question.h). Only
// `why` reads it.
struct Occurred {
  std::string question = {};
  std::vector<std::uint16_t> kinds = {};      // places in eventKinds(); any of them counts
  std::vector<std::uint16_t> obstacles = {};  // likewise, of what keeps the event from happening
  // Each of the following narrows the question, unless it is empty.
  ServerSet agent = {};               // any of them
  ServerSet patient = {};             // likewise
  bool passive = false;               // the patient is the subject: "Why was A refused?"
  std::optional<RoleName> role = {};  // of the subject
  std::optional<EntryPattern> thing = {};
  std::optional<Term> term = {};
  std::vector<std::string_view> messages = {};  // trace::messageName()
  std::optional<Time> until = {};
  bool first = false;  // it asks for the first such event, not for the latest
  QuestionReading reading = {};
};

struct AnyCondition {
  using Kinds =
      std::variant<LeaderExists, LeaderIs, HasRole, HasState, Standing, ChangeUnderWay, RequestIs,
                   InTerm, VotedFor, Follows, EntriesAre, HasThing, CarriedOut, ReachedIndex,
                   LogsAgree, HasSnapshot, ValueIs, ClientIsDone, ReadReturned, EntryCommits,
                   TermChanges, NewLeaderExists, Happens, MajorityHas, InSameTerm, Occurred>;
};

struct Condition {
  using What = OneOf<AnyCondition>;
  Position at;
  std::string text;  // as in the file
  What what;
  // The sentence has a "not", which applies to each of its servers.
  bool negated = false;
  // Of a state that a question asks about: its words.
  std::optional<Occurred> wording = {};

  // By meaning, not by position.
  bool operator==(const Condition& other) const {
    return what == other.what && negated == other.negated;
  }
};

// Whether the word itself means several servers: "all", "followers".
bool meansSeveral(const Target& target);
// Whether `who` needs a verb in the plural.
bool plural(const Who& who);
// An event without its denial: "A crashes" for "A does not crash".
Condition affirmed(Condition event);
// Whether it denies an event: "nobody crashes".
bool isDeniedEvent(const Condition& condition);
// Whether `others` is among them.
bool isOthers(const std::vector<Target>& targets);

}  // namespace raft::scenario

extern template class raft::OneOf<raft::scenario::AnyCondition>;
