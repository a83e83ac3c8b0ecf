// Turns failed assertions of the core, and exceptions of a state machine, into violations. Only
// programs with exceptions can use it.
#pragma once
#include <exception>
#include <optional>
#include <string>

#include "raft/assert.h"
#include "scenario/run/machine_mistakes.h"
#include "scenario/run/run.h"

namespace raft::scenario {

// Whether a failed assertion on this thread throws a BrokenAssertion.
inline thread_local bool assertionsThrow = false;

// Calls `work`, which continues the run. If an assertion fails there or a state machine throws,
// ends the work and returns a violation. Other exceptions pass.
inline std::optional<properties::Violation> brokenBy(const Run& run, auto work) {
  setAssertionHandler([](const BrokenAssertion& broken) {
    if (assertionsThrow) throw broken;
  });
  assertionsThrow = true;
  std::optional<properties::Violation> out;
  const auto isOfMachine = [&](std::string_view text) {
    assertionsThrow = false;
    out = machineExceptionIn(run.world(), text);
    return out.has_value();
  };
  try {
    work();
  } catch (const BrokenAssertion& broken) {
    std::string place = broken.file;
    place.erase(0, place.rfind('/') + 1);
    place += ":" + std::to_string(broken.line);
    out = {.property = properties::Property::Own,
           .time = run.world().now(),
           .sentence = std::string("an assertion has failed: ") + broken.meaning + " (" +
                       broken.condition + ")",
           .own = "Assertion at " + place};
  } catch (const std::exception& exception) {
    if (!isOfMachine(exception.what())) throw;
  } catch (...) {
    if (!isOfMachine("something that is no std::exception")) throw;
  }
  assertionsThrow = false;
  return out;
}

}  // namespace raft::scenario
