// Hashes the values of the core, and renames the servers in them.
//
// Both find the fields by reflection. So a new field of the core counts without a change here, and
// one of an unknown type does not compile.
#pragma once
#include <array>
#include <cstdint>
#include <ranges>
#include <type_traits>
#include <variant>
#include <vector>

#include "explore/bounds.h"
#include "raft/server.h"

namespace raft::explore {

// Calls visit(part) for the direct parts of a struct, a variant, a vector or an optional value.
// Returns their number, or the index of a variant. Returns void for a type without parts.
template <class T>
auto eachPart(T& value, const auto& visit) {
  using Plain = std::remove_const_t<T>;
  if constexpr (std::is_same_v<Plain, Server>) {
    static_assert(sizeof(Server) == sizeof(Figure2) + sizeof(Extensions));
    visit(static_cast<std::conditional_t<std::is_const_v<T>, const Figure2, Figure2>&>(value));
    visit(
        static_cast<std::conditional_t<std::is_const_v<T>, const Extensions, Extensions>&>(value));
    return 2U;
  } else if constexpr (PlainStruct<Plain>) {
    withFields(value, [&](auto&... fields) { (visit(fields), ...); });
    return fieldCount<Plain>;
  } else if constexpr (requires { value.index(); }) {
    std::visit(visit, value);
    return value.index();
  } else if constexpr (std::ranges::random_access_range<Plain>) {
    for (auto& element : value) visit(element);
    return value.size();
  } else if constexpr (requires { value.has_value(); }) {
    if (value) visit(*value);
    return value ? 1U : 0U;
  }
}

template <class T>
std::uint64_t fingerprintOf(const T& value) {
  std::uint64_t hash = 0;
  const auto add = [&hash](const auto& part) -> void {
    hash = hashWith(hash, fingerprintOf(part));
  };
  if constexpr (std::is_integral_v<T> || std::is_enum_v<T>) {
    hash = static_cast<std::uint64_t>(value);
  } else if constexpr (requires { T(value.value); }) {
    add(value.value);
  } else if constexpr (std::is_same_v<T, Time> || std::is_same_v<T, Duration>) {
    add(value.count());
  } else if constexpr (std::is_same_v<T, Command>) {
    add(hashOf(value.bytes()));
  } else if constexpr (std::is_same_v<T, ServerSet>) {
    for (const ServerId server : value) add(server);
  } else if constexpr (std::is_same_v<T, Log>) {
    add(value.baseIndex());
    add(value.baseTerm());
    add(value.from(value.baseIndex() + 1));
    add(Log(value).takeChange());
  } else {
    add(eachPart(value, add));
  }
  return hash;
}

// The new ids of the servers 1, 2 and 3.
using Renaming = std::array<ServerId, clusterSize>;
// The first changes nothing.
inline constexpr std::array<Renaming, 6> renamings = {
    {{1, 2, 3}, {1, 3, 2}, {2, 1, 3}, {2, 3, 1}, {3, 1, 2}, {3, 2, 1}}};

// Requires that no log has a configuration, whose servers are bytes.
template <class T>
void rename(T& value, const Renaming& ids) {
  if constexpr (std::is_same_v<T, ServerId>) {
    if (1 <= value.value && value.value <= clusterSize) value = ids[value.value - 1];
  } else if constexpr (std::is_same_v<T, ServerSet>) {
    for (ServerId server : std::exchange(value, {})) {
      rename(server, ids);
      value.insert(server);
    }
  } else if constexpr (std::is_same_v<T, std::vector<Progress>>) {
    const T before = value;
    for (std::uint32_t i = 0; i < clusterSize; ++i) value.at(ids[i].value - 1) = before.at(i);
  } else {
    eachPart(value, [&ids](auto& part) -> void { rename(part, ids); });
  }
}

template <class T>
T renamed(T value, const Renaming& ids) {
  rename(value, ids);
  return value;
}

}  // namespace raft::explore
