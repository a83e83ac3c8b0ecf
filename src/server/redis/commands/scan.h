// What SCAN, HSCAN, SSCAN and ZSCAN share.
#pragma once
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "redis/commands/collections.h"

namespace raft::redis {

struct ScanOptions {
  std::uint64_t cursor = 0;
  std::uint64_t count = 10;
  std::string_view pattern = "*";
  std::optional<std::string_view> type = {};
  bool hasValues = true;
};

// Reads the words from the cursor on. Only SCAN takes a type, and only HSCAN takes NOVALUES.
Parsed<ScanOptions> parseScanOptions(Args words, bool takesType, bool takesNoValues = false);

constexpr std::string_view patternTooCostly =
    "ERR the pattern needs too many steps for these keys: use a simpler one, or SCAN with a "
    "smaller COUNT";

// Runs HSCAN, SSCAN or ZSCAN, on the elements that have the form of keyspace/hashed.h. They must be
// the first ones. `writeValue` adds a reply after each name, unless it is null.
void scanElements(const ReadCall& call, ValueType type,
                  void (*writeValue)(Reply& reply, const Element& element));
// For CommandSpec::visitedBytes of those three.
std::uint64_t bytesOfElementScan(Args args, const Keyspace& keys);

}  // namespace raft::redis
