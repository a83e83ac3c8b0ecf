// Line editing and history from libedit. Only a program's main() includes this.
#pragma once
#include <clocale>
#include <cstdlib>
#include <memory>

#include <editline/readline.h>

#include "cli/game/input.h"

namespace raft::cli::game {

// A value for `lineEditor`.
inline std::optional<std::string> editLine(const char* prompt) {
  // NOLINTBEGIN(concurrency-mt-unsafe): a game has one thread
  (void)std::setlocale(LC_CTYPE, "");  // otherwise libedit drops all but ASCII
  if (MB_CUR_MAX == 1) (void)std::setlocale(LC_CTYPE, "C.UTF-8");
  // NOLINTEND(concurrency-mt-unsafe)
  const std::unique_ptr<char, void (*)(void*)> line(readline(prompt), std::free);
  if (!line) return std::nullopt;
  if (*line != '\0') add_history(line.get());
  return line.get();
}

}  // namespace raft::cli::game
