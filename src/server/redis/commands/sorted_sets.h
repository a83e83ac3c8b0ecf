// What the files of commands for sorted sets share.
#pragma once
#include <cstdint>
#include <span>
#include <string_view>

#include "redis/commands/collections.h"
#include "redis/keyspace/sorted_set.h"

namespace raft::redis::zsets {

using sorted_set::Entry;

// How an array shows its entries: without scores, each score after its member, or an array of the
// two for each.
enum class Shape : std::uint8_t { Members, Flat, Pairs };

// The shape for a command that has the option WITHSCORES.
Shape shapeFor(const Reply& reply, bool hasScores);
void beginEntries(Reply& reply, Shape shape, std::uint64_t count);
void replyWithEntry(Reply& reply, Shape shape, Entry entry);
// Replies with an array of these entries.
void replyWithRanks(Reply& reply, Shape shape, const Elements& set, IndexRange ranks,
                    bool isReverse);

// Charges the work of removing or copying these members. If it returns false, it has replied with
// an error.
bool spendOnMembers(const WriteCall& call, const Elements& set, IndexRange ranks);
// Requires that `set` is the key's value. `event` is the name of its notification.
void removeRanks(const WriteCall& call, std::string_view key, const Elements& set, IndexRange ranks,
                 std::string_view event);
// As storeResult(). Requires that the entries ascend.
void storeEntries(const WriteCall& call, std::span<const Entry> entries);

}  // namespace raft::redis::zsets
