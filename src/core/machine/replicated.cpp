// A snapshot is: the length of the header (4 bytes, the lowest first), the header, and then the
// bytes of the user's machine. The header is the State, and then the version unless that is 1. If
// there are standbys or clients, the standbys follow the version, and then any clients.
//
// A bare header is four zero bytes, the length and the header. The machine's own store has the
// rest.
#include "machine/replicated.h"

#include <algorithm>
#include <ranges>
#include <stdexcept>
#include <utility>

#include "raft/little_endian.h"
#include "raft/random.h"
#include "raft/wire.h"

namespace raft::machine {

namespace {

using enum MemberRecord::State;

constexpr std::uint64_t lengthBytes = 4;
constexpr std::string_view bareHeaderPrefix("\0\0\0\0", lengthBytes);
constexpr std::uint64_t maxQuotedBytes = 60;  // a message quotes this much of a command

bool hasValidId(const MemberRecord& member) { return ServerSet::canHold(member.id); }

// Call it in a catch block. `place` is empty, or begins with a blank.
[[noreturn]] void rethrowFrom(const char* function, const std::string& place = {},
                              Index entry = 0) {
  const std::string what = std::string("The state machine's ") + function + "() has thrown" + place;
  try {
    throw;
  } catch (const BrokenContract&) {
    throw;
  } catch (const std::exception& exception) {
    throw MachineException(what + ": " + exception.what(), entry);
  } catch (...) {
    throw MachineException(what + ": an exception that is not a std::exception", entry);
  }
}

decltype(auto) callNamed(const char* function, const auto& call) {
  try {
    return call();
  } catch (...) {
    rethrowFrom(function);
  }
}

template <class Exception>
std::string textOf(const std::function<void()>& work) {
  try {
    work();
    return {};
  } catch (const Exception& exception) {
    return std::string(exception.what()) + ".";
  }
}

}  // namespace

std::string quote(std::string_view command) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::string out = "\"";
  for (const char c : command.substr(0, maxQuotedBytes)) {
    const auto byte = static_cast<std::uint8_t>(c);
    if (' ' <= c && c <= '~' && c != '"' && c != '\\') {
      out += c;
    } else {
      out += {'\\', 'x', digits[byte / 16], digits[byte % 16]};
    }
  }
  return out + (command.size() > maxQuotedBytes ? "\"..." : "\"");
}

std::string failureOf(const std::function<void()>& work) { return textOf<MachineException>(work); }
std::string breachOf(const std::function<void()>& work) { return textOf<BrokenContract>(work); }
std::string stubOf(const std::function<void()>& work) { return textOf<MayBeStub>(work); }

std::optional<std::uint64_t> payloadKindOf(std::string_view stamped) {
  const std::optional<StampedPayload> stamp = wire::valueOf<StampedPayload>(stamped);
  if (!stamp) return std::nullopt;
  return wire::Reader{stamp->payload}.number();
}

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
      if (index > skipped_) applyCommands(index, stamp->seed, kind, replies);
      return {Effect::Commands, {kind.origin, kind.incarnation, kind.sequence}};
    } else if constexpr (std::same_as<Kind, ClientBatch>) {
      return applyOnce(index, stamp->seed, kind, replies);
    } else if constexpr (std::same_as<Kind, CompareDigests>) {
      return {Effect::Compare};
    } else if constexpr (std::same_as<Kind, RaiseVersion>) {
      return raise(kind);
    } else if constexpr (std::same_as<Kind, SetTime>) {
      return setTime(index, kind);
    } else if constexpr (std::same_as<Kind, AdvanceTime>) {
      return advanceTime(index, kind);
    } else {
      change(kind);
      return {Effect::Members};
    }
  };
  return std::visit(applyTo, *payload);
}

void ReplicatedState::applyCommands(Index index, std::uint64_t seed, const CommandBatch& batch,
                                    std::vector<std::string>& replies) {
  replies.clear();
  Random seeds{.seed = seed};
  for (const std::string_view command : batch.commands)
    replies.push_back(applyCommand({index, time(), seeds.next(), version()}, command));
}

ReplicatedState::Applied ReplicatedState::applyOnce(Index index, std::uint64_t seed,
                                                    const ClientBatch& requests,
                                                    std::vector<std::string>& replies) {
  using enum ClientTable::Verdict;
  const CommandBatch& batch = requests.batch;
  if (requests.ids.size() != batch.commands.size() || !acceptIfNext(batch)) return {};
  Applied applied{Effect::Commands, {batch.origin, batch.incarnation, batch.sequence}};
  replies.clear();
  Random seeds{.seed = seed};
  for (const auto& [id, command] : std::views::zip(requests.ids, batch.commands)) {
    const auto verdict = applied.verdicts.emplace_back(clients_.admit(id, command, state_.time));
    std::string& reply = replies.emplace_back();
    if (verdict == Repeated) reply = clients_.replyOf(id.client).value_or("");
    if (verdict != New || index <= skipped_) continue;
    reply = applyCommand({index, time(), seeds.next(), version()}, command);
    clients_.setReply(id.client, reply);
  }
  return applied;
}

std::string ReplicatedState::applyCommand(const Context& context, std::string_view command) {
  try {
    return machine_->apply(context, command);
  } catch (...) {
    const std::string place = " at entry " + std::to_string(context.index.value);
    rethrowFrom("apply", place + ", for the command " + quote(command), context.index);
  }
}

ReplicatedState::Applied ReplicatedState::raise(const RaiseVersion& raise) {
  const auto hasAgreed = [&](const MemberRecord& each) {
    return each.state == Removed || raise.agreed.contains(each.id);
  };
  if (raise.version <= version() || !std::ranges::all_of(state_.members, hasAgreed)) return {};
  if (raise.version > machine_->knownVersion()) {
    return {.effect = Effect::Unreadable, .needs = raise.version};
  }
  machine_->version = raise.version;
  return {Effect::Raised};
}

ReplicatedState::Applied ReplicatedState::setTime(Index index, const SetTime& set) {
  if (set.time < state_.time) {
    const Duration before = time();
    clients_.setTimeBack(state_.time - set.time);
    state_.time = set.time;
    if (index > skipped_) callNamed("onTimeSet", [&] { machine_->onTimeSet(before, time()); });
  }
  return {.effect = Effect::TimeSet, .requestId = set.requestId};
}

ReplicatedState::Applied ReplicatedState::advanceTime(Index index, const AdvanceTime& advance) {
  const Duration before = time();
  state_.time = std::max(state_.time, std::min(advance.time, farthest));
  if (index > skipped_) callNamed("onTimeSet", [&] { machine_->onTimeSet(before, time()); });
  return {.effect = Effect::TimeSet};
}

std::optional<std::uint64_t> ReplicatedState::digest() const {
  return callNamed("digest", [&] { return machine_->digest(); });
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
std::optional<ServerId> ReplicatedState::change(const AddMember& addition) {
  const auto isDuplicate = [&](const MemberRecord& each) {
    return each.identity == addition.identity ||
           (each.address == addition.address && each.state != Removed);
  };
  if (state_.members.empty() || std::ranges::any_of(state_.members, isDuplicate))
    return std::nullopt;
  for (std::uint32_t i = 0; i < ServerSet::maxServers; ++i) {
    const ServerId id = (state_.lastId.value + i) % ServerSet::maxServers + 1;
    MemberRecord* earlier = find(state_.members, id);
    if (earlier && earlier->state != Removed) continue;
    (earlier ? *earlier : state_.members.emplace_back()) = {id, addition.identity,
                                                            addition.address};
    std::erase_if(state_.sessions, [&](const BatchId& each) { return each.origin == id; });
    state_.lastId = id;
    return id;
  }
  return std::nullopt;
}

void ReplicatedState::change(const AddStandby& addition) {
  if (const std::optional<ServerId> id = change(addition.member)) standbys_.insert(*id);
}

void ReplicatedState::change(const PromoteStandby& promotion) {
  if (standbys_.contains(promotion.id)) standbys_.erase(promotion.id);
}

void ReplicatedState::change(const BeginRemoval& removal) {
  MemberRecord* member = find(state_.members, removal.id);
  const bool othersStay = std::ranges::any_of(state_.members, [&](const MemberRecord& each) {
    return each.id != removal.id && each.state == Present && !standbys_.contains(each.id);
  });
  if (member && member->state == Present && othersStay) member->state = Leaving;
}

void ReplicatedState::change(const FinishRemoval& removal) {
  MemberRecord* member = find(state_.members, removal.id);
  if (!member || member->state != Leaving) return;
  member->state = Removed;
  standbys_.erase(removal.id);
}

void ReplicatedState::keepOnly(const MemberRecord& member) {
  state_.members = {member};
  standbys_ = {};
  state_.sessions.clear();
  state_.lastId = std::max(state_.lastId, member.id);
}

std::string ReplicatedState::header() const {
  std::string state = wire::bytesOf(state_);
  const bool hasStandbys = !standbys_.empty() || !clients_.empty();
  if (version() != MachineVersion{1} || hasStandbys) state += wire::bytesOf(version());
  if (hasStandbys) state += wire::bytesOf(standbys_);
  if (!clients_.empty()) clients_.save(state);
  std::string out;
  appendLittleEndian<lengthBytes>(out, state.size());
  return out + state;
}

void ReplicatedState::save(SnapshotSink& sink) const {
  sink.write(header());
  callNamed("save", [&] { machine_->save(sink); });
}

Machine::Frozen ReplicatedState::freeze() {
  Machine::Frozen frozen = callNamed("freeze", [&] { return machine_->freeze(); });
  if (!frozen) return nullptr;
  return [header = header(), frozen = std::move(frozen)](SnapshotSink& sink) {
    sink.write(header);
    callNamed("save", [&] { frozen(sink); });
  };
}

Mark ReplicatedState::storedMark() const {
  return callNamed("storedMark", [&] { return machine_->storedMark(); });
}

bool ReplicatedState::hasData() const {
  return callNamed("hasData", [&] { return machine_->hasData(); });
}

void ReplicatedState::commit(const Mark& mark) {
  callNamed("commit", [&] { machine_->commit(mark); });
}

void ReplicatedState::sync(const Mark& mark) {
  callNamed("sync", [&] { machine_->sync(mark); });
}

void ReplicatedState::saveBareHeader(SnapshotSink& sink) const {
  sink.write(std::string(bareHeaderPrefix) + header());
}

bool ReplicatedState::beginsBareHeader(std::string_view bytes) {
  return bytes.starts_with(bareHeaderPrefix);
}

bool ReplicatedState::load(SnapshotSource& source) {
  if (!loadHeader(source) || hasReadBareHeader) return false;
  if (!callNamed("load", [&] { return machine_->load(source); })) return false;
  callNamed("commit(), sync(), make() or save", [&] { machine_->checkLoad(); });
  return true;
}

void ReplicatedState::tryLoad(std::string_view saved) const {
  const std::string_view own = saved.substr(lengthBytes + loadLittleEndian<lengthBytes>(saved));
  callNamed("load", [&] { machine_->tryLoad(own); });
}

bool ReplicatedState::loadHeader(SnapshotSource& source) {
  std::string_view prefix = source.read(lengthBytes);
  hasReadBareHeader = beginsBareHeader(prefix);
  if (hasReadBareHeader) prefix = source.read(lengthBytes);
  if (prefix.size() < lengthBytes) return false;
  const std::uint64_t length = loadLittleEndian<lengthBytes>(prefix);
  wire::Reader reader{.rest = source.read(length), .version = UINT8_MAX};
  State state;
  reader.take(state);
  source.version = 1;
  if (!reader.rest.empty()) reader.take(source.version);
  if (reader.problem != nullptr || source.version == MachineVersion{0}) return false;
  machine_->version = source.version;
  if (source.version > machine_->knownVersion()) return false;
  ServerSet standbys;
  if (!reader.rest.empty()) reader.take(standbys);
  reader.rest.empty() ? clients_.clear() : clients_.load(reader);
  if (reader.problem != nullptr || !reader.rest.empty()) return false;
  if (!std::ranges::all_of(state.members, hasValidId)) return false;
  state_ = std::move(state);
  standbys_ = standbys;
  return true;
}

}  // namespace raft::machine
