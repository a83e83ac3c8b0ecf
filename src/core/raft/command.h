// A client's command: immutable bytes. Up to 16 are stored in the object itself. More are shared by
// reference count and never copied.
#pragma once
#include <array>
#include <cstdint>
#include <cstring>
#include <string_view>
#include <utility>
#include <vector>

#include "raft/reference_count.h"

namespace raft {

// The logs of all servers in a process, and the messages between them, share the same bytes, also
// between threads. At most 2^32 - 1 bytes, and an assertion fails for more. This also limits a
// snapshot, which is one Command.
class Command {
 public:
  static constexpr std::uint32_t maxInPlace = 16;  // bytes; longer commands are allocated, once

  Command() = default;  // no bytes
  Command(std::string_view bytes);
  Command(const char* text) : Command(std::string_view(text)) {}
  // The bytes of all of them, one after another.
  static Command joined(const std::vector<Command>& parts);

  Command(const Command& other) : place_(other.place_), size_(other.size_) { acquire(); }
  Command(Command&& other) noexcept : place_(other.place_), size_(std::exchange(other.size_, 0)) {}
  Command& operator=(Command other) noexcept {
    release();
    place_ = other.place_;
    size_ = std::exchange(other.size_, 0);
    return *this;
  }
  ~Command() { release(); }

  // Valid until this command is moved, assigned to or destroyed.
  std::string_view bytes() const {
    return {isShared() ? reinterpret_cast<const char*>(block() + 1) : place_.data(), size_};
  }
  bool operator==(const Command& other) const { return bytes() == other.bytes(); }

 private:
  struct Block {  // the bytes follow it
    ReferenceCount references;
  };

  char* allocate();
  bool isShared() const { return size_ > maxInPlace; }
  Block* block() const {
    Block* block;
    std::memcpy(&block, place_.data(), sizeof block);
    if (block == nullptr) std::unreachable();  // or GCC warns of a path that no command takes
    return block;
  }
  void acquire() {
    if (isShared()) block()->references.acquire();
  }
  void release() {
    if (isShared()) block()->references.release([this] { destroy(block()); });
  }
  static void destroy(Block* block);

  std::array<char, maxInPlace> place_ = {};  // the bytes, or where their block is
  std::uint32_t size_ = 0;
};

}  // namespace raft
