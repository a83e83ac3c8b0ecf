// A scenario as a value, after reading and checking its file.
//
// readScenario() makes it from a tree of values, and run.h runs it. Each part has its position in
// the file, so that a failure in a run can name the line.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "properties/violation.h"
#include "scenario/language/condition.h"
#include "scenario/language/value.h"
#include "scenario/language/words.h"
#include "scenario/store/store.h"
#include "sim/rules.h"
#include "sim/world.h"

namespace raft::scenario {

// "A -> B", "leader <-> others": links by their ends.
struct Arrow {
  std::vector<Target> from;
  std::vector<Target> to;
  bool bothWays = false;
};

// The changed settings of a link. All others stay.
struct LinkPatch {
  std::optional<Duration> latencyMin = {};
  std::optional<Duration> latencyMax = {};
  std::optional<std::vector<trace::Quantile>> quantiles = {};  // of the latency; absent: uniform
  std::optional<std::uint32_t> lossPerMillion = {};
  std::optional<std::uint32_t> duplicatePerMillion = {};
  std::optional<std::uint64_t> bitsPerSecond = {};  // 0: no limit

  void applyTo(trace::Link& link) const;
};
struct ArrowPatch {
  Arrow arrow;
  LinkPatch patch;
};
struct NetworkPatch {
  LinkPatch all = {};                  // of every link
  std::vector<ArrowPatch> links = {};  // then of these, in order
};

// Actions.
struct Propose {
  std::vector<std::string> commands = {};
  Target to = {.kind = Target::Kind::Leader};
};
struct ReadKey {
  std::string key;
  Target from = {.kind = Target::Kind::Leader};
  bool local = false;  // from that server's own state, which may be old
};
struct ChangeMembers {           // the leader is asked
  std::vector<Target> all = {};  // the new voters, and the only members; or:
  std::vector<Target> add = {};
  std::vector<Target> learners = {};
  std::vector<Target> remove = {};
};
struct ServerAction {
  enum class Verb : std::uint8_t { Crash, Restart, Pause, Resume, Snapshot, TimeOut };
  Verb verb = Verb::Crash;
  std::vector<Target> targets;
  // Crash, in the middle of a write: so many entries of unfinished writes are complete on the disk.
  std::optional<std::uint64_t> whole = {};
};
// Why it is impossible for a server in this state, such as "is down already". Null if it is not.
const char* contradiction(ServerAction::Verb verb, StateWord state);
struct TransferLeadership {
  Target from = {.kind = Target::Kind::Leader};
  Target to;
};
struct Suspect {  // a hint that servers are down, which may be false
  std::vector<Target> servers = {};
  std::vector<Target> by = {{.kind = Target::Kind::Others}};
};
struct DiskAction {  // disk: {A: stalls}
  enum class Verb : std::uint8_t { Stall, Fail, Mend, FlipBit, Lose };
  Verb verb = Verb::Stall;
  trace::WritesFail failing = {};
  std::optional<Duration> span = {};  // how long it stalls or fails
  Index entry = 0;                    // in which a bit flips
};
struct ChangeDisks {
  struct One {
    std::vector<Target> targets;
    DiskAction action;
  };
  std::vector<One> disks;
};
struct Partition {
  std::vector<std::vector<Target>> groups;  // all other servers are one more group
  std::vector<Target> bridge = {};          // in every group
};
struct Cut {
  std::vector<Arrow> arrows;
  bool up = false;  // true: repair
};
struct Heal {
  std::vector<Arrow> links = {};  // empty: all
};
struct ChangeNetwork {
  NetworkPatch patch;
};
struct ArrangeMessages {  // message: {A -> B: is lost}
  struct One {
    Arrow arrow;
    std::vector<sim::Carriage> next;  // of the next messages, in order
  };
  std::vector<One> links;
};
struct MessageFate {  // message 3 arrives in 1 s
  enum class Kind : std::uint8_t { IsLost, Arrives, GetsCopy };
  std::uint64_t number = 0;  // sim::Ticket
  Kind kind = Kind::IsLost;
  Duration in = Duration(0);  // from now until it, or its copy, arrives
};
struct ChangeFlights {  // in flight: {A -> B: message 3 is lost}
  struct One {
    Arrow arrow;
    MessageFate fate;
  };
  std::vector<One> links;
};
struct Note {
  std::string text;
};
struct DrawAnew {  // seed: 7
  std::uint64_t seed = 0;
};
struct NameServers {  // name: {old: leader}
  std::string name;
  std::vector<Target> targets;
};
struct Expect {
  std::vector<Condition> conditions;
};
struct AskWhy {  // why: there is a leader
  std::vector<Condition> conditions;
};
// The conditions must hold, or must not, at every moment from now to the end of the watch.
struct Watch {
  bool never = false;  // none of them may hold; otherwise all must hold
  std::vector<Condition> conditions;
  std::optional<Time> until = {};     // a time of the run,
  std::optional<Duration> span = {};  // or a time after the step; neither: to the end of the run
};

// The position of something in its file. Equality ignores it.
struct Written : Position {
  Written(Position at = {}) : Position(at) {}
  bool operator==(const Written&) const { return true; }
};

struct AnyAction {
  using Kinds = std::variant<Propose, ReadKey, ChangeMembers, ServerAction, ChangeDisks, Partition,
                             Cut, Heal, ChangeNetwork, ArrangeMessages, Note, NameServers, Expect,
                             AskWhy, Watch, TransferLeadership, DrawAnew, Suspect, ChangeFlights>;
};

struct Action {
  using What = OneOf<AnyAction>;
  Written at = {};
  What what = {};
};

struct Step {
  Written at = {};
  // The start: at a time, a while after the previous step, or when conditions hold. Without any of
  // these, together with the previous step. With `every` or `eachTime`, the step repeats from the
  // previous step to the end of the run, and the steps after it do not wait.
  std::optional<Time> time = {};
  std::optional<Duration> after = {};
  Duration spread = Duration(0);  // of a range for `time` or `after`: the seed draws the rest
  // It acts after so many events of its instant, counted from the previous step. Absent: after all.
  std::optional<std::uint64_t> afterEvents = {};
  bool meanwhile = false;  // the next step goes on waiting as if this one were not there
  std::optional<DurationRange> every = {};
  std::vector<Condition> eachTime = {};  // when these begin to hold, and `after` has passed
  std::vector<Condition> when = {};
  Duration held = Duration(0);  // `when … for`: how long they must hold without a break
  Duration within = std::chrono::seconds(10);  // the longest wait for `when`, besides `held`
  std::vector<Action> actions = {};
  std::optional<std::string> as = {};  // a name for the servers of the action

  bool repeats() const { return every || !eachTime.empty(); }
  // From the start of the run. Requires `time`.
  DurationRange timeRange() const { return {time->sinceOrigin(), time->sinceOrigin() + spread}; }
};

// A part of `measure`: how long it takes from one moment of a run to another, how often something
// happens in between, or how long clients wait for the answers to their requests.
struct Measure {
  enum class What : std::uint8_t { Duration, Messages, Bytes, Elections, Terms, Requests };
  Written at = {};
  std::string name = {};
  What what = What::Duration;
  std::vector<Condition> from = {};   // begins as soon as all of these hold; empty: with the run
  std::vector<Condition> until = {};  // ends as soon as all of these hold, then or later; likewise
  Duration held = Duration(0);        // how long they must hold from then on without a break
  Duration within = std::chrono::seconds(10);  // the longest wait for the end, or for an answer
};

// The unit of its results: "ms", or what it counts.
std::string_view unitOf(Measure::What what);

// What a lesson asks of its learner, who solves it by adding steps.
struct Task {
  std::string text = {};
  std::vector<Condition> goal = {};       // all must hold at the same moment,
  std::vector<Condition> after = {};      // once all of these have held
  std::vector<std::string> allowed = {};  // kinds of action, as in the file; empty: all
  std::string hint = {};
  std::string closing = {};                   // explains the result
  std::optional<Time> opens = {};             // the moment that the lab shows first
  std::vector<std::string> shows = {"logs"};  // the panels beside the ring
};

// An action of a step that the task does not allow.
struct ForbiddenAction {
  Position at = {};
  std::string key = {};  // "crash"
};

// The settings of a client, with its requests.
struct ClientSettings : sim::ClientSettings, StoreRequests {
  bool operator==(const ClientSettings&) const = default;
};

// Settings with which Raft does not keep what it promises, and why. Equality ignores them.
struct Warnings : std::vector<Mistake> {
  bool operator==(const Warnings&) const { return true; }
};

// Two scenarios are equal if they mean the same, wherever it stands in their files.
struct Scenario {
  std::string title = {};
  std::string about = {};
  std::vector<std::string> names = {};  // [0] is that of server 1
  // The cluster. The members below determine its state machines and clients.
  sim::WorldSettings world = {};
  std::vector<ClientSettings> clients = {};
  kv::Limits sessions = {};            // of the sessions in each server's store
  const sim::Rules* rules = nullptr;   // not in the file: your own rules, instead of the store
  std::vector<ArrowPatch> links = {};  // that differ from world.link, from the start
  std::vector<Step> steps = {};
  bool skipsImpossible = false;     // an impossible action is told, and the run goes on
  std::vector<Action> atEnd = {};   // the file's own `expect`
  std::vector<Action> always = {};  // its `always` and `never`
  std::vector<properties::Property> violates = {};  // the properties that this run must violate
  Written violatesAt = {};
  std::optional<Time> until = {};  // absent: untilAfterLastStep after the last step
  std::vector<Measure> measures = {};
  Warnings warnings = {};
  properties::Judges judges = {};  // of a hunt, not in the file
  std::optional<Task> task = {};
};

// What servers are called that have no names: A, B, C …; of more than 26: s1, s2, s3 …
std::vector<std::string> usualNames(std::uint32_t servers);

// How long a run goes on after its last step, and after the last moment that a watch names.
inline constexpr Duration untilAfterLastStep = std::chrono::seconds(1);

struct Read {
  std::optional<Scenario> scenario = {};  // absent after a mistake
  std::vector<Mistake> mistakes = {};     // sorted by position
};

// Whether contradictory actions, such as the restart of a running server, are mistakes. Programs
// with random steps let the run skip them (RunOptions::skipsImpossible).
enum class Contradictions : std::uint8_t { AreMistakes, AreLeftToTheRun };

// What Contradictions::AreMistakes would report first of the steps from this place on, if anything.
std::optional<Mistake> firstContradiction(const Scenario& scenario, std::size_t firstStep);

Read readScenario(const Value& root, Contradictions = Contradictions::AreMistakes);

}  // namespace raft::scenario

extern template class raft::OneOf<raft::scenario::AnyAction>;
