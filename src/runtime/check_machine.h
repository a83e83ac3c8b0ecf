// A test for a program's own state machine (docs/runtime.md). It needs no cluster.
#pragma once
#include <concepts>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "machine/machine.h"
#include "node/result.h"
#include "raft/random.h"

namespace raft {

// Draws a command. Wrong states show only in replies and digests, so some commands should read.
using NextCommand = std::function<std::string(Random&)>;

namespace runtime {

using MakeMachineIn = std::function<std::unique_ptr<machine::Machine>(const std::string&)>;
Result<> checkMachine(const MakeMachineIn& make, const NextCommand& next, std::uint64_t seed);

}  // namespace runtime

// Applies a few hundred commands to one object, and then to others that it commits, reopens, saves
// and loads at other points. The error names the first rule that the class breaks, and the seed.
//
// `make` returns an object. If it takes a std::string, that is a temporary directory for its files.
// All runs on the caller's thread, and takes over a second, so that a clock shows.
template <StateMachine M, class Make>
Result<> checkMachine(const Make& make, const NextCommand& nextCommand, std::uint64_t seed) {
  const auto makeIn = [&](const std::string& directory) {
    return std::make_unique<machine::MachineOf<M>>([&make, directory]() -> M {
      if constexpr (std::invocable<const Make&, const std::string&>) {
        return make(directory);
      } else {
        return make();
      }
    });
  };
  return runtime::checkMachine(makeIn, nextCommand, seed);
}

}  // namespace raft
