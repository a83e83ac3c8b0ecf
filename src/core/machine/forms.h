// Calls the members of a StateMachine, in whichever form its class has them.
#pragma once
#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "machine/state_machine.h"

namespace raft::machine {

template <class M>
using ViewOf = decltype(std::declval<M&>().freeze());
template <class M>
concept Freezes = std::is_class_v<ViewOf<M>> && Saves<ViewOf<M>>;

template <class Result>
concept Hash =
    std::unsigned_integral<std::remove_cvref_t<Result>> && sizeof(Result) == sizeof(std::uint64_t);
template <class M>
concept HasDigest = requires(M& state) {
  { state.digest() } -> Hash;
};

template <class M>
concept LearnsOfTimeSet = requires(M& state, Duration time) {
  { state.onTimeSet(time, time) } -> std::same_as<void>;
};
template <class M>
concept LearnsOfTimeSetAndVersion = requires(M& state, Duration time, MachineVersion version) {
  { state.onTimeSet(time, time, version) } -> std::same_as<void>;
};

template <class M>
concept HasVersion = requires(const M& state) { MachineVersion(state.machineVersion); };
template <class M>
concept SaysIfSavesVary = requires(const M& state) {
  { state.savesVary } -> Is<bool>;
};
template <class M>
concept SaysIfMayStayEmpty = requires(const M& state) {
  { state.mayStayEmpty } -> Is<bool>;
};

// The highest version that the class knows.
template <class M>
MachineVersion knownVersionOf([[maybe_unused]] const M& state) {
  if constexpr (HasVersion<M>) {
    const MachineVersion named(state.machineVersion);
    return named.value == 0 ? 1 : named;
  } else {
    return 1;
  }
}

template <Replies M>
std::string applyTo(M& state, const Context& context, std::string_view command) {
  if constexpr (AppliesWithContext<M>) {
    return state.apply(context, command);
  } else {
    return state.apply(command);
  }
}

template <Saves State>
void saveTo(SnapshotSink& sink, const State& state) {
  if constexpr (SavesToSink<State>) {
    state.save(sink);
  } else if constexpr (SavesWithVersion<State>) {
    sink.write(state.save(sink.version));
  } else {
    sink.write(state.save());
  }
}

template <class... Arguments>
bool loadWith(auto& state, Arguments&... arguments) {
  if constexpr (std::is_void_v<decltype(state.load(arguments...))>) {
    state.load(arguments...);
    return true;
  } else {
    return state.load(arguments...);
  }
}

// Returns false if the class refuses the bytes.
template <Loads M>
bool loadFrom(SnapshotSource& source, M& state) {
  if constexpr (LoadsFromSource<M>) {
    return loadWith(state, source);
  } else {
    const std::uint64_t size = source.left();
    const std::string_view bytes = source.read(size);
    if (bytes.size() < size) return false;  // the disk has failed
    if constexpr (LoadsWithVersion<M>) {
      return loadWith(state, bytes, std::as_const(source.version));
    } else {
      return loadWith(state, bytes);
    }
  }
}

// Nothing unless the class has a digest(). That need not be const.
template <class M>
std::optional<std::uint64_t> digestOf([[maybe_unused]] M& state) {
  if constexpr (HasDigest<M>) {
    return state.digest();
  } else {
    return std::nullopt;
  }
}

}  // namespace raft::machine
