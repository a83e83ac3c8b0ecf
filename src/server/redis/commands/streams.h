// What the commands of streams share.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "redis/commands/collections.h"
#include "redis/keyspace/stream_groups.h"

namespace raft::redis::streams {

constexpr std::string_view invalidId = "ERR Invalid stream ID specified as stream command argument";
constexpr KeyRange keyAfterSubcommand = {.first = 2, .last = 2, .step = 1};

// Reads `millis-sequence`, or `millis` alone.
std::optional<Id> parseId(std::string_view word, std::uint64_t defaultSequence = 0);
// Like parseId(), but also takes `-` and `+`, for the lowest and the highest id.
std::optional<Id> parseIdOrEnd(std::string_view word, std::uint64_t defaultSequence = 0);
// Reads the ends of XRANGE. `(` before an id excludes it.
Parsed<IdRange> parseIdRange(std::string_view first, std::string_view last);
// Returns nothing if a word is no id.
std::optional<std::vector<Id>> parseIds(Args words);

// The two wordings of NOGROUP.
std::string noKeyOrGroupText(std::string_view key, std::string_view group);
std::string noGroupText(std::string_view key, std::string_view group);
std::string subcommandSyntaxText(Args args);

// A key that is missing or has another type has no elements.
const Elements& streamOrNone(const Keyspace& keys, std::string_view key);

struct FoundGroup {
  const Elements& stream;
  Group group;
};
// For a command whose words begin with a key and a group. If it returns nothing, it has replied
// with an error.
std::optional<FoundGroup> findKeyAndGroup(const ReadCall& call);

// Reading and claiming work when memory is full, although they add consumers and pending entries.
// So that names cannot fill the memory fast, a long one needs room. If it returns false, it has
// replied with an error.
bool checkRoomForDelivery(const WriteCall& call, std::string_view consumer,
                          std::uint64_t newConsumers, std::uint64_t newPending);

// For a read or a claim that is about to put this consumer.
void notifyIfNewConsumer(const WriteCall& call, std::string_view key, const Group& group,
                         std::string_view consumer);

// Calls `change(Elements&)` for a change of groups, consumers, pending entries or counters. As in
// Redis, WATCH sees it only if the key is new.
void editUnwatched(const WriteCall& call, std::string_view key, const auto& change) {
  call.keys().edit(key, ValueType::Stream, [&](Elements& stream) {
    change(stream);
    return false;
  });
}

void replyWithEntry(Reply& reply, Entry entry);
// Writes an array.
void replyWithEntries(Reply& reply, const Elements& stream, Positions entries,
                      bool isBackward = false);

}  // namespace raft::redis::streams
