// The class that a program replicates.
#pragma once
#include <concepts>
#include <cstdint>
#include <string>
#include <string_view>

#include "raft/types.h"

namespace raft {

// The version of a state machine's behaviour. Startup replays the log, so the effect of a logged
// command must never change. A cluster begins with version 1, and its leader raises the version
// once all members support a higher one.
using MachineVersion = Number<struct MachineVersionTag, std::uint32_t>;

// The inputs of a command besides its bytes. They come from the log, so all members see the same.
struct Context {
  Index index = 0;             // the entry's index; several commands may share one
  Duration time = {};          // since 1970, by a majority's clocks; only setTime() lowers it
  std::uint64_t seed = 0;      // for random choices; different for each command
  MachineVersion version = 1;  // the version active at this entry, also on replay
};

// Receives the bytes of a snapshot or backup from save().
class SnapshotSink {
 public:
  virtual ~SnapshotSink() = default;
  // Appends bytes. After a disk failure it drops them, and the snapshot is discarded.
  virtual void write(std::string_view bytes) = 0;

  // The active version. Write its format, since a program that supports no higher one may load it.
  MachineVersion version = 1;
  // save() sets this if the state fails its own check, such as a hash that apply() computed. The
  // snapshot or backup is discarded, and the member stops with CorruptState. A restart loads the
  // correct state.
  bool isCorrupt = false;
};

// Supplies load() with the bytes that save() wrote. Their checksums are already verified.
class SnapshotSource {
 public:
  virtual ~SnapshotSource() = default;
  // The next `size` bytes, or all that are left if these are fewer. Valid until the next call.
  virtual std::string_view read(std::uint64_t size) = 0;
  // How many bytes are left.
  virtual std::uint64_t left() const = 0;

  MachineVersion version = 1;  // the version under which the bytes were saved
  // load() sets this if the state fails its own check. The file then counts as Damaged.
  bool isCorrupt = false;
  // The runtime sets this if load() has returned something that may or may not mean a failure.
  bool isAmbiguous = false;
  bool hasReturnedSize = false;  // and this, if that result was the number of these bytes
};

// A class serializes its state with `std::string save() const`, which may take the active
// MachineVersion. `void save(SnapshotSink&) const` streams a state that is too large to copy.
template <class T>
concept Saves = requires(const T& state) {
  { state.save() } -> std::convertible_to<std::string>;
} || requires(const T& state, SnapshotSink& sink) {
  state.save(sink);
} || requires(const T& state, MachineVersion version) {
  { state.save(version) } -> std::convertible_to<std::string>;
};

// A class deserializes with `load(std::string_view)`, which may take the snapshot's MachineVersion
// last, or with `load(SnapshotSource&)`. The runtime calls it on a new object.
//
// To reject the bytes, throw, or return `false`, a negative integer, a `std::error_code`, a
// `std::errc`, a failed `std::expected`, or a status whose `ok` is false. No result, `true`, zero
// and the byte count mean success. After a result of unknown meaning, the member takes snapshots
// only if save() reproduces the loaded bytes.
template <class T>
concept Loads = requires(T& state, std::string_view bytes) { state.load(bytes); } ||
                requires(T& state, SnapshotSource& source) { state.load(source); } ||
                requires(T& state, std::string_view bytes, MachineVersion version) {
                  state.load(bytes, version);
                };

// A class executes a command of arbitrary bytes with `apply(command)` or `apply(context, command)`,
// which returns the reply. For an invalid command, return an error reply: an exception would stop
// every member, and again at every restart.
template <class T>
concept Replies = requires(T& state, std::string_view command) {
  { state.apply(command) } -> std::convertible_to<std::string>;
} || requires(T& state, const Context& context, std::string_view command) {
  { state.apply(context, command) } -> std::convertible_to<std::string>;
};

// A class that can be replicated. It must be deterministic: its state and replies follow from the
// commands and their contexts alone. Calls into it are serialized, so it needs no locks. A new
// object must have the state before the first command, unless the class satisfies KeepsState
// (mark.h). A copyable class also runs in the simulator.
//
// These members are optional:
//
// - `freeze()` quickly returns a point-in-time view that has a save(). A background thread saves
//   the view while commands continue. Without it, each snapshot blocks commands and reads. The view
//   may point into your object, which outlives it.
// - `std::uint64_t digest() const` enables divergence detection: a member whose digest differs from
//   a majority's stops serving. It runs on the event loop, so it must be fast. It need not be
//   `const`. It must be equal for equal states: across save() and load(), machines, and all
//   programs that support the active version. Avoid pointers, `std::hash` and hash table order.
// - `static constexpr std::uint32_t machineVersion` is the highest supported version; 1 by default.
//   Under each lower Context::version, the class must behave as that version did.
// - `void onTimeSet(Duration from, Duration to)` adjusts your deadlines when Context::time is
//   reset. A restore passes the current time as both arguments. A third parameter gets the active
//   MachineVersion.
//
// Any hook that a later release adds has a Raftlab type in its signature, so it cannot match an
// existing function of your class by accident.
template <class T>
concept StateMachine = Replies<T> && Saves<T> && Loads<T>;

}  // namespace raft
