// The keys that one request has changed, for the caches of a member's clients.
#pragma once
#include <bitset>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "redis/limits.h"

namespace raft::redis {

struct Change {
  enum class Cause : std::uint8_t {
    Command,
    Store,  // by expiry or eviction
  };
  std::uint8_t database = 0;
  std::optional<std::string> key = {};  // nothing: all keys
  Cause cause = Cause::Command;
};

// It holds at most maxChangeListBytes.
struct ChangeList {
  void add(std::uint8_t database, std::optional<std::string_view> key, Change::Cause cause) {
    if (!takeRoomFor(key.value_or(""))) return void(overflown.set(database));
    changes.push_back({database, std::optional<std::string>(key), cause});
  }
  void addScriptRead(std::string_view key) {
    if (takeRoomFor(key)) scriptReads.emplace_back(key);
  }
  bool takeRoomFor(std::string_view key) {
    bytes += listedKeyOverheadBytes + key.size();
    return isComplete();
  }
  bool isComplete() const { return bytes <= maxChangeListBytes; }

  bool isWanted = false;  // otherwise nobody adds to it
  std::vector<Change> changes = {};
  std::bitset<databaseCount> overflown = {};  // any of their keys may have changed
  std::vector<std::string> scriptReads = {};
  std::uint64_t bytes = 0;
};

}  // namespace raft::redis
