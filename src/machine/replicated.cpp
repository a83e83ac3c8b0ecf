// A snapshot is: the length of the State (4 bytes, the lowest first), the State, and then the bytes
// of the user's machine.
#include "machine/replicated.h"

#include <algorithm>
#include <utility>

#include "raft/little_endian.h"
#include "raft/random.h"
#include "raft/wire.h"

namespace raft::machine {

namespace {

using enum MemberRecord::State;

constexpr std::uint64_t lengthBytes = 4;

bool hasValidId(const MemberRecord& member) { return ServerSet::canHold(member.id); }

}  // namespace

const MemberRecord* find(const std::vector<MemberRecord>& members, ServerId id) {
  const auto found = std::ranges::find(members, id, &MemberRecord::id);
  return found == members.end() ? nullptr : &*found;
}

MemberRecord* find(std::vector<MemberRecord>& members, ServerId id) {
  return const_cast<MemberRecord*>(find(std::as_const(members), id));
}

ReplicatedState::Applied ReplicatedState::apply(Index index, std::string_view stamped,
                                                std::vector<std::string>& replies) {
  const std::optional<StampedPayload> stamp = wire::valueOf<StampedPayload>(stamped);
  if (!stamp) return {Effect::Unreadable};
  const std::optional<Payload> payload = wire::valueOf<Payload>(stamp->payload);
  if (!payload) return {Effect::Unreadable};
  state_.time = std::max(state_.time, std::min(stamp->time, farthest));

  const auto applyTo = [&]<class Kind>(const Kind& kind) -> Applied {
    if constexpr (std::same_as<Kind, CommandBatch>) {
      if (!acceptIfNext(kind)) return {};
      replies.clear();
      Random seeds{.seed = stamp->seed};
      const Duration time(static_cast<Duration::rep>(state_.time));
      for (const std::string_view command : kind.commands) {
        replies.push_back(machine_->apply({index, time, seeds.next()}, command));
      }
      return {Effect::Commands, {kind.origin, kind.incarnation, kind.sequence}};
    } else if constexpr (std::same_as<Kind, CompareDigests>) {
      return {Effect::Compare};
    } else {
      change(kind);
      return {Effect::Members};
    }
  };
  return std::visit(applyTo, *payload);
}

// Rejects a duplicate, and a batch whose predecessor is missing. Records any other in the session.
bool ReplicatedState::acceptIfNext(const CommandBatch& batch) {
  const BatchId last = lastBatchOf(batch.origin);
  if (!ServerSet::canHold(batch.origin) || batch.incarnation < last.incarnation) return false;
  const std::uint64_t applied = batch.incarnation == last.incarnation ? last.sequence : 0;
  if (batch.sequence <= applied || batch.after > applied) return false;
  const auto known = std::ranges::find(state_.sessions, batch.origin, &BatchId::origin);
  BatchId& session = known == state_.sessions.end() ? state_.sessions.emplace_back() : *known;
  session = {batch.origin, batch.incarnation, batch.sequence};
  return true;
}

ReplicatedState::BatchId ReplicatedState::lastBatchOf(ServerId origin) const {
  const auto found = std::ranges::find(state_.sessions, origin, &BatchId::origin);
  return found == state_.sessions.end() ? BatchId{origin} : *found;
}

void ReplicatedState::change(const Bootstrap& bootstrap) {
  if (!state_.members.empty()) return;
  for (const MemberRecord& founder : bootstrap.founders) {
    if (!hasValidId(founder) || find(state_.members, founder.id)) continue;
    state_.members.push_back({founder.id, founder.identity, founder.address});
    state_.lastId = std::max(state_.lastId, founder.id);
  }
}

void ReplicatedState::change(const UpdateMember& update) {
  MemberRecord* member = find(state_.members, update.member.id);
  if (!member || (member->identity != 0 && member->identity != update.member.identity)) return;
  member->identity = update.member.identity;
  member->address = update.member.address;
}

// Ids are assigned round-robin, so that one is reused as late as possible.
void ReplicatedState::change(const AddMember& addition) {
  const auto isDuplicate = [&](const MemberRecord& each) {
    return each.identity == addition.identity ||
           (each.address == addition.address && each.state != Removed);
  };
  if (state_.members.empty() || std::ranges::any_of(state_.members, isDuplicate)) return;
  for (std::uint32_t i = 0; i < ServerSet::maxServers; ++i) {
    const ServerId id = (state_.lastId.value + i) % ServerSet::maxServers + 1;
    MemberRecord* earlier = find(state_.members, id);
    if (earlier && earlier->state != Removed) continue;
    (earlier ? *earlier : state_.members.emplace_back()) = {id, addition.identity,
                                                            addition.address};
    std::erase_if(state_.sessions, [&](const BatchId& each) { return each.origin == id; });
    state_.lastId = id;
    return;
  }
}

void ReplicatedState::change(const BeginRemoval& removal) {
  MemberRecord* member = find(state_.members, removal.id);
  const bool othersStay = std::ranges::count(state_.members, Present, &MemberRecord::state) > 1;
  if (member && member->state == Present && othersStay) member->state = Leaving;
}

void ReplicatedState::change(const FinishRemoval& removal) {
  MemberRecord* member = find(state_.members, removal.id);
  if (member && member->state == Leaving) member->state = Removed;
}

void ReplicatedState::keepOnly(const MemberRecord& member) {
  state_.members = {member};
  state_.sessions.clear();
  state_.lastId = std::max(state_.lastId, member.id);
}

std::string ReplicatedState::header() const {
  const std::string state = wire::bytesOf(state_);
  std::string out;
  appendLittleEndian<lengthBytes>(out, state.size());
  return out + state;
}

void ReplicatedState::save(SnapshotSink& sink) const {
  sink.write(header());
  machine_->save(sink);
}

Machine::Frozen ReplicatedState::freeze() {
  Machine::Frozen frozen = machine_->freeze();
  if (!frozen) return nullptr;
  return [header = header(), frozen = std::move(frozen)](SnapshotSink& sink) {
    sink.write(header);
    frozen(sink);
  };
}

bool ReplicatedState::load(SnapshotSource& source) {
  const std::string_view prefix = source.read(lengthBytes);
  if (prefix.size() < lengthBytes) return false;
  const std::uint64_t length = loadLittleEndian<lengthBytes>(prefix);
  std::optional<State> state = wire::valueOf<State>(source.read(length));
  if (!state || !std::ranges::all_of(state->members, hasValidId)) return false;
  state_ = std::move(*state);
  return machine_->load(source);
}

}  // namespace raft::machine
