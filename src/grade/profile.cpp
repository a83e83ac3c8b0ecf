#include "grade/profile.h"

#include <algorithm>

#include "grade/shrink.h"

namespace raft::grade {
namespace {

bool electAndPropose(Trial& trial) {
  trial.wait(trial.timeouts(3));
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

}  // namespace

Script scriptFor(const std::string& test, bool challenge, std::uint32_t servers, std::uint64_t seed,
                 const Traits& traits) {
  const auto latency = static_cast<Duration::rep>(5 - (seed + 3) % 4);
  return emptyScript(test, challenge, servers, seed, traits.timeout * latency / 300);
}

Profile profileOf(Program& program, const Options& options, const std::string& test) {
  Profile profile;
  Traits& traits = profile.traits;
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
  traits.paperMessages = ready.paperMessages;
  traits.orderedLinks = ready.orderedLinks;
  const TrialResult first = play(electAndPropose);
  profile.formatError = first.formatError;
  noteReportedState(first.record, profile);
  if (profile.processError) return profile;
  const TrialResult second = play(electAndPropose);
  profile.runsDiffer = !profile.processError && !haveSameOutput(first.record, second.record);
  return profile;
}

}  // namespace raft::grade
