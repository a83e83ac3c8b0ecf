// Any bytes as the store's snapshot. What it accepts must be saved as it was, and no command may
// fail an assertion on it, or turn it into a state whose snapshot is refused.
#include <cstdint>
#include <string>

#include "raft/assert.h"
#include "raft/little_endian.h"
#include "redis/keyspace/keyspace_test_support.h"
#include "redis/session_test_support.h"

namespace {

using raft::redis::InProcessServer;
using raft::redis::RespSession;
using raft::redis::Store;
using raft::redis::keyspace_support::loadBytes;
using raft::redis::keyspace_support::savedBytes;

constexpr std::string_view fillEachType = R"(
SET k v PX 5000
DEL k
SET k v PX 5000
RPUSH l a b c
HSET h f 1 g 2
SADD s a b 1
ZADD z 1 a 2 b -inf c
XADD x 1-1 f v
XADD x 2-1 f v g w
XADD x 3-1 f v
XGROUP CREATE x g 0
XGROUP CREATE x other $
XREADGROUP GROUP g c COUNT 2 STREAMS x >
XDEL x 1-1
SCRIPT LOAD return
COPY z z DB 1
CONFIG SET redelivery yes maxmemory 4000 maxmemory-databases 1 maxmemory-policy allkeys-lru
)";

constexpr std::string_view useEachType = R"(
KEYS *
APPEND k v
LINSERT l BEFORE b x
LMOVE l l LEFT RIGHT
HGETALL h
HINCRBY h f 1
HRANDFIELD h -3 WITHVALUES
HSCAN h 0
SINTERSTORE t s s
SPOP s 2
ZRANGE z -inf +inf BYSCORE WITHSCORES
ZINCRBY z 1 a
ZUNIONSTORE u 2 z s
ZPOPMIN z
XINFO STREAM x FULL
XINFO GROUPS x
XINFO CONSUMERS x g
XPENDING x g
XPENDING x g - + 10 c
XREVRANGE x + -
XADD x * f v
XREADGROUP GROUP g d STREAMS x >
XREADGROUP GROUP g c STREAMS x 0
XCLAIM x g d 0 2-1
XAUTOCLAIM x g e 0 0
XACK x g 2-1
XTRIM x MAXLEN 1
XGROUP DELCONSUMER x g e
XGROUP DESTROY x other
OBJECT ENCODING z
EVAL return 0
SWAPDB 0 1
ZREMRANGEBYRANK z 0 1
)";

void run(InProcessServer& member, std::string_view commands) {
  RespSession session(member.service, 1, "127.0.0.1:1");
  member.talk(session, commands);
}

// Random bytes seldom have the right hashes and order. So four bytes of input change one byte of a
// valid snapshot: two give the place, one whether to replace, insert or remove, and one the byte.
std::string editedSnapshot(std::string_view edits) {
  static const std::string valid = [] {
    InProcessServer member;
    run(member, fillEachType);
    RAFT_ASSERT(member.store.data().keyCount() == 7, "Each type has a key.");
    return savedBytes(member.store);
  }();
  std::string bytes = valid;
  for (; edits.size() >= 4 && !bytes.empty(); edits.remove_prefix(4)) {
    const std::uint64_t place = raft::loadLittleEndian<2>(edits) % bytes.size();
    bytes.replace(place, edits[2] == 1 ? 0 : 1, edits.substr(3, edits[2] == 2 ? 0 : 1));
  }
  return bytes;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view input(reinterpret_cast<const char*>(data), size);
  const std::string bytes =
      input.starts_with("RLSTORE") ? std::string(input) : editedSnapshot(input);
  InProcessServer member;
  if (!loadBytes(member.store, bytes)) return 0;
  RAFT_ASSERT(bytes.ends_with(savedBytes(member.store)),
              "A state has one snapshot, but for its digest.");
  run(member, useEachType);
  Store loaded;
  RAFT_ASSERT(loadBytes(loaded, savedBytes(member.store)), "The store loads what it saves.");
  RAFT_ASSERT(loaded.digest() == member.store.digest(), "A snapshot holds the whole state.");
  return 0;
}
