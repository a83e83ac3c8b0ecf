// For your own model: numbers states of any type. Equal states have the same number.
#pragma once
#include <cstdint>
#include <utility>
#include <vector>

#include "linear/linearizability.h"

namespace raft::linear {

// A bijection in which every input bit moves every output bit (splitmix64's finaliser).
constexpr std::uint64_t mixBits(std::uint64_t z) {
  z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9;
  z = (z ^ (z >> 27)) * 0x94d049bb133111eb;
  return z ^ (z >> 31);
}

// The memory of vectors.
template <class... Vectors>
std::uint64_t bytesOf(const Vectors&... vectors) {
  return ((vectors.capacity() * sizeof(*vectors.data())) + ...);
}

// An index from hashes to places in a vector.
class HashIndex {
 public:
  // The number with this hash for which same(number) is true, or noState.
  template <class Same>
  std::uint32_t find(std::uint64_t hash, Same same) const {
    if (places_.empty()) return noState;
    const std::uint64_t mask = places_.size() - 1;
    for (std::uint64_t at = hash & mask; places_[at].number != noState; at = (at + 1) & mask) {
      if (places_[at].high == hash >> 32 && same(places_[at].number)) return places_[at].number;
    }
    return noState;
  }

  // Requires that find() does not find it.
  void add(std::uint64_t hash, std::uint32_t number) {
    if (2 * (size_ + 1) > places_.size()) {
      std::vector<Place> old(places_.empty() ? 16 : 2 * places_.size());
      old.swap(places_);
      for (const Place& place : old) {
        if (place.number != noState) put(place);
      }
    }
    put({static_cast<std::uint32_t>(hash), static_cast<std::uint32_t>(hash >> 32), number});
    ++size_;
  }

  std::uint64_t bytes() const { return bytesOf(places_); }

 private:
  struct Place {
    std::uint32_t low = 0;
    std::uint32_t high = 0;
    std::uint32_t number = noState;
  };

  void put(const Place& place) {
    const std::uint64_t mask = places_.size() - 1;
    std::uint64_t at = place.low & mask;
    while (places_[at].number != noState) at = (at + 1) & mask;
    places_[at] = place;
  }

  std::vector<Place> places_ = {};
  std::uint64_t size_ = 0;
};

// 64 well-mixed bits for a number or a pair of numbers.
struct MixedBits {
  std::uint64_t operator()(std::uint64_t number) const { return mixBits(number); }
  template <class First, class Second>
  std::uint64_t operator()(const std::pair<First, Second>& both) const {
    return mixBits(mixBits(both.first) + both.second);
  }
};

// `Hash` gives 64 well-mixed bits (mixBits); equal states have equal hashes.
template <class State, class Hash = MixedBits>
class States {
 public:
  // noState if it has no number yet.
  StateId find(const State& state) const {
    return index_.find(Hash()(state), [&](StateId number) { return states_[number] == state; });
  }
  StateId numberOf(State state) {
    if (const StateId known = find(state); known != noState) return known;
    index_.add(Hash()(state), size());
    states_.push_back(std::move(state));
    return size() - 1;
  }
  const State& operator[](StateId number) const { return states_[number]; }
  std::uint32_t size() const { return static_cast<std::uint32_t>(states_.size()); }
  // Without memory that the states allocate.
  std::uint64_t bytes() const { return bytesOf(states_) + index_.bytes(); }

 private:
  std::vector<State> states_ = {};
  HashIndex index_ = {};
};

}  // namespace raft::linear
