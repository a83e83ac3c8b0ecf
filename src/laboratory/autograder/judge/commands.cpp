// The rules about applied commands and replies. They need no reported state.
#include <algorithm>
#include <format>

#include "autograder/judge/judge.h"
#include "autograder/words.h"

namespace raft::autograder {

void Judge::checkCommands(const Step& step) {
  if (step.cause == Step::Cause::Command) {
    Proposal& proposal = proposals_[record_.commands[step.message - 1]];
    proposal.steps.push_back(judged());
    proposal.ids.insert(step.message);
    trackAppended(step);
  }
  trackCall(step);
  ServerHistory& history = historyOf(step.server);
  const std::vector<Line>& lines = step.answer.lines;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const bool counts = i < step.effectiveLines().size();
    if (const auto* line = std::get_if<AppliedLine>(&lines[i])) {
      const auto proposal = proposals_.find(line->command);
      if (proposal == proposals_.end()) continue;
      proposal->second.applied = true;
      history.applied.insert(line->index);
      if (counts) checkApplied(step.server, *line, proposal->second);
      if (!counts) appliedInCrash_.try_emplace(line->index, line->command);
    } else if (const auto* restored = std::get_if<RestoredLine>(&lines[i])) {
      history.restored = std::max(history.restored.value_or(restored->index), restored->index);
      if (counts) checkRestoredState(step, *restored);
    } else if (const auto* reply = std::get_if<ReplyLine>(&lines[i]); reply && counts) {
      checkReply(step, *reply);
      if (!record_.isCommand(reply->id)) continue;
      replied_.push_back({record_.commands[reply->id - 1], step.server, judged()});
    }
  }
}

void Judge::checkApplied(ServerId server, const AppliedLine& line, Proposal& proposal) {
  ServerHistory& history = historyOf(server);
  checkMajority(server, line.command, proposal);
  const auto [first, isNew] = applied_.try_emplace(line.index, line.command, server);
  if (const Applied& other = first->second; other.command != line.command) {
    reportViolation(rule::evenInChallenge(rule::agreement), {server, other.server},
                    std::format("{} applied {} at index {}, where {} has applied {}.", server,
                                line.command, line.index, other.server, other.command),
                    "All servers apply the same command at an index.");
  }
  if (history.lastApplied && line.index <= *history.lastApplied) {
    reportViolation(rule::order, {server},
                    std::format("{} applied index {} after index {}.", server, line.index,
                                *history.lastApplied),
                    "Apply each entry once, in the order of the log (`lastApplied`).");
  }
  history.lastApplied = line.index;
  history.highestApplied = std::max(history.highestApplied.value_or(line.index), line.index);
  if (isNew) {
    proposal.indexes.push_back(line.index);
    checkOnce(server, line, proposal);
    checkCommittedCommands(server, line.command, proposal);
  }
  for (const ServerId id : isNew ? allServers() : ServerSet{server}) checkNoGaps(id, line.index);
  checkRepliedCommands(server, line.command, proposal);
}

// The servers that a command can have reached before this step, by the vector clocks.
ServerSet Judge::informedOf(const Proposal& proposal) const {
  return those(allServers(), [&](ServerId id) {
    return vectorClock()[id] != 0 && std::ranges::any_of(proposal.steps, [&](std::size_t offer) {
             return clocks_[vectorClock()[id] - 1][stepAt(offer).server] >= offer;
           });
  });
}

void Judge::checkMajority(ServerId server, const std::string& command, const Proposal& proposal) {
  const ServerSet informed = informedOf(proposal);
  if (isMajority(informed)) return;
  ServerSet reached = groups_.empty() ? allServers() : ServerSet();
  for (const ServerSet& group : groups_) {
    if (group.contains(server)) reached = reached | group;
  }
  const Advice advice = "Apply only what is committed: what a majority has acknowledged.";
  if (!isMajority(reached) && partitionStep_ < proposal.steps.front()) {
    const ServerSet others = reached - ServerSet{server};
    return reportViolation(
        rule::evenInChallenge(rule::majority), reached,
        std::format("{} applied {} while it could reach {}: that is {} of {} servers.", server,
                    command, others.empty() ? "nobody" : "only " + namesOf(others), reached.size(),
                    record_.servers),
        advice);
  }
  reportViolation(rule::majority, {},
                  std::format("{} applied {}, which only {} of {} servers {} known to have: {}.",
                              server, command, informed.size(), record_.servers,
                              informed.size() == 1 ? "is" : "are", namesOf(informed)),
                  advice);
}

// `latest` has just been applied. A long log would make it slow to look at all indexes each time.
void Judge::checkNoGaps(ServerId server, std::int64_t latest) {
  ServerHistory& history = historyOf(server);
  if (!history.highestApplied) return;
  const std::int64_t from = std::min(latest, history.checkedBelow);
  history.checkedBelow = *history.highestApplied;
  for (auto each = applied_.lower_bound(from); each != applied_.end(); ++each) {
    const auto& [index, other] = *each;
    if (index >= *history.highestApplied) return;
    if (history.applied.contains(index) || index <= history.restored) continue;
    return reportViolation(
        rule::agreement, {server, other.server},
        std::format("{} applied index {}, but not {}, which {} has applied at index {}.", server,
                    *history.highestApplied, other.command, other.server, index),
        std::format(
            "All servers apply the same commands, and leave none out.{}",
            record_.parts.snapshots ? " One that gets them in a snapshot writes `restored`." : ""));
  }
}

// A log tells only terms. The new entry has the command if the step also sends or stores it.
void Judge::trackAppended(const Step& step) {
  const std::string& command = record_.commands[step.message - 1];
  const std::shared_ptr<const Terms>& log = step.after.log;
  const bool appendsOne = log && step.before.log && log->size() == step.before.log->size() + 1;
  const bool forwards = std::ranges::any_of(
      step.sent, [&](std::uint64_t id) { return record_.messages[id].to == step.server; });
  if (!appendsOne || forwards || step.before.role != RoleName::Leader) return;
  // A leader that keeps its role through a crash may have lost an entry that it had not sent.
  std::erase_if(appended_, [&](const Appended& each) {
    return each.index == log->size() && each.term == log->back();
  });
  if (step.answer.text.contains(text::inQuotes(command))) {
    appended_.push_back({command, log->size(), log->back()});
  }
}

// Finds a command that all servers leave out alike.
void Judge::checkCommittedCommands(ServerId server, const std::string& command,
                                   const Proposal& proposal) {
  std::erase_if(appended_, [&](const Appended& each) {
    return proposals_[each.command].applied ||
           (each.index <= committed_.size() && committed_[each.index - 1].term != each.term);
  });
  for (const Appended& each : appended_) {
    if (each.index > committed_.size()) continue;
    if (proposals_[each.command].steps.back() >= proposal.steps.front()) continue;
    reportViolation(rule::agreement, {server},
                    std::format("{} applied {}, but nobody has applied the earlier {}, which is "
                                "committed as entry {}.",
                                server, command, each.command, each.index),
                    "Apply each committed entry, from the first on, and leave none out.");
  }
}

// A command that has got its reply must be applied before any command that is proposed later.
void Judge::checkRepliedCommands(ServerId server, const std::string& command,
                                 const Proposal& proposal) {
  std::erase_if(replied_, [&](const Replied& each) { return proposals_[each.command].applied; });
  for (const Replied& each : replied_) {
    if (each.step >= proposal.steps.front()) continue;
    reportViolation(
        rule::reply, {each.server},
        std::format("{} confirmed {} at {}, but nobody applied it, and {} has now applied the "
                    "later {}.",
                    each.server, each.command,
                    spanText(record_.events[each.step - 1].time.sinceOrigin()), server, command),
        "Reply only when the entry is committed, and check that it is still the client's.");
  }
}

}  // namespace raft::autograder
