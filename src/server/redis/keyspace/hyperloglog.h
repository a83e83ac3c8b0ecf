// A HyperLogLog in the format of Redis, which is a string. The format and the hash decide the
// counts, so both are stored data.
//
// 16 bytes of header: "HYLL", the encoding, three zeros, and a cached count that is stale if its
// last bit is set. Encoding 0 (dense) has six bits for each register, the lowest first. Encoding 1
// (sparse) has runs: 00nnnnnn and 01nnnnnn nnnnnnnn are n + 1 zeros, and 1vvvvvnn is n + 1 times
// v + 1.
#pragma once
#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace raft::redis {

class HyperLogLog {
 public:
  static constexpr std::size_t registerCount = 16384;

  // Whether the value has the header, and if it is dense, the size.
  static bool hasValidHeader(std::string_view value);
  static bool isDense(std::string_view value);
  // Adds to a value that isDense(), without decoding it. The result is empty if nothing changes.
  static std::string addToDense(std::string_view dense, std::span<const std::string_view> elements);
  // The same for a sparse one, or for none. Returns nothing if the value is corrupt, or if the
  // result is not sparse.
  static std::optional<std::string> addToSparse(std::optional<std::string_view> sparse,
                                                std::span<const std::string_view> elements);
  // As count() after merge() of just this value. Returns nothing if its runs are corrupt.
  static std::optional<std::uint64_t> countOf(std::string_view value);

  // Adds all elements of a value that hasValidHeader(). Returns false if its runs are corrupt.
  bool merge(std::string_view value);
  // Returns whether a register has changed.
  bool add(std::string_view element);

  // The estimate of the number of distinct elements.
  std::uint64_t count() const;
  // The value. It is sparse while that is short.
  std::string encode() const;

 private:
  std::array<std::uint8_t, registerCount> registers_ = {};
};

}  // namespace raft::redis
