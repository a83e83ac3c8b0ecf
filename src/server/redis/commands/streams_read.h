// XREAD and XREADGROUP, for those who let a client wait. In the store, neither command blocks.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "redis/commands/collections.h"

namespace raft::redis::streams {

// The words of XREAD or XREADGROUP. It points into them.
struct ReadWords {
  Args keys = {};
  Args ids = {};         // one for each key; they are the last words, and are not checked yet
  bool isGroup = false;  // XREADGROUP
  std::string_view group = {};
  std::string_view consumer = {};
  std::uint64_t count = UINT64_MAX;  // the most entries of one stream
  bool isNoAck = false;
  std::optional<Millis> timeout = {};  // BLOCK's argument; 0: for ever
};

// The error of parseRead() beyond maxGroupReadNameBytes.
constexpr std::string_view namesTooLong =
    "ERR XREADGROUP names too many streams for so long a group and consumer: read fewer at once, "
    "or use shorter names";

// Requires that the first word is XREAD or XREADGROUP.
Parsed<ReadWords> parseRead(Args args);

// The id that `$` stands for. It is 0-0 if the key is missing or has another type.
std::string lastIdText(const Keyspace& keys, std::string_view key);

// For COMMAND GETKEYS. It has the same requirement as parseRead(), and ignores the options' values.
// The result is empty if the words do not say where the keys are.
Args keysOfRead(Args args);

// Returns the error for a script that calls this command, or an empty string. Redis refuses BLOCK.
std::string_view errorInScript(const CommandSpec& command, Args args);

}  // namespace raft::redis::streams
