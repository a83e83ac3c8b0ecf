// The consumer groups of a stream, with their consumers and pending entries.
//
// The structs are copies of records, which a put function writes back. A name that is put must not
// point into the stream.
#pragma once
#include <cstdint>
#include <optional>
#include <string_view>

#include "redis/keyspace/item.h"
#include "redis/keyspace/stream.h"

namespace raft::redis::streams {

constexpr std::int64_t unknownCount = -1;
constexpr Millis neverActive = -1;

struct Group {
  std::string_view name = {};
  std::uint64_t number = 0;
  Id lastDeliveredId = minId;
  std::int64_t entriesRead = unknownCount;
};

// Groups and consumers are in the order of their names.
Positions groupsOf(const Elements& stream);
Group groupFrom(Element element);
std::optional<Group> findGroup(const Elements& stream, std::string_view name);
// Gives the group its number. Requires a new name.
void addGroup(Elements& stream, Group group);
void putGroup(Elements& stream, const Group& group);
// The elements that removeGroup() removes besides the group's own.
Positions contentsOf(const Elements& stream, const Group& group);
void removeGroup(Elements& stream, const Group& group);

struct Consumer {
  std::string_view name = {};
  std::uint64_t number = 0;
  Millis seenTime = 0;              // when it last tried to read or to claim
  Millis activeTime = neverActive;  // when that last succeeded
};

Positions consumersOf(const Elements& stream, const Group& group);
Consumer consumerFrom(Element element);
std::optional<Consumer> findConsumer(const Elements& stream, const Group& group,
                                     std::string_view name);
// Returns the consumer, seen at `now`, and reserves a number for a new one. The caller must put it.
Consumer openConsumer(Elements& stream, const Group& group, std::string_view name, Millis now);
void putConsumer(Elements& stream, const Group& group, const Consumer& consumer);
// Also removes its pending entries, with a lookup for each.
void removeConsumer(Elements& stream, const Group& group, const Consumer& consumer);

// An entry that is delivered and not acknowledged. The stream may have lost the entry itself.
struct Pending {
  Id id = minId;
  std::uint64_t consumer = 0;  // the consumer's number
  Millis deliveryTime = 0;
  std::uint64_t deliveryCount = 1;
};

// The pending entries of the group or of one consumer, in the order of their ids.
Positions pendingOf(const Elements& stream, const Group& group, IdRange ids = {});
Positions pendingOf(const Elements& stream, const Group& group, const Consumer& consumer,
                    IdRange ids = {});
// Takes an element at a position of either kind.
Pending pendingFrom(const Elements& stream, const Group& group, Element element);
std::optional<Pending> findPending(const Elements& stream, const Group& group, Id id);
std::string_view ownerOf(const Elements& stream, const Group& group, const Pending& pending);
// Adds or replaces it. Its consumer must exist, or be open.
void putPending(Elements& stream, const Group& group, const Pending& pending);
// Returns whether it was pending.
bool removePending(Elements& stream, const Group& group, Id id);

// Each consumer and pending entry is then as idle at `to` as it was at `from`. The ids stay.
void moveTimes(Elements& stream, Millis from, Millis to);

// `then` may be later than `now` if a release before 0.13.0 has set the cluster's time back.
constexpr Millis elapsed(Millis then, Millis now) { return now > then ? now - then : 0; }

// Counts the entries that a group has read and has yet to read. Deleted entries can make either
// unknown, by the same rules as in Redis.
class Progress {
 public:
  explicit Progress(const Elements& stream);

  // Notes that the group has read this entry, which is its next.
  void advance(Group& group, Id id) const;
  std::optional<std::int64_t> lagOf(const Group& group) const;
  // Returns minId for an empty stream.
  Id firstId() const { return firstId_; }

 private:
  bool hasGapFrom(Id id) const;
  std::int64_t entriesUpTo(Id id) const;

  Metadata metadata_;
  std::uint64_t length_;
  Id firstId_;
};

}  // namespace raft::redis::streams
