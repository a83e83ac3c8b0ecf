// Keyspace notifications: the setting notify-keyspace-events.
#pragma once
#include <cstdint>
#include <expected>
#include <string>
#include <string_view>

namespace raft::redis {

// The bits of ClusterSettings::keyspaceEvents. They are stored data.
enum class EventClass : std::uint16_t {
  KeyspaceChannel = 1,
  KeyeventChannel = 2,
  Generic = 4,
  String = 8,
  List = 16,
  Set = 32,
  Hash = 64,
  SortedSet = 128,
  Expired = 256,
  Evicted = 512,  // has no events
  Stream = 1024,
  Module = 2048,  // has no events
  NewKey = 4096,
};

// Reads Redis's letters, such as "KEA". An error is the reason, as a sentence.
std::expected<std::uint32_t, std::string_view> parseKeyspaceEvents(std::string_view letters);
// Returns the letters in Redis's order.
std::string formatKeyspaceEvents(std::uint32_t classes);

}  // namespace raft::redis
