// Standard output with its width and colours, exit codes, files, and Ctrl-C.
#pragma once
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <format>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "text/text.h"

namespace raft::cli {

inline constexpr int exitHolds = 0;          // all expectations hold
inline constexpr int exitFails = 1;          // an expectation or a property fails
inline constexpr int exitBadInput = 2;       // also a limit, and a lack of memory or of disk space
inline constexpr int exitUnknown = 3;        // a history or a program without a verdict
inline constexpr int exitInterrupted = 130;  // Ctrl-C, as in shells; also SIGTERM

// The width of the terminal on standard output, or `otherwise` if that is not a terminal.
std::uint32_t terminalWidth(std::uint32_t otherwise);
// Whether to use colours: on a terminal, unless NO_COLOR has a value (no-color.org).
bool wantsColour(std::FILE* to);

// From now on, the first Ctrl-C or SIGTERM asks the program to finish, and a second one ends it at
// once. A closed pipe ends it without a message (SIGPIPE).
void catchSignals();
bool interrupted();
// From now on, a lack of memory that nothing handles ends the program with a message and
// exitBadInput, on any thread.
void catchLackOfMemory();

// Writes the whole text. If that is impossible, ends the program with a message.
void print(std::string_view text);
void printError(std::string_view text);
// Prints a mistake in the command line, formatted as by std::format. Returns exitBadInput.
template <class... Args>
int refuse(std::format_string<Args...> sentence, Args&&... args) {
  printError("raftlab: " + std::format(sentence, std::forward<Args>(args)...) + "\n");
  return exitBadInput;
}

// The same for a mistake in a file or a folder. Returns false.
template <class... Args>
bool blame(std::string_view path, std::format_string<Args...> sentence, Args&&... args) {
  printError(text::printable(path) + ": " + std::format(sentence, std::forward<Args>(args)...) +
             "\n");
  return false;
}

// Writes the whole file, or leaves the old one unchanged. Returns whether it succeeded. Otherwise
// prints the reason, with `flag` before the file's name. Follows links, and keeps the mode and the
// owner. Writes in place what a new file cannot replace, such as a device or a file with two names.
bool writeFile(const std::string& path, std::string_view text, std::string_view flag = {});
// Whether writeFile() is likely to succeed, for a check before long work. Changes no file. Prints
// the reason as writeFile() does.
bool canWrite(const std::string& path, std::string_view flag = {});
// The content of a file; "-" is standard input. If it cannot be read or has more than `most` bytes,
// prints the reason.
std::optional<std::string> readFile(const std::string& path, std::size_t most = SIZE_MAX / 2);

// The words as a line that a shell reads as these words, and that cannot harm a terminal. With
// `ascii`, the line has no other characters.
std::string forShell(const std::vector<std::string>& words, bool ascii = false);

// A progress line on standard error, written at most five times a second.
class Progress {
 public:
  explicit Progress(bool wanted = wantsColour(stderr)) : wanted_(wanted) {}
  ~Progress() { clear(); }
  Progress(const Progress&) = delete;

  template <class... Args>
  void say(std::format_string<Args...> text, Args&&... args) {
    const auto now = std::chrono::steady_clock::now();
    if (!wanted_ || now - said_ < std::chrono::milliseconds(200)) return;
    said_ = now;
    printError("\r\x1b[K" + std::format(text, std::forward<Args>(args)...));
  }
  void clear() {
    if (std::exchange(said_, {}) != decltype(said_)()) printError("\r\x1b[K");
  }

 private:
  const bool wanted_;
  std::chrono::steady_clock::time_point said_ = {};
};

using text::inAscii;
using text::printable;
using text::Style;
using text::wrapped;

}  // namespace raft::cli
