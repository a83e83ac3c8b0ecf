#include "node/simulator/operator_ledger.h"

#include <algorithm>
#include <format>

#include "node/members/stored.h"

namespace raft::node::simulator {

namespace {

void notePromises(Lineage& lineage, const Server& server) {
  Promises& promises = lineage.promises;
  const auto last = static_cast<std::ptrdiff_t>(server.durableIndex.value);
  promises.entries.assign(lineage.entries.begin(), lineage.entries.begin() + last + 1);
  if (std::ranges::any_of(server.writing, [](const auto& it) { return it.promise; })) return;
  promises.term = server.currentTerm;
  promises.vote = server.votedFor;
}

// Empty if the state keeps all promises.
std::string brokenPromise(const Promises& promises, const Persistent& state) {
  const auto& [entries, term, vote, commit] = promises;
  if (state.currentTerm < term) return std::format("term {}", term);
  if (state.currentTerm == term && vote && state.votedFor != vote)
    return std::format("the vote of term {}", term);
  const bool isInSnapshot = entries.size() <= state.log.baseIndex().value + 1;
  if (isInSnapshot || state.log.matches(entries.size() - 1, entries.back().term)) return {};
  return std::format("entry {}", entries.size() - 1);
}

}  // namespace

std::size_t sharedLength(const StoredLog& one, const StoredLog& other) {
  return static_cast<std::size_t>(std::ranges::mismatch(one, other).in1 - one.begin());
}

// A deleted file is no excuse: the member must then refuse to start.
void OperatorLedger::started(const Volume& volume) {
  vitals_.erase(&volume);
  SimulatedMember& member = volume.member;
  const auto file = readRosterFile(member.folder).value_or(std::nullopt);
  if (!file) return timeline_.fail(member.name() + " starts without a member file");
  const auto log = readLog(member.folder, file->roster, member.settings.segmentBytes);
  if (!log) return timeline_.fail(member.name() + " starts without a log: " + log.error().message);
  const std::string lost = brokenPromise(volume.lineage.promises, log->state());
  if (lost.empty()) return;
  timeline_.fail(std::format("{} restarts without {}, which it had promised", member.name(), lost));
}

void OperatorLedger::stepped(ClusterKey key, Volume& volume, const Effects& effects,
                             const Server& server) {
  Account& account = accounts_[key];
  Seat& seat = account.seats[server.id];
  Lineage& lineage = volume.lineage;
  seat.hasGivenId |= lineage.hasGivenId;
  // A crash may have undone an admission to another cluster, before any promise.
  const bool isNew = seat.lastStep == 0 && lineage.promises.term == Term{0};
  if (!isNew && seat.lastStep != lineage.lastStep) noteFork(account, volume, server.id);

  const auto [before, isFirst] = vitals_.try_emplace(&volume);
  if (const char* broken = isFirst ? nullptr : brokenInvariant(before->second, server, effects))
    timeline_.fail(volume.member.name() + " breaks an invariant: " + broken);
  before->second = Vitals::of(server);
  if (!account.isForked) checkSafety(account, isFirst, effects, server);
  ++timeline_.counters[account.isForked ? "steps after a fork" : "steps before a fork"];

  notePromises(lineage, server);
  seat.promised = lineage.promises.entries;
  seat.lastStep = lineage.lastStep = ++steps_;
}

// Promises are compared, so an entry that the directory has lost by itself does not count as taken.
void OperatorLedger::noteFork(Account& account, const Volume& volume, ServerId id) {
  const Seat& seat = account.seats.at(id);
  const std::size_t kept = sharedLength(seat.promised, volume.lineage.promises.entries);
  for (std::size_t i = kept; i < seat.promised.size(); ++i)
    account.taken.insert(seat.promised[i].hash);
  if (std::exchange(account.isForked, true)) return;
  timeline_.note(std::format("{} forks its cluster as member {}", volume.member.name(), id));
  if (!seat.hasGivenId) timeline_.fail(std::format("the cluster has given the id {} twice", id));
}

// The checkers need a step's input only for durability, which started() covers.
void OperatorLedger::checkSafety(Account& account, bool isFirst, const Effects& effects,
                                 const Server& server) {
  const Input anyInput = Timeout{};
  const trace::Step step{timeline_.now(), anyInput, effects, server};
  if (isFirst) {
    account.safety.started(step.time, server, false);
    account.membership.started(step.time, server, false);
  } else {
    account.safety.stepped(step);
  }
  account.membership.stepped(step);
  for (const auto* violation : {account.safety.violation(), account.membership.violation()}) {
    if (violation != nullptr) timeline_.fail(nameOf(*violation) + ": " + tell(*violation));
  }
}

bool OperatorLedger::isForked(ClusterKey key) const {
  const auto found = accounts_.find(key);
  return found != accounts_.end() && found->second.isForked;
}

bool OperatorLedger::wasTaken(ClusterKey key, const StoredLog& log, std::size_t index) const {
  return isForked(key) && index < log.size() && accounts_.at(key).taken.contains(log[index].hash);
}

}  // namespace raft::node::simulator
