// The hash tables of a search.
#pragma once
#include <array>
#include <cstdint>
#include <unordered_map>
#include <utility>
#include <vector>

#include "explore/fingerprint.h"

namespace raft::explore {

using Id = std::uint32_t;

// Numbers different values from 0 on. A reference to a value stays valid.
template <class T>
class Interned {
 public:
  // Returns the value's number, and whether it is new.
  std::pair<Id, bool> insert(const T& value) {
    const auto [place, isNew] = byFingerprint_.try_emplace(fingerprintOf(value), value, size());
    const auto& [known, id] = place->second;
    RAFT_ASSERT(known == value, "a fingerprint covers each field");
    if (isNew) byId_.push_back(&known);
    return {id, isNew};
  }
  const T& operator[](Id id) const { return *byId_[id]; }
  Id size() const { return static_cast<Id>(byId_.size()); }

 private:
  std::unordered_map<std::uint64_t, std::pair<T, Id>> byFingerprint_;
  std::vector<const T*> byId_;
};

// A set with open addressing. Its shards grow one by one, so it never needs its memory twice.
class FingerprintSet {
 public:
  // Returns whether it is new. Requires well-mixed bits. 0 counts as 1.
  bool insert(std::uint64_t fingerprint) {
    if (fingerprint == 0) fingerprint = 1;
    Shard& shard = shards_[fingerprint % shards_.size()];
    if (shard.size * 4 >= shard.slots.size() * 3) grow(shard);
    if (std::exchange(shard.slotOf(fingerprint), fingerprint) != 0) return false;
    ++shard.size;
    return true;
  }
  std::uint64_t bytes() const { return slots_ * sizeof(std::uint64_t); }

 private:
  struct Shard {
    std::vector<std::uint64_t> slots = {};  // 0: free
    std::uint64_t size = 0;

    std::uint64_t& slotOf(std::uint64_t fingerprint) {
      std::uint64_t place = (fingerprint >> 32) * slots.size() >> 32;
      while (slots[place] != 0 && slots[place] != fingerprint) {
        if (++place == slots.size()) place = 0;
      }
      return slots[place];
    }
  };

  void grow(Shard& shard) {
    std::vector<std::uint64_t> old(shard.slots.size() * 3 / 2 + 8);
    old.swap(shard.slots);
    slots_ += shard.slots.size() - old.size();
    for (const std::uint64_t each : old) {
      if (each != 0) shard.slotOf(each) = each;
    }
  }

  std::array<Shard, 256> shards_ = {};
  std::uint64_t slots_ = 0;
};

}  // namespace raft::explore
