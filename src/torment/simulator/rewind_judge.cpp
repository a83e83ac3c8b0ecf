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
  const Duration age = cluster_.checks.time.trueTime() - (states_.at(index).time * 1ms);
  return age + 100ms < history_ && std::ranges::none_of(member.events(), skips);
}

void RewindJudge::check(const SimulatedMember& member) {
  wal::MemoryFolder copy;
  for (const auto& [name, bytes] : member.folder.files()) copy.put(name, bytes);
  const Index committed = checkAt(member, copy, {}, true);
  const auto count = std::distance(states_.begin(), states_.upper_bound(committed));
  if (count == 0) return;
  const auto place = timeline_.random.below(static_cast<std::uint64_t>(count));
  const auto& [index, state] = *std::next(states_.begin(), static_cast<std::int64_t>(place));
  const bool mustReach = mustHave(member, index);
  if (mustReach && index < member.status().snapshotIndex)
    ++timeline_.counters["rewinds behind a snapshot"];
  checkAt(member, copy, {.index = index}, mustReach);
  checkAt(member, copy, {.time = (state.time + 1) * 1ms}, mustReach);
}

// Returns the last entry that the folder knows as committed.
Index RewindJudge::checkAt(const SimulatedMember& member, wal::Folder& copy,
                           const node::RewindTarget& target, bool mustReach) {
  const auto fail = [&](const auto&... why) {
    timeline_.fail(node::words("a rewind of ", member.name(), " ", why...));
  };
  machine::MachineOf<redis::Store> machine;
  const auto found = node::rewind(copy, machine, target);
  if (!found) {
    if (mustReach) fail("fails: ", found.error().message);
    return 0;
  }
  const Index last = found->last;
  if (last != target.index.value_or(last) || found->time > target.time)
    fail("misses its target, at entry ", last);
  if (last > found->committed) ++timeline_.counters["rewinds with uncommitted entries"];
  const auto there = states_.find(last);
  if (last > found->committed || there == states_.end()) return found->committed;
  ++timeline_.counters["rewinds"];
  if (there->second.digest != machine.digest()) fail("has a wrong state after entry ", last);
  const auto next = std::next(there);
  if (!target.index && next != states_.end() && next->first <= found->committed &&
      next->second.time > there->second.time && (next->second.time + 1) * 1ms <= target.time)
    fail("stops early, at entry ", last);
  return found->committed;
}

}  // namespace raft::torment::simulator
