// A simulated cluster with faults, watched by the checkers, the narrator and an observer of the
// user's; the answers to "why?"; the specification; and text.
#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include <raftlab/check/checkers.h>
#include <raftlab/explain/journal.h>
#include <raftlab/explain/why.h>
#include <raftlab/sim/world.h>
#include <raftlab/spec/raft.h>
#include <raftlab/text/text.h>
#include <raftlab/trace/json.h>
#include <raftlab/trace/narrator.h>
#include <raftlab/trace/notation.h>
#include <raftlab/trace/observer.h>
#include <raftlab/trace/story.h>

#include "expect.h"

namespace {

using namespace std::chrono_literals;
using raft::Envelope;
using raft::Server;
using raft::ServerId;
using raft::Time;
namespace check = raft::check;
namespace explain = raft::explain;
namespace sim = raft::sim;
namespace trace = raft::trace;

// Keeps the last command.
struct Cell {
  std::string value;
  std::string apply(std::string_view command) { return value = command; }
  std::string save() const { return value; }
  void load(std::string_view bytes) { value = bytes; }
  std::optional<raft::Command> find(const raft::Command&) const { return value.c_str(); }
};
static_assert(sim::StateMachine<Cell>);

struct Greetings {
  sim::Request next(std::string_view, raft::Random&) { return {.command = "hello"}; }
  void answered(const raft::Command& reply) { EXPECT(reply == "hello"); }
  bool operator==(const Greetings&) const = default;
};
static_assert(sim::Workload<Greetings>);

// Notes which of its functions a world calls.
struct Calls final : trace::Observer {
  std::set<std::string> seen;
  bool wantsFacts() const override { return false; }
  void started(Time, const Server&, bool) override { seen.insert("started"); }
  void stepped(const trace::Step& step) override {
    if (step.after.isLeader() && step.effects.proposed) seen.insert("stepped");
  }
  void sent(Time, const Envelope&) override { seen.insert("sent"); }
  void duplicated(Time, const Envelope&) override { seen.insert("duplicated"); }
  void lost(Time, const Envelope&, trace::Lost) override { seen.insert("lost"); }
  void intervened(Time, raft::Duration) override { seen.insert("intervened"); }
  void crashed(Time, const Server&, bool) override { seen.insert("crashed"); }
  void changed(Time, ServerId, const trace::WorldChange&) override { seen.insert("changed"); }
  void client(Time, const trace::ClientDeed&) override { seen.insert("client"); }
  void read(Time, const trace::ReadDeed&) override { seen.insert("read"); }
  void replied(Time, ServerId, const trace::Replied&) override { seen.insert("replied"); }
  void invariantBroken(Time, const Server&, const char*) override { EXPECT(!"invariants hold"); }
};

struct Kinds final : trace::FactSink {
  std::set<std::string_view> seen;
  void told(const trace::Fact& fact) override {
    seen.insert(trace::kindName(fact));
    EXPECT(!trace::isFinding(fact) && fact.step > 0 && fact.time >= Time(0));
    if (const auto* vote = fact.as<raft::VoteGranted>()) EXPECT(vote->candidate != fact.server);
  }
  bool readsReasons() const override { return false; }
};

struct Watchers final : trace::Observers<Watchers> {
  Calls calls;
  check::Checkers checkers;
  explain::Journal journal;
  Kinds kinds;
  trace::Narrator narrator{kinds};
  static void each(auto& own, auto visit) {
    visit(own.calls);
    visit(own.checkers);
    visit(own.journal);
    visit(own.narrator);
  }
};

// Server 1 times out long before the others, so it leads whatever the seed is.
sim::WorldSettings settings() {
  const sim::HostSettings first{.raft = {},
                                .disk = {.latencyMin = 1ms, .latencyMax = 2ms, .queues = false},
                                .clock = {.driftPerMillion = 100},
                                .pace = {.applyMin = 0ms, .applyMax = 1ms},
                                .entriesKept = 5,
                                .durable = {},
                                .firstTimeout = 10ms};
  const sim::HostSettings others{{2s, 3s, 50ms}, {0ms, 0ms, false}, {0}, {}, 5, {}, 2s};
  const sim::ClientSettings client{.start = Time(100ms),
                                   .interval = 10ms,
                                   .timeout = 500ms,
                                   .retry = 50ms,
                                   .requests = 2,
                                   .workload = Greetings{}};
  return {.servers = 3,
          .members = raft::ServerSet{1, 2, 3},
          .seed = 7,
          .hosts = {first, others},
          .link = {.up = true, .latencyMin = 1ms, .latencyMax = 3ms, .lossPerMillion = 0},
          .clients = {client},
          .machine = Cell{}};
}

void serve(sim::World& world, Watchers& all) {
  EXPECT(world.runUntil(1s, all, [](const sim::World& it) { return it.leader() == ServerId{1}; }));
  EXPECT(world.nextEvent() >= world.now());
  world.step(all);
  world.runUntil(1s, all);
  EXPECT(world.now() == Time(1s) && world.size() == 3 && world.events() > 0);
  EXPECT(world.clients().at(0).state == sim::Client::State::Done);
  world.give(1, raft::Propose{{"bye"}}, all);
  world.runUntil(1200ms, all);
  world.read(1, "any", false, all);
  world.takeSnapshot(2, all);
  world.runUntil(1300ms, all);
  EXPECT(std::get<trace::ReadAnswered>(present(world.lastRead())).value == raft::Command("bye"));
  EXPECT(world.machine(3).as<Cell>()->value == "bye" && world.machine(3).save() == "bye");
  EXPECT(world.disk(2).snapshot.lastIncludedIndex == world.machine(2).lastApplied());
  EXPECT(world.clock(1) > world.clock(2) && world.deadline(2) > world.now());
  EXPECT(world.diskSpeed(1).latencyMax == 2ms && !world.isWriting(1));
}

void disturb(sim::World& world, Watchers& all) {
  world.arrange(1, 2, sim::Carriage{.lost = {}, .latency = 2ms, .copyLatency = 4ms});
  world.crash(3, all);
  world.pause(2, all);
  EXPECT(!world.isUp(3) && world.isPaused(2) && all.journal.of(3).down == world.now());
  world.runUntil(1400ms, all);
  world.restart(3, all);
  world.resume(2, all);
  world.partition({{1, 2}, {3}}, all);
  world.setLink(2, 3, trace::Link{true, 2ms, 4ms, 0, 0}, all);
  EXPECT(!world.network().isUp(1, 3) && world.network().link(2, 3).latencyMax == 4ms);
  world.heal(all);
  world.stallDisk(2, std::nullopt, all);
  world.failWrites(3, trace::WritesFail{.next = 1, .every = 1, .until = {}}, all);
  EXPECT(world.diskFaults(2).stalls && world.diskFaults(3).any());
  world.mendDisk(2, all);
  world.mendDisk(3, all);
  world.reseed(8);
  world.runUntil(1600ms, all);
  world.give(1, raft::TransferLeadership{2}, all);
  world.runUntil(1800ms, all);
  EXPECT(present(all.journal.transfer()).state == explain::RequestState::Complete);
  world.timeOut(3, all);
  world.runUntil(2s, all);
  EXPECT(world.leader() == ServerId{3} && !all.journal.change());
}

explain::View viewOf(const sim::World& world, const explain::Journal& journal) {
  explain::View view{.now = world.now(), .up = {1, 2, 3}, .paused = {}, .badDisks = {}};
  for (const ServerId id : view.up) {
    view.servers.push_back(&world.server(id));
    view.due.push_back(world.deadline(id));
    view.clocks.push_back(world.clock(id));
    view.reaches.push_back(view.up);
    view.latency.emplace_back(3, 1ms);
    view.writeTime.emplace_back(0);
  }
  view.names = trace::Names({"A", "B", "C"});
  view.journal = &journal;
  view.committed = &world.server(3).log;
  return view;
}

void askWhy(const explain::View& view) {
  using namespace explain;
  EXPECT(authority(view) == 3U && view[3].isLeader() && whyNoMember(view, 1).empty());
  for (const Answer& answer :
       {whyNoLeader(view), whyNotCommitted(view, 2), whyNotCommitted(view, 2, 1),
        whyNoVote(view, 1, 2), whyRole(view, 1), whyInTerm(view, 1), whyLogsDiffer(view, 1, 2),
        whySnapshot(view, 2), whyNotApplied(view, 1, 99), whyChangeNotComplete(view),
        whyNoVoter(view, 1), whyChange(view), whyTransfer(view), whyReadWaits(view, 3)}) {
    EXPECT(!answer.empty());
  }
}

void watchARun() {
  sim::World world(settings());
  Watchers all;
  all.checkers.conformance.emplace(3);
  all.checkers.judges = {.properties = true, .invariants = true, .specification = true};
  serve(world, all);
  disturb(world, all);
  all.checkers.finish(world.now());
  EXPECT(!all.checkers.isViolated() && !all.checkers.violation());
  EXPECT(all.calls.seen.size() == 11);  // each function of Calls that notes its name
  EXPECT(all.kinds.seen.contains("becameLeader") && all.kinds.seen.contains("partitioned"));
  askWhy(viewOf(world, all.journal));
}

void loseADisk() {
  sim::World world(settings());
  check::Checkers checkers(check::ProgressSettings{.link = {}, .diskLatencyMax = 2ms});
  world.runUntil(1s, checkers);
  const sim::World before = world;
  EXPECT(before == world);
  world.crash(3, checkers);
  world.flipBit(3, 2, checkers);
  world.restart(3, checkers);
  EXPECT(!world.isUp(3) && !(before == world));
  world.crash(2, checkers, std::nullopt, true);
  world.loseDisk(2, checkers);
  world.restart(2, checkers);
  EXPECT(checkers.isViolated());
  const check::Violation violation = checkers.violations().at(0);
  EXPECT(violation.property == check::Property::Durability && violation.time == Time(1s));
  EXPECT(check::nameOf(violation) == "Durability" && !check::tell(violation).empty());
  EXPECT(std::string_view(check::nameOf(check::Property::ElectionSafety)) == "ElectionSafety");
  EXPECT(check::meaningOf(check::Property::LogMatching) != nullptr);
}

void narrate(trace::FactSink& sink, const trace::Names& names) {
  trace::Narrator narrator(sink, names);
  sim::World(settings()).runUntil(200ms, narrator);
}

void tellARun() {
  const trace::Names names({"Ann", "Bob", "Cid"});
  std::string json;
  trace::JsonLines lines(names, json);
  narrate(lines, names);
  EXPECT(json.contains(R"("kind":"becameLeader")") && json.contains(R"("server":"Ann")"));
  std::string one;
  trace::appendJson(one, {.time = 5ms, .step = 1, .what = trace::Healed{}}, names);
  EXPECT(one.contains(R"("time":5000)") && one.contains(R"("kind":"healed")"));
  std::string page;
  bool heard = false;
  trace::Story story({.names = names,
                      .servers = 3,
                      .width = 100,
                      .colour = false,
                      .ascii = true,
                      .details = true,
                      .explain = false,
                      .legend = false,
                      .listener = [&](const trace::Told& told) { heard |= !told.text.empty(); }},
                     page);
  narrate(story, names);
  story.finish();
  EXPECT(heard && page.contains("Ann"));
}

void notation() {
  using namespace trace;
  const Names names({"Ann", "Bob"});
  const raft::Log log{{1, "abc"}};
  const Envelope envelope{1, 2, raft::TimeoutNow::Request{1, 1}};
  const Server server = Server::start(1, raft::ServerSet{1, 2}, {}, 1, Time(0));
  EXPECT(names.of(ServerId{2}) == "Bob" && decimal(125, 10) == "12.5");
  for (const std::string& each :
       {names.of(raft::ServerSet{1, 2}), text(Time(12ms)), percent(15'000), entryText(3, 2),
        placeIn(log, 1), entriesText(1, log.from(1)), entriesInFull(1, log.from(1)), logText(log),
        commandText("abc"), entryMeaning(log[1]), configurationText(server.configuration, names),
        shareText({1}, server.configuration), wishText({.voters = {2}}, names),
        stateText(server, names), messageText(envelope, names), bandwidthText(1000),
        std::string(messageName(envelope.message))}) {
    EXPECT(!each.empty());
  }
}

void specification() {
  namespace spec = raft::spec;
  spec::Raft state(3);
  const auto deliver = [&] {
    for (int left = 20; left > 0 && !state.messages.empty(); --left) {
      const spec::Message message = state.messages.begin()->first;
      EXPECT(state.Receive(message) == nullptr);
    }
  };
  const spec::Unmet unmet = state.BecomeLeader(1);
  EXPECT(unmet != nullptr && !spec::Next(state, {1}).empty());
  EXPECT(!state.Timeout(1) && !state.RequestVote(1, 1) && !state.RequestVote(1, 2));
  EXPECT(state.messages.begin()->first.mtype == spec::RequestVoteRequest);
  deliver();
  EXPECT(!state.BecomeLeader(1) && state.state[1] == spec::Leader && state.votedFor[2] == 1);
  EXPECT(!state.ClientRequest(1, 42) && !state.AppendEntries(1, 2));
  deliver();
  EXPECT(!state.AdvanceCommitIndex(1) && state.commitIndex[1] == 1 && state.isQuorum(1, {1, 2}));
  EXPECT(spec::Len(state.log[2]) == 1 && state.log[2][1].value == 42);
  EXPECT(!state.Restart(1) && spec::LastTerm(state.log[1]) == state.currentTerm[1]);
}

void text() {
  using namespace raft::text;
  std::string_view rest = "äb";
  EXPECT(takeCharacter(rest).code == 0xe4 && takePrintable(rest) == "b");
  EXPECT(isUtf8("ä") && !isUtf8("\xff") && hex("\x01\xff") == "01ff" && columns("äb") == 2);
  std::string json;
  appendJsonString(json, "a\"");
  EXPECT(json == R"("a\"")" && inQuotes("a\"") == json && printable("\x01") == "\\x01");
  EXPECT(inAscii("abc") == "abc" && shortened("abcdef", 3, ".") == "ab." && trimmed(" a ") == "a");
  EXPECT(linesOf("aaa bbb", 4).size() == 2 && wrapped("aaa", 10, 2).starts_with("  aaa"));
  EXPECT(counted(3, "key") == "3 keys" && orList({"a", "b"}) == "a or b");
  EXPECT(andList({"a", "b"}) == "a and b" && nearest("leeder", {"leader", "x"}) == "leader");
  EXPECT(suggestion("leeder", {"leader"}, "a role").contains("leader") && parseCount("12") == 12U);
  EXPECT(raft::text::quoted("a") == "'a'" && Style{.colour = false}.bold("a") == "a");
}

}  // namespace

int main() try {
  watchARun();
  loseADisk();
  tellARun();
  notation();
  specification();
  text();
} catch (...) {
  EXPECT(!"nothing throws");
}
