// The nodes of the tree in elements.h. Only that class uses them.
#pragma once
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "redis/keyspace/element_key.h"
#include "redis/keyspace/intrusive_pointer.h"

namespace raft::redis {

// Each type says what the two parts hold. Together they have less than 4 GiB. A key with a score
// has no value.
struct Element {
  ElementKey key = {};
  std::string_view value = {};
};

// Where a key is, or would be.
struct ElementPlace {
  std::uint64_t index = 0;
  std::optional<std::string_view> value = {};  // if it is there
};

// The sums over some elements.
struct ElementTotals {
  static ElementTotals of(Element element);
  void add(const ElementTotals& other);
  void subtract(const ElementTotals& other);

  std::uint64_t count = 0;
  std::uint64_t bytes = 0;
  std::uint64_t digest = 0;
};

// A node is never empty. All leaves have the same depth.
struct ElementNode {
  static void destroy(ElementNode* node);

  ReferenceCount references = {};
  bool isLeaf = false;
  ElementTotals totals = {};  // summed over its subtree
};
using ElementNodePointer = IntrusivePointer<ElementNode>;

// A leaf's elements follow the object. Each is a number in LEB128: the size of its key's text, two
// bits for the head, and one for whether the size of a value follows, also in LEB128. Then come the
// text and the value. The value of a key with a score is that score, without its last zero bytes.
// An element of more than maxBytes has a leaf to itself, so no change of another one copies it.
//
// The static functions copy on write: they replace a leaf that is shared or has the wrong capacity.
class ElementLeaf : public ElementNode {
 public:
  static constexpr std::uint64_t maxCount = 128;
  static constexpr std::uint64_t maxBytes = 2048;
  // Only tiny elements fill a leaf beyond half of maxCount, since a search goes through them all.
  static constexpr bool holds(std::uint64_t count, std::uint64_t bytes) {
    return count <= maxCount && bytes <= (count <= maxCount / 2 ? maxBytes : maxBytes / 2);
  }

  static ElementLeaf& of(const ElementNodePointer& node) {
    return static_cast<ElementLeaf&>(*node);
  }
  // `added` is ElementTotals::of(element).
  static ElementNodePointer make(Element element, const ElementTotals& added);
  static void insert(ElementNodePointer& leaf, std::uint64_t index, Element element,
                     const ElementTotals& added);
  // At least one element must stay. Returns the totals of the others.
  static ElementTotals erase(ElementNodePointer& leaf, std::uint64_t first, std::uint64_t count);
  // Moves the elements from `first` on to a new leaf. At least one must stay, and one must move.
  static ElementNodePointer split(ElementNodePointer& leaf, std::uint64_t first);
  static void append(ElementNodePointer& leaf, const ElementLeaf& next);

  bool hasRoomFor(Element element) const;
  bool hasRoomFor(const ElementLeaf& other) const;
  bool isSparse() const { return totals.count < maxCount / 8 && used_ < maxBytes / 4; }
  // The packed elements from this one on.
  std::string_view from(std::uint64_t index) const;
  // Removes the first of some packed elements, and returns it.
  static Element take(std::string_view& packed);
  std::optional<Element> findByText(std::string_view text) const;
  // `prefix` is that of the key.
  ElementPlace seek(const ElementKey& key, std::uint64_t prefix) const;

 private:
  static ElementNodePointer allocate(std::uint64_t capacity);
  static char* splice(ElementNodePointer& leaf, std::uint64_t offset, std::uint64_t removed,
                      std::uint64_t added);
  const char* packed() const { return reinterpret_cast<const char*>(this + 1); }
  char* packed() { return reinterpret_cast<char*>(this + 1); }

  std::uint32_t used_ = 0;
  std::uint32_t capacity_ = 0;
};

// Between changes, it has fewer than `width` children.
struct ElementBranch : ElementNode {
  static constexpr std::uint32_t width = 32;

  struct Slot {
    std::uint64_t count = 0;   // the child's
    std::uint64_t prefix = 0;  // that of its first key
    ElementNodePointer child = {};
  };

  static ElementBranch& of(const ElementNodePointer& node) {
    return static_cast<ElementBranch&>(*node);
  }
  // Returns a branch whose only child is this node.
  static ElementNodePointer above(ElementNodePointer node);
  // Replaces a shared branch with a copy, which may be changed.
  static ElementBranch& makeUnique(ElementNodePointer& branch);

  // Returns the slot that holds the element, and makes `index` relative to that. The end of the
  // branch is the end of its last slot.
  std::uint32_t slotAt(std::uint64_t& index) const;
  // The last slot that begins at or before this key, or the first.
  std::uint32_t slotFor(const ElementKey& key, std::uint64_t prefix) const;

  // These two are like those of a leaf. They may leave the branch full or sparse, for its parent.
  void insert(std::uint64_t index, Element element, const ElementTotals& added);
  ElementTotals erase(std::uint64_t first, std::uint64_t count);
  void splitIfFull(std::uint32_t slot);

  std::uint32_t size() const { return static_cast<std::uint32_t>(slots.size()); }

  std::vector<Slot> slots = {};

 private:
  void insertBeside(std::uint32_t slot, std::uint64_t index, ElementNodePointer leaf);
  void insertSlot(std::uint32_t slot, ElementNodePointer child);
  void removeSlot(std::uint32_t slot);
  void refresh(std::uint32_t slot);
  void moveTail(std::uint32_t first, ElementBranch& target);
  void mergeIfSparse(std::uint32_t slot);
  void mergeWithNeighbours(std::uint32_t slot);
  void mergeWithNext(std::uint32_t slot);
};

}  // namespace raft::redis
