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

// Each of its two lists holds at most maxChangeListBytes.
struct ChangeList {
  void add(std::uint8_t database, std::optional<std::string_view> key, Change::Cause cause) {
    changeBytes += listedKeyOverheadBytes + key.value_or("").size();
    if (changeBytes > maxChangeListBytes) return void(overflowed.set(database));
    changes.push_back({database, std::optional<std::string>(key), cause});
  }
  void addScriptRead(std::string_view key) {
    readBytes += listedKeyOverheadBytes + key.size();
    if (hasAllReads()) scriptReads.emplace_back(key);
  }
  bool hasAllReads() const { return readBytes <= maxChangeListBytes; }

  bool isWanted = false;  // otherwise nobody adds to it
  std::vector<Change> changes = {};
  std::bitset<databaseCount> overflowed = {};  // any of their keys may have changed
  std::vector<std::string> scriptReads = {};
  std::uint64_t changeBytes = 0;
  std::uint64_t readBytes = 0;
};

}  // namespace raft::redis
