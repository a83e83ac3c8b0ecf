// What the commands for hashes share.
#pragma once
#include <optional>

#include "redis/commands/collections.h"
#include "redis/keyspace/hash_fields.h"

namespace raft::redis::hashes {

// Those of the first key. If it returns nothing, it has replied with an error.
std::optional<fields::Live> findFields(const ReadCall& call);
// The same, for a command that only looks up the fields that it names.
std::optional<fields::Live> findNamedFields(const ReadCall& call);
// Elements that begin with the unexpired fields. If it returns nothing, it has replied with an
// error.
std::optional<Elements> withoutExpired(const ReadCall& call, const fields::Live& hash);

// Replies with an array of these fields' values.
void replyWithFields(Reply& reply, const fields::Live& hash, Args names);

enum class OldDeadline : std::uint8_t { Dropped, Kept };

// These two require that `hash` is that of the first key, and invalidate it.
// Returns how many of the fields are new. It publishes no event.
std::uint64_t putFields(const WriteCall& call, const fields::Live& hash, Args pairs,
                        OldDeadline old);
// Returns how many were there.
std::uint64_t removeFields(const WriteCall& call, const fields::Live& hash, Args names);

}  // namespace raft::redis::hashes
