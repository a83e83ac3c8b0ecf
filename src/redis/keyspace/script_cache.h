// The scripts that clients have loaded, by their SHA-1. It is replicated state.
#pragma once
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "machine/state_machine.h"

namespace raft::redis {

// Returns forty hexadecimal digits in lower case.
std::string sha1Hex(std::string_view bytes);

// A copy is cheap, and another thread may save and destroy it.
class ScriptCache {
 public:
  // The text of the script with this sha1Hex(), or null.
  std::shared_ptr<const std::string> find(std::string_view sha) const;
  // Does nothing if the script is there.
  void add(std::string_view text);

  std::uint64_t size() const { return size_; }
  // The memory usage, by a formula that is the same on all members.
  std::uint64_t bytes() const { return bytes_; }
  std::uint64_t digest() const { return digest_; }

  // A stored format: the number of scripts, then the length and the text of each, in the order of
  // their SHA-1. Numbers have eight bytes, and are little-endian.
  void save(SnapshotSink& sink) const;
  // Reads what save() wrote. Requires an empty cache. Returns false if the bytes are invalid.
  bool load(SnapshotSource& source);

 private:
  struct Script;
  struct Node;

  std::shared_ptr<const Node> root_ = {};
  std::uint64_t size_ = 0;
  std::uint64_t bytes_ = 0;
  std::uint64_t digest_ = 0;
};

}  // namespace raft::redis
