// Keyspace notifications: their setting, notify-keyspace-events, and their channels.
#pragma once
#include <cstdint>
#include <expected>
#include <string>
#include <string_view>

namespace raft::redis {

struct Observer;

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
  Evicted = 512,
  Stream = 1024,
  Module = 2048,  // has no events
  NewKey = 4096,
};

// Reads Redis's letters, such as "KEA". An error is the reason, as a sentence.
std::expected<std::uint32_t, std::string_view> parseKeyspaceEvents(std::string_view letters);
// Returns the letters in Redis's order.
std::string formatKeyspaceEvents(std::uint32_t classes);

// Which events one database publishes, and under which number.
struct EventSource {
  std::uint32_t classes = 0;
  std::uint8_t database = 0;

  bool has(EventClass kind) const { return (classes & static_cast<std::uint32_t>(kind)) != 0; }
  // Publishes on the channels that `classes` has. It writes the event's name in lower case.
  void publish(const Observer& observer, std::string_view event, std::string_view key) const;
};

}  // namespace raft::redis
