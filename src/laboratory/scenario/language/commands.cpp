// The commands that a file contains, and what is wrong with others.
#include <algorithm>

#include "kv/request.h"
#include "scenario/language/parse.h"

namespace raft::scenario {
namespace {

// The key that a command names, or nothing.
std::optional<std::string> keyOf(std::string_view command) {
  return std::visit(
      [](const auto& operation) -> std::optional<std::string> {
        if constexpr (requires { operation.key; }) return std::string(operation.key.bytes());
        return std::nullopt;
      },
      kv::parse(command).operation);
}

// "1" in "c2.1" for the prefix "c2.", or 0.
std::uint64_t numberAfter(std::string_view prefix, std::string_view text) {
  return text.starts_with(prefix) ? parseCount(text.substr(prefix.size())).value_or(0) : 0;
}

// Whether a client without commands of its own may operate on the key: k1, k2 …
bool mayUse(const ClientSettings& client, std::string_view key) {
  const std::uint64_t number = numberAfter("k", key);
  return client.commands.empty() && 0 < number && number <= client.keys;
}

}  // namespace

void Commands::add(std::string_view command) {
  all_.emplace_back(command);
  texts_.emplace(command);
  texts_.emplace(withoutSession(command));
  if (std::optional<std::string> key = keyOf(command)) keys_.insert(std::move(*key));
}

void Commands::add(const Scenario& scenario) {
  clients_ = scenario.clients;
  for (const ClientSettings& client : clients_) {
    for (const Command& command : client.commands) add(command.bytes());
  }
  for (const sim::HostSettings& each : scenario.world.hosts) {
    for (const Entry& entry : each.durable.log.from(1)) {
      if (entry.type == EntryType::Command) add(entry.command.bytes());
    }
  }
}

std::string_view Commands::withoutSession(std::string_view command) {
  return command.starts_with('@') ? command.substr(command.find(' ') + 1) : command;
}

bool Commands::has(std::string_view command) const {
  if (admitsAll_ && unreadable(command).empty()) return true;
  if (texts_.contains(command)) return true;
  const std::string_view bare = withoutSession(command);
  const bool sessions = std::ranges::count(clients_, true, &ClientSettings::session) != 0;
  if (bare.size() != command.size()) return sessions && has(bare);
  if (command == "register" && sessions) return true;
  const std::string key = keyOf(command).value_or("");
  const auto mayInvent = [&](const ClientSettings& client) {
    if (!client.commands.empty() || client.keys != 0) return mayUse(client, key);
    const std::uint64_t request =  // c1.1, c1.2 … of client 1
        numberAfter(filled("c{}.", &client - clients_.data() + 1), command);
    return request != 0 && (client.requests == 0 || request <= client.requests);
  };
  return std::ranges::any_of(clients_, mayInvent);
}

bool Commands::hasKey(std::string_view key) const {
  if (admitsAll_ && !key.contains('=')) return true;
  return keys_.contains(key) ||
         std::ranges::any_of(clients_, [&](const auto& client) { return mayUse(client, key); });
}

std::optional<std::string> Commands::keyInOtherCase(std::string_view key) const {
  const auto small = [](char c) { return 'A' <= c && c <= 'Z' ? static_cast<char>(c + 32) : c; };
  for (const std::string& named : keys_) {
    if (named != key && std::ranges::equal(named, key, {}, small, small)) return named;
  }
  return std::nullopt;
}

std::string unheardOf(std::string_view command) {
  return filled("nothing in this file proposes '{}'", command);
}

std::string unheardOfKey(std::string_view key) {
  return filled("no command of this file writes or reads the key '{}'", key);
}

bool isMalformed(std::string_view command) {
  return std::holds_alternative<kv::Malformed>(kv::parse(command).operation);
}

std::string unreadable(std::string_view command) {
  const kv::Operation operation = kv::parse(command).operation;
  const auto* malformed = std::get_if<kv::Malformed>(&operation);
  if (!malformed && !std::holds_alternative<kv::Other>(operation)) return {};
  const std::string_view verb = command.substr(0, command.find(' '));
  const bool isSet = !malformed && verb.contains('=');
  std::optional<std::string> meant =
      isSet ? nearest(verb.substr(0, 3), {"Set"})
            : nearest(verb, {"get", "put", "append", "cas", "delete", "register"});
  if (meant && !malformed) {
    *meant += command.substr(isSet ? std::min<std::size_t>(3, verb.size()) : verb.size());
    const kv::Operation its = kv::parse(*meant).operation;
    if (isSet ? std::holds_alternative<kv::Put>(its)
              : !std::holds_alternative<kv::Malformed>(its)) {
      return filled("'{}' is not a command of the state machine; did you mean '{}'?", command,
                    *meant);
    }
  }
  if (isSet) return {};
  return filled(
      "'{}' is not a command of the state machine: expected {}; in quotes, any text may be "
      "proposed",
      command, malformed ? malformed->expected : "one such as put x 1 or SetX=10");
}

std::string wrongKey(std::string_view key) {
  if (!key.contains(' ')) return {};
  const std::size_t from = key.find(" from ");
  if (from != key.npos) {
    return filled("'{}' is not a key: expected {key: {}, from: {}}", key, key.substr(0, from),
                  trimmed(key.substr(from + 6)));
  }
  return filled("'{}' is not a key: expected {}", key,
                keyOf(key).value_or("one word, such as x, or the key in quotes"));
}

}  // namespace raft::scenario
