// Frees large values and whole keyspaces little by little, so that no single command pays for them.
#pragma once
#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "redis/keyspace/tree.h"
#include "redis/limits.h"

namespace raft::redis {

// Garbage is no part of the replicated state. It counts bytes as Limits::memoryBytes does.
class Garbage {
 public:
  // `index` has some of the same items.
  void add(ItemTree items, ItemTree index) {
    if (items.size() != 0) trees_.push_back(std::move(items));
    if (index.size() != 0) indexes_.push_back(std::move(index));
  }
  void addIndex(ItemTree index) { add({}, std::move(index)); }
  // Call it just before the item is destroyed. Returns whether it has taken the value.
  bool add(const Item& item) {
    if (item.type() == ValueType::String || !item.elements().isLarge()) return false;
    values_.push_back(item.elements());
    return true;
  }

  bool empty() const { return values_.empty() && indexes_.empty() && trees_.empty(); }

  // Frees at least so many bytes, or else all. Returns how many it has fallen short.
  std::uint64_t freeBytes(std::uint64_t bytes) {
    while (bytes > 0 && !empty()) bytes -= std::min(bytes, std::max(freeLeaf(), minLeafBytes));
    return bytes;
  }

 private:
  static constexpr std::uint64_t minLeafBytes = 64;  // so that the bytes also bound the time
  static constexpr std::uint64_t indexSlotBytes = 16;

  // An index goes before the items, since it would keep them alive.
  std::uint64_t freeLeaf() {
    if (!values_.empty()) return Elements::freeSome(values_);
    std::uint64_t bytes = 0;
    if (!indexes_.empty()) {
      ItemTree::freeSome(indexes_, [&](const Item&) { bytes += indexSlotBytes; });
    } else {
      ItemTree::freeSome(
          trees_, [&](const Item& item) { bytes += add(item) ? keyOverheadBytes : item.bytes(); });
    }
    return bytes;
  }

  std::vector<ItemTree> trees_ = {};
  std::vector<ItemTree> indexes_ = {};
  std::vector<Elements> values_ = {};
};

}  // namespace raft::redis
