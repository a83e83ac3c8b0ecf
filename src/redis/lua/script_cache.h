// The scripts that clients have loaded, by their SHA-1. It is replicated state.
#pragma once
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "machine/state_machine.h"

namespace raft::redis {

// Forty hexadecimal digits in lower case.
std::string sha1Hex(std::string_view bytes);

// A copy is quick, and another thread may save and destroy it.
class ScriptCache {
 public:
  // The text of the script with this sha1Hex(), or null. Valid until the cache is replaced.
  const std::string* find(std::string_view sha) const;
  // Does nothing if the script is there.
  void add(std::string_view text);

  std::uint64_t size() const { return size_; }
  // The memory that it needs, by a formula of its contents.
  std::uint64_t bytes() const { return bytes_; }
  std::uint64_t digest() const { return digest_; }

  // A stored format: the number of scripts, then the length and the text of each, in the order of
  // their SHA-1. A number has eight bytes, the lowest first.
  void save(SnapshotSink& sink) const;
  // Reads exactly what save() wrote, into a new object. Returns false for other bytes.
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
