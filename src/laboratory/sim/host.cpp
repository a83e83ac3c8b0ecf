#include "sim/host.h"

#include <algorithm>
#include <string>

#include "raft/assert.h"
#include "sim/streams.h"

namespace raft::sim {

std::uint64_t timerSeed(std::uint64_t worldSeed, ServerId server, std::uint32_t life) {
  const std::uint64_t entity = std::uint64_t{life - 1} << 32 | server.value;
  return streamOf(worldSeed, Purpose::Timer, entity).seed;
}

Host::Finished Host::begin(Write&& write, Time now) {
  const Duration latency = chance.between(speed.latencyMin, speed.latencyMax);
  const Time previous = writing.empty() ? now : writing.back().durableAt;
  Time start = std::max(now, nextWrite);
  if (speed.queues) start = std::max(start, previous);
  writing.push_back({.write = std::move(write), .durableAt = std::max(previous, start + latency)});
  return writing.size() == 1 ? finishWrites(now) : Finished{};
}

Host::Finished Host::finishWrites(Time now) {
  Finished finished;
  auto next = writing.begin();
  while (next != writing.end() && next->durableAt <= now && !faults.stalls && !finished.failing) {
    finished.failing = faults.fails();
    if (!finished.failing) persist((next++)->write);
  }
  finished.some = next != writing.begin();
  writing.erase(writing.begin(), next);
  return finished;
}

WriteId Host::fail(Time now) {
  const WriteId first = writing.front().write.id;
  for (PendingWrite& each : writing) failed.push_back(std::move(each.write));
  writing.clear();
  nextWrite = now + writeRetry;
  return first;
}

void Host::crash(Time now, std::optional<std::uint64_t> whole) {
  state = State::Crashed;
  machine.reset();
  if (whole) tear(now, *whole);
  writing.clear();
  failed.clear();
  held.clear();
  snapshot.reset();
  if (slow) slow->queue.clear();
}

// A write has one record with term, vote and truncation, and then a record for each entry.
void Host::tear(Time now, std::uint64_t whole) {
  std::vector<Write> begun = std::move(failed);
  if (nextWrite <= now) {  // otherwise these have not begun
    for (PendingWrite& each : writing) begun.push_back(std::move(each.write));
  }
  for (Write& write : begun) {
    const std::uint64_t count = write.entries.size();
    const std::uint64_t kept = std::min(whole, count);
    if (kept < count) write.entries = Log(write.entries).between(1, kept);
    persist(write);
    whole -= kept;
    if (kept == count) continue;
    damage.torn = write.from + kept;
    return;
  }
}

void Host::restart(std::uint64_t seed, Time now) {
  state = State::Running;
  ++life;
  durable = 0;
  machine.restore(disk.snapshot);
  server = Server::startUnchecked(server.id, base, server.settings, seed, now, disk);
}

// Uses only the write, not the server's log. So if a write lacks something, the restarted server
// lacks it, too, and the checkers find the mistake.
void Host::persist(const Write& write) {
  durable = write.id;
  failed.clear();  // this write replaced them
  if (write.from != Index{0}) damage.overwrittenFrom(write.from);
  perform(write, disk);
}

bool DiskFaults::fails() {
  if (failEvery == 0 || ++finished % failEvery != 0) return false;
  if (failNext != 0 && --failNext == 0) *this = {};
  return true;
}

void DiskDamage::flipBit(Log& log, Index index) {
  RAFT_ASSERT(log.baseIndex() < index && index <= log.lastIndex(), "a bit of an entry");
  if (!flipped.insert(index).second) flipped.erase(index);  // the bit is right again
  Entry entry = log[index];
  std::string bytes(entry.command.bytes());
  if (bytes.empty()) {
    entry.term = Term(entry.term.value ^ 1);
  } else {
    bytes[0] = static_cast<char>(bytes[0] ^ 1);
    entry.command = Command(bytes);
  }
  const Entries behind = log.from(index + 1);
  log.truncateFrom(index);
  log.append(std::move(entry));
  log.append(behind.begin(), behind.end());
  log.takeChange();
}

void DiskDamage::overwrittenFrom(Index index) {
  if (!flipped.empty()) flipped.erase(flipped.lower_bound(index), flipped.end());
  torn = 0;
}

Index DiskDamage::firstWrong(const Log& log) const {
  const auto first = flipped.upper_bound(log.baseIndex());  // a snapshot replaced earlier ones
  return first != flipped.end() && *first <= log.lastIndex() ? *first : Index{0};
}

}  // namespace raft::sim
