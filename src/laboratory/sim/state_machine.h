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

#include "machine/forms.h"
#include "machine/state_machine.h"
#include "raft/log.h"
#include "raft/random.h"
#include "raft/snapshot.h"
#include "sim/contexts.h"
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

// Applies every entry with its index, also a no-op, as a state machine with sessions must (thesis
// §6.3).
template <class T>
concept AppliesEntries = requires(T state, Index index, const Entry& entry) {
  { state.apply(index, entry) } -> std::same_as<Outcome>;
};

template <class T>
concept Applies = AppliesEntries<T> || Replies<T>;

// Each copyable raft::StateMachine (machine/state_machine.h) is one, and so is a class that
// AppliesEntries instead. Its state must follow from the entries and their Contexts alone, because
// the simulator compares servers that have applied the same ones. A command can be any bytes, and
// may be repeated. Two functions are optional:
//
//   std::optional<Command> find(const Command& key) const   the result of a read (thesis §6.4)
//   std::uint64_t digest() const   equal for equal states; without it, save() must be so
template <class T>
concept StateMachine = std::copyable<T> && Applies<T> && Saves<T> && Loads<T>;

// A server's state machine, of any type, and its last applied index.
class AnyStateMachine {
 public:
  // What the class has done wrong on this server alone. A run with Rules reports it.
  struct Mistake {
    std::string kind;          // the name of the finding
    std::string sentence;      // with the function, the entry and its command
    bool isException = false;  // it has gone on to the caller, who knows its text
  };

  AnyStateMachine() = default;  // ignores all entries
  template <class T>
    requires(!std::same_as<T, AnyStateMachine> && StateMachine<T>)
  AnyStateMachine(T state) : own_(objectOf(std::move(state))), contexts_(0, own_.known) {}
  // `earlier` is the class of an earlier release. Under each version that it knows, it applies the
  // entries, too. Another reply or state, or a snapshot that only one of them loads, is a mistake.
  template <StateMachine T, StateMachine Earlier>
  AnyStateMachine(T state, Earlier earlier) : AnyStateMachine(std::move(state)) {
    earlier_ = objectOf(std::move(earlier));
  }

  // The state, or null if it has another type.
  template <StateMachine T>
  const T* as() const {
    return std::any_cast<T>(own_.state());
  }
  Index lastApplied() const { return lastApplied_; }
  const Contexts& contexts() const { return contexts_; }
  // The exception, else the first mistake, else null. It outlasts reset().
  const Mistake* mistake() const { return mistake_.get(); }

  // Draws the contexts. A world does so with its seed, before the first entry.
  void drawFrom(std::uint64_t seed) { contexts_ = Contexts(seed, own_.known); }
  // Requires index == lastApplied() + 1. Sets `digest`, if given, to that of the new state.
  Outcome apply(Index index, const Entry& entry, std::uint64_t* digest = nullptr);
  // Returns to the first state, with nothing applied.
  void reset();
  // Loads the snapshot's state. Without a snapshot, does the same as reset(). If the class refuses
  // it, that is a mistake, and nothing counts as applied.
  void restore(const Snapshot& snapshot);
  std::string save() const;
  std::uint64_t digest() const;
  std::optional<Command> find(const Command& key) const;

  bool operator==(const AnyStateMachine& other) const {
    return lastApplied_ == other.lastApplied_ && save() == other.save();
  }

 private:
  // The functions of a type of state machine.
  struct Type {
    Outcome (*apply)(std::any& state, const Contexts& contexts, Index index, const Entry& entry);
    void (*save)(const std::any& state, SnapshotSink& sink);
    bool (*load)(std::any& state, SnapshotSource& source);
    std::optional<std::uint64_t> (*digest)(const std::any& state);
    std::optional<Command> (*find)(const std::any& state, const Command& key);
  };
  template <class T>
  static const Type typeOf;

  // An object of such a type.
  struct Object {
    const Type* type = nullptr;
    MachineVersion known = 1;
    std::shared_ptr<const std::any> start = {};  // the same for all copies
    std::any now = {};                           // empty: as at the start

    const std::any* state() const { return now.has_value() ? &now : start.get(); }
    Object fresh() const { return {.type = type, .known = known, .start = start}; }
  };
  template <class T>
  static Object objectOf(T state) {
    return {.type = &typeOf<T>,
            .known = machine::knownVersionOf(state),
            .start = std::make_shared<const std::any>(std::move(state))};
  }

  class Calls;

  bool earlierKnows(MachineVersion version) const {
    return earlier_.type != nullptr && version <= earlier_.known;
  }

  Object own_ = {};
  Object earlier_ = {};
  Contexts contexts_ = {};
  Index lastApplied_ = 0;
  // A const function sets it only while an exception leaves it.
  mutable std::shared_ptr<const Mistake> mistake_ = {};
};

template <class T>
const AnyStateMachine::Type AnyStateMachine::typeOf = {
    .apply = [](std::any& state, [[maybe_unused]] const Contexts& contexts, Index index,
                const Entry& entry) -> Outcome {
      T& its = *std::any_cast<T>(&state);
      if constexpr (AppliesEntries<T>) {
        return its.apply(index, entry);
      } else {
        if (entry.type != EntryType::Command) return {};
        const std::string reply = machine::applyTo(its, contexts.of(index), entry.command.bytes());
        return {.kind = Outcome::Kind::Applied, .reply = std::string_view(reply)};
      }
    },
    .save = [](const std::any& state,
               SnapshotSink& sink) { machine::saveTo(sink, *std::any_cast<T>(&state)); },
    .load =
        [](std::any& state, SnapshotSource& source) {
          return machine::loadFrom(source, *std::any_cast<T>(&state));
        },
    .digest = [](const std::any& state) -> std::optional<std::uint64_t> {
      const T& its = *std::any_cast<T>(&state);
      if constexpr (requires { its.digest(); } || !requires(T& other) { other.digest(); }) {
        return machine::digestOf(its);
      } else {
        T copy = its;  // its digest() is not const
        return machine::digestOf(copy);
      }
    },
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
