// A run as a page shows it, and beside it each server as the program itself sees it.
#pragma once
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "page/server_state.h"
#include "scenario/language/scenario.h"

namespace raft::page {

struct Witnessed {
  std::string text;  // what Recording::finish() gave
  std::size_t facts = 0;
  // By place: every server after that fact, with its whole log and state machine. Fields are those
  // of ui/data/run.ts, without timerSet.
  std::map<std::size_t, Json> states = {};
};

// Plays the scenario, and notes the states at the places for which `wanted` is true.
Witnessed witness(const scenario::Scenario& scenario, std::optional<std::uint64_t> seed,
                  const std::function<bool(std::size_t)>& wanted);

// Fail an assertion if the text has a mistake.
scenario::Scenario scenarioOf(const std::string& text);
scenario::Scenario scenarioIn(const std::filesystem::path& file);

}  // namespace raft::page
