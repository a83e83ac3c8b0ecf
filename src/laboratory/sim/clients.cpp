#include <algorithm>
#include <string>

#include "sim/client.h"
#include "sim/world.h"

namespace raft::sim {

namespace {

// A fact about a client. Each begins with the client, its request and the server that it asks.
template <class Deed>
Deed about(const Client& client, const auto&... rest) {
  return {client.id, client.number(), client.server, rest...};
}

}  // namespace

void Client::nextRequest() {
  attempt = 0;
  redirects = 0;
  // "c1.5": different for each request of each client.
  const std::string name = "c" + std::to_string(id) + "." + std::to_string(request + 1);
  Request next = workload.next(name, operations);
  command = std::move(next.command);
  opensSession = next.opensSession;
  if (!opensSession) ++request;
}

void Client::chooseAnother(std::uint32_t servers) {
  if (servers == 1) return;
  const auto drawn = static_cast<std::uint32_t>(chance.below(servers - 1)) + 1;
  server = drawn < server.value ? drawn : drawn + 1;
}

void World::takeTurn(Client& client, Observer& observer) {
  switch (client.state) {
    case Client::State::Idle: client.nextRequest(); break;
    case Client::State::Refused: break;
    case Client::State::Asking:
      observer.client(now_, about<trace::ClientTimedOut>(client));
      client.accepted.reset();
      client.redirects = 0;
      client.chooseAnother(size());
      break;
    case Client::State::Done: return alarms_.turnOff(alarmOf(client));
  }
  ask(client, observer);
}

// Sends the request and follows hints until a server accepts it, does not answer or has no new
// hint.
void World::ask(Client& client, Observer& observer) {
  for (;;) {
    ++client.attempt;
    observer.client(now_, about<trace::ClientAsked>(client, client.command, client.attempt));
    Host& host = hosts_[client.server.value - 1];
    wait(client, Client::State::Asking, client.settings.timeout);
    if (host.state != Host::State::Running) return;

    std::get<Propose>(scratch_.proposal).commands.front() = client.command;
    stepServer(host, scratch_.proposal, observer);
    const Proposed proposed = scratch_.effects.proposed.value_or(NotLeader{});
    const Accepted* accepted = std::get_if<Accepted>(&proposed);
    if (accepted) client.accepted = *accepted;
    perform(host, observer);  // may answer already, in a cluster of one
    if (accepted || !isRedirected(client, proposed, observer)) return;
  }
}

// The server has refused the command. Returns whether the client now asks the one that a hint
// names. Otherwise it waits before it asks again.
bool World::isRedirected(Client& client, const Proposed& refusal, Observer& observer) {
  const auto exists = [&](ServerId id) { return 1 <= id.value && id.value <= size(); };
  if (std::holds_alternative<TooMuchUncommitted>(refusal)) {
    observer.client(now_, about<trace::ClientPutOff>(client));
  } else if (const auto* hint = std::get_if<Transferring>(&refusal)) {
    observer.client(now_, about<trace::ClientRedirected>(client, hint->to));
    if (exists(hint->to)) client.server = hint->to;  // it does not lead yet
  } else {
    const std::optional<ServerId> leaderId = std::get<NotLeader>(refusal).leaderId;
    observer.client(now_, about<trace::ClientRedirected>(client, leaderId));
    // Each hint leads to a newer term, so hints end. The limit is for a core with a mistake.
    const bool another = leaderId && *leaderId != client.server && exists(*leaderId);
    if (another && client.redirects < size()) {
      ++client.redirects;
      client.server = *leaderId;
      return true;
    }
    client.chooseAnother(size());
  }
  client.redirects = 0;
  wait(client, Client::State::Refused, client.settings.retry);
  return false;
}

// A server that accepted a command answers when it applies the entry with the same index and term
// (§8). If it applies another entry there, the client gets no answer.
void World::answer(const Host& host, const Apply& apply, Observer& observer) {
  for (Client& client : clients_) {
    if (!client.accepted || client.server != host.server.id) continue;
    const auto [index, term] = *client.accepted;
    if (index < apply.first || apply.first + apply.entries.size() <= index) continue;
    if (apply.entries[index.value - apply.first.value].term != term) continue;
    const auto reply =
        std::ranges::find(scratch_.awaited, index, &std::pair<Index, Command>::first);
    answered(client, index, reply == scratch_.awaited.end() ? Command() : reply->second, observer);
  }
}

// If a server reports a command as lost, the client repeats it at once. If the outcome is unknown,
// the client waits for its timeout.
void World::tell(const Host& host, const Fate& fate, Observer& observer) {
  if (fate.outcome == Fate::Outcome::Committed) return;  // answer() reports it
  const bool lost = fate.outcome == Fate::Outcome::Lost;
  for (Client& client : clients_) {
    if (!client.accepted || client.server != host.server.id) continue;
    const auto [index, term] = *client.accepted;
    if (term != fate.term || index < fate.first || fate.last < index) continue;
    observer.client(now_, about<trace::ClientTold>(client, lost));
    if (!lost) continue;
    client.accepted.reset();
    client.redirects = 0;
    wait(client, Client::State::Refused, Duration(0));
  }
}

void World::answered(Client& client, Index index, const Command& reply, Observer& observer) {
  client.workload.answered(reply);
  client.accepted.reset();
  if (client.isLastRequest()) {
    client.state = Client::State::Done;
    alarms_.turnOff(alarmOf(client));
  } else {
    wait(client, Client::State::Idle, client.settings.interval);
  }
  observer.client(now_, about<trace::ClientAnswered>(client, index, reply));
}

void World::wait(Client& client, Client::State state, Duration duration) {
  client.state = state;
  alarms_.set(alarmOf(client), at(now_ + duration));
}

}  // namespace raft::sim
