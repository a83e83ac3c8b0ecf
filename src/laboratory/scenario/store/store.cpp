#include "scenario/store/store.h"

#include <utility>

#include "kv/request.h"
#include "text/text.h"

namespace raft::scenario {

sim::Outcome Store::apply(Index index, const Entry& entry) {
  const kv::Outcome outcome = Machine::apply(index, entry);
  return {.kind = outcome.kind,
          .reply = std::string_view(kv::text(outcome.reply)),
          .session = outcome.session,
          .sequence = outcome.sequence,
          .expired = outcome.expired};
}

bool Store::load(std::string_view bytes) {
  std::optional<Machine> loaded = Machine::load(bytes);
  if (loaded) Machine::operator=(std::move(*loaded));
  return loaded.has_value();
}

std::optional<Command> Store::find(const Command& key) const {
  const Command* value = Machine::find(key);
  return value ? std::optional(*value) : std::nullopt;
}

sim::Request StoreClient::next(std::string_view name, Random& chance) {
  if (requests_.session && session_ == 0) return {.command = "register", .opensSession = true};
  std::string text;
  if (requests_.session) {
    text = "@" + std::to_string(session_) + "#" + std::to_string(++sequence_) + " ";
  }
  if (!requests_.commands.empty()) {
    text += requests_.commands[made_++ % requests_.commands.size()].bytes();
  } else {
    text += requests_.keys == 0 ? std::string(name) : madeUp(name, chance);
  }
  return {.command = std::string_view(text)};
}

// Each value is written only once, so it identifies the request.
std::string StoreClient::madeUp(std::string_view name, Random& chance) {
  const std::uint64_t kind = chance.below(5);
  const std::string number = std::to_string(chance.below(requests_.keys) + 1);
  const Command key(std::string_view("k" + number));
  const Command value(name);
  kv::Request made{.operation = kv::Get{key}};
  if (kind == 1) made.operation = kv::Put{key, value};
  if (kind == 2) made.operation = kv::Append{key, value};
  if (kind == 3 && read_ && readFrom_ == key) {
    made.operation = kv::CompareAndSet{key, *read_, value};
  }
  if (kind == 4) made.operation = kv::Delete{key};
  if (std::holds_alternative<kv::Get>(made.operation)) asked_ = key;
  return kv::text(made);
}

void StoreClient::answered(const Command& reply) {
  const std::optional<Command> key = std::exchange(asked_, std::nullopt);
  if (!requests_.session && !key) return;
  const kv::Reply said = kv::parseReply(reply.bytes()).value_or(kv::Reply());
  if (said.status == kv::Reply::Status::Registered) {
    session_ = text::parseCount(said.value.bytes()).value_or(0);
    sequence_ = 0;
  }
  if (said.status == kv::Reply::Status::NoSession) session_ = 0;
  if (!key) return;
  read_.reset();
  if (said.status == kv::Reply::Status::Value) read_ = said.value;
  readFrom_ = *key;
}

}  // namespace raft::scenario
