// A file descriptor that is closed with its owner.
#pragma once
#include <array>
#include <optional>
#include <utility>

#include <fcntl.h>
#include <unistd.h>

namespace raft::posix {

class Descriptor {
 public:
  Descriptor() = default;
  // Takes ownership. A negative number, as from a call that failed, gives an empty one.
  explicit Descriptor(int number) : number_(number) {}
  Descriptor(Descriptor&& other) noexcept : number_(std::exchange(other.number_, -1)) {}
  // Closes the descriptor that it had.
  Descriptor& operator=(Descriptor other) noexcept {
    std::swap(number_, other.number_);
    return *this;
  }
  ~Descriptor() {
    if (number_ >= 0) ::close(number_);
  }

  // Negative if it is empty.
  int get() const { return number_; }
  explicit operator bool() const { return number_ >= 0; }

 private:
  int number_ = -1;
};

struct Pipe {
  Descriptor reader = {};
  Descriptor writer = {};
};

// Both ends have O_CLOEXEC and `flags`. After a failure, errno tells the cause.
inline std::optional<Pipe> makePipe(int flags = 0) {
  std::array<int, 2> ends = {};
  if (::pipe2(ends.data(), O_CLOEXEC | flags) != 0) return std::nullopt;
  return Pipe{Descriptor(ends[0]), Descriptor(ends[1])};
}

}  // namespace raft::posix
