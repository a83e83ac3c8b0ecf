// Splits what comes from a file descriptor into lines.
#pragma once
#include <algorithm>
#include <array>
#include <cerrno>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <poll.h>
#include <unistd.h>

namespace raft::posix {

// Does not own its descriptor. Use readLines(), or fill() and takeLine(), which copy no line.
class LineReader {
 public:
  static constexpr std::size_t chunkBytes = std::size_t{64} << 10;  // the limit of one read

  explicit LineReader(int descriptor = -1) : descriptor_(descriptor) {}

  // For poll(), which ignores a negative one: that follows the end of the input, or an error.
  int descriptor() const { return descriptor_; }
  bool isClosed() const { return descriptor_ < 0; }

  // Returns the whole lines that one read brings, each cut to `maxLineBytes`; at the end of the
  // input, also an unfinished one. Never waits.
  std::vector<std::string> readLines(std::size_t maxLineBytes = chunkBytes) {
    pollfd ready = {.fd = descriptor_, .events = POLLIN, .revents = 0};
    if (::poll(&ready, 1, 0) <= 0) return {};
    fill();
    if (isClosed()) endLine();
    std::vector<std::string> lines;
    while (const auto line = takeLine()) lines.emplace_back(line->substr(0, maxLineBytes));
    truncateLongLine(maxLineBytes);
    return lines;
  }

  // Reads once, and returns the number of bytes. Waits if the descriptor is a blocking one.
  std::size_t fill() {
    if (isClosed()) return 0;
    std::array<char, chunkBytes> chunk;  // NOLINT(*-member-init): read() fills it
    const ssize_t count = ::read(descriptor_, chunk.data(), chunk.size());
    if (count == 0 || (count < 0 && errno != EINTR && errno != EAGAIN)) descriptor_ = -1;
    if (count <= 0) return 0;
    bytes_.erase(0, taken_);
    searched_ -= std::exchange(taken_, 0);
    bytes_.append(chunk.data(), static_cast<std::size_t>(count));
    return static_cast<std::size_t>(count);
  }

  // The next whole line, without its line break. It is valid until the next non-const call.
  std::optional<std::string_view> takeLine() {
    const std::size_t end = bytes_.find('\n', searched_);
    searched_ = end == std::string::npos ? bytes_.size() : end + 1;
    if (end == std::string::npos) return std::nullopt;
    const std::size_t begin = std::exchange(taken_, searched_);
    return std::string_view(bytes_).substr(begin, end - begin);
  }

  // What has been read and not taken.
  std::string_view rest() const { return std::string_view(bytes_).substr(taken_); }

  // Cuts the unfinished line, to bound the memory. Requires that no whole line is left.
  void truncateLongLine(std::size_t maxBytes) {
    bytes_.resize(taken_ + std::min(rest().size(), maxBytes));
    searched_ = bytes_.size();
  }

  // Makes the unfinished line, if there is one, a whole line.
  void endLine() {
    if (!rest().empty() && !rest().ends_with('\n')) bytes_ += '\n';
  }

 private:
  int descriptor_;
  std::string bytes_;
  std::size_t taken_ = 0;     // where rest() begins
  std::size_t searched_ = 0;  // no line break lies between `taken_` and this
};

}  // namespace raft::posix
