// The class that a program replicates.
#pragma once
#include <concepts>
#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>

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
  // Appends bytes. After a disk failure it drops them, and the snapshot is discarded. If the member
  // stops, it throws to end the save: let that exception pass, so write in no destructor.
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
  // The next `size` bytes, or all that are left if these are fewer. Valid until the next call. If
  // the member stops, it throws to end the load: let that exception pass.
  virtual std::string_view read(std::uint64_t size) = 0;
  // How many bytes are left.
  virtual std::uint64_t left() const = 0;

  MachineVersion version = 1;  // the version under which the bytes were saved
  // load() sets this if the state fails its own check. The file then counts as Damaged.
  bool isCorrupt = false;
};

namespace machine {

template <class Result, class Wanted>
concept Is = std::same_as<std::remove_cvref_t<Result>, Wanted>;
template <class Result>
concept VoidOrBool = std::is_void_v<Result> || std::same_as<Result, bool>;

// It fits a parameter of type std::string_view, and none that only converts from one, as a path
// does.
struct OnlyView {
  operator std::string_view() const;
};

// If a class has several forms of a function, the runtime calls the first of these that it has.
template <class T>
concept AppliesWithContext =
    requires(T& state, const Context& context) { state.apply(context, OnlyView()); };
template <class T>
concept SavesToSink = requires(T& state, SnapshotSink& sink) { state.save(sink); };
template <class T>
concept SavesWithVersion =
    !SavesToSink<T> && requires(T& state, MachineVersion version) { state.save(version); };
template <class T>
concept LoadsFromSource = requires(T& state, SnapshotSource& source) { state.load(source); };
template <class T>
concept LoadsWithVersion = !LoadsFromSource<T> && requires(T& state, MachineVersion version) {
  state.load(OnlyView(), version);
};

}  // namespace machine

// A class serializes its state with `std::string save() const`, which may take the active
// MachineVersion. `void save(SnapshotSink&) const`, which is not `noexcept`, streams a state that
// is too large to copy. To fail, it throws.
template <class T>
concept Saves =
    requires(const T& state, SnapshotSink& sink) {
      { state.save(sink) } -> std::same_as<void>;
      requires !noexcept(state.save(sink));
    } || (machine::SavesWithVersion<T> && requires(const T& state, MachineVersion version) {
      { state.save(version) } -> machine::Is<std::string>;
    }) || (!machine::SavesToSink<T> && !machine::SavesWithVersion<T> && requires(const T& state) {
      { state.save() } -> machine::Is<std::string>;
    });

// A class deserializes with `load(std::string_view)`, which may take the snapshot's MachineVersion
// last, or with `load(SnapshotSource&)`, which is not `noexcept`, and reads all bytes. The runtime
// calls it on a new object. It returns `void`, and throws to reject the bytes, or `bool`, and
// returns false.
template <class T>
concept Loads =
    requires(T& state, SnapshotSource& source) {
      { state.load(source) } -> machine::VoidOrBool;
      requires !noexcept(state.load(source));
    } || (machine::LoadsWithVersion<T> && requires(T& state, MachineVersion version) {
      { state.load(machine::OnlyView(), version) } -> machine::VoidOrBool;
    }) || (!machine::LoadsFromSource<T> && !machine::LoadsWithVersion<T> && requires(T& state) {
      { state.load(machine::OnlyView()) } -> machine::VoidOrBool;
    });

// A class executes a command of arbitrary bytes with `std::string apply(std::string_view)`, which
// may take a `const Context&` first, and returns the reply. For an invalid command, return an error
// reply: an exception would stop every member, and again at every restart.
template <class T>
concept Replies = requires(T& state, const Context& context) {
  { state.apply(context, machine::OnlyView()) } -> machine::Is<std::string>;
} || (!machine::AppliesWithContext<T> && requires(T& state) {
                    { state.apply(machine::OnlyView()) } -> machine::Is<std::string>;
                  });

// A class that can be replicated. It must be deterministic: its state and replies follow from the
// commands and their contexts alone. Calls into it are serialized, so it needs no locks. A new
// object must have the state before the first command, unless the class satisfies KeepsState
// (mark.h). A copyable class also runs in the simulator.
//
// These members are optional. Another member with such a name is a compile error.
//
// - `View freeze()` quickly returns a point-in-time view that has a save(). Other threads save or
//   read the view while commands continue. Without it, each snapshot blocks commands and reads. The
//   view may point into your object, which outlives it.
// - `std::uint64_t digest() const` enables divergence detection: a member whose digest differs from
//   a majority's stops serving. It runs on the event loop, so it must be fast. It need not be
//   `const`. It must be equal for equal states: across save() and load(), machines, and all
//   programs that support the active version. Avoid pointers, `std::hash` and hash table order.
// - `static constexpr std::uint32_t machineVersion` is the highest supported version; 1 by default.
//   Under each lower Context::version, the class must behave as that version did.
// - `void onTimeSet(Duration from, Duration to)` adjusts your deadlines when Context::time is
//   reset. A restore passes the current time as both arguments. A third parameter gets the active
//   MachineVersion.
// - `static constexpr bool savesVary = true` says that equal states may save other bytes, such as a
//   timestamp, and not only in another order. The runtime then cannot check that load() restores
//   what save() wrote, nor that a new object is new.
// - `static constexpr bool mayStayEmpty = true` says that commands may never change what save()
//   gives. Without it, the runtime takes such a save() for a stub, and keeps its log.
//
// Any hook that a later release adds has a Raftlab type in its signature, so it cannot match an
// existing function of your class by accident.
template <class T>
concept StateMachine = Replies<T> && Saves<T> && Loads<T>;

}  // namespace raft
