// The subscribers that the members have reported (census.h). From version 7 on this is replicated
// state, so that PUBLISH gives a script the same true number at each member.
#pragma once
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <string_view>

#include "machine/state_machine.h"
#include "redis/keyspace/elements.h"
#include "redis/protocol/words.h"

namespace raft::redis::pubsub {

// A key of a report begins with one of these, if its value is a number of subscribers.
constexpr char channelLetter = 'c';
constexpr char patternLetter = 'p';
constexpr char shardChannelLetter = 's';

// Visits one member's keys that begin with the prefix, in their order. Returns false if the visitor
// did.
using VisitKeys = std::function<bool(const std::string& prefix, const Elements::Visitor&)>;
// Adds the subscribers of that member's patterns that match the channel, and takes the work from
// `steps`. If those run out, it returns false, and `count` is at least 1.
bool countByPatterns(const VisitKeys& visitKeys, std::string_view channel, std::uint64_t& count,
                     std::uint64_t& steps);

// A copy is cheap, and another thread may save and destroy it.
class SubscriberCounts {
 public:
  // Takes the words of a report.
  void apply(Args report);

  bool empty() const { return counts_.empty(); }
  // Those that have a subscriber.
  std::set<std::uint32_t> members() const;
  std::uint64_t ofName(char letter, std::string_view name) const;
  // As countByPatterns(), for all members.
  std::uint64_t byPatterns(std::string_view channel, std::uint64_t& steps) const;
  std::uint64_t digest() const { return counts_.digest(); }

  // A stored format: the elements of `counts_`, as those of an item (keyspace/snapshot.cpp).
  void save(SnapshotSink& sink) const;
  // Reads what save() wrote. Requires that it is empty. Returns false if the bytes are invalid.
  bool load(SnapshotSource& source);

 private:
  // A key is the member in four little-endian bytes, and then its key. A value is decimal.
  Elements counts_ = {};
};

}  // namespace raft::redis::pubsub
