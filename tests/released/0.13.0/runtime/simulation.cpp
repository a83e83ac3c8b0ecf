// Uses what the headers of the state machine, the simulator and the trace have gained since 0.5.0.
#include <expected>

#include <raftlab/machine/forms.h>
#include <raftlab/machine/machine.h>
#include <raftlab/sim/contexts.h>
#include <raftlab/sim/state_machine.h>
#include <raftlab/trace/narrator.h>
#include <raftlab/trace/opening.h>
#include <raftlab/trace/phrase.h>

#include "expect.h"
#include "machines.h"

namespace {

using raft::MachineVersion;
namespace machine = raft::machine;
namespace sim = raft::sim;
namespace trace = raft::trace;

static_assert(sim::StateMachine<Text2> && sim::Applies<Text2> && !sim::AppliesCommands<Text2>);
static_assert(trace::neverMark == "at no time: " && trace::alwaysMark == "at all times: ");

struct Sink final : raft::SnapshotSink {
  void write(std::string_view bytes) override { all += bytes; }
  std::string all = {};
};

struct Source final : raft::SnapshotSource {
  explicit Source(std::string_view bytes, MachineVersion of = 1) : rest(bytes) { version = of; }
  std::string_view read(std::uint64_t size) override {
    const std::string_view part = rest.substr(0, size);
    rest.remove_prefix(part.size());
    return part;
  }
  std::uint64_t left() const override { return rest.size(); }
  std::string_view rest;
};

template <class Result>
struct Returning : Text {
  Result result = {};
  Result load(std::string_view) const { return result; }
};

template <class Result>
bool loadsWith(Result result) {
  Returning<Result> state{{}, result};
  Source source("");
  return machine::loadFrom(source, state);
}

struct Caching : Text {
  std::uint64_t cached = 0;
  std::uint64_t digest() { return cached = text.size(); }
};

void formsOfMembers() {
  Text2 state;
  EXPECT(machine::knownVersionOf(state).value == 2 && machine::knownVersionOf(Text()).value == 1);
  EXPECT(machine::applyTo(state, raft::Context{1, {}, 3, 2}, "a") == "a;");
  Sink sink;
  sink.version = 2;
  machine::saveTo(sink, state);
  Source unknown("a", 2);
  EXPECT(sink.all == "2a;" && !machine::loadFrom(unknown, state));
  Caching caching{{"abc"}};
  EXPECT(!machine::digestOf(state) && machine::digestOf(caching) == 3U);

  using Expected = std::expected<void, int>;
  EXPECT(loadsWith(std::errc()) && !loadsWith(std::errc::io_error));
  EXPECT(loadsWith(Expected()) && !loadsWith(Expected(std::unexpect, 1)));
  EXPECT(loadsWith(0) && !loadsWith(-1) && loadsWith(std::error_code()));
}

void versionsOfAMachine() {
  machine::MachineOf<Text2> typed;
  machine::Machine& any = typed;
  Source source("2a;", 2);
  EXPECT(any.version.value == 1 && any.knownVersion().value == 2 && any.load(source));
  any.onTimeSet({}, {});
  Sink sink;
  any.save(sink);
  EXPECT(sink.version.value == 2 && sink.all == "2a;" && typed.state().timesSet == 1);
}

void contextsOfARun() {
  const sim::Contexts contexts(7, 2);
  const raft::Context first = contexts.of(1);
  EXPECT(first.index.value == 1 && first.version == contexts.versionAfter(0));
  EXPECT(contexts.known().value == 2 && !contexts.versionsText().empty());
  EXPECT(sim::Contexts().known().value == 1);
}

struct Loud : Text {
  std::string apply(std::string_view command) { return Text::apply(command) + "!"; }
};

void earlierReleases() {
  const raft::Entry entry{.term = 1, .command = "a"};
  sim::AnyStateMachine sound = {Text2(), Text()};
  sound.drawFrom(7);
  sound.apply(1, entry);
  EXPECT(sound.mistake() == nullptr && sound.contexts().known().value == 2);
  EXPECT(sound.as<Text2>()->text.starts_with('a'));

  sim::AnyStateMachine changed = {Loud(), Text()};
  changed.apply(1, entry);
  const sim::AnyStateMachine::Mistake* mistake = changed.mistake();
  EXPECT(mistake && mistake->kind == "SameAsEarlierRelease" && !mistake->sentence.empty() &&
         !mistake->isException);
}

struct Counting final : trace::FactSink {
  void told(const trace::Fact& fact) override { facts += fact.pluralReason.empty() ? 1 : 0; }
  int facts = 0;
};

void narration() {
  Counting first;
  Counting second;
  trace::Narrator narrator(first);
  narrator.tellTo(second);
  narrator.tell({}, trace::Healed{});
  EXPECT(first.facts == 0 && second.facts == 1);

  const trace::Names names;
  const trace::Phrase::Cited cited = trace::Phrase(names).citing("it is late <§5.1>", {});
  EXPECT(cited.text == "it is late (§5.1)" && cited.sections == "§5.1");
}

}  // namespace

int main() try {
  formsOfMembers();
  versionsOfAMachine();
  contextsOfARun();
  earlierReleases();
  narration();
} catch (...) {
  EXPECT(!"nothing throws");
}
