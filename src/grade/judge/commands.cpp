// The rules about commands. They need no state.
#include <algorithm>

#include "grade/judge/judge.h"
#include "grade/words.h"

namespace raft::grade {

void Judge::checkCommands(const Step& step) {
  if (step.cause == Step::Cause::Command) {
    offers_[record_.commands[step.message - 1]] = {.server = step.server, .step = judged()};
  }
  const std::vector<Line>& lines = step.answer.lines;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const bool counts = i < step.countedLines().size();
    if (const auto* line = std::get_if<AppliedLine>(&lines[i])) {
      const auto offer = offers_.find(line->command);
      if (offer == offers_.end()) continue;
      offer->second.applied = true;
      member(step.server).applied.insert(line->index);
      if (counts) checkApplied(step.server, *line, offer->second);
    } else if (const auto* reply = std::get_if<ReplyLine>(&lines[i])) {
      const bool isOffered = 1 <= reply->id && reply->id <= offers_.size();
      if (counts && isOffered) {
        confirmed_.push_back({record_.commands[reply->id - 1], step.server, judged()});
      }
    }
  }
}

void Judge::checkApplied(ServerId server, const AppliedLine& line, const Offer& offer) {
  Member& its = member(server);
  checkMajority(server, line.command, offer);
  const auto [first, isNew] = applied_.try_emplace(line.index, line.command, server);
  if (const Applied& other = first->second; other.command != line.command) {
    accuse(rule::evenInChallenge(rule::agreement), {server, other.server},
           fmt::format("{} applied {} at index {}, where {} has applied {}.", server, line.command,
                       line.index, other.server, other.command),
           "All servers apply the same command at an index.");
  }
  if (its.lastApplied && line.index <= *its.lastApplied) {
    accuse(rule::order, {server},
           fmt::format("{} applied index {} after index {}.", server, line.index, *its.lastApplied),
           "Apply each entry once, in the order of the log (`lastApplied`).");
  }
  its.lastApplied = line.index;
  its.highest = std::max(its.highest.value_or(line.index), line.index);
  for (const ServerId id : isNew ? everybody() : ServerSet{server}) checkLeftOut(id);
  checkConfirmed(server, line.command, offer);
}

// A majority must have heard of the command, and the server must have heard of that.
void Judge::checkMajority(ServerId server, const std::string& command, const Offer& offer) {
  const ServerSet informed = those(everybody(), [&](ServerId id) {
    return known()[id] != 0 && clocks_[known()[id] - 1][offer.server] >= offer.step;
  });
  if (isMajority(informed)) return;
  ServerSet reached = groups_.empty() ? everybody() : ServerSet();
  for (const ServerSet& group : groups_) {
    if (group.contains(server)) reached = reached | group;
  }
  const char* const advice = "Apply only what is committed: what a majority has acknowledged.";
  if (!isMajority(reached) && partitioned_ < offer.step) {
    const ServerSet others = reached - ServerSet{server};
    return accuse(
        rule::evenInChallenge(rule::majority), reached,
        fmt::format("{} applied {} while it could reach {}: that is {} of {} servers.", server,
                    command, others.empty() ? "nobody" : "only " + namesOf(others), reached.size(),
                    record_.servers),
        advice);
  }
  accuse(rule::majority, {},
         fmt::format("{} applied {}, which only {} of {} servers {} known to have: {}.", server,
                     command, informed.size(), record_.servers, informed.size() == 1 ? "is" : "are",
                     namesOf(informed)),
         advice);
}

void Judge::checkLeftOut(ServerId server) {
  const Member& its = member(server);
  for (const auto& [index, other] : applied_) {
    if (!its.highest || index >= *its.highest) return;
    if (its.applied.contains(index)) continue;
    return accuse(rule::agreement, {server, other.server},
                  fmt::format("{} applied index {}, but not {}, which {} has applied at index {}.",
                              server, *its.highest, other.command, other.server, index),
                  "All servers apply the same commands, and leave none out.");
  }
}

// What is committed comes before each command that is offered later.
void Judge::checkConfirmed(ServerId server, const std::string& command, const Offer& offer) {
  std::erase_if(confirmed_, [&](const Confirmed& each) { return offers_[each.command].applied; });
  for (const Confirmed& each : confirmed_) {
    if (each.step >= offer.step) continue;
    accuse(rule::reply, {each.server},
           fmt::format("{} confirmed {} at {}, but nobody applied it, and {} has now applied the "
                       "later {}.",
                       each.server, each.command,
                       spanText(record_.events[each.step - 1].time.sinceOrigin()), server, command),
           "Reply only when the entry is committed, and check that it is still the client's.");
  }
}

}  // namespace raft::grade
