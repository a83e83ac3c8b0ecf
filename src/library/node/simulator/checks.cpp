#include "node/simulator/checks.h"

#include <format>

#include "machine/entry.h"
#include "raft/wire.h"

namespace raft::node::simulator {

namespace {

linear::ClientHistory::Bytes unlessEmpty(const std::string& value) {
  if (value.empty()) return std::nullopt;
  return value;
}

}  // namespace

void Checks::started(const Server& server, bool again, MachineVersion allowed) {
  everAllowed_[server.id] = std::max(everAllowed_[server.id], allowed);
  // A founder that has crashed before its first election writes its first state in a later start.
  const bool hasOnlyFirstState = server.log.baseIndex() == Index{1} &&
                                 server.log.lastIndex() == Index{1} &&
                                 server.currentTerm == Term{1} && !server.votedFor;
  const auto before = vitals_.find(server.id);
  const bool wasEmpty = before != vitals_.end() && before->second.snapshot == Index{0} &&
                        before->second.commitIndex == Index{0};
  if (hasOnlyFirstState && wasEmpty) again = false;
  vitals_.insert_or_assign(server.id, Vitals::of(server));
  safety_.started(timeline_.now(), server, again);
  membership_.started(timeline_.now(), server, again);
  failIfViolated(safety_);
}

void Checks::stepped(const Input& input, const Effects& effects, const Server& server) {
  Vitals& before = vitals_.at(server.id);
  if (const char* broken = brokenInvariant(before, server, effects)) {
    timeline_.fail("server " + std::to_string(server.id.value) + " breaks an invariant: " + broken);
  }
  before = Vitals::of(server);
  const trace::Step step{timeline_.now(), input, effects, server};
  safety_.stepped(step);
  membership_.stepped(step);
  failIfViolated(safety_);
  failIfViolated(membership_);
  leases.stepped(server);

  if (effects.more->restore) ++timeline_.counters["snapshots fetched"];
  if (std::holds_alternative<Compact>(input)) ++timeline_.counters["snapshots taken"];
  if (std::holds_alternative<WriteFailed>(input)) ++timeline_.counters["failed writes of the log"];
  if (server.isLeader()) time.led(server);
  if (const auto* propose = std::get_if<Propose>(&input)) {
    countRepetitions(*propose);
    checkRaises(*propose, server);
    time.proposed(*propose, server);
  }
}

// A member that was added after the leader asked is missing from `agreed`, which voids the raise.
void Checks::checkRaises(const Propose& propose, const Server& leader) {
  for (const Command& entry : propose.commands) {
    const auto stamp = wire::valueOf<machine::StampedPayload>(entry.bytes());
    const auto payload = stamp ? wire::valueOf<machine::Payload>(stamp->payload) : std::nullopt;
    const auto* raise = payload ? std::get_if<machine::RaiseVersion>(&*payload) : nullptr;
    if (raise == nullptr) continue;
    for (const ServerId member : leader.configuration.members() & raise->agreed) {
      if (everAllowed_[member] >= raise->version) continue;
      timeline_.fail(std::format("member {} raises to version {} before member {} knows it",
                                 leader.id, raise->version, member));
    }
    if (raise->version <= highestRaise_) continue;
    highestRaise_ = raise->version;
    onRaise();
  }
}

void Checks::countRepetitions(const Propose& propose) {
  for (const Command& entry : propose.commands) {
    std::string_view rest = entry.bytes();
    while (rest.contains(ClientRequest::mark)) {
      rest.remove_prefix(rest.find(ClientRequest::mark) + ClientRequest::mark.size());
      if (std::exchange(calls_.at(takeNumber(rest)).isProposed, true)) {
        ++timeline_.counters["commands repeated"];
      }
    }
  }
}

void Checks::applied(const Applied& applied) {
  if (applied.firstState != firstState) fail(applied.call, "is applied without the founders' data");
  if (applied.position == order_.size()) return appliedFirst(applied);
  if (applied.position > order_.size()) return fail(applied.call, "is applied after a gap");
  const Applied& first = order_[applied.position];
  if (first.call != applied.call) {
    fail(applied.call, "is applied in the place of call " + std::to_string(first.call));
  } else if (first.context != applied.context || first.reply != applied.reply) {
    fail(applied.call, "is applied with two different contexts or replies");
  } else if (first.timeSets != applied.timeSets) {
    fail(applied.call, "is applied after two different numbers of onTimeSet()");
  }
}

void Checks::appliedFirst(const Applied& applied) {
  CallRecord& call = calls_.at(applied.call);
  std::uint64_t& last = lastCall_[call.process];
  if (call.position) fail(applied.call, "takes effect twice");
  if (call.isNotDone) fail(applied.call, "takes effect after the answer NotDone");
  if (applied.call < last) fail(applied.call, "takes effect after a later call of its member");
  if (!order_.empty()) {
    const Context& before = order_.back().context;
    if (applied.context.index < before.index) fail(applied.call, "sees the index fall");
    if (applied.context.version < before.version) fail(applied.call, "sees the version fall");
    if (applied.context.version > before.version) ++timeline_.counters["versions raised in use"];
    if (applied.context.seed == before.seed) fail(applied.call, "has the seed of the one before");
  }
  time.applied(applied.context);
  last = applied.call;
  call.position = order_.size();
  order_.push_back(applied);
}

std::uint64_t Checks::called(std::uint32_t process, const ClientRequest& request) {
  using linear::Function;
  const auto client = static_cast<std::uint32_t>(calls_.size());
  const std::string key = std::to_string(request.key);
  switch (request.kind) {
    case ClientRequest::Kind::Write:
      history_.called(client, Function::Write, key, request.value);
      break;
    case ClientRequest::Kind::Append:
      history_.called(client, Function::Append, key, request.value);
      break;
    case ClientRequest::Kind::CompareAndSet:
      history_.calledCompareAndSet(client, key, unlessEmpty(request.expected), request.value);
      break;
    case ClientRequest::Kind::Read: history_.called(client, Function::Read, key); break;
  }
  calls_.push_back({process, request.kind, observedCommands_});
  ++timeline_.counters["calls"];
  return client;
}

void Checks::answered(std::uint64_t number, const Result<std::string>& result) {
  CallRecord& call = calls_[number];
  if (result) {
    ++timeline_.counters["calls answered"];
    call.isAnswered = true;
    record(number, *result);
    if (call.kind == ClientRequest::Kind::Read) return;
    if (!call.position) return fail(number, "is answered, but no member has applied it");
    observedCommands_ = std::max(observedCommands_, *call.position + 1);
    if (order_[*call.position].reply != *result) fail(number, "gets another reply than its own");
  } else if (result.error().kind == Error::Kind::NotDone) {
    ++timeline_.counters["calls not done"];
    if (result.error().code == Error::Code::Overloaded) ++timeline_.counters["calls over budget"];
    call.isNotDone = true;
    if (call.position) fail(number, "took effect, but is NotDone: " + result.error().message);
  } else {
    ++timeline_.counters["calls unknown"];
  }
}

void Checks::read(std::uint64_t call, std::uint64_t commands) {
  if (commands < calls_[call].observedBefore)
    fail(call, "reads an older state than a call before it");
  observedCommands_ = std::max(observedCommands_, commands);
}

std::uint64_t Checks::commandsUpTo(Index index) const {
  return std::ranges::count_if(order_,
                               [&](const Applied& it) { return it.context.index <= index; });
}

void Checks::record(std::uint64_t call, const std::string& reply) {
  const auto operation = static_cast<linear::OperationId>(call);
  const ClientRequest::Kind kind = calls_[call].kind;
  if (kind == ClientRequest::Kind::Read) return history_.read(operation, unlessEmpty(reply));
  if (kind == ClientRequest::Kind::Append)
    return history_.appended(operation, std::string_view(reply));
  history_.responded(operation, reply == "ok" ? linear::Outcome::Ok : linear::Outcome::Mismatch);
}

void Checks::finish() {
  // What no member has applied cannot explain a reply. That also keeps the search short.
  for (linear::OperationId i = 0; i < calls_.size(); ++i) {
    if (calls_[i].isAnswered || calls_[i].position) continue;
    history_.responded(i, linear::Outcome::NotDone);
  }
  const linear::Judgement judged = linear::judge(history_);
  if (judged.verdict == linear::Verdict::Linearizable) return;
  timeline_.fail("the history is not shown to be linearizable: " + judged.why);
}

void Checks::failIfViolated(const properties::Checker& checker) {
  const properties::Violation* violation = checker.violation();
  if (violation) timeline_.fail(nameOf(*violation) + ": " + tell(*violation));
}

void Checks::fail(std::uint64_t call, const std::string& what) {
  timeline_.fail("call " + std::to_string(call) + " " + what);
}

}  // namespace raft::node::simulator
