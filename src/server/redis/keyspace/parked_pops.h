// The pops whose replies may not have reached their clients yet (waiting/redelivery.h). This is
// replicated state.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "machine/state_machine.h"
#include "redis/keyspace/elements.h"

namespace raft::redis {

// One process of a member.
struct Owner {
  std::uint32_t member = 0;
  std::uint64_t start = 0;  // a random number

  auto operator<=>(const Owner&) const = default;
};

// Names a pop. An owner numbers its pops in the order in which it proposes them.
struct Receipt {
  Owner owner = {};
  std::uint64_t number = 0;

  // A stored format: the three numbers in eight bytes each, with the highest byte first.
  std::string bytes() const;
  static std::optional<Receipt> parse(std::string_view bytes);

  auto operator<=>(const Receipt&) const = default;
};

// A copy is cheap, and another thread may save and destroy it.
class ParkedPops {
 public:
  // `undo` says how the elements go back. It has less than 2 GiB.
  void add(const Receipt& receipt, std::string_view undo) { pops_.put(receipt.bytes(), undo); }
  // The result is valid until the next change.
  std::optional<std::string_view> find(const Receipt& receipt) const {
    return pops_.find(receipt.bytes());
  }
  void remove(const Receipt& receipt) { pops_.remove(receipt.bytes()); }

  std::uint64_t size() const { return pops_.size(); }
  // The receipts ascend. Requires that the index is below size().
  Receipt at(std::uint64_t index) const;
  // The index after the last receipt of this owner.
  std::uint64_t endOf(const Owner& owner) const;

  // The memory usage, by a formula that is the same on all members.
  std::uint64_t bytes() const { return pops_.bytes(); }
  std::uint64_t digest() const { return pops_.digest(); }

  // A stored format: the number of pops, then for each its receipt, the length of its undo, and the
  // undo. These two numbers have eight bytes, and are little-endian.
  void save(SnapshotSink& sink) const;
  // Reads what save() wrote. Requires that it is empty. Returns false if the bytes are invalid.
  bool load(SnapshotSource& source);

 private:
  Elements pops_ = {};
};

}  // namespace raft::redis
