// Calls the members of a StateMachine, in whichever form its class has them.
#pragma once
#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>
#include <type_traits>
#include <utility>

#include "machine/state_machine.h"

namespace raft::machine {

// A class that derives from this and from a class with that member has the name twice.
struct WithMachineVersion {
  int machineVersion;
};
template <class M>
struct MachineVersionProbe : M, WithMachineVersion {};

// With a default value, such a parameter would never get the version.
template <class M>
concept TakesVersionAsNumber =
    (
        requires(M & state) { state.save(1U); } &&
        !requires(M & state) { state.save(MachineVersion()); }) ||
    (
        requires(M & state, std::string_view bytes) { state.load(bytes, 1U); } &&
        !requires(M & state, std::string_view bytes) { state.load(bytes, MachineVersion()); });

// The highest version that the class knows.
template <class M>
MachineVersion knownVersionOf([[maybe_unused]] const M& state) {
  if constexpr (requires { MachineVersion(state.machineVersion); }) {
    static_assert(!TakesVersionAsNumber<M>, "save() and load() take a raft::MachineVersion");
    static_assert(
        !requires { state.digest(MachineVersion()); } || requires { state.digest(); },
        "digest() takes no version");
    const MachineVersion named(state.machineVersion);
    return named.value == 0 ? 1 : named;
  } else {
    if constexpr (!std::is_final_v<M>) {
      static_assert(
          requires { &MachineVersionProbe<M>::machineVersion; },
          "machineVersion must be a public number: static constexpr std::uint32_t machineVersion");
    }
    return 1;
  }
}

template <Replies M>
std::string applyTo(M& state, const Context& context, std::string_view command) {
  if constexpr (requires { state.apply(context, command); }) {
    return state.apply(context, command);
  } else {
    return state.apply(command);
  }
}

template <Saves State>
void saveTo(SnapshotSink& sink, const State& state) {
  if constexpr (requires { state.save(sink); }) {
    state.save(sink);
  } else if constexpr (requires { state.save(sink.version); }) {
    sink.write(std::string(state.save(sink.version)));
  } else {
    sink.write(std::string(state.save()));
  }
}

// Whether a status object says that all is well. Nothing if its type has no known form.
template <class Status>
std::optional<bool> verdictOf([[maybe_unused]] Status& status) {
  if constexpr (requires { bool{status.ok()}; }) {
    return bool{status.ok()};
  } else if constexpr (requires { requires std::same_as<decltype(status.ok), bool>; }) {
    return bool{status.ok};
  } else if constexpr (requires {
                         status.error();
                         status.has_value();
                       }) {
    return status.has_value();
  } else {
    return std::nullopt;
  }
}

// Runs `load`, and returns whether its result means success. A refusal that counted as success
// would lose data: the next snapshot replaces the good one.
template <class M, class Load>
bool loadSucceeds(const Load& load, [[maybe_unused]] bool* isAmbiguous = nullptr) {
  using Returned = std::remove_cvref_t<decltype(load())>;
  constexpr bool isItself = std::is_reference_v<decltype(load())> && std::derived_from<M, Returned>;
  if constexpr (std::is_void_v<Returned> || isItself) {
    load();
    return true;
  } else if constexpr (std::same_as<Returned, bool>) {  // NOLINT(bugprone-branch-clone)
    return load();
  } else if constexpr (std::integral<Returned>) {
    const Returned result = load();
    if (isAmbiguous != nullptr) *isAmbiguous = result != 0;
    return result == 0 || (result > 0 && result != static_cast<Returned>(-1));
  } else if constexpr (std::same_as<Returned, std::errc> ||
                       std::same_as<Returned, std::error_code>) {
    return load() == Returned();
  } else if constexpr (requires { requires std::is_void_v<decltype(load().value())>; }) {
    return load().has_value();
  } else if constexpr (std::convertible_to<Returned, bool> && std::is_class_v<Returned>) {
    return load();
  } else {
    auto&& result = load();
    const std::optional<bool> isOk = verdictOf(result);
    // The loaded state may be in the result, and not in the object.
    constexpr bool hasValue = std::derived_from<M, Returned> || requires { result.value(); };
    if (isAmbiguous != nullptr) *isAmbiguous = !isOk || hasValue;
    return isOk.value_or(true);
  }
}

// Like loadFrom(). `distanceTo(size)` says how far the size of a save is from that, if it can.
template <Loads M, class Distance>
bool loadMeasured(SnapshotSource& source, M& state, [[maybe_unused]] const Distance& distanceTo) {
  const std::uint64_t size = source.left();
  const auto succeeds = [&](const auto& load) {
    using Returned = std::remove_cvref_t<decltype(load())>;
    if constexpr (std::integral<Returned> && !std::same_as<Returned, bool>) {
      // An error code, or the number of unread bytes, may equal the size too. It is the count of
      // loaded bytes only if the load has brought save() nearer to that size.
      const std::uint64_t before = distanceTo(size).value_or(0);
      const Returned result = load();
      source.hasReturnedSize = result != 0 && std::cmp_equal(+result, size);
      if (before != 0 && source.hasReturnedSize && distanceTo(size).value_or(before) < before)
        return true;
      return loadSucceeds<M>([&] { return result; }, &source.isAmbiguous);
    } else {
      return loadSucceeds<M>(load, &source.isAmbiguous);
    }
  };
  if constexpr (requires { state.load(source); }) {
    return succeeds([&]() -> decltype(auto) { return state.load(source); });
  } else {
    std::string_view bytes = source.read(size);  // load() may consume it
    if (bytes.size() < size) return false;       // the disk has failed
    if constexpr (requires { state.load(bytes, source.version); }) {
      return succeeds([&]() -> decltype(auto) { return state.load(bytes, source.version); });
    } else {
      return succeeds([&]() -> decltype(auto) { return state.load(bytes); });
    }
  }
}

// Requires a new object. Returns false if it refuses the bytes.
template <Loads M>
bool loadFrom(SnapshotSource& source, M& state) {
  return loadMeasured(source, state, [](std::uint64_t) { return std::optional<std::uint64_t>(); });
}

// Nothing unless the class has a digest() that gives a number. It need not be const.
template <class M>
std::optional<std::uint64_t> digestOf([[maybe_unused]] M& state) {
  if constexpr (requires(const M& constant) { constant.digest(); }) {
    return static_cast<const M&>(state).digest();
  } else if constexpr (requires { static_cast<std::uint64_t>(state.digest()); }) {
    return static_cast<std::uint64_t>(state.digest());
  } else {
    return std::nullopt;
  }
}

}  // namespace raft::machine
