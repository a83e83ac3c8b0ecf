#include <algorithm>
#include <utility>

#include "redis/keyspace/element_node.h"

namespace raft::redis {
namespace {

ElementKey firstKeyBelow(const ElementNodePointer& node) {
  if (!node->isLeaf) return firstKeyBelow(ElementBranch::of(node).slots[0].child);
  std::string_view packed = ElementLeaf::of(node).from(0);
  return ElementLeaf::take(packed).key;
}

}  // namespace

void ElementNode::destroy(ElementNode* node) {
  if (node->isLeaf) return ::operator delete(node);
  delete static_cast<ElementBranch*>(node);
}

ElementNodePointer ElementBranch::above(ElementNodePointer node) {
  ElementNodePointer branch(new ElementBranch);
  branch->totals = node->totals;
  of(branch).insertSlot(0, std::move(node));
  return branch;
}

ElementBranch& ElementBranch::makeUnique(ElementNodePointer& branch) {
  if (branch.isShared()) {
    // The copy must not read `references`, which another thread may change.
    ElementNodePointer twin(new ElementBranch);
    twin->totals = branch->totals;
    of(twin).slots = of(branch).slots;
    branch = std::move(twin);
  }
  return of(branch);
}

std::uint32_t ElementBranch::slotAt(std::uint64_t& index) const {
  std::uint32_t slot = 0;
  for (; slot + 1 < size() && index >= slots[slot].count; ++slot) index -= slots[slot].count;
  return slot;
}

std::uint32_t ElementBranch::slotFor(const ElementKey& key, std::uint64_t prefix) const {
  const auto beginsByKey = [&](const Slot& slot) {
    return slot.prefix != prefix ? slot.prefix < prefix
                                 : std::is_lteq(firstKeyBelow(slot.child).compareTie(key));
  };
  const auto* second = slots.data() + 1;
  return static_cast<std::uint32_t>(
      std::partition_point(second, slots.data() + size(), beginsByKey) - second);
}

void ElementBranch::insert(std::uint64_t index, Element element, const ElementTotals& added) {
  totals.add(added);
  const std::uint32_t slot = slotAt(index);
  ElementNodePointer& child = slots[slot].child;
  if (!child->isLeaf) {
    makeUnique(child).insert(index, element, added);
    refresh(slot);
    splitIfFull(slot);
  } else if (ElementLeaf::of(child).hasRoomFor(element)) {
    ElementLeaf::insert(child, index, element, added);
    refresh(slot);
  } else {
    insertBeside(slot, index, ElementLeaf::make(element, added));
  }
}

// A full leaf is cut where the new one belongs. So the leaves of a queue stay full.
void ElementBranch::insertBeside(std::uint32_t slot, std::uint64_t index, ElementNodePointer leaf) {
  if (index > 0 && index < slots[slot].count) {
    insertSlot(slot + 1, ElementLeaf::split(slots[slot].child, index));
    refresh(slot);
  }
  if (index > 0) ++slot;
  insertSlot(slot, std::move(leaf));
  mergeWithNeighbours(slot);
}

ElementTotals ElementBranch::erase(std::uint64_t first, std::uint64_t count) {
  ElementTotals removed;
  const std::uint32_t firstSlot = slotAt(first);
  for (std::uint32_t slot = firstSlot; removed.count < count; first = 0) {
    ElementNodePointer& child = slots[slot].child;
    const std::uint64_t here = std::min(count - removed.count, slots[slot].count - first);
    if (here == slots[slot].count) {
      removed.add(child->totals);
      removeSlot(slot);
    } else {
      removed.add(child->isLeaf ? ElementLeaf::erase(child, first, here)
                                : makeUnique(child).erase(first, here));
      refresh(slot++);
    }
  }
  totals.subtract(removed);
  mergeIfSparse(firstSlot + 1);
  mergeIfSparse(firstSlot);
  return removed;
}

void ElementBranch::splitIfFull(std::uint32_t slot) {
  ElementBranch& child = of(slots[slot].child);
  if (child.size() < width) return;
  ElementNodePointer upper(new ElementBranch);
  child.moveTail(width / 2, of(upper));
  refresh(slot);
  insertSlot(slot + 1, std::move(upper));
}

// This function and the next two leave `totals` to the caller.
void ElementBranch::insertSlot(std::uint32_t slot, ElementNodePointer child) {
  if (slots.size() == slots.capacity()) slots.reserve(slots.size() + 3);  // doubling wastes more
  slots.insert(slots.begin() + slot, {.child = std::move(child)});
  refresh(slot);
}

void ElementBranch::removeSlot(std::uint32_t slot) { slots.erase(slots.begin() + slot); }

void ElementBranch::refresh(std::uint32_t slot) {
  const ElementNodePointer& child = slots[slot].child;
  slots[slot].count = child->totals.count;
  slots[slot].prefix = child->isLeaf ? firstKeyBelow(child).prefix() : of(child).slots[0].prefix;
}

// Moves the slots from `first` on to the end of another branch.
void ElementBranch::moveTail(std::uint32_t first, ElementBranch& target) {
  target.slots.reserve(target.size() + size() - first);
  for (std::uint32_t slot = first; slot < size(); ++slot) {
    totals.subtract(slots[slot].child->totals);
    target.totals.add(slots[slot].child->totals);
    target.slots.push_back(std::move(slots[slot]));
  }
  slots.resize(first);
}

void ElementBranch::mergeIfSparse(std::uint32_t slot) {
  if (slot >= size()) return;
  const ElementNodePointer& child = slots[slot].child;
  if (child->isLeaf ? ElementLeaf::of(child).isSparse() : of(child).size() < width / 4) {
    mergeWithNeighbours(slot);
  }
}

void ElementBranch::mergeWithNeighbours(std::uint32_t slot) {
  if (slot + 1 < size()) mergeWithNext(slot);
  if (slot > 0) mergeWithNext(slot - 1);
}

// Does nothing unless the two fit into one node.
void ElementBranch::mergeWithNext(std::uint32_t slot) {
  ElementNodePointer& lower = slots[slot].child;
  ElementNodePointer& upper = slots[slot + 1].child;
  if (lower->isLeaf) {
    if (!ElementLeaf::of(lower).hasRoomFor(ElementLeaf::of(upper))) return;
    ElementLeaf::append(lower, ElementLeaf::of(upper));
  } else {
    if (of(lower).size() + of(upper).size() >= width) return;
    makeUnique(upper).moveTail(0, makeUnique(lower));
  }
  removeSlot(slot + 1);
  refresh(slot);
}

}  // namespace raft::redis
