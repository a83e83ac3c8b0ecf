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

// Generates a random command. Only replies and digests are compared, so some commands should read.
using NextCommand = std::function<std::string(Random&)>;

namespace runtime {

using MakeMachineIn = std::function<std::unique_ptr<machine::Machine>(const std::string&)>;
Result<> checkMachine(const MakeMachineIn& make, const NextCommand& next, std::uint64_t seed);

}  // namespace runtime

// Finds mistakes in a state machine that otherwise show only after a crash or a snapshot. It
// applies a few hundred commands to one object, and compares others that it commits, reopens, saves
// and loads at other points. It also tries hasData(), and interrupts loads by an exception from
// SnapshotSource::read(). The error names the first broken rule, the
// seed and the command.
//
// `make` returns a new object. If it takes a std::string, that is a temporary directory for its
// files. The check runs on the caller's thread, and takes over a second, so that it detects a class
// that reads the clock. It cuts no power, so it misses a crash within commit() or a missing fsync.
template <class M, class Make>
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
