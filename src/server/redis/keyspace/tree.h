// An ordered set of items: a copy-on-write B+ tree whose nodes count the items below them.
#pragma once
#include <cstdint>
#include <functional>
#include <span>
#include <string_view>
#include <vector>

#include "redis/keyspace/item.h"

namespace raft::redis {

// The caller gives each item a rank, such as a hash. Items are ordered by rank, and then by key. No
// result depends on the shape of the tree. A copy takes constant time, and another thread may read
// and destroy it.
class ItemTree {
 public:
  struct SortKey {
    std::uint64_t rank = 0;
    std::string_view key = {};
  };
  // Returns false to stop the iteration.
  using Visitor = std::function<bool(std::uint64_t rank, const Item&)>;

  std::uint64_t size() const;
  // Returns null if there is no such item.
  const Item* find(SortKey sortKey) const;
  // The item that has `index` items before it. Requires index < size().
  const Item& at(std::uint64_t index) const;
  // How many items have a lower rank.
  std::uint64_t countBelow(std::uint64_t rank) const;
  // Visits the items of this rank and above, in order.
  void visitFrom(std::uint64_t rank, const Visitor& visitor) const;

  // Begins to bring the items of these ranks into the cache, so that the waits for memory overlap.
  // Requires at most maxPrefetchedKeys.
  void prefetch(std::span<const std::uint64_t> ranks) const;

  // Returns the pointer to that item, in nodes that no copy shares, or null if there is none. The
  // caller may put another item with the same key there.
  ItemPointer* findToChange(SortKey sortKey);
  // Inserts or replaces an item, or removes it if `item` is null. Returns the previous one, or
  // null.
  ItemPointer exchange(SortKey sortKey, ItemPointer item);

  // Frees one leaf of the last tree, so that a large tree can be freed incrementally. It takes the
  // trees apart, so they must not be used for anything else. `beforeFree` gets the leaf's items.
  static void freeSome(std::vector<ItemTree>& trees,
                       const std::function<void(const Item&)>& beforeFree);

 private:
  struct Node;
  // The part of a node that IntrusivePointer needs.
  struct NodeBase {
    ReferenceCount references = {};
    static void destroy(NodeBase* node);
  };
  using NodePointer = IntrusivePointer<NodeBase>;

  NodePointer root_ = {};  // null if there is no item
};

}  // namespace raft::redis
