// How a handler publishes keyspace notifications. It calls these after its change, with Redis's
// events in Redis's order. While the setting is empty, each only tests it.
#pragma once
#include <string_view>

#include "redis/commands/command.h"

namespace raft::redis {

inline bool areEventsOn(const WriteCall& call) { return call.data.settings.keyspaceEvents != 0; }

// The event's name may be in any case, so it may be that of the command. An event is charged
// whatever its class is, since it also pays for the `new` and `expired` that may precede it.
inline void notifyIn(const Keyspace& keys, const WriteCall& call, EventClass kind,
                     std::string_view event, std::string_view key) {
  if (!areEventsOn(call)) return;
  call.request.work += workPerEvent + (workPerEventByte * key.size());
  call.request.heldMessageBytes += 2 * (frameOverheadBytes + key.size());
  keys.notify(kind, event, key);
}

// For a key of the selected database.
inline void notify(const WriteCall& call, EventClass kind, std::string_view event,
                   std::string_view key) {
  if (areEventsOn(call)) notifyIn(call.keys(), call, kind, event, key);
}

// For a change that has removed elements. `del` follows if they were the key's last.
inline void notifyRemoval(const WriteCall& call, EventClass kind, std::string_view event,
                          std::string_view key) {
  if (!areEventsOn(call)) return;
  notify(call, kind, event, key);
  if (call.keys().find(key) == nullptr) notify(call, EventClass::Generic, "del", key);
}

// Deletes the key and publishes `del`. Returns whether the key existed.
inline bool deleteKey(const WriteCall& call, std::string_view key) {
  if (!call.keys().erase(key)) return false;
  notify(call, EventClass::Generic, "del", key);
  return true;
}

// For a command that takes all keys out of a database: those that have expired get their event
// first. If it returns false, it has replied with an error.
inline bool notifyAllExpired(const WriteCall& call, Keyspace& keys) {
  if (!keys.publishes(EventClass::Expired)) return true;
  if (!call.request.spend(workPerExpiredKey * keys.expiredCount(), call.reply)) return false;
  keys.freeExpired();
  return true;
}

}  // namespace raft::redis
