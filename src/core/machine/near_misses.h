// Finds the members of a class that have the name of an optional function, but not its form.
//
// They are no compile error, since such a name may mean something else in an older class.
#pragma once
#include <string>
#include <type_traits>
#include <vector>

#include "machine/mark.h"
#include "machine/state_machine.h"

namespace raft::machine {

// A class that derives from this and from a class with such a member has the name twice.
struct OptionalNames {
  bool freeze, digest, onTimeSet, storedMark, sync, hasData;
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
            .storedMark = requires { &M::storedMark; },
            .sync = requires { &M::sync; },
            .hasData = requires { &M::hasData; }};
  } else {
    return {.freeze = !requires { &NameProbe<M>::freeze; },
            .digest = !requires { &NameProbe<M>::digest; },
            .onTimeSet = !requires { &NameProbe<M>::onTimeSet; },
            .storedMark = !requires { &NameProbe<M>::storedMark; },
            .sync = !requires { &NameProbe<M>::sync; },
            .hasData = !requires { &NameProbe<M>::hasData; }};
  }
}
// clang-format on

template <class M>
concept Freezes = requires(M& state) { state.freeze(); };
template <class M>
concept HasDigest = requires(const M& state) { state.digest(); } ||
                    requires(M& state) { static_cast<std::uint64_t>(state.digest()); };
template <class M>
concept LearnsOfTimeSet = requires(M& state, Duration time) { state.onTimeSet(time, time); };
template <class M>
concept LearnsOfTimeSetAndVersion = requires(M& state, Duration time, MachineVersion version) {
  state.onTimeSet(time, time, version);
};

// The declarations that the runtime would have accepted in their place.
template <class M>
std::vector<std::string> nearMissesIn() {
  constexpr OptionalNames has = optionalNamesIn<M>();
  std::vector<std::string> forms;
  if (has.freeze && !Freezes<M>) forms.emplace_back("View freeze()");
  if (has.digest && !HasDigest<M>) forms.emplace_back("std::uint64_t digest() const");
  if (has.onTimeSet && !LearnsOfTimeSet<M> && !LearnsOfTimeSetAndVersion<M>)
    forms.emplace_back("void onTimeSet(raft::Duration from, raft::Duration to)");
  if ((has.storedMark || TakesMarkToCommit<M> || TakesMarkToSync<M>) && !KeepsState<M>)
    forms.emplace_back("raft::Mark storedMark() const");
  if (has.sync && KeepsState<M> && !Syncs<M>) forms.emplace_back("void sync(const raft::Mark&)");
  if (has.hasData && KeepsState<M> && !TellsOfData<M>) forms.emplace_back("bool hasData() const");
  return forms;
}

}  // namespace raft::machine
