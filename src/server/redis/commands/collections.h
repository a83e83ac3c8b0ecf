// What the commands of lists, hashes, sets, sorted sets and streams share.
//
// The order in which a handler checks its arguments and its keys is that of Redis, since it decides
// which error a client gets.
#pragma once
#include <cstdint>
#include <expected>
#include <functional>
#include <optional>
#include <string_view>

#include "redis/commands/notifications.h"

namespace raft::redis {

// A value, or the error reply.
template <class T>
using Parsed = std::expected<T, std::string_view>;

// The error for -2^63, where the number's sign has a meaning of its own.
constexpr std::string_view notNegatable =
    "ERR value is out of range, value must between -9223372036854775807 and 9223372036854775807";

// The elements from `begin` on, and before `end`.
struct IndexRange {
  std::uint64_t begin = 0;
  std::uint64_t end = 0;

  std::uint64_t size() const { return end - begin; }
};

// Reads the two ends of LRANGE and its like. Both are inclusive, and a negative one counts from the
// end.
Parsed<IndexRange> parseIndexRange(std::string_view first, std::string_view last,
                                   std::uint64_t size);
// Reads a number of elements, which may be 0.
Parsed<std::uint64_t> parseCount(std::string_view word);
// Reads the timeout of BLPOP and its like, in seconds. 0 means none.
Parsed<Millis> parseTimeout(std::string_view word);

// The words of LMPOP and ZMPOP, from the number of keys on.
struct MultiPop {
  Args keys = {};
  bool isFirstSide = false;  // LEFT or MIN
  std::uint64_t count = 1;
};
Parsed<MultiPop> parseMultiPop(Args words, std::string_view firstSide, std::string_view secondSide);

// The words of SINTERCARD and ZINTERCARD after the keys. Returns the LIMIT, which is 0 for none.
Parsed<std::uint64_t> parseCardinalityLimit(Args options);

// A command that takes elements writes its reply first. If that is truncated, nobody would get
// them. So it changes nothing and calls this function, and the client's error says so.
inline void noteUnchanged(const WriteCall& call) { call.request.wasUnchanged = true; }

// Checks the type of a move's second key, and the memory for it if it is new. If it returns false,
// it has replied with an error.
bool checkDestination(const WriteCall& call, ValueType type);

void replyWithCount(Reply& reply, std::uint64_t count);

// Replies with all members of a set. From version 3 on, a small set of integers is sorted.
void replyWithMembers(const ReadCall& call, const Elements& set);

// The work of visiting all elements.
std::uint64_t workOfVisiting(const Elements& elements);

// Charges the work of visiting this many elements, for a command that replies with them. Their
// bytes count in the reply. If it returns false, it has replied with an error.
bool spendOnVisits(const ReadCall& call, std::uint64_t count);

// Ends a command that stores a set or a sorted set under its first key, and replies with `count`.
// It refuses a result that does not fit in memory.
void storeResult(const WriteCall& call, ValueType type, Elements result, std::uint64_t count);

// For CommandSpec::visitedBytes: the value of the first key; those of all words that are keys; and
// about this many elements of a key.
std::uint64_t bytesOfFirstKey(Args args, const Keyspace& keys);
std::uint64_t bytesOfEachKey(Args args, const Keyspace& keys);
std::uint64_t bytesOfElements(const Keyspace& keys, std::string_view key, std::uint64_t count);

}  // namespace raft::redis
