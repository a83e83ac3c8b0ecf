#include "redis/keyspace/tree.h"

#include <algorithm>
#include <array>
#include <utility>

#include "redis/keyspace/prefetch.h"
#include "redis/limits.h"

namespace raft::redis {

// A node has from 1 to width - 1 slots between changes.
struct ItemTree::Node : NodeBase {
  static constexpr std::uint32_t width = 32;

  template <class Pointer>
  struct Slot {
    std::uint64_t rank = 0;  // the rank of the item, or of the child's first item
    Pointer pointer = {};
  };
  template <class Pointer>
  struct Typed;
  using Leaf = Typed<ItemPointer>;
  using Branch = Typed<NodePointer>;

  static Node& of(const NodePointer& pointer) { return static_cast<Node&>(*pointer); }
  // Replaces a shared node with a copy, which may be changed.
  static Node& makeUnique(NodePointer& pointer);

  // Calls the function with this node as a Leaf or as a Branch.
  template <class Function>
  decltype(auto) dispatch(Function function);
  Leaf& leaf();
  Branch& branch();

  std::uint64_t firstRank();
  static std::string_view firstKey(const ItemPointer& item) { return item->key(); }
  static std::string_view firstKey(const NodePointer& pointer);
  static std::uint64_t countOf(const ItemPointer&) { return 1; }
  static std::uint64_t countOf(const NodePointer& pointer) { return of(pointer).count; }

  bool visitFrom(std::uint64_t rank, const Visitor& visitor);
  ItemPointer exchange(SortKey sortKey, ItemPointer item);
  ItemPointer exchangeInLeaf(SortKey sortKey, ItemPointer item);
  void rebalance(std::uint32_t child);
  void mergeWithNext(std::uint32_t child);

  std::uint16_t size = 0;  // the number of slots in use
  bool isLeaf = false;
  std::uint64_t count = 0;  // the number of items in its subtree
};

template <class Pointer>
struct ItemTree::Node::Typed : Node {
  Typed() { isLeaf = std::is_same_v<Pointer, ItemPointer>; }

  // A linear scan without an early exit lets the processor fetch all slots in parallel.
  std::uint32_t slotsBelow(std::uint64_t rank) const {
    std::uint32_t below = 0;
    for (std::uint32_t i = 0; i < size; ++i) below += slots[i].rank < rank ? 1U : 0U;
    return below;
  }
  // How many slots begin at or before this sort key.
  std::uint32_t slotsUpTo(SortKey sortKey) const {
    const std::uint32_t below = slotsBelow(sortKey.rank);
    if (below == size || slots[below].rank != sortKey.rank) return below;
    const auto end =
        std::partition_point(slots.begin() + below, slots.begin() + size, [&](const auto& slot) {
          return slot.rank == sortKey.rank && firstKey(slot.pointer) <= sortKey.key;
        });
    return static_cast<std::uint32_t>(end - slots.begin());
  }
  // The last slot of at most this rank, or else the first. It has no branch to mispredict. It first
  // reads one slot of each cache line, which fetches them all in parallel.
  std::uint32_t lastUpTo(std::uint64_t rank) const {
    constexpr std::uint32_t slotsPerLine = 4;
    const auto isUpTo = [&](std::uint32_t slot) {
      return static_cast<std::uint32_t>(slot < size) &
             static_cast<std::uint32_t>(slots[slot].rank <= rank);
    };
    std::uint32_t line = 0;
    for (std::uint32_t i = slotsPerLine; i < width; i += slotsPerLine) line += isUpTo(i);
    std::uint32_t last = line * slotsPerLine;
    for (std::uint32_t i = 1; i < slotsPerLine; ++i) last += isUpTo((line * slotsPerLine) + i);
    return last;
  }
  std::uint32_t childFor(SortKey sortKey) const {
    const std::uint32_t at = lastUpTo(sortKey.rank);
    return slots[at].rank != sortKey.rank ? at : std::max(slotsUpTo(sortKey), 1U) - 1;
  }
  // In a leaf: the pointer to that item, or null.
  Pointer* find(SortKey sortKey) {
    for (std::uint32_t at = lastUpTo(sortKey.rank); slots[at].rank == sortKey.rank; --at) {
      if (firstKey(slots[at].pointer) == sortKey.key) return &slots[at].pointer;
      if (at == 0) break;
    }
    return nullptr;
  }
  bool holds(std::uint32_t slot, SortKey sortKey) const {
    return slots[slot].rank == sortKey.rank && firstKey(slots[slot].pointer) == sortKey.key;
  }

  // These two leave `count` to the caller.
  void insert(std::uint32_t at, Slot<Pointer> slot) {
    std::move_backward(slots.begin() + at, slots.begin() + size, slots.begin() + size + 1);
    slots[at] = std::move(slot);
    ++size;
  }
  Pointer remove(std::uint32_t at) {
    Pointer removed = std::move(slots[at].pointer);
    std::move(slots.begin() + at + 1, slots.begin() + size, slots.begin() + at);
    --size;
    return removed;
  }

  // Moves the slots from `first` on to the end of a node of the same kind.
  void moveTail(std::uint32_t first, Node& target) {
    for (std::uint32_t i = first; i < size; ++i) {
      const std::uint64_t moved = countOf(slots[i].pointer);
      count -= moved;
      target.count += moved;
      static_cast<Typed&>(target).slots[target.size++] = std::move(slots[i]);
    }
    size = static_cast<std::uint16_t>(first);
  }
  NodePointer splitUpperHalf() {
    NodePointer upper(new Typed);
    moveTail(width / 2, of(upper));
    return upper;
  }
  // The copy must not read `references`, which another thread may change.
  NodePointer copy() const {
    auto* twin = new Typed;
    twin->size = size;
    twin->count = count;
    twin->slots = slots;
    return NodePointer(twin);
  }

  std::array<Slot<Pointer>, width> slots = {};
};

ItemTree::Node::Leaf& ItemTree::Node::leaf() { return static_cast<Leaf&>(*this); }
ItemTree::Node::Branch& ItemTree::Node::branch() { return static_cast<Branch&>(*this); }

template <class Function>
decltype(auto) ItemTree::Node::dispatch(Function function) {
  if (isLeaf) return function(leaf());
  return function(branch());
}

void ItemTree::NodeBase::destroy(NodeBase* node) {
  static_cast<Node*>(node)->dispatch([](auto& self) { delete &self; });
}

ItemTree::Node& ItemTree::Node::makeUnique(NodePointer& pointer) {
  if (pointer.isShared()) pointer = of(pointer).dispatch([](auto& self) { return self.copy(); });
  return of(pointer);
}

std::uint64_t ItemTree::Node::firstRank() {
  return dispatch([](auto& self) { return self.slots[0].rank; });
}

std::string_view ItemTree::Node::firstKey(const NodePointer& pointer) {
  return of(pointer).dispatch([](auto& self) { return firstKey(self.slots[0].pointer); });
}

bool ItemTree::Node::visitFrom(std::uint64_t rank, const Visitor& visitor) {
  if (isLeaf) {
    for (std::uint32_t i = leaf().slotsBelow(rank); i < size; ++i) {
      if (!visitor(leaf().slots[i].rank, *leaf().slots[i].pointer)) return false;
    }
    return true;
  }
  for (std::uint32_t i = std::max(branch().slotsBelow(rank), 1U) - 1; i < size; ++i) {
    if (!of(branch().slots[i].pointer).visitFrom(rank, visitor)) return false;
  }
  return true;
}

// The exchange may leave this node empty or full. The parent then rebalances it.
ItemPointer ItemTree::Node::exchange(SortKey sortKey, ItemPointer item) {
  if (isLeaf) return exchangeInLeaf(sortKey, std::move(item));
  const std::uint32_t child = branch().childFor(sortKey);
  if (item) ++count;
  ItemPointer old = makeUnique(branch().slots[child].pointer).exchange(sortKey, std::move(item));
  if (old) --count;
  rebalance(child);
  return old;
}

ItemPointer ItemTree::Node::exchangeInLeaf(SortKey sortKey, ItemPointer item) {
  const std::uint32_t after = leaf().slotsUpTo(sortKey);
  ItemPointer old;
  if (after > 0 && leaf().holds(after - 1, sortKey)) {
    old = item ? std::exchange(leaf().slots[after - 1].pointer, std::move(item))
               : leaf().remove(after - 1);
  } else if (item) {
    leaf().insert(after, {sortKey.rank, std::move(item)});
  }
  count = size;
  return old;
}

void ItemTree::Node::rebalance(std::uint32_t child) {
  Node& changed = of(branch().slots[child].pointer);
  if (changed.size == 0) {
    branch().remove(child);
    return;
  }
  branch().slots[child].rank = changed.firstRank();
  if (changed.size == width) {
    NodePointer upper = changed.dispatch([](auto& self) { return self.splitUpperHalf(); });
    const std::uint64_t rank = of(upper).firstRank();
    branch().insert(child + 1, {rank, std::move(upper)});
  } else if (changed.size < width / 4 && size > 1) {
    mergeWithNext(child > 0 ? child - 1 : child);
  }
}

// Does nothing unless the two fit into one node.
void ItemTree::Node::mergeWithNext(std::uint32_t child) {
  NodePointer& lower = branch().slots[child].pointer;
  NodePointer& upper = branch().slots[child + 1].pointer;
  if (std::uint32_t{of(lower).size} + of(upper).size >= width) return;
  makeUnique(upper).dispatch([&](auto& self) { self.moveTail(0, makeUnique(lower)); });
  branch().remove(child + 1);
}

std::uint64_t ItemTree::size() const { return root_ ? Node::of(root_).count : 0; }

const Item* ItemTree::find(SortKey sortKey) const {
  if (!root_) return nullptr;
  Node* node = &Node::of(root_);
  while (!node->isLeaf) {
    node = &Node::of(node->branch().slots[node->branch().childFor(sortKey)].pointer);
  }
  const ItemPointer* item = node->leaf().find(sortKey);
  return item != nullptr ? item->get() : nullptr;
}

// All leaves have the same depth, so the searches go down together.
void ItemTree::prefetch(std::span<const std::uint64_t> ranks) const {
  if (!root_ || ranks.empty()) return;
  std::array<Node*, maxPrefetchedKeys> nodes = {};
  nodes.fill(&Node::of(root_));
  while (!nodes[0]->isLeaf) {
    for (std::size_t i = 0; i < ranks.size(); ++i) {
      const Node::Branch& branch = nodes[i]->branch();
      nodes[i] = &Node::of(branch.slots[branch.lastUpTo(ranks[i])].pointer);
      prefetchBytes(nodes[i], sizeof(Node::Leaf));
    }
  }
  for (std::size_t i = 0; i < ranks.size(); ++i) {
    const Node::Leaf& leaf = nodes[i]->leaf();
    prefetchBytes(leaf.slots[leaf.lastUpTo(ranks[i])].pointer.get(), prefetchedItemBytes);
  }
}

ItemPointer* ItemTree::findToChange(SortKey sortKey) {
  if (!root_) return nullptr;
  Node* node = &Node::makeUnique(root_);
  while (!node->isLeaf) {
    node = &Node::makeUnique(node->branch().slots[node->branch().childFor(sortKey)].pointer);
  }
  return node->leaf().find(sortKey);
}

const Item& ItemTree::at(std::uint64_t index) const {
  Node* node = &Node::of(root_);
  while (!node->isLeaf) {
    const auto* slot = node->branch().slots.data();
    for (; index >= Node::countOf(slot->pointer); ++slot) index -= Node::countOf(slot->pointer);
    node = &Node::of(slot->pointer);
  }
  return *node->leaf().slots[index].pointer;
}

std::uint64_t ItemTree::countBelow(std::uint64_t rank) const {
  if (!root_) return 0;
  std::uint64_t below = 0;
  Node* node = &Node::of(root_);
  while (!node->isLeaf) {
    const Node::Branch& branch = node->branch();
    const std::uint32_t child = std::max(branch.slotsBelow(rank), 1U) - 1;
    for (std::uint32_t i = 0; i < child; ++i) below += Node::countOf(branch.slots[i].pointer);
    node = &Node::of(branch.slots[child].pointer);
  }
  return below + node->leaf().slotsBelow(rank);
}

void ItemTree::visitFrom(std::uint64_t rank, const Visitor& visitor) const {
  if (root_) Node::of(root_).visitFrom(rank, visitor);
}

ItemPointer ItemTree::exchange(SortKey sortKey, ItemPointer item) {
  if (!root_) root_ = NodePointer(new Node::Leaf);
  Node& root = Node::makeUnique(root_);
  ItemPointer old = root.exchange(sortKey, std::move(item));
  if (root.size == 0) {
    root_ = {};
  } else if (root.size == 1 && !root.isLeaf) {
    root_ = root.branch().remove(0);
  } else if (root.size == Node::width) {
    auto* parent = new Node::Branch;
    parent->count = root.count;
    parent->insert(0, {0, std::exchange(root_, NodePointer(parent))});
    parent->rebalance(0);
  }
  return old;
}

void ItemTree::freeSome(std::vector<ItemTree>& trees,
                        const std::function<void(const Item&)>& beforeFree) {
  while (!trees.empty()) {
    const NodePointer root = std::move(trees.back().root_);
    trees.pop_back();
    if (!root) continue;
    Node& node = Node::of(root);
    if (node.isLeaf) {
      for (std::uint32_t i = 0; i < node.size; ++i) beforeFree(*node.leaf().slots[i].pointer);
      return;
    }
    for (std::uint32_t i = 0; i < node.size; ++i) {
      trees.emplace_back().root_ = node.branch().slots[i].pointer;
    }
  }
}

}  // namespace raft::redis
