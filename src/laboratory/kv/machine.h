// A replicated key-value store: the state machine to which each server applies committed entries.
//
// It is a value without a clock or random numbers, so equal logs make equal machines. A copy costs
// two reference counts. So a host can save a copy on another thread while it applies more entries.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "kv/request.h"
#include "kv/session.h"
#include "kv/tree.h"
#include "raft/effects.h"
#include "raft/log.h"

namespace raft::kv {

// The result of one entry.
struct Outcome {
  using Kind = OutcomeKind;
  Kind kind = Kind::Nothing;
  Reply reply = {};
  std::uint64_t session = 0;                  // of the request, or the one that was opened; 0: none
  std::uint64_t sequence = 0;                 // of a request of a session
  std::optional<std::uint64_t> expired = {};  // the session that made room for a new one
};

class Machine {
 public:
  explicit Machine(const Limits& limits = {});

  // Applies the entry at `index`. Requires index == lastApplied() + 1. The server that accepted the
  // command sends Outcome::reply to the client.
  Outcome apply(Index index, const Entry& entry);

  Index lastApplied() const { return lastApplied_; }
  // The value, or null if the key does not exist. Valid until the next apply().
  const Command* find(const Command& key) const { return values_.find(key); }
  const Tree<Command, Command>& values() const { return values_; }
  const Sessions& sessions() const { return sessions_; }
  // A digest of keys, values and sessions. Different states have different digests, except with
  // probability 2^-64.
  std::uint64_t digest() const { return hashWith(values_.digest(), sessions_.digest()); }

  // The whole state as bytes, which are equal for equal machines. load() returns the machine, or
  // nothing if save() cannot have written the bytes; `wrong` then says why.
  std::string save() const;
  static std::optional<Machine> load(std::string_view bytes, const char** wrong = nullptr);

  bool operator==(const Machine&) const = default;

 private:
  Outcome applyCommand(Index index, const Command& command);

  Index lastApplied_ = 0;
  Tree<Command, Command> values_ = {};
  Sessions sessions_;
};

}  // namespace raft::kv
