#include "torment/simulator/rewind_judge.h"

#include "node/words.h"

namespace raft::torment::simulator {

void RewindJudge::observe(const SimulatedMember& member, Index applied, const redis::Store& store) {
  if (applied == Index{0}) return;
  const State state = {store.digest(), store.data().now()};
  if (states_.emplace(applied, state).first->second.digest != state.digest)
    timeline_.fail(node::words(member.name(), " has another state after entry ", applied));
}

// A snapshot from the leader stands for entries that the member has never had.
bool RewindJudge::mustHave(const SimulatedMember& member, Index index) const {
  const auto skips = [&](const node::Event& event) {
    const auto* fetch = std::get_if<node::event::SnapshotFetchStarted>(&event);
    return fetch != nullptr && fetch->index >= index;
  };
  const auto full = lastOnFullDisk_.find(member.number());
  if (full != lastOnFullDisk_.end() && index <= full->second) return false;
  const Duration age = cluster_.checks.time.trueTime() - (states_.at(index).time * 1ms);
  return age + 100ms < history_ && std::ranges::none_of(member.events(), skips);
}

void RewindJudge::check(const SimulatedMember& member) {
  const Index stored = commits_[member.number()].stored;
  const Index committed = std::max(stored, checkAt(member, {}, true));
  const auto count = std::distance(states_.begin(), states_.upper_bound(committed));
  if (count == 0) return;
  const auto place = timeline_.random.below(static_cast<std::uint64_t>(count));
  const auto& [index, state] = *std::next(states_.begin(), static_cast<std::int64_t>(place));
  const bool mustReach = mustHave(member, index);
  if (mustReach && index < member.status().snapshotIndex)
    ++timeline_.counters["rewinds behind a snapshot"];
  checkAt(member, {.index = index}, mustReach);
  checkAt(member, {.time = (state.time + 1) * 1ms}, mustReach);
}

void RewindJudge::checkIdle(const SimulatedMember& member) {
  const Index stored = commits_[member.number()].stored;
  timeline_.run(1s);
  if (checkAt(member, {}, true) < stored)
    timeline_.fail(node::words("a rewind of ", member.name(), " doubts the old commit ", stored));
}

void RewindJudge::beforeTurn(const SimulatedMember& member) {
  if (member.folder.capacity() != UINT64_MAX)
    lastOnFullDisk_[member.number()] = commits_[member.number()].known;
}

void RewindJudge::stepped(const SimulatedMember& member, const Effects&, const Server& server) {
  Commits& commits = commits_[member.number()];
  commits.known = std::max(commits.known, server.commitIndex);
  commits.stored = std::max(commits.stored, std::min(server.commitIndex, server.durableIndex));
}

// Returns the last entry that the rewind calls committed.
Index RewindJudge::checkAt(const SimulatedMember& member, const node::RewindTarget& target,
                           bool mustReach) {
  const auto fail = [&](const auto&... why) {
    timeline_.fail(node::words("a rewind of ", member.name(), " ", why...));
  };
  wal::MemoryFolder copy;
  for (const auto& [name, bytes] : member.folder.files()) copy.put(name, bytes);
  machine::MachineOf<redis::Store> machine;
  const auto found = node::rewind(copy, machine, target);
  if (!found) {
    if (mustReach) fail("fails: ", found.error().message);
    return 0;
  }
  const Index last = found->last;
  if (last != target.index.value_or(last) || found->time > target.time)
    fail("misses its target, at entry ", last);
  const Commits& truth = commits_[member.number()];
  if (found->committed > truth.known) fail("calls entry ", found->committed, " committed");
  if (found->logEnd < truth.stored) fail("misses the committed entry ", truth.stored);
  const Index committed = std::max(found->committed, truth.stored);
  if (last > committed) ++timeline_.counters["rewinds with uncommitted entries"];
  const auto there = states_.find(last);
  if (last > committed || there == states_.end()) return found->committed;
  ++timeline_.counters["rewinds"];
  if (there->second.digest != machine.digest()) fail("has a wrong state after entry ", last);
  const auto next = std::next(there);
  if (!target.index && next != states_.end() && next->first <= committed &&
      next->second.time > there->second.time && (next->second.time + 1) * 1ms <= target.time)
    fail("stops early, at entry ", last);
  return found->committed;
}

}  // namespace raft::torment::simulator
