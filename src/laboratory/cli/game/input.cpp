#include "cli/game/input.h"

#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <utility>

#include <unistd.h>

#include "scenario/language/event_question.h"

namespace raft::cli::game {
namespace input {
namespace {

volatile std::sig_atomic_t isCancelled = 0;

// A line ends with LF, CR or both.
std::optional<std::string> readLine() {
  static bool followsReturn = false;
  std::string line;
  for (int c = std::getchar(); c != EOF; c = std::getchar()) {
    if (std::exchange(followsReturn, c == '\r') && c == '\n') continue;
    if (c == '\r' || c == '\n') return line;
    if (line.size() <= longestLine) line += static_cast<char>(c);
  }
  if (line.empty() || isCancelled != 0) return std::nullopt;
  return line;
}

std::optional<std::string> typedLine() {
  struct sigaction action{};  // without SA_RESTART, the signal ends the wait for input
  action.sa_handler = [](int) { isCancelled = 1; };
  sigaction(SIGINT, &action, nullptr);
  while (true) {
    isCancelled = 0;
    if (lineEditor == nullptr) print("> ");
    std::optional<std::string> line = lineEditor != nullptr ? lineEditor("> ") : readLine();
    if (line || isCancelled == 0) return line;
    std::clearerr(stdin);
    print("\nTo end the game, type quit.\n");
  }
}

}  // namespace
}  // namespace input

std::optional<std::string> nextLine(const Options& options) {
  if (isatty(STDIN_FILENO) != 0 && isatty(STDOUT_FILENO) != 0) return input::typedLine();
  std::optional<std::string> line = input::readLine();
  if (!line) return line;
  line = std::string(text::withoutByteOrderMark(*line));
  print("> " + options.shown(*line) + "\n");
  return line;
}

bool mayPrintUtf8() {
  for (const char* name : {"LC_ALL", "LC_CTYPE", "LANG"}) {
    const char* value = std::getenv(name);  // NOLINT(concurrency-mt-unsafe): a game has one thread
    if (value != nullptr && *value != '\0') return scenario::lowered(value).contains("utf");
  }
  return true;
}

}  // namespace raft::cli::game
