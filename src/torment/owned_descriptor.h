// A file descriptor that is closed with its owner.
#pragma once
#include <cerrno>
#include <string>
#include <system_error>
#include <utility>

#include <unistd.h>

#include "node/result.h"

namespace raft::torment {

class OwnedDescriptor {
 public:
  OwnedDescriptor() = default;
  explicit OwnedDescriptor(int number) : number_(number) {}  // negative: none
  OwnedDescriptor(OwnedDescriptor&& other) noexcept : number_(std::exchange(other.number_, -1)) {}
  OwnedDescriptor& operator=(OwnedDescriptor other) noexcept {
    std::swap(number_, other.number_);
    return *this;
  }
  ~OwnedDescriptor() {
    if (number_ >= 0) ::close(number_);
  }

  int get() const { return number_; }
  explicit operator bool() const { return number_ >= 0; }

 private:
  int number_ = -1;
};

// "Cannot ACTION: the cause.", for a system call that has just failed.
inline std::unexpected<Error> systemCannot(const std::string& action, int error = errno) {
  return notDone("Cannot " + action + ": " + std::generic_category().message(error) + ".");
}

}  // namespace raft::torment
