// The handlers that the table in strings.cpp takes from other files.
#pragma once
#include "redis/commands/command.h"

namespace raft::redis::strings {

// The item's value, or null.
void replyWithValue(Reply& reply, const Item* item);

// strings_options.cpp: commands with a condition or a deadline.
void set(const Call& call);
void setex(const Call& call);
void psetex(const Call& call);
void getex(const Call& call);
void delex(const Call& call);
void delifeq(const Call& call);

// strings_counters.cpp
void incr(const Call& call);
void decr(const Call& call);
void incrby(const Call& call);
void decrby(const Call& call);
void incrbyfloat(const Call& call);

}  // namespace raft::redis::strings
