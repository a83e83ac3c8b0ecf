#include "redis/keyspace/tree.h"

#include <algorithm>
#include <array>
#include <utility>

namespace raft::redis {

// A node has from 1 to width - 1 slots between changes.
struct ItemTree::Node : Counted {
  static constexpr std::uint32_t width = 32;

  template <class Pointer>
  struct Slot {
    std::uint64_t rank = 0;  // of the item, or of the child's first item
    Pointer pointer = {};
  };
  template <class Pointer>
  struct With;
  using Leaf = With<ItemPointer>;
  using Branch = With<NodePointer>;

  static Node& of(const NodePointer& pointer) { return static_cast<Node&>(*pointer); }
  // Replaces a shared node with a copy, which may be changed.
  static Node& own(NodePointer& pointer);

  // Calls the function with this node as a Leaf or as a Branch.
  template <class Function>
  decltype(auto) as(Function function);
  Leaf& leaf();
  Branch& branch();

  std::uint64_t firstRank();
  static std::string_view firstKey(const ItemPointer& item) { return item->key(); }
  static std::string_view firstKey(const NodePointer& pointer);
  static std::uint64_t countOf(const ItemPointer&) { return 1; }
  static std::uint64_t countOf(const NodePointer& pointer) { return of(pointer).count; }

  bool visitFrom(std::uint64_t rank, const Visitor& visitor);
  ItemPointer exchange(Place place, ItemPointer item);
  ItemPointer exchangeInLeaf(Place place, ItemPointer item);
  void rebalance(std::uint32_t child);
  void mergeWithNext(std::uint32_t child);

  std::uint16_t size = 0;  // of its slots
  bool isLeaf = false;
  std::uint64_t count = 0;  // of the items below it
};

template <class Pointer>
struct ItemTree::Node::With : Node {
  With() { isLeaf = std::is_same_v<Pointer, ItemPointer>; }

  // It reads all slots, for then the processor fetches them together.
  std::uint32_t slotsBelow(std::uint64_t rank) const {
    std::uint32_t below = 0;
    for (std::uint32_t i = 0; i < size; ++i) below += slots[i].rank < rank ? 1U : 0U;
    return below;
  }
  // How many slots begin at this place or before it.
  std::uint32_t slotsUpTo(Place place) const {
    const std::uint32_t below = slotsBelow(place.rank);
    if (below == size || slots[below].rank != place.rank) return below;
    const auto end =
        std::partition_point(slots.begin() + below, slots.begin() + size, [&](const auto& slot) {
          return slot.rank == place.rank && firstKey(slot.pointer) <= place.key;
        });
    return static_cast<std::uint32_t>(end - slots.begin());
  }
  std::uint32_t childFor(Place place) const { return std::max(slotsUpTo(place), 1U) - 1; }
  bool holds(std::uint32_t slot, Place place) const {
    return slots[slot].rank == place.rank && firstKey(slots[slot].pointer) == place.key;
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
      static_cast<With&>(target).slots[target.size++] = std::move(slots[i]);
    }
    size = static_cast<std::uint16_t>(first);
  }
  NodePointer splitOff() {
    NodePointer upper(new With);
    moveTail(width / 2, of(upper));
    return upper;
  }
  // It must not read `references`, which another thread may change.
  NodePointer copy() const {
    auto* twin = new With;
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
decltype(auto) ItemTree::Node::as(Function function) {
  if (isLeaf) return function(leaf());
  return function(branch());
}

void ItemTree::Counted::destroy(Counted* node) {
  static_cast<Node*>(node)->as([](auto& self) { delete &self; });
}

ItemTree::Node& ItemTree::Node::own(NodePointer& pointer) {
  if (pointer.isShared()) pointer = of(pointer).as([](auto& self) { return self.copy(); });
  return of(pointer);
}

std::uint64_t ItemTree::Node::firstRank() {
  return as([](auto& self) { return self.slots[0].rank; });
}

std::string_view ItemTree::Node::firstKey(const NodePointer& pointer) {
  return of(pointer).as([](auto& self) { return firstKey(self.slots[0].pointer); });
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

// It may leave this node empty or full, which its parent mends.
ItemPointer ItemTree::Node::exchange(Place place, ItemPointer item) {
  if (isLeaf) return exchangeInLeaf(place, std::move(item));
  const std::uint32_t child = branch().childFor(place);
  if (item) ++count;
  ItemPointer old = own(branch().slots[child].pointer).exchange(place, std::move(item));
  if (old) --count;
  rebalance(child);
  return old;
}

ItemPointer ItemTree::Node::exchangeInLeaf(Place place, ItemPointer item) {
  const std::uint32_t after = leaf().slotsUpTo(place);
  ItemPointer old;
  if (after > 0 && leaf().holds(after - 1, place)) {
    old = item ? std::exchange(leaf().slots[after - 1].pointer, std::move(item))
               : leaf().remove(after - 1);
  } else if (item) {
    leaf().insert(after, {place.rank, std::move(item)});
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
    NodePointer upper = changed.as([](auto& self) { return self.splitOff(); });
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
  own(upper).as([&](auto& self) { self.moveTail(0, own(lower)); });
  branch().remove(child + 1);
}

std::uint64_t ItemTree::size() const { return root_ ? Node::of(root_).count : 0; }

const Item* ItemTree::find(Place place) const {
  if (!root_) return nullptr;
  Node* node = &Node::of(root_);
  while (!node->isLeaf) {
    node = &Node::of(node->branch().slots[node->branch().childFor(place)].pointer);
  }
  const Node::Leaf& leaf = node->leaf();
  const std::uint32_t slot = leaf.childFor(place);
  return leaf.holds(slot, place) ? leaf.slots[slot].pointer.get() : nullptr;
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

ItemPointer ItemTree::exchange(Place place, ItemPointer item) {
  if (!root_) root_ = NodePointer(new Node::Leaf);
  Node& root = Node::own(root_);
  ItemPointer old = root.exchange(place, std::move(item));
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

void ItemTree::freeSome(std::vector<ItemTree>& trees) {
  while (!trees.empty()) {
    const NodePointer root = std::move(trees.back().root_);
    trees.pop_back();
    if (!root) continue;
    Node& node = Node::of(root);
    if (node.isLeaf) return;
    for (std::uint32_t i = 0; i < node.size; ++i) {
      trees.emplace_back().root_ = node.branch().slots[i].pointer;
    }
  }
}

}  // namespace raft::redis
