#include "cli/terminal.h"

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <format>

#include <sys/ioctl.h>
#include <unistd.h>

#include "check/bytes.h"

namespace raft::cli {
namespace {

// Writes everything, even if signals interrupt it. Returns false if it fails; see errno.
bool writeAll(int file, std::string_view text) {
  while (!text.empty()) {
    const ssize_t count = ::write(file, text.data(), text.size());
    if (count < 0 && errno != EINTR) return false;
    if (count > 0) text.remove_prefix(static_cast<std::size_t>(count));
  }
  return true;
}

std::string shellWord(const std::string& word, bool ascii) {
  if (printable(word) != word || word.contains('\n') || (ascii && inAscii(word) != word)) {
    std::string out = "$'";
    for (const char& each : word) {
      const bool isPlain = ' ' <= each && each <= '~' && each != '\'' && each != '\\';
      out += isPlain ? std::string(1, each) : "\\x" + text::hex({&each, 1});
    }
    return out + "'";
  }
  if (!word.empty() && word.find_first_of(" \"'\\$`&|;<>()[]{}*?!#~^") == word.npos) return word;
  std::string out = "'";
  for (const char each : word) out += each == '\'' ? "'\\''" : std::string(1, each);
  return out + "'";
}

}  // namespace

std::uint32_t terminalWidth(std::uint32_t otherwise) {
  winsize size{};
  if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0 || size.ws_col == 0) return otherwise;
  return size.ws_col;
}

bool wantsColour(std::FILE* to) {
  const char* no = std::getenv("NO_COLOR");
  const char* terminal = std::getenv("TERM");
  if (no && *no) return false;
  if (terminal && std::strcmp(terminal, "dumb") == 0) return false;
  return isatty(fileno(to)) == 1;
}

void print(std::string_view text) {
  if (writeAll(STDOUT_FILENO, text)) return;
  const int error = errno;
  if (error == EPIPE) std::_Exit(exitHolds);
  printError("raftlab: cannot write the output: " + std::string(std::strerror(error)) + "\n");
  std::_Exit(exitBadInput);
}

void printError(std::string_view text) { writeAll(STDERR_FILENO, text); }

std::string forShell(const std::vector<std::string>& words, bool ascii) {
  std::string out;
  for (const std::string& word : words) out += (out.empty() ? "" : " ") + shellWord(word, ascii);
  return out;
}

std::optional<std::string> readFile(const std::string& path, std::size_t most) {
  check::Bytes bytes(path, interrupted);
  const std::string_view text = bytes.ahead(most + 1);  // a device may have no end
  std::string wrong = bytes.wrong();
  if (text.size() > most) {
    wrong = std::format("is too long: expected at most {} MB", most / 1'000'000);
  }
  if (interrupted()) wrong = "interrupted while it was read";
  if (wrong.empty()) return std::string(text);
  blame(path, "{}", wrong);
  return std::nullopt;
}

}  // namespace raft::cli
