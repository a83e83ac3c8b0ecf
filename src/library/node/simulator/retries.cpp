#include "node/simulator/retries.h"

#include <algorithm>
#include <format>

namespace raft::node::simulator {

Retries::Retries(Swarm& swarm, Time end) : cluster_(swarm.cluster), end_(end) {
  if (!swarm.has("retries")) return;
  for (Client& client : clients_) {
    client.id.client = std::format("client {}", &client - clients_.data());
    beginCommand(client);
    keepTrying(client);
  }
}

void Retries::beginCommand(Client& client) {
  const auto process = static_cast<std::uint32_t>(&client - clients_.data());
  const ClientRequest request{ClientRequest::Kind::Append, timeline_.random.below(Contents::keys),
                              std::format("r{}.{},", process, ++client.id.sequence)};
  client.call = cluster_.checks.called(process, request);
  client.command = request.command(client.call);
}

// A try does not wait for the one before, so several may be open at once.
void Retries::keepTrying(Client& client) {
  timeline_.after(timeline_.upTo(timeline_.oneIn(2) ? 3ms : 400ms), [this, &client] {
    if (timeline_.now() >= end_) return;
    keepTrying(client);
    SimulatedMember& member = timeline_.oneOf(cluster_.members);
    if (!member.isAwake() || !member.isChecked) return;
    const bool isHeard = !timeline_.oneIn(3);
    member.callOnce(client.id, client.command, 2s,
                    [this, &client, isHeard, call = client.call](const Result<std::string>& reply) {
                      if (isHeard && call == client.call) onAnswer(client, reply);
                    });
  });
}

void Retries::onAnswer(Client& client, const Result<std::string>& reply) {
  if (reply) {
    ++timeline_.counters["commands answered once"];
    cluster_.checks.answered(client.call, reply);
    return beginCommand(client);
  }
  if (reply.error().code == Error::Code::RequestIdUsed)
    timeline_.fail("a client's latest command is refused: " + reply.error().message);
  // Other members still have that reply, unless all had lost power.
  if (reply.error().code == Error::Code::ReplyLost) ++timeline_.counters["replies lost"];
}

}  // namespace raft::node::simulator
