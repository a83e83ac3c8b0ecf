// What a member learns from its store, for its own clients. It changes no state and no reply.
#pragma once
#include <cstdint>
#include <functional>
#include <string_view>

#include "redis/acl/audit.h"
#include "redis/acl/denial_log.h"
#include "redis/acl/users.h"
#include "redis/keyspace/changes.h"
#include "redis/protocol/words.h"

namespace raft::redis {

// How often reads have found their key.
struct Lookups {
  std::uint64_t hits = 0;
  std::uint64_t misses = 0;
};

// Store::apply() calls these in the middle of a command, so they must not use the store.
struct Observer {
  // This key, of any database, gets or loses a value that is no string, or its elements change.
  // It leaves out the loss of a value's last element.
  std::function<void(std::string_view key)> onKeyChanged = [](std::string_view) {};
  // Any number of keys may have changed.
  std::function<void()> onAllKeysChanged = [] {};
  // A message of PUBLISH, or a keyspace notification. Each member hears of it once, in the order of
  // the log.
  std::function<void(std::string_view channel, std::string_view message)> onPublish =
      [](std::string_view, std::string_view) {};
  // Like onPublish, for SPUBLISH.
  std::function<void(std::string_view channel, std::string_view message)> onShardPublish =
      [](std::string_view, std::string_view) {};
  // A member's report (pubsub/census.h).
  std::function<void(Args words)> onCensus = [](Args) {};
  // After each request that has read keys. Store::read() calls it too, on any thread.
  std::function<void(Lookups)> onLookups = [](Lookups) {};
  // For each key that has expired and is freed or replaced, and for each that is evicted.
  std::function<void()> onExpired = [] {};
  std::function<void()> onEvicted = [] {};
  // Comes before any message that is published after the change.
  std::function<void(const acl::Users&)> onUsersChanged = [](const acl::Users&) {};
  // After a request, for each of its audited actions that was not undone.
  std::function<void(const AuditRecord&)> onAudit = [](const AuditRecord&) {};
  // After a request whose scripts were denied calls.
  std::function<void(acl::UserId, std::string_view address, std::span<const acl::DeniedAttempt>)>
      onCallsDenied = [](auto, auto, auto) {};
  // The store fills this, and then calls onApplied(), without a request after a change of the time.
  ChangeList* changes = nullptr;
  std::function<void(std::string_view request)> onApplied = [](std::string_view) {};

  bool wantsChanges() const { return changes != nullptr && changes->isWanted; }
};

}  // namespace raft::redis
