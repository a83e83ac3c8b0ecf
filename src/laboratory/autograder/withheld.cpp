#include "autograder/withheld.h"

#include <algorithm>
#include <format>

#include "autograder/words.h"

namespace raft::autograder {
namespace {

std::vector<std::string> keysMissingIn(const Step& step, bool challenge) {
  const ReportedState& state = step.answer.state;
  std::vector<std::string> keys;
  if (!state.role) keys.emplace_back("`role`");
  if (!state.term) keys.emplace_back("`term`");
  if (!state.votedFor) keys.emplace_back("`votedFor`");
  if (challenge) return keys;
  if (!state.log) keys.emplace_back("`log`");
  if (!state.committed) keys.emplace_back("`committed`");
  const bool hasSnapshot =
      step.after.snapshotIndex > 0U || (step.cause == Step::Cause::Message && step.restores());
  if (hasSnapshot && !state.snapshotIndex) keys.emplace_back("`snapshotIndex`");
  if (hasSnapshot && !state.snapshotTerm) keys.emplace_back("`snapshotTerm`");
  return keys;
}

bool appliesCommand(const Record& record, const Step& step) {
  return std::ranges::any_of(step.answer.lines, [&](const Line& line) {
    const auto* applied = std::get_if<AppliedLine>(&line);
    return applied && std::ranges::count(record.commands, applied->command) != 0;
  });
}

}  // namespace

std::string withheldIn(const Record& record, bool challenge) {
  bool hasLeader = false;
  for (const Event& event : record.events) {
    const auto* step = std::get_if<Step>(&event.what);
    if (!step || !step->answer.done) continue;
    const ReportedState& state = step->answer.state;
    if (const auto keys = keysMissingIn(*step, challenge); !keys.empty()) {
      return std::format("At {}, {} did not report {}. Report the whole state after every step.",
                         spanText(event.time.sinceOrigin()), step->server, text::andList(keys));
    }
    // A key that keeps the value of the starter code tells as little as a missing one.
    hasLeader |= state.role == RoleName::Leader;
    if ((!hasLeader || (!challenge && state.committed == 0U)) && appliesCommand(record, *step)) {
      return std::format("{} applied a command, but {}. Report the state that the server uses.",
                         step->server,
                         hasLeader ? "its `committed` is 0" : "no server's `role` has been leader");
    }
  }
  return {};
}

}  // namespace raft::autograder
