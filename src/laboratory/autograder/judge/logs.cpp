// The rules about logs and commits. A log here is the terms of its entries.
#include <algorithm>
#include <format>

#include "autograder/judge/judge.h"
#include "autograder/words.h"

namespace raft::autograder {
namespace {

// The length of the prefix that the step has left unchanged. Requires step.after.log.
std::size_t unchangedBy(const Step& step) {
  if (step.before.log == step.after.log) return step.after.log->size();
  return step.before.log ? commonLength(*step.before.log, *step.after.log) : 0;
}

}  // namespace

void Judge::trackEntries(const Step& step) {
  if (!step.after.log) return;
  const Terms& log = *step.after.log;
  for (std::size_t index = unchangedBy(step) + 1; index <= log.size(); ++index) {
    EntryFacts& entry = entries_[{index, log[index - 1]}];
    if (entry.heldSince[step.server] == 0) entry.heldSince[step.server] = judged();
    if (entry.keptSince[step.server] == 0) entry.keptSince[step.server] = judged();
  }
}

void Judge::checkDeleted(const Step& step) {
  const ReportedState& before = step.before;
  const ReportedState& after = step.after;
  if (!before.log || !after.log || !before.term || !after.term || *after.term < *before.term)
    return;
  const std::size_t index = unchangedBy(step) + 1;
  if (index > before.log->size()) return;
  checkCompaction(step, index);
  // A candidate that wins in this step cannot have obeyed another leader of its term.
  if (after.role == RoleName::Leader && after.term == before.term) {
    return reportViolation(rule::matching, {step.server},
                           std::format("{}, the leader of term {}, deleted its entry {}.",
                                       step.server, *after.term, index),
                           "A leader only appends to its log (Leader Append-Only).");
  }
  // The server may have obeyed the leader of any term that it has passed through.
  ServerId leader = 0;
  const auto end = terms_.upper_bound(*after.term);
  for (auto each = terms_.lower_bound(*before.term); each != end; ++each) {
    const TermFacts& facts = each->second;
    if (facts.mayHaveLed.empty()) continue;
    if (!facts.leaderLog || !hasEntry(*facts.leaderLog, index, (*before.log)[index - 1])) return;
    leader = facts.leader;
  }
  if (leader == ServerId(0) || leader == step.server) return;
  const std::string late = lateMessageNote(step);
  if (late.empty() && step.restores()) return reportDiscardedTail(step, index, leader);
  reportViolation(late.empty() ? rule::keeps : rule::in("§5.1", rule::keeps), {step.server, leader},
                  std::format("{} deleted entry {}, which its leader {} has.{}", step.server, index,
                              leader, late),
                  late.empty() ? "Delete only at a conflict: a request may be late, or repeated."
                               : "Refuse requests of older terms.");
}

void Judge::checkAppended(const Step& step) {
  if (!step.after.log) return;
  const Terms& log = *step.after.log;
  for (std::size_t index = unchangedBy(step) + 1; index <= log.size(); ++index) {
    const std::uint64_t term = log[index - 1];
    if (index > 1 && term < log[index - 2] && !terms_[term].mayHaveLed.empty()) {
      if (step.after.snapshotIndex == index - 1 && step.before.snapshotIndex < index - 1) {
        return reportStaleTail(step, index);
      }
      return reportViolation(
          rule::matching, {step.server},
          std::format("{} has an entry {} of term {} behind one of term {}.", step.server, index,
                      term, log[index - 2]),
          "At a conflict, delete the entry and all after it, also from the stored log. "
          "Append only what is new.");
    }
    checkCreatedByLeader(step, index, term);
    if (index == 1) continue;
    EntryFacts& entry = entries_[{index, term}];
    const std::uint64_t theirs = entry.prevTerm.value_or(log[index - 2]);
    if (theirs != log[index - 2]) {
      return reportViolation(
          rule::matching, {step.server, entry.witness},
          std::format("{0} accepted entry {1} after its entry {2} of term {3}; in the log "
                      "of {4}, entry {2} is of term {5}.",
                      step.server, index, index - 1, log[index - 2], entry.witness, theirs),
          "Refuse entries unless the entry before them has the term `prevLogTerm`, and "
          "replace an entry that conflicts with one of the leader.");
    }
    if (!entry.prevTerm) entry.witness = step.server;
    entry.prevTerm = theirs;
  }
}

// Only the leader of a term creates entries of that term.
void Judge::checkCreatedByLeader(const Step& step, std::size_t index, std::uint64_t term) {
  const TermFacts& facts = terms_[term];
  if (facts.leader == ServerId(0) || !facts.leaderLog) return;
  const Terms& leaderLog = *facts.leaderLog;
  const ServerSet servers = {step.server, facts.leader};
  if (index <= leaderLog.size() && leaderLog[index - 1] != term) {
    reportViolation(
        rule::matching, servers,
        std::format("{} put an entry of term {} at index {}, where the leader of that term has "
                    "one of term {}.",
                    step.server, term, index, leaderLog[index - 1]),
        "Refuse entries unless the log has the entry before them (`prevLogIndex`, "
        "`prevLogTerm`).");
  } else if (index > leaderLog.size() && !facts.mayBeLonger && step.cause == Step::Cause::Command) {
    reportViolation(rule::matching, servers,
                    std::format("{} appended a client's command in term {}, which {} leads.",
                                step.server, term, facts.leader),
                    "Only the leader appends a command. Another server ignores or forwards it.");
  } else if (index > leaderLog.size() && !facts.mayBeLonger) {
    reportViolation(
        rule::matching, servers,
        std::format("{} has an entry {} of term {}, but the leader of that term has only {}.",
                    step.server, index, term, entriesOrNone(leaderLog.size())),
        "Append only what is new, right after the entry `prevLogIndex`.");
  }
}

void Judge::checkLeaderCompleteness(const Step& step, std::uint64_t term) {
  if (!step.after.log) return;
  for (std::size_t index = 1; index <= committed_.size(); ++index) {
    const Committed& entry = committed_[index - 1];
    const std::uint64_t inTerm = entry.inTerm.value_or(term);
    if (inTerm >= term || hasEntry(*step.after.log, index, entry.term)) continue;
    const std::string sentence =
        std::format("{} leads term {} without entry {}, which was committed in term {}.",
                    step.server, term, index, inTerm);
    const StepByServer& heldSince = entries_[{index, entry.term}].heldSince;
    const ServerSet lostIt = those(allServers(), [&](ServerId id) {
      if (heldSince[id] == 0 || heldSince[id] >= historyOf(id).restartStep) return false;
      const std::shared_ptr<const Terms>& restored = stepAt(historyOf(id).restartStep).after.log;
      return restored && !hasEntry(*restored, index, entry.term);
    });
    if (lostIt.empty()) {
      return reportViolation(rule::complete, {}, sentence,
                             "Each majority has a server with a committed entry, and that server "
                             "votes only for a log that is at least as up to date.");
    }
    return reportViolation(rule::in("Figure 2", rule::complete), {},
                           sentence + std::format(" {} had it before a crash.", namesOf(lostIt)),
                           "Store the log before you acknowledge it, and read it at a start.");
  }
}

void Judge::checkCommit(const Step& step) {
  if (!step.after.committed || !step.after.log) return;
  const Terms& log = *step.after.log;
  const std::uint64_t count = *step.after.committed;
  if (step.before.committed == count && unchangedBy(step) >= count) return;
  const Advice advice =
      step.after.role == RoleName::Leader
          ? Advice("A leader commits only entries of its log that a majority has.")
          : Advice(
                "A follower commits only up to the last entry of a request, and only after it "
                "has checked the previous entry and replaced conflicting ones.");
  if (count > log.size()) {
    return reportViolation(rule::commit, {step.server},
                           std::format("{} committed {}, but has {}.", step.server,
                                       entriesOrNone(count), entriesOrNone(log.size())),
                           advice);
  }
  for (std::size_t index = 1; index <= std::min(count, committed_.size()); ++index) {
    if (log[index - 1] == committed_[index - 1].term) continue;
    return reportViolation(
        rule::commit, {},
        std::format("{} committed entry {} of term {}, but one of term {} is committed "
                    "there.",
                    step.server, index, log[index - 1], committed_[index - 1].term),
        advice);
  }
  const bool isNew = count > std::max(committed_.size(), possiblyCommitted_);
  if (isNew && step.cause != Step::Cause::Start) checkFirstCommit(step, count);
  while (committed_.size() < count) {
    committed_.push_back({log[committed_.size()], step.after.term, judged()});
    checkCopiesKept(committed_.size());
  }
}

// Checks the step that is the first in the cluster to commit `count` entries.
void Judge::checkFirstCommit(const Step& step, std::size_t count) {
  const Terms& log = *step.after.log;
  const std::uint64_t term = log[count - 1];
  const ServerSet holders = knownHolders(step.server, count, term);
  if (holders == allServers()) return;
  // Some programs start with entries that all servers have and no leader has created.
  const StepByServer heldSince = entries_[{count, term}].heldSince;
  const auto has = [&](ServerId id) { return heldSince[id] != 0; };
  if (terms_[term].mayHaveLed.empty() && those(allServers(), has) == allServers()) return;
  for (std::size_t index = count; index <= log.size(); ++index) {
    const std::uint64_t entryTerm = log[index - 1];
    const bool isOwn = step.before.term.value_or(0) <= entryTerm;
    if (isOwn && isMajority(knownHolders(step.server, index, entryTerm))) return;
  }
  if (step.after.role == RoleName::Follower && step.before.role == RoleName::Follower) {
    return reportViolation(
        rule::commit, {},
        std::format("{} committed entry {} of term {}, which no leader has committed.", step.server,
                    count, term),
        "Commit only up to `leaderCommit`, and to the last entry of the request.");
  }
  if (isMajority(holders)) {
    return reportViolation(
        rule::ownTerm, {},
        std::format("{}, in term {}, committed entry {} of term {} by its copies.", step.server,
                    step.after.term.value_or(0), count, term),
        "Another leader could still replace it (Figure 8). Count the copies only of an "
        "entry of the present term.");
  }
  const std::string late = lateMessageNote(step);
  reportViolation(
      late.empty() ? rule::majority : rule::in("§5.1", rule::majority), {},
      std::format("{} committed entry {}, which only {} of {} servers {} known to have: {}.{}",
                  step.server, count, holders.size(), record_.servers,
                  holders.size() == 1 ? "is" : "are", namesOf(holders), late),
      late.empty() ? std::format("It needs {}: servers that have acknowledged this very entry, in "
                                 "the present term.",
                                 record_.servers / 2 + 1)
                   : "Only a success of the present term counts.");
}

// The servers that had the entry before the present step of `server`, by the vector clock.
ServerSet Judge::knownHolders(ServerId server, std::size_t index, std::uint64_t term) {
  const StepByServer& heldSince = entries_[{index, term}].heldSince;
  return those(allServers(), [&](ServerId id) {
    return id == server || (heldSince[id] != 0 && heldSince[id] <= vectorClock()[id]);
  });
}

// A sentence to append, with a leading space, if the step handles a message of an earlier term.
// Otherwise empty.
std::string Judge::lateMessageNote(const Step& step) const {
  const Message* message = received(step);
  if (!message) return {};
  const std::optional<std::uint64_t> term = record_.stepOf(*message).after.term;
  if (!term || term >= step.before.term) return {};
  return std::format(" The last message was sent in term {}.", *term);
}

}  // namespace raft::autograder
