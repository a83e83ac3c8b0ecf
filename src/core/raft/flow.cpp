// Beyond Figure 2: pipelining, and limits on entries in flight to a peer and on uncommitted bytes.
//
// A leader that knows where the logs match advances nextIndex when it sends, not when it is
// answered (thesis §10.2.2). The consistency check of AppendEntries makes that safe. The entries in
// flight are those between matchIndex and nextIndex. A leader notices a lost message if the
// follower refuses the entries after it, or answers a later heartbeat without having acknowledged
// them. A lost acknowledgement does no harm: any later one replaces it. So a slow link or a dead
// follower costs few copies.
#include <algorithm>

#include "raft/beyond_figure2.h"
#include "raft/evicted.h"

namespace raft {

namespace {

std::uint64_t orUnbounded(std::uint64_t bound) { return bound == 0 ? ~std::uint64_t{0} : bound; }

}  // namespace

// Sends messages until the peer's window is full.
void BeyondFigure2::pipeline(ServerId to, Progress& progress, Effects& out) {
  do {
    const Index first = progress.nextIndex;
    const Index last = lastToSend(progress);
    noteSent(progress, last);
    sendFromAnyLog(to, first, last, out);
  } while (!progress.beyond.waiting && progress.nextIndex <= log.lastIndex());
}

// The last entry that the next message carries.
Index BeyondFigure2::lastWithinLimits(const Progress& progress) const {
  const Log& source = logWith(progress.nextIndex);
  const Index end = source.lastIndex();
  const std::uint64_t entries = orUnbounded(settings.beyond.maxEntriesPerMessage);
  const std::uint64_t most = orUnbounded(settings.beyond.maxBytesInFlight);
  const std::uint64_t inFlight = progress.beyond.window ? progress.beyond.window->bytes : 0;
  const std::uint64_t room =
      std::min(orUnbounded(settings.beyond.maxBytesPerMessage), most - std::min(most, inFlight));
  Index last = progress.nextIndex;
  std::uint64_t bytes = commandBytes(source[last]);
  while (last < end && last.value - progress.nextIndex.value + 1 < entries) {
    bytes += commandBytes(source[last + 1]);
    if (bytes > room) break;
    ++last;
  }
  return last;
}

// To support pipelining, the leader treats the next index for each follower optimistically: it
// moves on when the entries are sent (thesis §10.2.2).
void BeyondFigure2::noteSent(Progress& progress, Index last) const {
  Window& window = *progress.beyond.window;
  const bool counts = settings.beyond.maxBytesInFlight != 0;
  const std::uint64_t bytes = counts ? bytesOf(progress.nextIndex, last) : 0;
  window.messages.push_back({.last = last, .bytes = bytes});
  window.bytes += bytes;
  progress.nextIndex = last + 1;
  progress.beyond.waiting = isFull(window);
}

// Removes from the window the messages up to matchIndex, which have arrived.
void BeyondFigure2::noteAcknowledged(ServerId from, Progress& progress, Effects& out) const {
  Rare<Window>& window = progress.beyond.window;
  if (!window) {
    if (progress.beyond.waiting || progress.matchIndex + 1 != progress.nextIndex) return;
    out.tell(PipeliningBegun{.follower = from, .matchIndex = progress.matchIndex});
    window.emplace();
    return;
  }
  auto underWay = window->messages.begin();
  while (underWay != window->messages.end() && underWay->last <= progress.matchIndex) {
    window->bytes -= (underWay++)->bytes;
  }
  window->messages.erase(window->messages.begin(), underWay);
  progress.beyond.waiting = isFull(*window);
}

// While a leader pipelines, a refusal means that an earlier message is lost or late. The leader
// moves nextIndex back to the end of the matching entries and sends one message at a time until it
// is answered (thesis §10.2.2). Returns false if it does not pipeline.
bool BeyondFigure2::endPipelining(ServerId from, Progress& progress,
                                  const AppendEntries::Response& m, Effects& out) const {
  if (!progress.beyond.window) return false;
  if (m.prevLogIndex <= progress.matchIndex || m.prevLogIndex >= progress.nextIndex) {
    out.tell(Ignored::Late);
  } else {
    out.tell(NextIndexLowered{from, progress.nextIndex, progress.matchIndex + 1, true});
    noteLost(from, progress, out);
  }
  return true;
}

// The leader must send the entries in flight again.
void BeyondFigure2::noteLost(ServerId to, Progress& progress, Effects& out) const {
  if (progress.beyond.isUnderWay()) out.tell(EntriesLost{.follower = to});
  progress.beyond.waiting = false;
  Rare<Window>& window = progress.beyond.window;
  if (!window || window->messages.empty()) return;
  progress.nextIndex = progress.matchIndex + 1;
  window.reset();
}

bool BeyondFigure2::isFull(const Window& window) const {
  return window.messages.size() >= settings.beyond.maxMessagesInFlight ||
         window.bytes >= orUnbounded(settings.beyond.maxBytesInFlight);
}

std::uint64_t BeyondFigure2::bytesOf(Index first, Index last) const {
  std::uint64_t bytes = 0;
  for (const Entry& entry : logWith(first).between(first, last)) {
    bytes += commandBytes(entry);
  }
  return bytes;
}

// Continues the count of the last proposal, so each entry is added once and subtracted once.
// Entries of earlier leaders count, too. But they are committed only with an entry of this leader
// (§5.4.2), so a leader without one accepts any proposal.
bool BeyondFigure2::tooMuchUncommitted(const Propose& proposal, Effects& out) {
  LeaderExtensions::Counted& counted = as<Leader>()->beyond.uncommitted;
  if (counted.last < commitIndex || counted.after < log.baseIndex()) {
    counted = {.after = commitIndex, .last = commitIndex};  // start again: the entries may be gone
  }
  counted.bytes -= bytesOf(counted.after + 1, commitIndex);
  counted.bytes += bytesOf(counted.last + 1, log.lastIndex());
  counted.after = commitIndex;
  counted.last = log.lastIndex();

  std::uint64_t more = 0;
  for (const Command& command : proposal.commands) more += command.bytes().size();
  const bool goesOn = log.lastTerm() == currentTerm && counted.bytes > 0;
  const bool refused =
      goesOn && more > 0 && counted.bytes + more > settings.beyond.maxUncommittedBytes;
  if (refused) out.proposed = TooMuchUncommitted{.bytes = counted.bytes};
  return refused;
}

// Called after each step of a leader. A peer with entries in flight learns of the commit from later
// entries, or after its answer.
void BeyondFigure2::announceCommit(Effects& out) {
  for (ServerId peer : configuration.members()) {
    Progress& progress = as<Leader>()->of(peer);
    const Index known = std::min(commitIndex, progress.matchIndex);
    if (peer == id || progress.beyond.isUnderWay() || known <= progress.beyond.announced) continue;
    progress.beyond.announced = known;
    sendHeartbeat(peer, progress, out);
  }
}

}  // namespace raft
