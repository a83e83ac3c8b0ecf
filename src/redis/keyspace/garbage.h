// Frees large values and whole keyspaces little by little, so that no single command pays for them.
#pragma once
#include <cstdint>
#include <utility>
#include <vector>

#include "redis/keyspace/tree.h"

namespace raft::redis {

// It is no part of the replicated state.
class Garbage {
 public:
  void add(ItemTree items) { trees_.push_back(std::move(items)); }
  // Call it just before the item is destroyed.
  void add(const Item& item) {
    if (item.type() != ValueType::String && item.elements().isLarge()) {
      values_.push_back(item.elements());
    }
  }

  void freeLeaves(std::uint64_t count) {
    for (; count > 0 && !(values_.empty() && trees_.empty()); --count) {
      values_.empty() ? ItemTree::freeSome(trees_, [this](const Item& item) { add(item); })
                      : Elements::freeSome(values_);
    }
  }

 private:
  std::vector<ItemTree> trees_ = {};
  std::vector<Elements> values_ = {};
};

}  // namespace raft::redis
