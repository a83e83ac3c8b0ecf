// The state machine that simulated servers replicate: any type that applies commands and can be
// saved and loaded.
//
// Write a type that is a StateMachine and set WorldSettings::machine to a value of it. Each server
// has its own copy.
#pragma once
#include <any>
#include <concepts>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "raft/log.h"
#include "raft/random.h"
#include "raft/snapshot.h"
#include "trace/observer.h"

namespace raft::sim {

using trace::operator==;  // the parts of a world are equal if all their fields are

// The result of an entry.
struct Outcome {
  using Kind = OutcomeKind;
  Kind kind = Kind::Nothing;
  Command reply = {};                         // as text
  std::uint64_t session = 0;                  // of the request, or the one that was opened; 0: none
  std::uint64_t sequence = 0;                 // of a request of a session
  std::optional<std::uint64_t> expired = {};  // the session that made room for a new one
};

// Applies only commands, and returns the reply.
template <class T>
concept AppliesCommands = requires(T state, std::string_view command) {
  { state.apply(command) } -> std::convertible_to<std::string>;
};

// Applies every entry with its index, also a no-op, as a state machine with sessions must (thesis
// §6.3).
template <class T>
concept AppliesEntries = requires(T state, Index index, const Entry& entry) {
  { state.apply(index, entry) } -> std::same_as<Outcome>;
};

template <class T>
concept Applies = AppliesCommands<T> || AppliesEntries<T>;

// Its state must follow from the entries alone, because the simulator compares servers that have
// applied the same ones. A command can be any bytes, and may be repeated. Two functions are
// optional:
//
//   std::optional<Command> find(const Command& key) const   the result of a read (thesis §6.4)
//   std::uint64_t digest() const   equal for equal states, and faster than a hash of save()
template <class T>
concept StateMachine = std::copyable<T> && Applies<T> &&
    requires(T state, const T& same, std::string_view bytes) {
  { same.save() } -> std::convertible_to<std::string>;  // equal for equal states
  // Restores a state from save(). Called on a value that has applied nothing. It may return false
  // for other bytes, and then leaves the value unchanged.
  state.load(bytes);
};

// A server's state machine, of any type, and its last applied index.
class AnyStateMachine {
 public:
  AnyStateMachine() = default;  // ignores all entries
  template <class T>
  requires(!std::same_as<T, AnyStateMachine> && StateMachine<T>) AnyStateMachine(T state)
      : type_(&typeOf<T>), start_(std::make_shared<const std::any>(std::move(state))) {}

  // The state, or null if it has another type.
  template <StateMachine T>
  const T* as() const {
    return std::any_cast<T>(state());
  }
  Index lastApplied() const { return lastApplied_; }

  // Requires index == lastApplied() + 1. Sets `digest`, if given, to that of the new state, which
  // is faster than a call of digest().
  Outcome apply(Index index, const Entry& entry, std::uint64_t* digest = nullptr);
  // Returns to the first state, with nothing applied.
  void reset();
  // Loads the snapshot's state. Without a readable snapshot, does the same as reset().
  void restore(const Snapshot& snapshot);
  std::string save() const { return type_ ? type_->save(*state()) : std::string(); }
  std::uint64_t digest() const { return type_ ? type_->digest(*state()) : 0; }
  std::optional<Command> find(const Command& key) const {
    return type_ ? type_->find(*state(), key) : std::nullopt;
  }

  bool operator==(const AnyStateMachine& other) const {
    return lastApplied_ == other.lastApplied_ && save() == other.save();
  }

 private:
  // The functions of a type of state machine.
  struct Type {
    Outcome (*apply)(std::any& state, Index index, const Entry& entry, std::uint64_t* digest);
    std::string (*save)(const std::any& state);
    bool (*load)(std::any& state, std::string_view bytes);
    std::uint64_t (*digest)(const std::any& state);
    std::optional<Command> (*find)(const std::any& state, const Command& key);
  };
  template <class T>
  static const Type typeOf;

  static Outcome applyTo(AppliesEntries auto& state, Index index, const Entry& entry) {
    return state.apply(index, entry);
  }
  static Outcome applyTo(auto& state, Index, const Entry& entry) {
    if (entry.type != EntryType::Command) return {};
    const std::string reply = state.apply(entry.command.bytes());
    return {.kind = Outcome::Kind::Applied, .reply = std::string_view(reply)};
  }
  static std::uint64_t digestOf(const auto& state) {
    if constexpr (requires { state.digest(); }) {
      return state.digest();
    } else {
      return hashOf(state.save());
    }
  }

  const std::any* state() const { return now_.has_value() ? &now_ : start_.get(); }

  const Type* type_ = nullptr;
  std::shared_ptr<const std::any> start_ = {};  // the same for all copies
  std::any now_ = {};                           // empty: as at the start
  Index lastApplied_ = 0;
};

template <class T>
const AnyStateMachine::Type AnyStateMachine::typeOf = {
    .apply =
        [](std::any& state, Index index, const Entry& entry, std::uint64_t* digest) {
          T& its = *std::any_cast<T>(&state);
          Outcome outcome = applyTo(its, index, entry);
          if (digest) *digest = digestOf(its);
          return outcome;
        },
    .save = [](const std::any& state) -> std::string { return std::any_cast<T>(&state)->save(); },
    .load =
        [](std::any& state, std::string_view bytes) {
          T& its = *std::any_cast<T>(&state);
          if constexpr (requires { bool{its.load(bytes)}; }) {
            return its.load(bytes);
          } else {
            its.load(bytes);
            return true;
          }
        },
    .digest = [](const std::any& state) { return digestOf(*std::any_cast<T>(&state)); },
    .find = [](const std::any& state, const Command& key) -> std::optional<Command> {
      const T& its = *std::any_cast<T>(&state);
      if constexpr (requires { its.find(key); }) {
        return its.find(key);
      } else {
        return std::nullopt;
      }
    },
};

}  // namespace raft::sim
