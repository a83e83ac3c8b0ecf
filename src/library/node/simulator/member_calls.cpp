// The calls at a simulated member. Each must end once, and in time.
#include <format>
#include <utility>

#include "node/simulator/member.h"

namespace raft::node::simulator {

template <class T>
Callback<T> SimulatedMember::trackCall(Time deadline, Callback<T> callback) {
  process_->calls[++calls_] = {deadline, timeline_.skipped()};
  wake();
  return [this, call = calls_, callback = std::move(callback)](Result<T> result) {
    const auto due = process_->calls.extract(call);
    if (!due) return timeline_.fail(name() + " runs a callback twice");
    checkInTime(due.mapped());
    if (!result && result.error().message.empty()) timeline_.fail("an error has no sentence");
    if (!result && std::is_same_v<T, std::string>)
      noteFailure(result.error(), due.mapped().deadline);
    callback(std::move(result));
    linger();
  };
}

template <class T>
Callback<T> SimulatedMember::storeResultIn(FutureResult<T>& answer, Time deadline,
                                           const std::string& what) {
  timeline_.note(name() + " is asked to " + what);
  answer = std::make_shared<std::optional<Result<T>>>();
  return trackCall<T>(deadline, [this, answer, what](Result<T> result) {
    timeline_.note(name() + " answers '" + what + "': " + (result ? "ok" : result.error().message));
    *answer = std::move(result);
  });
}

void SimulatedMember::noteFailure(const Error& error, Time deadline) const {
  const bool isLate = ownTime(std::max(timeline_.now(), busyUntil_)) >= deadline;
  for (Judge* judge : judges) judge->failed(*this, error, isLate);
}

void SimulatedMember::checkInTime(const CallDeadline& due) {
  const Duration tolerance = timeline_.skipped() - due.skipped + 10ms;
  if (ownTime(timeline_.now()) <= std::max(due.deadline, ownTime(pausedUntil_)) + tolerance) return;
  timeline_.fail(name() + " misses the deadline of a call, " +
                 std::to_string(due.deadline.count() / 1000) + " ms");
}

FutureResult<std::string> SimulatedMember::call(const ClientRequest& request, Duration timeout,
                                                const std::function<void()>& then) {
  const Time deadline = ownTime(timeline_.now() + timeout);
  const std::uint64_t call = checks_.called(number_ << 16 | incarnation_, request);
  auto answer = std::make_shared<std::optional<Result<std::string>>>();
  auto done =
      trackCall<std::string>(deadline, [this, call, answer, then](Result<std::string> reply) {
        if (reply && knowsItIsWrong()) timeline_.fail(name() + " serves, although it is wrong");
        checks_.answered(call, reply);
        *answer = std::move(reply);
        if (then) then();
      });
  if (request.kind != ClientRequest::Kind::Read) {
    process_->node->propose(request.command(call), deadline, std::move(done));
    return answer;
  }
  const auto entry = request.isForBackup ? &Node::readForBackup : &Node::read;
  std::invoke(entry, process_->node, deadline,
              [this, call, key = request.key, done](Result<> read) {
                if (!read) return done(std::unexpected(read.error()));
                if (!process_->node->hasMachine())
                  timeline_.fail(name() + " reads without its machine");
                checks_.read(call, contents.commands);
                done(contents.values.at(key));
              });
  return answer;
}

void SimulatedMember::callOnce(const RequestId& id, std::string command, Duration timeout,
                               Callback<std::string> then) {
  const Time deadline = ownTime(timeline_.now() + timeout);
  const auto tracked = trackCall<void>(deadline, [](const Result<>&) {});
  process_->node->proposeOnce(id, std::move(command), deadline,
                              [tracked, then = std::move(then)](Result<std::string> reply) {
                                tracked({});
                                then(std::move(reply));
                              });
}

void SimulatedMember::callUnchecked(const ClientRequest& request, Duration timeout,
                                    Callback<std::string> then) {
  const Time deadline = ownTime(timeline_.now() + timeout);
  auto done = trackCall<std::string>(deadline, std::move(then));
  if (request.kind != ClientRequest::Kind::Read)
    return process_->node->propose(request.command(0), deadline, std::move(done));
  process_->node->read(deadline, [this, key = request.key, done](Result<> read) {
    read ? done(contents.values.at(key)) : done(std::unexpected(read.error()));
  });
}

void SimulatedMember::readLocal(const ReadBounds& bounds, Duration timeout, Callback<> then) {
  const Time deadline = ownTime(timeline_.now() + timeout);
  process_->node->readLocal(bounds, deadline, trackCall<void>(deadline, std::move(then)));
}

void SimulatedMember::useNode(const std::function<void(Node&)>& use) {
  use(*process_->node);
  flush();
  wake();
}

FutureResult<ServerId> SimulatedMember::add(const std::string& address, Duration timeout) {
  const Time deadline = ownTime(timeline_.now() + timeout);
  FutureResult<ServerId> answer;
  process_->node->add(address, deadline, storeResultIn(answer, deadline, "add " + address));
  return answer;
}

FutureResult<void> SimulatedMember::remove(ServerId id, Duration timeout) {
  const Time deadline = ownTime(timeline_.now() + timeout);
  FutureResult<void> answer;
  process_->node->remove(id, deadline,
                         storeResultIn(answer, deadline, "remove " + std::to_string(id.value)));
  return answer;
}

FutureResult<void> SimulatedMember::promote(ServerId id, Duration timeout) {
  const Time deadline = ownTime(timeline_.now() + timeout);
  FutureResult<void> answer;
  process_->node->promote(id, deadline,
                          storeResultIn(answer, deadline, std::format("promote {}", id)));
  return answer;
}

FutureResult<ServerId> SimulatedMember::transfer(std::optional<ServerId> to, Duration timeout) {
  const Time deadline = ownTime(timeline_.now() + timeout);
  const std::string what = "transfer to " + (to ? std::to_string(to->value) : "any");
  FutureResult<ServerId> answer;
  process_->node->transfer(to, deadline, storeResultIn(answer, deadline, what));
  return answer;
}

FutureResult<void> SimulatedMember::setTime(Duration timeout) {
  const Time deadline = ownTime(timeline_.now() + timeout);
  FutureResult<void> answer;
  process_->node->setTime(deadline, storeResultIn(answer, deadline, "set the time"));
  return answer;
}

FutureResult<Index> SimulatedMember::snapshot(Duration timeout) {
  const Time deadline = ownTime(timeline_.now() + timeout);
  FutureResult<Index> answer;
  process_->node->snapshot(deadline, storeResultIn(answer, deadline, "save a snapshot"));
  return answer;
}

}  // namespace raft::node::simulator
