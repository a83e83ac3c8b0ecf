// The elements of a sorted set. This is a stored format. Each member has two elements.
//
// The first half is a hash (hashed.h) from each member to its score: the 64 bits of IEEE 754, with
// the lowest byte first. Those keys begin with a byte below 0x80.
//
// The second half gives the order, and has empty values. A key is the byte 0x80, then the score in
// eight bytes that sort as the numbers do, and then the member. Those are the score's bits with the
// highest byte first: all inverted if it is negative, and else with the sign bit set.
//
// No score is a NaN. The score -0 is stored as 0, as Redis does in a small set.
//
// In memory, a set that has always been small is folded: it has only its second half, whose
// elements stand for the first, too. No reply may depend on that, since a snapshot does not tell.
#pragma once
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string_view>

#include "redis/keyspace/elements.h"

namespace raft::redis::sorted_set {

// The comparison is the order of a sorted set. A member's rank is the number of those before it.
struct Entry {
  double score = 0;
  std::string_view member = {};

  auto operator<=>(const Entry&) const = default;
};

// As in Redis. The search for a member goes through all of a folded set.
constexpr std::uint64_t maxFoldedMembers = 128;
constexpr std::uint64_t maxFoldedMemberBytes = 64;

// The index of the element of rank 0.
std::uint64_t firstRankAt(const Elements& set);
inline std::uint64_t sizeOf(const Elements& set) { return set.size() - firstRankAt(set); }
// The set with both halves.
Elements unfolded(const Elements& set);
// Requires both halves. A large set stays as it is.
void fold(Elements& set);

// The first sizeOf() elements of any set have each member once. Their name is hashed::nameOf().
double scoreIn(const Element& element);
std::optional<double> scoreOf(const Elements& set, std::string_view member);
// The number of entries before this one, which need not exist.
std::uint64_t rankOf(const Elements& set, Entry entry);
// The number of members whose score is at most this.
std::uint64_t countUpTo(const Elements& set, double score);

// These require that the ranks exist; `end` may be the size.
Entry at(const Elements& set, std::uint64_t rank);
// The visitor returns false to stop.
void visit(const Elements& set, std::uint64_t begin, std::uint64_t end, bool isBackward,
           const std::function<bool(Entry)>& visitor);
void eraseRanks(Elements& set, std::uint64_t first, std::uint64_t count);

// Adds a member, or changes its score. `oldScore` must be what scoreOf() returns.
void put(Elements& set, Entry entry, std::optional<double> oldScore);
// Returns whether the member was there.
bool remove(Elements& set, std::string_view member);
// Requires that the entries ascend, and that their members differ.
Elements make(std::span<const Entry> entries);

// For the elements of a snapshot: as hashed::parseKey(), for both halves.
ElementKey parseKey(std::string_view bytes, std::string_view value);
// For the elements of a snapshot, whose keys ascend strictly: whether they have this format.
bool isWellFormed(const Elements& set);

}  // namespace raft::redis::sorted_set
