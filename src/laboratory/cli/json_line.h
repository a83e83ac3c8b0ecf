// The output of --json.
#pragma once
#include <nlohmann/json.hpp>

#include "cli/terminal.h"

namespace raft::cli {

// Prints the value as one line. An invalid byte of a text becomes U+FFFD. The line is in ASCII, so
// that no character can command a terminal.
inline void printJson(const nlohmann::ordered_json& value) {
  print(value.dump(-1, ' ', true, nlohmann::ordered_json::error_handler_t::replace) + "\n");
}

}  // namespace raft::cli
