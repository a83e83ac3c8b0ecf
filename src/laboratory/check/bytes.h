// The bytes of a file or of standard input, with their positions. Unpacks gzip.
#pragma once
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "check/mistake.h"

namespace raft::check {

class Bytes {
 public:
  // `path`: "-" is standard input. Reading ends when a signal interrupts it or before, once
  // `interrupted` returns true.
  explicit Bytes(const std::string& path, bool (*interrupted)() = [] { return false; });
  // For tests: a text in memory.
  static Bytes of(std::string_view text);
  ~Bytes();
  Bytes(Bytes&&) noexcept;
  Bytes& operator=(Bytes&&) = delete;

  static constexpr int end = -1;
  // The next byte, or `end` if there is none or wrong() has an error.
  int peek(std::size_t ahead = 0) {
    if (at_ + ahead >= ready_.size() && !fill(ahead)) return end;
    return static_cast<unsigned char>(ready_[at_ + ahead]);
  }
  // The next `count` bytes, or all that are left.
  std::string_view ahead(std::size_t count) {
    peek(count - 1);
    return std::string_view(ready_).substr(at_, count);
  }
  int take();
  // Reading ends with an error soon after `count` more bytes, unless this is called again. `why` is
  // a clause, and must outlive this object.
  void allow(std::uint64_t count, const char* why) {
    allowed_ = taken_ + count;
    beyond_ = why;
  }

  // The position of the byte that peek() returns.
  Position at() const { return position_; }
  // The number of bytes taken.
  std::uint64_t taken() const { return taken_; }
  // The current line as far as it is taken, or the previous line if that is nothing. At most 400
  // bytes.
  const std::string& line() const { return line_.empty() ? lineBefore_ : line_; }
  std::uint32_t lineNumber() const { return position_.line - (line_.empty() ? 1 : 0); }
  // The reading error, as a clause. Empty: none so far.
  const std::string& wrong() const { return wrong_; }
  bool interrupted() const { return interrupted_(); }

 private:
  struct Source;

  Bytes();
  bool fill(std::size_t ahead);
  void readMore();
  void inflateMore();

  bool (*interrupted_)() = [] { return false; };
  std::unique_ptr<Source> source_;  // null: a text in memory
  std::string ready_ = {};
  std::size_t at_ = 0;  // of ready_
  Position position_ = {};
  std::uint64_t taken_ = 0;
  std::uint64_t allowed_ = UINT64_MAX;  // of taken_
  const char* beyond_ = "";
  std::string line_ = {};
  std::string lineBefore_ = {};
  std::string wrong_ = {};
};

// A line ends with LF, CR LF or CR, or with the file.
inline bool endsLine(int byte) { return byte == '\n' || byte == '\r' || byte == Bytes::end; }

}  // namespace raft::check
