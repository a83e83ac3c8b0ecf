// What the two files of commands for lists share.
#pragma once
#include <cstdint>
#include <string_view>

#include "redis/commands/collections.h"

namespace raft::redis::lists {

enum class End : std::uint8_t { Left, Right };

void push(Elements& list, End end, std::string_view value);
// Replies with an array of these elements, beginning at this end.
void replyWithValues(Reply& reply, const Elements& list, IndexRange range, End from);

}  // namespace raft::redis::lists
