#include "serve/transfer/progress.h"

#include <algorithm>
#include <format>
#include <utility>

#include <unistd.h>

#include "serve/transfer/failure.h"
#include "serve/transfer/limits.h"
#include "text/text.h"

namespace raft::serve::transfer {

Progress::Progress() : write_(writeError), isTerminal_(::isatty(STDERR_FILENO) != 0) {}

void Progress::begin(std::string step, std::uint64_t keys, const char* unit) {
  step_ = std::move(step);
  unit_ = unit;
  done_ = 0;
  total_ = keys;
}

void Progress::advance(std::uint64_t keys) {
  if (isStopRequested() && !ignoresStop_) throw Failure("Interrupted.");
  done_ += keys;
  const auto now = std::chrono::steady_clock::now();
  if (now - shownAt_ < (isTerminal_ ? terminalProgressInterval : logProgressInterval)) return;
  shownAt_ = now;
  const std::uint64_t total = std::max({total_, done_, std::uint64_t{1}});
  const std::string line = std::format("{}: {}% ({} of {})", step_, 100 * done_ / total, done_,
                                       text::counted(total, unit_));
  if (!isTerminal_) return write_(line + "\n");
  shownColumns_ = std::max(shownColumns_, line.size());
  write_(std::format("\r{:{}}", line, shownColumns_));
}

void Progress::note(std::string_view sentence) {
  erase();
  write_(text::printable(sentence) + "\n");
}

void Progress::erase() {
  if (shownColumns_ == 0) return;
  write_("\r" + std::string(std::exchange(shownColumns_, 0), ' ') + "\r");
}

std::string describeKey(std::uint64_t database, std::string_view key) {
  std::string name;
  for (const char c : text::printable(key.substr(0, maxShownKeyBytes))) {
    name += c == '\n' ? "\\x0a" : std::string(1, c);
  }
  return std::format("key '{}'{} in database {}", name, key.size() > maxShownKeyBytes ? "..." : "",
                     database);
}

}  // namespace raft::serve::transfer
