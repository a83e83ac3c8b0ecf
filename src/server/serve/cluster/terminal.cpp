#include "serve/cluster/terminal.h"

#include <algorithm>
#include <cstdint>

#include <sys/ioctl.h>
#include <unistd.h>

#include "text/text.h"

namespace raft::serve {
namespace {

std::string withHangingIndent(std::string_view line, std::uint32_t width) {
  if (text::columns(line) <= width) return std::string(line) + "\n";
  const std::size_t gap = line.substr(0, width / 2).rfind("  ");
  const std::string_view head = line.substr(0, gap == std::string_view::npos ? 0 : gap + 2);
  const std::uint32_t indent = text::columns(head);
  const std::string rest = text::wrapped(text::trimmed(line.substr(head.size())), width, indent);
  return std::string(head) + rest.substr(std::min<std::size_t>(indent, rest.size()));
}

}  // namespace

std::string fittedToTerminal(std::string_view lines) {
  winsize size = {};
  if (::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0 || size.ws_col == 0) return std::string(lines);
  std::string out;
  while (!lines.empty()) {
    const std::string_view line = lines.substr(0, lines.find('\n'));
    out += withHangingIndent(line, size.ws_col);
    lines.remove_prefix(std::min(line.size() + 1, lines.size()));
  }
  return out;
}

}  // namespace raft::serve
