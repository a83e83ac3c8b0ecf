// Reads the lines of `raftlab play`, from a terminal or from a pipe.
#pragma once
#include <optional>
#include <string>

#include "cli/options.h"

namespace raft::cli::game {

// A longer line is cut after its next byte.
inline constexpr std::size_t longestLine = 4096;

// Shows the prompt and returns a line, or nothing at the end of the input. Null: plain input.
// main() sets it (line_editor.h), so that users of this library need not link libedit.
inline std::optional<std::string> (*lineEditor)(const char* prompt) = nullptr;

// Nothing at the end of the input. At a terminal, Ctrl-C drops the line that is being typed. A
// piped line is printed, so that the output reads like the screen.
std::optional<std::string> nextLine(const Options& options);

// False if the environment names a locale with another encoding than UTF-8.
bool mayPrintUtf8();

}  // namespace raft::cli::game
