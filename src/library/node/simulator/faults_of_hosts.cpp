// What a host may ask of its node at any time, besides the calls of single clients.
#include "node/simulator/faults.h"

namespace raft::node::simulator {

void Faults::flood() {
  SimulatedMember& member = victim();
  if (!member.isAwake()) return;
  timeline_.note(member.name() + " is flooded");
  for (std::uint64_t left = 2 + timeline_.random.below(8); left > 0; --left) burst_(member);
  for (std::uint64_t left = timeline_.random.below(4); left > 0; --left) {
    const Duration timeout = timeline_.upTo(2s);
    timeline_.oneIn(2) ? void(member.snapshot(timeout)) : void(member.setTime(timeout));
  }
}

void Faults::sendSignsOfLife() {
  SimulatedMember& member = timeline_.oneOf(cluster_.members);
  const Duration duration = drawDuration(member.name() + " sends signs of life");
  for (Duration delay = {}; delay < duration; delay += 1ms + timeline_.upTo(40ms)) {
    timeline_.after(delay, [&member] {
      if (member.isAwake()) member.useNode(&Node::keepAlive);
    });
  }
}

void Faults::expireCalls() {
  SimulatedMember& member = victim();
  if (!member.isAwake()) return;
  timeline_.note(member.name() + " ends its calls early");
  const ClientRequest request{timeline_.oneIn(2) ? ClientRequest::Kind::Read
                                                 : ClientRequest::Kind::Write};
  const Duration timeout = timeline_.upTo(4s);
  const Time until = member.ownTime(timeline_.now() + timeout);
  const FutureResult<std::string> early = member.call(request, timeout);
  const FutureResult<std::string> late = member.call(request, timeout + 1us);
  const bool wasRefused = late->has_value();
  member.useNode([until](Node& node) { node.expireCalls(until); });
  ++timeline_.counters["calls ended early"];
  if (!early->has_value() || late->has_value() != wasRefused)
    timeline_.fail(member.name() + " ends other calls than those up to the given deadline");
}

void Faults::raiseAlarm() {
  SimulatedMember& member = victim();
  for (const std::string sentence : {"It ends in a week.", "It ends tomorrow.", ""}) {
    if (!member.isAwake()) return;
    constexpr Error::Code code = Error::Code::CertificateExpiring;
    member.useNode([&](Node& node) { node.setAlarm(code, sentence); });
    const Status status = member.status();
    std::string shown;
    for (const Alarm& alarm : status.alarms) shown += alarm.code == code ? alarm.message : "";
    if (shown != sentence) timeline_.fail(member.name() + " does not show its host's alarm");
  }
}

void Faults::askTheImpossible() {
  SimulatedMember& member = victim();
  if (!member.isAwake()) return;
  const auto expectRefusal = [&](const auto& answer) {
    timeline_.after(2s, [this, answer, &member] {
      const auto& result = *answer;
      if (result && (*result || result->error().kind != Error::Kind::NotDone))
        timeline_.fail(member.name() + " does not refuse an impossible call");
    });
  };
  const ServerId nobody = timeline_.oneIn(2) ? ServerSet::maxServers : ServerSet::maxServers + 1;
  expectRefusal(member.add(timeline_.oneIn(2) ? "no address" : "nowhere:8000", 1s));
  expectRefusal(member.remove(nobody, 1s));
  expectRefusal(member.transfer(nobody, 1s));
}

}  // namespace raft::node::simulator
