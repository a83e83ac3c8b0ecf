// Random commands on a few keys of each type.
#pragma once
#include <array>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

#include "raft/random.h"

namespace raft::redis::random_commands {

// In these, K stands for a key, N for a number, and V for a value.
constexpr auto patterns = std::to_array<std::string_view>({
    "SET sK V",
    "SET sK V PX N",
    "APPEND sK V",
    "SETRANGE sK N V",
    "SETBIT sK N 1",
    "APPEND bK V",
    "SETRANGE bK N V",
    "BITFIELD bK INCRBY u8 N N",
    "EXPIRE bK N",
    "GETDEL sK",
    "INCR nK",
    "PEXPIRE sK N",
    "PEXPIRE lK N",
    "PERSIST sK",
    "DEL lK zK",
    "RENAME sK sK",
    "COPY hK hK REPLACE",
    "RPUSH lK V V V",
    "LPOP lK 2",
    "LMOVE lK lK LEFT RIGHT",
    "LTRIM lK 1 N",
    "LRANGE lK 0 -1",
    "HSET hK N V",
    "HDEL hK N",
    "HSETEX hK PX N FIELDS 2 K V K V",
    "HPEXPIRE hK N FIELDS 1 K",
    "HGETEX hK PERSIST FIELDS 1 K",
    "SORT lK ALPHA STORE lK",
    "SADD tK N V",
    "SPOP tK",
    "SUNIONSTORE tK tK tK",
    "ZADD zK N V",
    "ZPOPMIN zK",
    "XADD xK * f V",
    "XGROUP CREATE xK g 0 MKSTREAM",
    "XREADGROUP GROUP g c COUNT 1 STREAMS xK >",
    "XAUTOCLAIM xK g d 0 0 COUNT 1",
    "XGROUP DELCONSUMER xK g d",
    "XTRIM xK MAXLEN 2",
    "PFADD pK N V",
    "PFMERGE pK pK",
    "MOVE lK K",
    "SELECT K",
    "PUBLISH K V",
    "SPUBLISH K V",
});
constexpr auto rarePatterns = std::to_array<std::string_view>(
    {"FLUSHDB", "FLUSHALL", "SWAPDB K K", "DUMP lK", "RENAME bK bK"});

using Command = std::vector<std::string>;

// Draws the keys, numbers and values of a pattern.
inline Command fillIn(std::string_view pattern, Random& random) {
  std::istringstream words{std::string(pattern)};
  Command command;
  for (std::string word; words >> word; command.push_back(word)) {
    if (word == "N") word = std::to_string(1 + random.below(300));
    if (word == "V") word = std::string(random.below(400), 'v');
    if (word.size() <= 2 && word.ends_with('K')) word.back() = "0123"[random.below(4)];
  }
  return command;
}

inline Command drawCommand(Random& random) {
  const std::string_view pattern = random.below(60) == 0
                                       ? rarePatterns.at(random.below(rarePatterns.size()))
                                       : patterns.at(random.below(patterns.size()));
  return fillIn(pattern, random);
}

// The commands as one script, which goes on after their errors and returns all replies.
inline Command asScript(const std::vector<Command>& commands) {
  std::string script = "local r = {math.random(9)} ";
  for (const Command& command : commands) {
    script += "r[#r + 1] = redis.pcall(";
    for (const std::string& word : command) script += "'" + word + "',";
    script.back() = ')';
  }
  return {"EVAL", script + " return r", "0"};
}

}  // namespace raft::redis::random_commands
