// The rules about applied commands and replies. They need no reported state.
#include <algorithm>

#include "grade/judge/judge.h"
#include "grade/words.h"

namespace raft::grade {

void Judge::checkCommands(const Step& step) {
  if (step.cause == Step::Cause::Command) {
    proposals_[record_.commands[step.message - 1]] = {.server = step.server, .step = judged()};
  }
  const std::vector<Line>& lines = step.answer.lines;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const bool counts = i < step.effectiveLines().size();
    if (const auto* line = std::get_if<AppliedLine>(&lines[i])) {
      const auto proposal = proposals_.find(line->command);
      if (proposal == proposals_.end()) continue;
      proposal->second.applied = true;
      historyOf(step.server).applied.insert(line->index);
      if (counts) checkApplied(step.server, *line, proposal->second);
    } else if (const auto* reply = std::get_if<ReplyLine>(&lines[i])) {
      const bool isProposed = 1 <= reply->id && reply->id <= proposals_.size();
      if (counts && isProposed) {
        replied_.push_back({record_.commands[reply->id - 1], step.server, judged()});
      }
    }
  }
}

void Judge::checkApplied(ServerId server, const AppliedLine& line, const Proposal& proposal) {
  ServerHistory& history = historyOf(server);
  checkMajority(server, line.command, proposal);
  const auto [first, isNew] = applied_.try_emplace(line.index, line.command, server);
  if (const Applied& other = first->second; other.command != line.command) {
    reportViolation(rule::evenInChallenge(rule::agreement), {server, other.server},
                    fmt::format("{} applied {} at index {}, where {} has applied {}.", server,
                                line.command, line.index, other.server, other.command),
                    "All servers apply the same command at an index.");
  }
  if (history.lastApplied && line.index <= *history.lastApplied) {
    reportViolation(rule::order, {server},
                    fmt::format("{} applied index {} after index {}.", server, line.index,
                                *history.lastApplied),
                    "Apply each entry once, in the order of the log (`lastApplied`).");
  }
  history.lastApplied = line.index;
  history.highestApplied = std::max(history.highestApplied.value_or(line.index), line.index);
  for (const ServerId id : isNew ? allServers() : ServerSet{server}) checkNoGaps(id);
  checkRepliedCommands(server, line.command, proposal);
}

// By the vector clocks, the command must have reached a majority, and that must have happened
// before this step.
void Judge::checkMajority(ServerId server, const std::string& command, const Proposal& proposal) {
  const ServerSet informed = those(allServers(), [&](ServerId id) {
    return vectorClock()[id] != 0 &&
           clocks_[vectorClock()[id] - 1][proposal.server] >= proposal.step;
  });
  if (isMajority(informed)) return;
  ServerSet reached = groups_.empty() ? allServers() : ServerSet();
  for (const ServerSet& group : groups_) {
    if (group.contains(server)) reached = reached | group;
  }
  const Advice advice = "Apply only what is committed: what a majority has acknowledged.";
  if (!isMajority(reached) && partitionStep_ < proposal.step) {
    const ServerSet others = reached - ServerSet{server};
    return reportViolation(
        rule::evenInChallenge(rule::majority), reached,
        fmt::format("{} applied {} while it could reach {}: that is {} of {} servers.", server,
                    command, others.empty() ? "nobody" : "only " + namesOf(others), reached.size(),
                    record_.servers),
        advice);
  }
  reportViolation(rule::majority, {},
                  fmt::format("{} applied {}, which only {} of {} servers {} known to have: {}.",
                              server, command, informed.size(), record_.servers,
                              informed.size() == 1 ? "is" : "are", namesOf(informed)),
                  advice);
}

void Judge::checkNoGaps(ServerId server) {
  const ServerHistory& history = historyOf(server);
  for (const auto& [index, other] : applied_) {
    if (!history.highestApplied || index >= *history.highestApplied) return;
    if (history.applied.contains(index)) continue;
    return reportViolation(
        rule::agreement, {server, other.server},
        fmt::format("{} applied index {}, but not {}, which {} has applied at index {}.", server,
                    *history.highestApplied, other.command, other.server, index),
        "All servers apply the same commands, and leave none out.");
  }
}

// A command that has got its reply must be applied before any command that is proposed later.
void Judge::checkRepliedCommands(ServerId server, const std::string& command,
                                 const Proposal& proposal) {
  std::erase_if(replied_, [&](const Replied& each) { return proposals_[each.command].applied; });
  for (const Replied& each : replied_) {
    if (each.step >= proposal.step) continue;
    reportViolation(
        rule::reply, {each.server},
        fmt::format("{} confirmed {} at {}, but nobody applied it, and {} has now applied the "
                    "later {}.",
                    each.server, each.command,
                    spanText(record_.events[each.step - 1].time.sinceOrigin()), server, command),
        "Reply only when the entry is committed, and check that it is still the client's.");
  }
}

}  // namespace raft::grade
