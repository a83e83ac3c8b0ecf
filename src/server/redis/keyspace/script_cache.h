// The scripts that clients have loaded, by their SHA-1. It is replicated state.
#pragma once
#include <array>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "machine/state_machine.h"
#include "redis/keyspace/tree.h"

namespace raft::redis {

// Returns forty hexadecimal digits in lower case.
std::string sha1Hex(std::string_view bytes);

// A copy is cheap, and another thread may save and destroy it.
class ScriptCache {
 public:
  // Each pool has its own budget, so scripts that run once displace none that clients rely on.
  // The numbers are stored data.
  enum class Pool : std::uint8_t {
    Loaded,     // by SCRIPT LOAD, or under versions 1 to 3
    Reused,     // called by its SHA-1, or in a transaction, which cannot recover from NOSCRIPT
    Evaluated,  // only by EVAL
  };

  // The text of the script with this sha1Hex(), or null.
  std::shared_ptr<const std::string> find(std::string_view sha) const;
  // For versions 1 to 3, which have no budget. Does nothing if the script is there.
  void add(std::string_view text);
  // Adds the script to the pool, unless an earlier pool has it, and marks it as used. A pool beyond
  // its budget drops the scripts that were used least recently. `sha` is sha1Hex(text).
  // From version 5 on, the caller limits Pool::Loaded, by shrink().
  void use(const std::string& sha, std::string_view text, Pool pool, MachineVersion version);
  // Whether the script is there, use() would change nothing, and noteNeedsLog() was not called.
  bool mayBeRead(std::string_view sha, Pool pool) const;
  // A hint for this member, which is not replicated. Any thread may give it.
  void noteNeedsLog(std::string_view sha) const;
  // Drops up to `most` such scripts while the pool exceeds `maxBytes`, and returns their number.
  std::uint64_t shrink(Pool pool, std::uint64_t maxBytes, std::uint64_t most = UINT64_MAX);

  std::uint64_t size() const { return byRank_.size(); }
  // The memory usage, by a formula that is the same on all members.
  std::uint64_t bytes() const { return poolBytes_[0] + poolBytes_[1] + poolBytes_[2]; }
  std::uint64_t digest() const { return digest_ + (2 * clock_) + (hasDropped_ ? 1 : 0); }
  // Whether a missing script may be one that the cache has had.
  bool hasDropped() const { return hasDropped_; }

  // A stored format: the number of scripts, then the length and the text of each, in the order of
  // their SHA-1. Numbers have eight bytes, and are little-endian. After a use(), the first number
  // has its top bit set, the clock follows it, and each length follows the script's rank. The
  // second bit from the top is hasDropped().
  void save(SnapshotSink& sink) const;
  // Reads what save() wrote. Requires an empty cache. Returns false if the bytes are invalid.
  bool load(SnapshotSource& source);

 private:
  struct Script;
  struct Node;

  const Node* findNode(std::string_view sha) const;
  std::shared_ptr<const Node>& slotToChange(std::string_view sha);
  void insert(std::shared_ptr<const Script> script, std::uint64_t rank);
  std::shared_ptr<const Script> remove(const std::string& sha);
  void trim(Pool pool);

  std::shared_ptr<const Node> root_ = {};
  ItemTree byRank_ = {};  // the SHA-1s; a rank is the pool, and below it the clock at the last use
  // The clock advances only when a pool gets a script, so that most calls change nothing.
  std::uint64_t clock_ = 0;
  std::array<std::uint64_t, 3> poolBytes_ = {};
  std::uint64_t digest_ = 0;
  bool hasDropped_ = false;
};

}  // namespace raft::redis
