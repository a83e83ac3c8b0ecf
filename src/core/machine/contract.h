// Refuses to compile a class whose functions have other forms than state_machine.h and mark.h say.
#pragma once
#include <concepts>
#include <type_traits>

#include "machine/forms.h"
#include "machine/mark.h"
#include "machine/state_machine.h"

namespace raft::machine {

// A class that derives from this and from a class with such a member has the name twice.
struct OptionalNames {
  bool freeze, digest, onTimeSet, machineVersion, savesVary, mayStayEmpty, storedMark;
};
template <class M>
struct NameProbe : M, OptionalNames {};

// clang-format off
template <class M>
constexpr OptionalNames optionalNamesIn() {
  if constexpr (std::is_final_v<M>) {  // only public members without overloads show
    return {.freeze = requires { &M::freeze; },
            .digest = requires { &M::digest; },
            .onTimeSet = requires { &M::onTimeSet; },
            .machineVersion = requires { &M::machineVersion; },
            .savesVary = requires { &M::savesVary; },
            .mayStayEmpty = requires { &M::mayStayEmpty; },
            .storedMark = requires { &M::storedMark; }};
  } else {
    return {.freeze = !requires { &NameProbe<M>::freeze; },
            .digest = !requires { &NameProbe<M>::digest; },
            .onTimeSet = !requires { &NameProbe<M>::onTimeSet; },
            .machineVersion = !requires { &NameProbe<M>::machineVersion; },
            .savesVary = !requires { &NameProbe<M>::savesVary; },
            .mayStayEmpty = !requires { &NameProbe<M>::mayStayEmpty; },
            .storedMark = !requires { &NameProbe<M>::storedMark; }};
  }
}
// clang-format on

// With a default value, such a parameter would never get the version.
template <class M>
concept TakesVersionAsNumber =
    (!SavesWithVersion<M> && requires(M& state) { state.save(1U); }) ||
    (!LoadsWithVersion<M> && requires(M& state) { state.load(OnlyView(), 1U); });

// Derive from it, and the compiler's first error names the function and its right form.
template <class M>
class Contract {
  static constexpr OptionalNames has = optionalNamesIn<M>();
  static constexpr bool isOnDisk = has.storedMark || TakesMarkToCommit<M> || TakesMarkToSync<M>;

  static_assert(Replies<M>,
                "apply() must be `std::string apply(std::string_view)`, which may take a "
                "`const raft::Context&` first");
  static_assert(Saves<M>,
                "save() must be `std::string save() const`, which may take a raft::MachineVersion, "
                "or `void save(raft::SnapshotSink&) const` without noexcept. To fail, it throws");
  static_assert(Loads<M>,
                "load() must be `void load(std::string_view)`, which may take a "
                "raft::MachineVersion last, or `void load(raft::SnapshotSource&)` without "
                "noexcept. To fail, it throws, or returns bool in place of void");
  static_assert(!has.freeze || Freezes<M>,
                "freeze() must be a public `View freeze()`, and View needs a save() of its own. "
                "Rename a member that means something else");
  static_assert(!has.digest || HasDigest<M>,
                "digest() must be a public `std::uint64_t digest() const`. Rename a member that "
                "means something else");
  static_assert(!has.onTimeSet || LearnsOfTimeSet<M> || LearnsOfTimeSetAndVersion<M>,
                "onTimeSet() must be a public `void onTimeSet(raft::Duration from, raft::Duration "
                "to)`, which may take a raft::MachineVersion last");
  static_assert(!has.machineVersion || HasVersion<M>,
                "machineVersion must be a public `static constexpr std::uint32_t machineVersion`");
  static_assert(!has.machineVersion || !TakesVersionAsNumber<M>,
                "save() and load() must take their version as a raft::MachineVersion");
  static_assert(!has.savesVary || SaysIfSavesVary<M>,
                "savesVary must be a public `static constexpr bool savesVary`");
  static_assert(!has.mayStayEmpty || SaysIfMayStayEmpty<M>,
                "mayStayEmpty must be a public `static constexpr bool mayStayEmpty`");

  static_assert(
      !isOnDisk || requires(M& state) {
        { state.storedMark() } -> Is<Mark>;
      }, "a class on disk needs a public `raft::Mark storedMark() const`");
  static_assert(
      !isOnDisk || requires(M& state, const Mark& mark) {
        requires TakesMarkToCommit<M>;
        { state.commit(mark) } -> std::same_as<void>;
      }, "a class on disk needs a public `void commit(const raft::Mark&)`. To fail, it throws");
  static_assert(
      !isOnDisk || requires(M& state, const Mark& mark) {
        requires TakesMarkToSync<M>;
        { state.sync(mark) } -> std::same_as<void>;
      }, "a class on disk needs a public `void sync(const raft::Mark&)`. To fail, it throws");
  static_assert(
      !isOnDisk || requires(M& state) {
        { state.hasData() } -> Is<bool>;
      }, "a class on disk needs a public `bool hasData() const`");
  static_assert(!isOnDisk || LoadsFromSource<M>,
                "a class on disk needs `void load(raft::SnapshotSource&)`");
};

}  // namespace raft::machine
