// The scripts that one connection has sent in vain, where Redis would have cached them.
//
// Clients such as ioredis send a text once for each connection, whatever the reply, and then only
// its SHA-1. So the session keeps the text, and sends it with the next call. That also works after
// a request that never reached the log, and under each version of the store.
#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "redis/commands/traits.h"
#include "redis/protocol/words.h"

namespace raft::redis {

// The text in an EVAL, EVAL_RO or SCRIPT LOAD. Returns nothing for other commands.
std::optional<std::string_view> scriptTextOf(CommandKind kind, Args args);

class RefusedScripts {
 public:
  // Keeps the text if bytes() then stays within `maxBytes`, or if it is the only one.
  void add(const std::string& sha, std::string_view text, std::uint64_t maxBytes);
  void erase(const std::string& sha);
  // The text, or null.
  const std::string* find(const std::string& sha) const;

  std::uint64_t bytes() const { return bytes_; }
  // Whether add() has lacked room for a text.
  bool hasDropped() const { return hasDropped_; }
  bool isUnused() const { return texts_.empty() && !hasDropped_; }

 private:
  std::map<std::string, std::string> texts_ = {};
  std::uint64_t bytes_ = 0;
  bool hasDropped_ = false;
};

}  // namespace raft::redis
