#include "explore/host.h"

#include <algorithm>
#include <utility>

#include "raft/invariants.h"

namespace raft::explore {
namespace {

// Each step happens at this time, and all timeouts are equal. So each deadline is a constant.
constexpr Time now = Time(0);

void sortByReceiver(std::vector<Envelope>& messages) {
  std::ranges::stable_sort(messages, {}, [](const Envelope& each) { return each.to.value; });
}

// Removes the differences between hosts that behave alike.
void normalize(Host& host) {
  host.server.random = {};
  if (!host.isWriting() && host.server.writing.empty()) host.durable = host.server.lastWrite = 0;
  sortByReceiver(host.held);
}

void step(const Input& input, Outcome& out) {
  Host& host = out.after;
  const Vitals before = Vitals::of(host.server);
  Effects effects = host.server.step(now, input);
  out.breaksInvariant |= brokenInvariant(before, host.server, effects) != nullptr;
  if (effects.write) perform(*effects.write, host.unsynced);
  for (Send& send : effects.send) {
    (send.after <= host.durable ? out.sent : host.held).push_back(std::move(send.envelope));
  }
  if (!effects.apply.entries.empty()) out.applied.push_back(std::move(effects.apply));
}

void finishWrites(Outcome& out) {
  Host& host = out.after;
  host.disk = host.unsynced;
  host.durable = host.server.lastWrite;
  for (Envelope& message : std::exchange(host.held, {})) out.sent.push_back(std::move(message));
  step(Written{host.durable}, out);
}

Time& deadlineOf(Server& server) {
  if (Leader* leader = server.as<Leader>()) return leader->heartbeatDeadline;
  if (Candidate* candidate = server.as<Candidate>()) return candidate->electionDeadline;
  return server.as<Follower>()->electionDeadline;
}

void act(const Choice& choice, const Bounds& bounds, Outcome& out) {
  Host& host = out.after;
  switch (choice.action) {
    case Action::TimeOut:
    case Action::Heartbeat: deadlineOf(host.server) = now; return step(Timeout{}, out);
    case Action::Propose: return step(Propose{{Command(commandText(choice.command))}}, out);
    case Action::FinishWrites: return finishWrites(out);
    case Action::Crash: host = startHost(host.server.id, bounds, host.disk); return;
    case Action::Deliver: return step(choice.message, out);
  }
}

// While it exists, a failed assertion throws a BrokenAssertion.
class ThrowingAssertions {
 public:
  ThrowingAssertions() = default;
  ThrowingAssertions(const ThrowingAssertions&) = delete;
  ~ThrowingAssertions() { setAssertionHandler(previous_); }

 private:
  AssertionHandler previous_ = setAssertionHandler([](const BrokenAssertion& it) { throw it; });
};

}  // namespace

Settings settingsOf(const Bounds& bounds) {
  return {.electionTimeoutMin = std::chrono::minutes(1),
          .electionTimeoutMax = std::chrono::minutes(1),
          .heartbeatInterval = std::chrono::seconds(1),
          .beyond = {.noopAtElection = bounds.noop}};
}

Host startHost(ServerId id, const Bounds& bounds, const Persistent& disk) {
  const ServerSet members = ServerSet::firstServers(clusterSize);
  Host host{Server::startUnchecked(id, members, settingsOf(bounds), 0, now, disk), disk, disk};
  normalize(host);
  return host;
}

Outcome outcomeOf(const Host& host, const Choice& choice, const Bounds& bounds) {
  Outcome out{.after = host};
  try {
    const ThrowingAssertions throwing;
    act(choice, bounds, out);
    while (!bounds.slowDisks && out.after.isWriting()) finishWrites(out);
  } catch (const BrokenAssertion&) {
    return {.after = host, .breaksAssertion = true};
  }
  normalize(out.after);
  sortByReceiver(out.sent);
  return out;
}

Host renamed(Host host, const Renaming& ids) {
  rename(host, ids);
  sortByReceiver(host.held);
  return host;
}

Outcome renamed(Outcome outcome, const Renaming& ids) {
  outcome.after = renamed(std::move(outcome.after), ids);
  rename(outcome.sent, ids);
  sortByReceiver(outcome.sent);
  return outcome;
}

}  // namespace raft::explore
