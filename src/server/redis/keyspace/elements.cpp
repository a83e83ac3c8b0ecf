#include "redis/keyspace/elements.h"

#include <algorithm>
#include <array>
#include <utility>

#include "raft/assert.h"

namespace raft::redis {
namespace {

// Calls `visit(leaf, begin, end)` for each leaf that has a part of the range, which is not empty.
template <bool isBackward>
bool visitLeaves(const ElementNodePointer& node, std::uint64_t begin, std::uint64_t end,
                 const auto& visit) {
  if (node->isLeaf) return visit(ElementLeaf::of(node), begin, end);
  const ElementBranch& branch = ElementBranch::of(node);
  std::uint64_t last = end - 1;
  const std::uint32_t firstSlot = branch.slotAt(begin);
  const std::uint32_t lastSlot = branch.slotAt(last);
  for (std::uint32_t i = 0; i <= lastSlot - firstSlot; ++i) {
    const std::uint32_t slot = isBackward ? lastSlot - i : firstSlot + i;
    if (!visitLeaves<isBackward>(branch.slots[slot].child, slot == firstSlot ? begin : 0,
                                 slot == lastSlot ? last + 1 : branch.slots[slot].count, visit)) {
      return false;
    }
  }
  return true;
}

}  // namespace

bool Elements::isIntact() const {
  ElementTotals found;
  visit([&](Element element) {
    found.add(ElementTotals::of(element));
    return true;
  });
  return found.digest == digest();
}

Element Elements::at(std::uint64_t index) const {
  RAFT_ASSERT(index < size(), "The element exists.");
  const ElementNodePointer* node = &root_;
  while (!(*node)->isLeaf) {
    const ElementBranch& branch = ElementBranch::of(*node);
    node = &branch.slots[branch.slotAt(index)].child;
  }
  std::string_view packed = ElementLeaf::of(*node).from(index);
  return ElementLeaf::take(packed);
}

void Elements::insert(std::uint64_t index, Element element) {
  RAFT_ASSERT(index <= size(), "The position exists.");
  const ElementTotals added = ElementTotals::of(element);
  if (!root_) {
    root_ = ElementLeaf::make(element, added);
    return;
  }
  if (root_->isLeaf) {
    if (ElementLeaf::of(root_).hasRoomFor(element)) {
      return ElementLeaf::insert(root_, index, element, added);
    }
    root_ = ElementBranch::above(std::move(root_));
  }
  ElementBranch::makeUnique(root_).insert(index, element, added);
  if (ElementBranch::of(root_).size() >= ElementBranch::width) {
    root_ = ElementBranch::above(std::move(root_));
    ElementBranch::of(root_).splitIfFull(0);
  }
}

void Elements::replace(std::uint64_t index, Element element) {
  erase(index);
  insert(index, element);
}

void Elements::erase(std::uint64_t first, std::uint64_t count) {
  RAFT_ASSERT(first <= size() && count <= size() - first, "The elements exist.");
  if (count == 0) return;
  if (count == size()) {
    root_ = {};
  } else if (root_->isLeaf) {
    ElementLeaf::erase(root_, first, count);
  } else {
    ElementBranch::makeUnique(root_).erase(first, count);
    while (!root_->isLeaf && ElementBranch::of(root_).size() == 1) {
      root_ = ElementBranch::of(root_).slots[0].child;
    }
  }
}

bool Elements::visit(std::uint64_t begin, std::uint64_t end, const Visitor& visitor) const {
  RAFT_ASSERT(end <= size(), "The elements exist.");
  const auto visitLeaf = [&](const ElementLeaf& leaf, std::uint64_t index, std::uint64_t stop) {
    for (std::string_view packed = leaf.from(index); index < stop; ++index) {
      if (!visitor(ElementLeaf::take(packed))) return false;
    }
    return true;
  };
  return begin >= end || visitLeaves<false>(root_, begin, end, visitLeaf);
}

bool Elements::visitBackward(std::uint64_t begin, std::uint64_t end, const Visitor& visitor) const {
  RAFT_ASSERT(end <= size(), "The elements exist.");
  const auto visitLeaf = [&](const ElementLeaf& leaf, std::uint64_t first, std::uint64_t stop) {
    std::array<const char*, ElementLeaf::maxCount> places;
    std::string_view packed = leaf.from(first);
    const char* const last = packed.end();
    for (std::uint64_t i = first; i < stop; ++i) {
      places[i] = packed.begin();
      ElementLeaf::take(packed);
    }
    while (stop > first) {
      packed = {places[--stop], last};
      if (!visitor(ElementLeaf::take(packed))) return false;
    }
    return true;
  };
  return begin >= end || visitLeaves<true>(root_, begin, end, visitLeaf);
}

ElementPlace Elements::seek(const ElementKey& key) const {
  if (!root_) return {};
  const std::uint64_t prefix = key.prefix();
  std::uint64_t below = 0;
  const ElementNodePointer* node = &root_;
  while (!(*node)->isLeaf) {
    const ElementBranch& branch = ElementBranch::of(*node);
    const std::uint32_t slot = branch.slotFor(key, prefix);
    for (std::uint32_t i = 0; i < slot; ++i) below += branch.slots[i].count;
    node = &branch.slots[slot].child;
  }
  ElementPlace place = ElementLeaf::of(*node).seek(key, prefix);
  place.index += below;
  return place;
}

std::optional<Element> Elements::findByText(std::string_view text) const {
  std::optional<Element> found;
  const auto lacks = [&](const ElementLeaf& leaf, std::uint64_t, std::uint64_t) {
    found = leaf.findByText(text);
    return !found;
  };
  if (root_) visitLeaves<false>(root_, 0, size(), lacks);
  return found;
}

bool Elements::put(const ElementKey& key, std::string_view value) {
  const ElementPlace place = seek(key);
  place.value ? replace(place.index, {key, value}) : insert(place.index, {key, value});
  return !place.value;
}

bool Elements::remove(const ElementKey& key) {
  const ElementPlace place = seek(key);
  if (place.value) erase(place.index);
  return place.value.has_value();
}

std::uint64_t Elements::freeSome(std::vector<Elements>& sequences) {
  while (!sequences.empty()) {
    const ElementNodePointer root = std::move(sequences.back().root_);
    sequences.pop_back();
    if (!root || root.isShared()) break;
    if (root->isLeaf) return root->totals.bytes;
    ElementBranch& branch = ElementBranch::of(root);
    for (std::uint32_t slot = 0; slot < branch.size(); ++slot) {
      sequences.emplace_back().root_ = std::move(branch.slots[slot].child);
    }
  }
  return 0;
}

}  // namespace raft::redis
