// How `raftlab play` reads from a terminal.
#pragma once
#include <optional>
#include <string>

namespace raft::cli::game {

// Shows the prompt and returns a line, or nothing at the end of the input. Null: plain input.
// main() sets it (line_editor.h), so that users of this library need not link libedit.
inline std::optional<std::string> (*lineEditor)(const char* prompt) = nullptr;

}  // namespace raft::cli::game
