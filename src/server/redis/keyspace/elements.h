// The contents of a list, a hash, a set, a sorted set or a stream.
#pragma once
#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>
#include <vector>

#include "redis/keyspace/element_node.h"

namespace raft::redis {

// A sequence of elements in a copy-on-write B+ tree. Its leaves pack their elements, so a small
// sequence is one allocation. No result depends on the shape of the tree.
//
// A copy takes constant time, and another thread may read and destroy it. All else takes
// logarithmic time. What a function returns is valid until the next change, so an argument of a
// change must not point into the same sequence.
class Elements {
 public:
  // Returns false to stop the iteration.
  using Visitor = std::function<bool(const Element&)>;

  bool empty() const { return !root_; }
  std::uint64_t size() const { return root_ ? root_->totals.count : 0; }
  // The memory usage, by a formula that is the same on all members.
  std::uint64_t bytes() const { return root_ ? root_->totals.bytes : 0; }
  // The digest ignores the order. If two lists differ only in order, a later pop shows it.
  std::uint64_t digest() const { return root_ ? root_->totals.digest : 0; }
  // Whether the bytes still give digest(), which the writes have summed up. It reads them all.
  bool isIntact() const;

  // By position. Each requires that the positions exist; `end` and that of insert() may be size().
  Element at(std::uint64_t index) const;
  void insert(std::uint64_t index, Element element);
  void replace(std::uint64_t index, Element element);
  void erase(std::uint64_t first, std::uint64_t count = 1);
  // Visits the elements from `begin` on, and before `end`. Returns false if the visitor did.
  bool visit(std::uint64_t begin, std::uint64_t end, const Visitor& visitor) const;
  bool visitBackward(std::uint64_t begin, std::uint64_t end, const Visitor& visitor) const;
  bool visit(const Visitor& visitor) const { return visit(0, size(), visitor); }

  // By key. These require that the keys ascend strictly, as unsigned bytes, and they keep that.
  ElementPlace seek(const ElementKey& key) const;
  std::uint64_t countBelow(const ElementKey& key) const { return seek(key).index; }
  // Returns the value.
  std::optional<std::string_view> find(const ElementKey& key) const { return seek(key).value; }
  // Returns whether the key is new.
  bool put(const ElementKey& key, std::string_view value);
  // Returns whether the key was there.
  bool remove(const ElementKey& key);

  // The first element whose key has this text. It goes through all before that.
  std::optional<Element> findByText(std::string_view text) const;

  // Whether its destructor may take long.
  bool isLarge() const { return root_ && !root_->isLeaf; }
  // Frees about one leaf of the last sequence, so that a large one can be freed incrementally. It
  // takes the sequences apart, so they must not be used for anything else. Returns the bytes.
  static std::uint64_t freeSome(std::vector<Elements>& sequences);

 private:
  ElementNodePointer root_ = {};  // null if there is no element
};

}  // namespace raft::redis
