// What the writer, the checker and the planning need of a value's elements.
#pragma once
#include <algorithm>
#include <cstdint>
#include <string>

#include "redis/keyspace/item.h"
#include "redis/keyspace/stream_groups.h"

namespace raft::serve::transfer {

void forEachAt(const redis::Elements& elements, redis::streams::Positions positions,
               const auto& visit) {
  elements.visit(positions.begin, positions.end, [&](redis::Element element) {
    visit(element);
    return true;
  });
}

void forEachGroup(const redis::Elements& stream, const auto& visit) {
  forEachAt(stream, redis::streams::groupsOf(stream),
            [&](redis::Element element) { visit(redis::streams::groupFrom(element)); });
}

// A client can set a counter to the highest number that a command takes, and then count on.
inline std::string counterText(std::uint64_t count) {
  return std::to_string(std::min<std::uint64_t>(count, INT64_MAX));
}

// Both parts of the largest element together. It is 0 for a string.
inline std::uint64_t largestElementOf(const redis::Item& item) {
  std::uint64_t largest = 0;
  if (item.type() == redis::ValueType::String) return largest;
  forEachAt(item.elements(), {0, item.elements().size()}, [&](redis::Element element) {
    largest = std::max<std::uint64_t>(largest, element.key.size() + element.value.size());
  });
  return largest;
}

}  // namespace raft::serve::transfer
