#include "scenario/run/observers.h"

#include <algorithm>
#include <vector>

#include "raft/codec.h"

namespace raft::scenario {
namespace {

using linear::Function;
using linear::OperationId;

// The search checks this often whether to stop. It counts its own steps, so it gives up at the same
// point on every machine.
constexpr std::uint64_t patience = 200;

}  // namespace

std::optional<OperationId> Histories::call(std::uint32_t client, const kv::Operation& what) {
  if (const auto* get = std::get_if<kv::Get>(&what)) {
    return history_.called(client, Function::Read, get->key.bytes());
  }
  if (const auto* put = std::get_if<kv::Put>(&what)) {
    return history_.called(client, Function::Write, put->key.bytes(), put->value.bytes());
  }
  if (const auto* append = std::get_if<kv::Append>(&what)) {
    return history_.called(client, Function::Append, append->key.bytes(), append->value.bytes());
  }
  if (const auto* cas = std::get_if<kv::CompareAndSet>(&what)) {
    return history_.calledCompareAndSet(client, cas->key.bytes(), cas->expected.bytes(),
                                        cas->value.bytes());
  }
  if (const auto* erase = std::get_if<kv::Delete>(&what)) {
    return history_.called(client, Function::Delete, erase->key.bytes());
  }
  return std::nullopt;
}

void Histories::respond(OperationId id, Time now, const kv::Reply& reply) {
  if (reply.refused()) return;  // this time; an earlier attempt may have been applied
  using Status = kv::Reply::Status;
  const std::string_view value = reply.value.bytes();
  switch (history_.operations()[id].function) {
    case Function::Read:
      history_.read(id, reply.status == Status::NotThere ? std::nullopt : std::optional(value));
      break;
    case Function::Append: history_.appended(id, value); break;
    case Function::CompareAndSet:
      history_.responded(
          id, reply.status == Status::Ok ? linear::Outcome::Ok : linear::Outcome::Mismatch);
      break;
    default: history_.responded(id);
  }
  responses_.resize(std::max<std::size_t>(responses_.size(), id + 1));
  responses_[id] = now;
}

// Entries in the first logs may be committed. Counts each once for all servers that have it.
void Histories::started(Time, const Server& server, bool again) {
  if (again) return;
  for (Index i = server.log.baseIndex() + 1; i <= server.log.lastIndex(); ++i) {
    const Entry& entry = server.log[i];
    if (entry.type == EntryType::Command && begun_.emplace(i.value, entry.term.value).second) {
      call(0, kv::parse(entry.command.bytes()).operation);
    }
  }
}

// Proposals that do not come from clients.
void Histories::proposed(const raft::Propose& proposal, const std::optional<Proposed>& answer) {
  const std::optional<Command> byClient = std::exchange(proposed_, std::nullopt);
  if (!answer || !std::holds_alternative<Accepted>(*answer)) return;
  for (const Command& command : proposal.commands) {
    if (command != byClient) call(0, kv::parse(command.bytes()).operation);
  }
}

void Histories::client(Time now, const trace::ClientDeed& fact) {
  if (const auto* asking = std::get_if<trace::ClientAsked>(&fact)) return asked(*asking);
  if (const auto* told = std::get_if<trace::ClientRedirected>(&fact)) return notDone(told->client);
  if (const auto* told = std::get_if<trace::ClientPutOff>(&fact)) return notDone(told->client);
  const auto* told = std::get_if<trace::ClientTold>(&fact);
  if (told && told->lost) return notDone(told->client);
  const auto* answer = std::get_if<trace::ClientAnswered>(&fact);
  if (!answer) return;
  Current& current = clients_[answer->client];
  if (current.operation) {
    respond(*current.operation, now, kv::parseReply(answer->reply.bytes()).value_or(kv::Reply()));
  }
  current = {};
}

// In a session, a request takes effect at most once. Without a session, each attempt may.
void Histories::asked(const trace::ClientAsked& asking) {
  proposed_ = asking.command;
  Current& current = clients_[asking.client];
  const bool again = current.operation && current.request == asking.request;
  if (again && current.session) return;
  const kv::Request request = kv::parse(asking.command.bytes());
  current = {.request = asking.request, .session = request.session != 0};
  current.operation = call(asking.client, request.operation);
}

// Only this attempt. In a session, other attempts of the same request may still succeed.
void Histories::notDone(std::uint32_t client) {
  Current& current = clients_[client];
  if (!current.operation || current.session) return;
  history_.responded(*current.operation, linear::Outcome::NotDone);
  current.operation.reset();
}

void Histories::read(Time now, const trace::ReadDeed& fact) {
  if (const auto* asking = std::get_if<trace::ReadAsked>(&fact)) {
    if (!asking->local) reads_[asking->read] = *call(0, kv::Get{asking->key});
  }
  const auto* answer = std::get_if<trace::ReadAnswered>(&fact);
  const auto at = answer ? reads_.find(answer->read) : reads_.end();
  if (at == reads_.end()) return;
  const bool there = answer->value.has_value();
  respond(at->second, now,
          {there ? kv::Reply::Status::Value : kv::Reply::Status::NotThere,
           answer->value.value_or(Command())});
}

std::optional<properties::Violation> Histories::judge() const {
  if (responses_.empty()) return std::nullopt;
  std::uint64_t asked = 0;
  const linear::Judgement judged =
      linear::judge(history_, {.stop = [&asked] { return ++asked > patience; }});
  if (judged.verdict != linear::Verdict::NotLinearizable) return std::nullopt;
  return properties::Violation{.property = properties::Property::Linearizability,
                               .time = judged.culprit ? responses_.at(*judged.culprit) : Time(0),
                               .sentence = judged.why};
}

Tally::Tally(const std::vector<Measure>& measures)
    : needed_(std::ranges::any_of(
          measures, [](Measure::What is) { return is != Measure::What::Duration; },
          &Measure::what)),
      weighs_(std::ranges::count(measures, Measure::What::Bytes, &Measure::what) != 0) {}

// The terms of the start do not count.
void Tally::started(Time, const Server& server, bool again) {
  if (!again) highest_ = std::max(highest_, server.currentTerm);
  stood_.resize(std::max<std::size_t>(stood_.size(), server.id.value));
  stood_[server.id.value - 1] = server.currentTerm;
}

void Tally::stepped(const trace::Step& step) {
  const Server& server = step.after;
  // A server votes for itself only as a candidate.
  Term& stood = stood_[server.id.value - 1];
  if (server.currentTerm > stood && server.votedFor == server.id) {
    stood = server.currentTerm;
    add(Measure::What::Elections);
  }
  if (server.currentTerm > highest_) {
    add(Measure::What::Terms, server.currentTerm.value - highest_.value);
    highest_ = server.currentTerm;
  }
}

void Tally::sent(Time, const Envelope& message) {
  add(Measure::What::Messages);
  if (!weighs_) return;
  std::string bytes;
  encode(message, bytes);
  add(Measure::What::Bytes, bytes.size());
}

void Tally::client(Time now, const trace::ClientDeed& deed) {
  if (const auto* asking = std::get_if<trace::ClientAsked>(&deed)) {
    if (asking->attempt != 1 || asking->request == 0) return;
    requests_.resize(std::max<std::size_t>(requests_.size(), asking->client));
    requests_[asking->client - 1].push_back({.asked = now});
  }
  if (const auto* answer = std::get_if<trace::ClientAnswered>(&deed)) {
    if (answer->request != 0) requests_[answer->client - 1].back().answered = now;
  }
}

}  // namespace raft::scenario
