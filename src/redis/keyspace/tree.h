// Items in order: a B+ tree whose copies share their nodes until one of them changes.
#pragma once
#include <cstdint>
#include <functional>
#include <string_view>
#include <vector>

#include "redis/keyspace/item.h"

namespace raft::redis {

// The caller gives each item a rank. The order is by rank, and then by key. No answer depends on
// the shape of the tree. A copy takes constant time, and another thread may read and destroy it.
class ItemTree {
 public:
  struct Place {
    std::uint64_t rank = 0;
    std::string_view key = {};
  };
  // Returns whether it wants the next item.
  using Visitor = std::function<bool(std::uint64_t rank, const Item&)>;

  std::uint64_t size() const;
  // Null if no item is there.
  const Item* find(Place place) const;
  // The item that has `index` items before it. Requires index < size().
  const Item& at(std::uint64_t index) const;
  // How many items have a lower rank.
  std::uint64_t countBelow(std::uint64_t rank) const;
  // Visits the items of this rank and above, in order.
  void visitFrom(std::uint64_t rank, const Visitor& visitor) const;

  // Puts an item, or none, at its place. Returns the one that was there.
  ItemPointer exchange(Place place, ItemPointer item);

  // Frees the last few items of the last tree, so that freeing a large one need not be one long
  // step. Afterwards the trees are good for nothing else.
  static void freeSome(std::vector<ItemTree>& trees);

 private:
  struct Node;
  // The part of a node that its holders need.
  struct Counted {
    ReferenceCount references = {};
    static void destroy(Counted* node);
  };
  using NodePointer = SharedPointer<Counted>;

  NodePointer root_ = {};  // null if there is no item
};

}  // namespace raft::redis
