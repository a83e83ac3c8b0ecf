// The class that a program replicates.
#pragma once
#include <concepts>
#include <cstdint>
#include <string>
#include <string_view>

#include "raft/types.h"

namespace raft {

// The log holds commands, so the code that applies them is stored data, and has a version. A
// cluster begins with version 1. Its leader raises that when all members know a higher one.
using MachineVersion = Number<struct MachineVersionTag, std::uint32_t>;

// What a command may know of the world. It stands in the log, so every member sees the same.
struct Context {
  Index index = 0;             // the entry's index; several commands may share one
  Duration time = {};          // since 1970, by a majority's clocks; only setTime() lowers it
  std::uint64_t seed = 0;      // for random choices; another one for each command
  MachineVersion version = 1;  // in force at that entry, for ever; it never falls
};

// Takes the bytes of a snapshot.
class SnapshotSink {
 public:
  virtual ~SnapshotSink() = default;
  // After a failure of the disk, this drops the bytes, and the snapshot is not used.
  virtual void write(std::string_view bytes) = 0;

  // The version in force. A program that knows no higher one must be able to load the bytes.
  MachineVersion version = 1;
  // save() sets this if the state fails a check of its own, such as a hash that apply() made.
  // The bytes are then dropped, and the member stops with the code CorruptState.
  bool isCorrupt = false;
};

// Gives the bytes that a SnapshotSink took. They have passed their checksums.
class SnapshotSource {
 public:
  virtual ~SnapshotSource() = default;
  // The next `size` bytes, or all that are left if these are fewer. Valid until the next call.
  virtual std::string_view read(std::uint64_t size) = 0;
  // How many bytes are left.
  virtual std::uint64_t left() const = 0;

  MachineVersion version = 1;  // as the sink had it
  // load() sets this if the state fails a check of its own. The file then counts as damaged.
  bool isCorrupt = false;
  // The runtime sets this if load() has returned something that may or may not mean a failure.
  bool isAmbiguous = false;
};

// `std::string save() const`, or `void save(SnapshotSink&) const` for a state that is too large to
// copy. The first form may take the sink's version.
template <class T>
concept Saves = requires(const T& state) {
  { state.save() } -> std::convertible_to<std::string>;
} || requires(const T& state, SnapshotSink& sink) {
  state.save(sink);
} || requires(const T& state, MachineVersion version) {
  { state.save(version) } -> std::convertible_to<std::string>;
};

// `load(std::string_view)`, which may take the snapshot's version last, or `load(SnapshotSource&)`.
// It is called on a new object. It refuses bytes that it does not know by an exception, or by its
// result: false, a negative integer, a std::error_code or std::errc, a failed expected, or a status
// that is not ok(). It may return its byte count. After a result of unknown meaning, the member
// takes snapshots only if save() gives those bytes again.
template <class T>
concept Loads = requires(T& state, std::string_view bytes) { state.load(bytes); } ||
                requires(T& state, SnapshotSource& source) { state.load(source); } ||
                requires(T& state, std::string_view bytes, MachineVersion version) {
                  state.load(bytes, version);
                };

// `apply(command)` or `apply(context, command)`, which returns the reply. A command can be any
// bytes.
template <class T>
concept Replies = requires(T& state, std::string_view command) {
  { state.apply(command) } -> std::convertible_to<std::string>;
} || requires(T& state, const Context& context, std::string_view command) {
  { state.apply(context, command) } -> std::convertible_to<std::string>;
};

// A machine's state and replies must follow from the commands and their contexts alone. One thread
// at a time calls it. A copyable class also runs in the simulator. Four more members are optional:
//
//   freeze()   quickly returns an object that Saves the present state. Another thread saves that,
//              while commands continue. Without it, commands and reads wait for each snapshot.
//              The view may point into the class's object, which outlives it.
//   std::uint64_t digest() const   is quick, and equal for equal states, in all programs that know
//              the version in force. A member whose digest differs from a majority's stops serving.
//   static constexpr std::uint32_t machineVersion   is the highest version that the class knows; 1
//              without it. Under each lower Context::version, it must do what that version did.
//   void onTimeSet(Duration from, Duration to)   learns that Context::time goes on from `to`, so
//              it can move its deadlines. A restore calls it, too, with the present time as both.
//
// Each later hook names a type of ours, since a class may already have a function of its name.
//
// A new object must have the state before the first command, unless the class KeepsState (mark.h).
template <class T>
concept StateMachine = Replies<T> && Saves<T> && Loads<T>;

}  // namespace raft
