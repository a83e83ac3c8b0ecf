// The rules about snapshots (§7).
#include <algorithm>
#include <format>
#include <ranges>

#include "autograder/judge/judge.h"
#include "autograder/words.h"

namespace raft::autograder {
namespace {

std::string valueText(const KeyValues& state, const std::string& key) {
  const auto found = state.find(key);
  return found == state.end() ? "no " + text::quoted(key) : text::quoted(key + "=" + found->second);
}

// A key in which the states differ.
std::optional<std::string> differenceOf(const KeyValues& one, const KeyValues& other) {
  const auto [inOne, inOther] = std::ranges::mismatch(one, other);
  if (inOne == one.end())
    return inOther == other.end() ? std::nullopt : std::optional(inOther->first);
  return inOther == other.end() ? inOne->first : std::min(inOne->first, inOther->first);
}

// Requires state.log.
std::string snapshotAndLogText(const ReportedState& state) {
  const std::uint64_t index = state.snapshotIndex.value_or(0);
  const std::string entries = text::counted(state.log->size() - index, "entry", "entries");
  return index == 0 ? "no snapshot and " + entries
                    : std::format("a snapshot up to entry {} and {} after it", index, entries);
}

}  // namespace

// Without `restored`, only the name of a message tells a snapshot from commands that are left out.
void Judge::trackUnannouncedSnapshot(const Step& step) {
  if (!record_.getsUnannouncedSnapshot(step) || applied_.empty()) return;
  historyOf(step.server).restored = applied_.rbegin()->first;
}

// The snapshot must be the sender's, since a program may install an earlier one in any later step.
void Judge::checkOldSnapshotRefused(const Step& step) {
  const Message* message = received(step);
  if (!message || !step.restores() || !record_.lineOf(*message).isNamedSnapshot) return;
  const ReportedState& sender = record_.stepOf(*message).after;
  if (!sender.term || sender.term >= step.before.term) return;
  if (sender.snapshotIndex != step.after.snapshotIndex) return;
  reportViolation(
      rule::oldTerm, {step.server, message->from},
      std::format("{}, in term {}, installed a snapshot that {} sent in term {}.", step.server,
                  step.before.term.value_or(0), message->from, *sender.term),
      "Refuse requests of older terms, also a snapshot (Figure 13).");
}

// A server that answers has handled the snapshot. One that is silent may have queued it.
void Judge::checkSnapshotTermAdopted(const Step& step) {
  const Message* message = received(step);
  if (!message || !record_.lineOf(*message).isNamedSnapshot) return;
  const auto isAnswer = [&](std::uint64_t id) {
    const Message& sent = record_.messages[id];
    return sent.to == message->from && record_.lineOf(sent).isNamedSnapshot;
  };
  const Message* asked = received(record_.stepOf(*message));
  const bool isResponse =
      asked && asked->from == step.server && record_.lineOf(*asked).isNamedSnapshot;
  if (step.after.role == RoleName::Leader && isResponse) return;
  if (std::ranges::none_of(step.sent, isAnswer)) return;
  const ReportedState& sender = record_.stepOf(*message).before;
  if (sender.role != RoleName::Leader || !step.after.term || sender.term <= step.after.term) return;
  reportViolation(
      rule::in("§5.1", rule::snapshot), {step.server, message->from},
      std::format("{} answered a snapshot of {}, the leader of term {}, and stayed in term {}.",
                  step.server, message->from, sender.term.value_or(0), *step.after.term),
      "A server adopts a newer term from any message, also from a snapshot.");
}

void Judge::checkLateSnapshot(const Step& step) {
  const std::uint64_t before = step.before.snapshotIndex.value_or(0);
  const std::uint64_t after = step.after.snapshotIndex.value_or(before);
  if (after >= before) return;
  reportViolation(rule::snapshot, {step.server},
                  std::format("{} replaced its snapshot up to entry {} by one up to entry {}.",
                              step.server, before, after),
                  "A snapshot may be late, or repeated. Ignore one that brings nothing new.");
}

// A step that deletes an entry may have obeyed a leader, unless that entry is committed, or the
// server leads.
void Judge::checkCompaction(const Step& step, std::size_t deleted) {
  const bool leads = step.before.role == RoleName::Leader && step.after.role == RoleName::Leader;
  const bool isCommitted = deleted <= step.before.committed;
  if (!record_.parts.snapshots || step.restores() || (!leads && !isCommitted)) return;
  if (isCommitted && (!step.after.snapshotIndex || (leads && step.after.snapshotIndex == 0U))) {
    return reportViolation(
        rule::snapshot, {step.server},
        std::format("{} no longer has its committed entry {}, and tells of no snapshot.",
                    step.server, deleted),
        "With a `log` that begins after a snapshot, tell `snapshotIndex` and `snapshotTerm`.");
  }
  if (step.before.snapshotIndex == step.after.snapshotIndex) return;
  reportViolation(rule::snapshot, {step.server},
                  std::format("{} took a snapshot of {}, and lost entry {}.", step.server,
                              entriesOrNone(step.after.snapshotIndex.value_or(0)), deleted),
                  "`snapshotIndex` is the number of entries that the snapshot covers, and the log "
                  "keeps all entries after them.");
}

void Judge::reportDiscardedTail(const Step& step, std::size_t deleted, ServerId leader) {
  reportViolation(
      rule::snapshot, {step.server, leader},
      std::format("{} got a snapshot, and deleted entry {}, which its leader {} has.", step.server,
                  deleted, leader),
      "If the log has the last entry of a snapshot, keep the entries after it (Figure 13).");
}

void Judge::reportStaleTail(const Step& step, std::size_t index) {
  const Terms& log = *step.after.log;
  reportViolation(
      rule::snapshot, {step.server},
      std::format("{} got a snapshot that ends with entry {} of term {}, and kept an entry of term "
                  "{} behind it.",
                  step.server, index - 1, log[index - 2], log[index - 1]),
      "Unless the log has the last entry of a snapshot, discard the whole log (Figure 13).");
}

// A snapshot and a log that do not fit together break whatever rule is checked first.
void Judge::blameTornSnapshot(const Step& step, const Step& crashed) {
  if (!finding_ || crashed.before.snapshotIndex == crashed.after.snapshotIndex) return;
  const auto isStore = [](const Line& line) { return std::holds_alternative<StoreLine>(line); };
  // A step may also store new entries, answer, and only then take a snapshot: that is two changes.
  const auto done = crashed.effectiveLines();
  const auto left = crashed.answer.lines | std::views::drop(done.size());
  if (done.empty() || left.empty() || !isStore(done.back()) || !isStore(left.front())) return;
  const std::string sentence = finding_->sentence;
  finding_.reset();
  reportViolation(
      rule::snapshot, {step.server},
      std::format("{} {} had crashed between two `store` lines, in the step that "
                  "changed its snapshot.",
                  sentence, step.server),
      "Store a snapshot and the log that follows it in one line, and before you answer.");
}

// A log that is wrong after a restart shows a mistake in appending only if it lacks just entries
// that came after the latest snapshot.
void Judge::blameStoredSnapshot(const Step& step, const Step& crashed) {
  const ReportedState& earlier = crashed.after;
  if (!finding_ || finding_->rule == rule::snapshot.name || finding_->rule == rule::stored.name)
    return;
  if (!record_.parts.snapshots || !earlier.log || !step.after.log ||
      earlier.snapshotIndex.value_or(0) == 0)
    return;
  if (crashed.linesBeforeCrash && crashed.before.snapshotIndex == step.after.snapshotIndex) return;
  const Finding found = *finding_;
  const std::size_t kept = commonLength(*earlier.log, *step.after.log);
  if (kept == step.after.log->size() && kept >= historyOf(step.server).lengthAtSnapshot) return;
  finding_ = findingOf(
      *std::ranges::find(rule::all, found.rule, &Rule::name), found.time, found.servers,
      std::format("{} Before its crash, {} had {}. Now it has {}.", found.sentence, step.server,
                  snapshotAndLogText(earlier), snapshotAndLogText(step.after)),
      "A server restarts with its snapshot and exactly the entries after it. Store both whenever "
      "they change, and read both at a start.");
}

// A step may append entries and then take a snapshot, so either may have spoiled the log.
void Judge::mentionNewSnapshot(const Step& step) {
  if (!finding_ || finding_->rule != rule::matching.name || !record_.parts.snapshots) return;
  finding_->sentence += std::format(" In this step, the snapshot of {} changed: it now has {}.",
                                    step.server, snapshotAndLogText(step.after));
  finding_->advice =
      "A log keeps only the entries after its snapshot, and each entry has the index that it has "
      "in the leader's log.";
}

void Judge::checkSnapshotIndex(const Step& step) {
  const std::uint64_t index = step.after.snapshotIndex.value_or(0);
  if (!step.after.committed || !step.before.log) return;
  if (step.after.snapshotIndex == step.before.snapshotIndex) return;
  if (index <= std::max(committed_.size(), possiblyCommitted_)) return;
  reportViolation(
      rule::snapshot, {step.server},
      std::format(
          "{} has a snapshot up to entry {}, but {} committed.", step.server, index,
          committed_.size() == 1 ? "only 1 is" : std::format("only {} are", committed_.size())),
      "A snapshot covers only entries that are committed and applied.");
}

void Judge::checkRestoredState(const Step& step, const RestoredLine& line) {
  ServerHistory& history = historyOf(step.server);
  if (history.lastApplied && line.index < *history.lastApplied) {
    return reportViolation(
        rule::snapshot, {step.server},
        std::format("{} had applied index {}, and went back to a snapshot up to index {}.",
                    step.server, *history.lastApplied, line.index),
        "A snapshot may be late, or repeated. Ignore one that brings nothing new.");
  }
  history.lastApplied = line.index;
  // A line that a crash has cut off may be the only one that tells of a command.
  for (const auto& [index, command] : appliedInCrash_) {
    if (index <= line.index && !applied_.contains(index)) return;
  }
  KeyValues expected;
  for (auto each = applied_.begin(); each != applied_.upper_bound(line.index); ++each) {
    const std::string& command = each->second.command;
    expected[std::string(keyOf(command))] = valueOf(command);
  }
  const std::optional<std::string> key = differenceOf(line.state, expected);
  if (!key) return;
  reportViolation(
      rule::snapshot, {},
      std::format("{} restored a snapshot up to index {} with {}, but the commands up to that "
                  "index leave {}.",
                  step.server, line.index, valueText(line.state, *key), valueText(expected, *key)),
      "A snapshot has the state after exactly the entries that it covers, including those of an "
      "earlier snapshot.");
}

}  // namespace raft::autograder
