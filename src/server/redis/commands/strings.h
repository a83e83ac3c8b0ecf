// The handlers that the table in strings.cpp takes from other files.
#pragma once
#include "redis/commands/notifications.h"

namespace raft::redis::strings {

// Replies with the item's value, or with null if there is no item.
void replyWithValue(Reply& reply, const Item* item);

// strings_options.cpp: commands with a condition or a deadline.
void set(const WriteCall& call);
bool setComparesValue(Args args);
void setex(const WriteCall& call);
void psetex(const WriteCall& call);
void getex(const WriteCall& call);
void delex(const WriteCall& call);
void delifeq(const WriteCall& call);

// strings_counters.cpp
void incr(const WriteCall& call);
void decr(const WriteCall& call);
void incrby(const WriteCall& call);
void decrby(const WriteCall& call);
void incrbyfloat(const WriteCall& call);

}  // namespace raft::redis::strings
