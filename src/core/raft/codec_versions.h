// Which fields each version of the codec has.
//
// To add a field to a message:
//
// 1. Declare it last, with a default. The default must mean what a server without the field does,
//    because the receiver of an older version sees it.
// 2. Raise codecVersion (codec.h).
// 3. Name that version in the struct's addedIn below.
#pragma once
#include <array>
#include <cstdint>
#include <type_traits>

#include "raft/fields.h"
#include "raft/message.h"

namespace raft {

// For the last fields of a struct, in their order: the version that added each. Every version has
// the fields before them.
template <class T>
inline constexpr auto addedIn = std::array<int, 0>{};
template <>
inline constexpr auto addedIn<AppendEntries::Response> = std::array{3};  // canLead
template <>
inline constexpr auto addedIn<InstallSnapshot::Response> = std::array{3};  // canLead

// Calls visit(field) for each field of `value` that this version has, in their order.
template <class T, class Visit>
constexpr void eachFieldIn(std::uint8_t version, T& value, const Visit& visit) {
  using Struct = std::remove_const_t<T>;
  std::uint32_t count = fieldCount<Struct>;
  for (const int added : addedIn<Struct>) count -= added > version;
  withFields(value, [&](auto&... fields) {
    [[maybe_unused]] std::uint32_t place = 0;
    ((place++ < count ? visit(fields) : void()), ...);
  });
}

}  // namespace raft
