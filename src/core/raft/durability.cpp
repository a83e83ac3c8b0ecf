// Not in Figure 2: persistent state is updated on stable storage before responding to RPCs, while
// the disk may be slow (thesis §10.2.1), fail or stall.
//
// No index and term may ever belong to two entries. If a leader deleted entries that it could not
// write, and continued in its term, it would reuse numbers that followers already store. So the log
// in memory keeps all entries, the server writes them again, and messages that depend on them wait.
// The leader steps down.
#include <algorithm>

#include "raft/assert.h"
#include "raft/beyond_figure2.h"

namespace raft {

namespace {

// Whether a message must wait until the server's state is durable. A leader may send AppendEntries
// before, because it counts itself only after the write (thesis §10.2.1). The entries in its
// snapshot are committed anyway, and TimeoutNow only names the term in which it was elected. All
// other messages promise something that a crash must not undo: a vote, a term, an entry.
bool speaksOfWhatIsWritten(const Message& message) {
  return !std::holds_alternative<AppendEntries::Request>(message) &&
         !std::holds_alternative<InstallSnapshot::Request>(message) &&
         !std::holds_alternative<TimeoutNow::Request>(message);
}

}  // namespace

// Asks for a write of all that the step changed, and lets the messages that depend on it wait.
// Within a term, a vote is never withdrawn (§5.2), so it is enough to see whether there is one.
void BeyondFigure2::writeChanges(Term termBefore, bool votedBefore, Time now, Effects& out) {
  const auto isPromise = [&] {
    return currentTerm != termBefore || votedFor.has_value() != votedBefore;
  };
  // A new snapshot is in the write already, and so is a trial of the disk (priority.cpp).
  if (log.isChanged() || isPromise() || (out.write && out.write->id == WriteId{0})) {
    const bool promise = isPromise();
    askForWrite({.asked = now, .promise = promise}, log.takeChange(), out);
  }
  if (!allDurable()) holdBack(out);
}

// `what` has the time of the request, and whether it brings a new term or vote.
void BeyondFigure2::askForWrite(Writing what, Index from, Effects& out) {
  ++lastWrite;
  Rare<Snapshot> newer;
  if (out.write) newer = std::move(out.write->snapshot);
  what.id = lastWrite;
  what.lastIndex = log.lastIndex();
  what.snapshot = newer.has_value();
  out.write.emplace(lastWrite, currentTerm, votedFor, from,
                    from == Index{0} ? Entries{} : log.from(from), std::move(newer));
  if (from != Index{0}) {
    // From `from` on, earlier writes have entries that this log no longer contains.
    durableIndex = std::min(durableIndex, from - 1);
    for (Writing& earlier : writing) earlier.lastIndex = std::min(earlier.lastIndex, from - 1);
  }
  writing.push_back(what);
}

void BeyondFigure2::holdBack(Effects& out) const {
  for (Send& send : out.send) {
    if (mustWait(send.envelope.message)) send.after = lastWrite;
  }
}

// A response about durable entries does not wait for later ones. So a follower with a slow disk
// still answers its leader, also while it compacts its log.
bool BeyondFigure2::mustWait(const Message& message) const {
  const auto speaksOfLater = [&](Index matchIndex) {
    return matchIndex > durableIndex || std::ranges::any_of(writing, &Writing::promise);
  };
  if (const auto* answer = std::get_if<AppendEntries::Response>(&message)) {
    return speaksOfLater(answer->matchIndex);
  }
  if (const auto* answer = std::get_if<InstallSnapshot::Response>(&message)) {
    return speaksOfLater(answer->matchIndex);
  }
  return speaksOfWhatIsWritten(message);
}

void BeyondFigure2::on(const Written& written, Time now, Effects& out) {
  if (allDurable() || written.id < writing.front().id) return;  // known already
  RAFT_ASSERT(written.id <= lastWrite, "only a write that the server asked for is durable");
  if (settings.beyond.priority != 0) noteWriteTime(now);
  if (written.id == lastWrite) {
    durableIndex = log.lastIndex();
    writing.clear();
  } else {
    const auto left = std::ranges::upper_bound(writing, written.id, {}, &Writing::id);
    durableIndex = left[-1].lastIndex;
    writing.erase(writing.begin(), left);
  }
  out.tell([&] { return WriteDurable{.id = written.id, .durableIndex = durableIndex}; });

  if (Leader* leader = as<Leader>()) {
    leader->of(id).matchIndex = durableIndex;
    advanceCommitIndex(durableIndex, out);
  }
  // A cluster of one server has a majority with its own vote, once that is durable.
  if (is<Candidate>() && allDurable()) countVotes(now, out);
}

// Not in the thesis. The server writes again, in one write, all that is not durable and not in an
// earlier write. For the setting writeTimeout, this write began with the first failed one: a disk
// that fails again and again counts as stalled.
//
// A leader steps down. Its followers could still commit entries without its disk, but then each
// entry has one server less. The next leader does not have that problem.
void BeyondFigure2::on(const WriteFailed& failed, Time now, Effects& out) {
  const auto lost = std::ranges::find(writing, failed.id, &Writing::id);
  if (lost == writing.end()) return;  // known already, or replaced by a newer write
  postponePreference(now);
  const Writing again{
      .asked = lost->asked,
      .promise = std::any_of(lost, writing.end(), [](auto& w) { return w.promise; })};
  const bool snapshotLost = std::any_of(lost, writing.end(), [](auto& w) { return w.snapshot; });
  writing.erase(lost, writing.end());
  if (snapshotLost) out.write.emplace().snapshot = snapshot;
  const Index kept = writing.empty() ? durableIndex : writing.back().lastIndex;
  out.tell(WriteFailure{.id = failed.id, .durableIndex = kept});
  if (is<Leader>()) stepDown(StepDownCause::WriteFailed, now, out);
  askForWrite(again, std::max(kept, log.baseIndex()) + 1, out);
}

}  // namespace raft
