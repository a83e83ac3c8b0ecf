// Clocks, chance and exceptions, as the parts of the runtime need them.
#pragma once
#include <chrono>
#include <cstdint>
#include <ctime>
#include <exception>
#include <random>
#include <string>

#include "machine/replicated.h"
#include "raft/types.h"

namespace raft::runtime {

template <class Clock>
Duration sinceEpochOf() {
  return std::chrono::duration_cast<Duration>(Clock::now().time_since_epoch());
}

// Unlike std::chrono::steady_clock, it includes the time for which the machine was suspended.
inline Duration sinceBoot() {
  timespec time{};
  ::clock_gettime(CLOCK_BOOTTIME, &time);
  return std::chrono::seconds(time.tv_sec) +
         std::chrono::duration_cast<Duration>(std::chrono::nanoseconds(time.tv_nsec));
}

// From the system's source of randomness.
inline std::uint64_t randomSeed() {
  std::random_device device;
  return std::uniform_int_distribution<std::uint64_t>()(device);
}

// Call it in a catch block.
inline std::string currentExceptionText() {
  try {
    throw;
  } catch (const std::exception& exception) {
    return exception.what();
  } catch (...) {
    return "an exception that is not a std::exception";
  }
}

// Call it in a catch block. `who` has thrown, unless the exception has a sentence of its own.
inline std::string exceptionSentence(const std::string& who) {
  try {
    throw;
  } catch (const machine::MachineException& exception) {
    return exception.what();
  } catch (...) {
    return who + " has thrown: " + currentExceptionText();
  }
}

}  // namespace raft::runtime
