#include "autograder/profile.h"

#include <algorithm>

#include "autograder/assignment.h"
#include "autograder/clocks.h"
#include "autograder/shrink.h"
#include "autograder/stall.h"

namespace raft::autograder {
namespace {

bool electAndPropose(Trial& trial) {
  for (int i = 0; i < 9; ++i) {
    trial.wait(trial.ms(100));
    if (electsInHaste({trial.cluster(), trial.all(), Time(), trial.now()})) return true;
  }
  for (const ServerId id : trial.all()) trial.propose(id);
  trial.wait(trial.timeouts(1));
  return true;
}

void noteReportedState(const Record& record, Profile& profile) {
  for (const Event& event : record.events) {
    const auto* step = std::get_if<Step>(&event.what);
    if (!step) continue;
    const ReportedState& state = step->after;
    profile.reportsRoles |= state.role.has_value();
    profile.reportsState |=
        state.role || state.term || state.votedFor || state.log || state.committed;
  }
  const auto isRpc = [&](const Message& each) { return record.lineOf(each).rpc.has_value(); };
  if (record.paperMessages && !record.messages.empty() &&
      std::ranges::none_of(record.messages, isRpc)) {
    profile.formatError = "No message has the `type` RequestVote";
  }
}

// The tick keeps its share of the election timeout, unless the program counts ticks as 10 ms each:
// for its elections, or else for its heartbeats, whose number then changes with the tick.
Duration tickFor(Program& program, const Traits& traits, const Record& start) {
  using std::chrono::milliseconds;
  Traits scaled = traits;
  scaled.tick = std::max(std::chrono::floor<milliseconds>(traits.timeout / 30), milliseconds(1));
  const bool usesTicks = !std::get<Step>(start.events.at(0).what).wake;
  if (scaled.tick == traits.tick || !usesTicks || !readsNow(program, traits)) return traits.tick;
  // One seed for all gradings, so that a replay gets the same tick.
  const auto messagesWith = [&](const Traits& these) {
    return Trial::play(program, these, scriptFor("tick", true, 3, 1, these), electAndPropose)
        .record.messages.size();
  };
  const std::size_t usual = messagesWith(traits);
  const std::size_t other = messagesWith(scaled);
  return other < 2 * usual && usual < 2 * other ? scaled.tick : traits.tick;
}

bool endsInSilence(const Record& record) {
  return record.messages.empty() || record.end - record.messages.back().sent > record.timeout * 2;
}

// No verdict about such a program would repeat, so it fails at its start.
TrialResult withRealClock(TrialResult start, std::string evidence) {
  start.record.finding =
      findingOf(rule::protocol, start.record.end, {}, std::move(evidence),
                "Use `now`, in milliseconds: the grader's time is virtual, and passes only there.");
  start.processError = ProcessError::Kind::ProtocolViolation;
  return start;
}

}  // namespace

Script scriptFor(const std::string& test, bool challenge, std::uint32_t servers, std::uint64_t seed,
                 const Traits& traits) {
  const auto latency = static_cast<Duration::rep>(5 - (seed + 3) % 4);
  return emptyScript(test, challenge, servers, seed, traits.timeout * latency / 300);
}

Profile profileOf(Program& program, const Options& options, const std::string& name) {
  Profile profile;
  Traits& traits = profile.traits;
  const TestCase* named = testNamed(name);
  if (named && named->isOfService()) named = &allTests().front();  // these runs have no clerks
  const std::string test(named ? named->name : name);
  if (named && options.isLab) traits.labPart = labPartOf(*named);
  const auto play = [&](const std::function<bool(Trial&)>& how) {
    TrialResult played =
        Trial::play(program, traits, scriptFor(test, true, 3, options.firstSeed, traits), how);
    if (played.processError) profile.processError = played;
    return played;
  };
  traits.timeout = traits.suggestedTimeout = options.longestTimeout.value_or(traits.timeout);
  const TrialResult start = play({});
  if (profile.processError) return profile;
  const Ready ready = std::get<Step>(start.record.events.at(0).what).answer.ready.value_or(Ready());
  if (!options.longestTimeout) traits.timeout = ready.longestTimeout.value_or(traits.timeout);
  traits.paperMessages = ready.paperMessages && !options.fair;
  traits.orderedLinks = ready.orderedLinks && !options.fair;
  profile.announced = ready.parts;
  traits.parts = {.snapshots = ready.parts.snapshots, .clients = ready.parts.clients};
  traits.tick = tickFor(program, traits, start.record);
  const TrialResult first = play(electAndPropose);
  profile.formatError = first.formatError;
  noteReportedState(first.record, profile);
  if (profile.processError) return profile;
  const TrialResult second = play(electAndPropose);
  profile.runsDiffer = !profile.processError && !haveSameOutput(first.record, second.record);
  if (profile.processError || (!profile.runsDiffer && !endsInSilence(first.record))) return profile;
  if (std::optional<std::string> evidence = readsRealClock(program, traits)) {
    profile.processError = withRealClock(start, *std::move(evidence));
    profile.runsDiffer = false;
  }
  return profile;
}

}  // namespace raft::autograder
