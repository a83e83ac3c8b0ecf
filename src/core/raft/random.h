// Random numbers from seeds in the state, and hashes: one seed gives one run, under every compiler.
//
// A draw depends only on (seed, counter), so a stream can be copied, compared and written down.
// With a stream for each purpose, a change to one leaves the others as they were.
#pragma once
#include <cstdint>
#include <string_view>

#include "raft/types.h"

namespace raft {

// A bijection of 64 bits in which every input bit moves every output bit (splitmix64's finaliser).
constexpr std::uint64_t mixBits(std::uint64_t z) {
  z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9;
  z = (z ^ (z >> 27)) * 0x94d049bb133111eb;
  return z ^ (z >> 31);
}

// Adds `next` to `hash`. The order matters.
constexpr std::uint64_t hashWith(std::uint64_t hash, std::uint64_t next) {
  return mixBits(hash * 0x9e3779b97f4a7c15 + next + 1);
}
constexpr std::uint64_t hashOf(std::uint64_t number) { return mixBits(number + 1); }
constexpr std::uint64_t hashOf(std::string_view bytes) {
  std::uint64_t hash = 0xcbf29ce484222325;
  for (char c : bytes) hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3;
  return hashWith(hash, bytes.size());
}

struct Random {
  std::uint64_t seed = 0;
  std::uint64_t counter = 0;  // draws taken so far

  // A stream for one purpose. Its draws are unrelated to those for any other arguments.
  static constexpr Random stream(std::uint64_t seed, std::uint64_t purpose, std::uint64_t entity) {
    return {.seed = mixBits(mixBits(mixBits(seed) + purpose) + entity)};
  }

  constexpr std::uint64_t next() { return mixBits(seed + ++counter * 0x9e3779b97f4a7c15); }

  // A number in [0, bound). `bound` must not be 0. For bounds of 32 bits the bias is below 2^-32.
  constexpr std::uint64_t below(std::uint64_t bound) {
    if (bound > 0xffffffff) [[unlikely]]
      return next() % bound;
    return ((next() >> 32) * bound) >> 32;
  }

  // A duration in [least, most], both included. Requires least <= most.
  constexpr Duration between(Duration least, Duration most) {
    return least + Duration(below(static_cast<std::uint64_t>((most - least).count()) + 1));
  }

  // True with this probability. Makes no draw if it is 0.
  constexpr bool chance(std::uint32_t partsPerMillion) {
    return partsPerMillion != 0 && below(1'000'000) < partsPerMillion;
  }
};

}  // namespace raft
