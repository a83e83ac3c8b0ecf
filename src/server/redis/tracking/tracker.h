// Client-side caching: tells this member's clients when keys that they have read change.
//
// It needs nothing in the log, since each member applies every write. A key counts from the start
// of the request that reads it. If it changes in flight, the reply may have either value, so an
// invalidation follows that reply. A client that would miss one is closed.
#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "redis/keyspace/changes.h"
#include "redis/tracking/key_table.h"

namespace raft::redis {
class RespSession;
}

namespace raft::redis::tracking {

// The options of CLIENT TRACKING.
struct Options {
  enum class Mode : std::uint8_t { AllReads, OptIn, OptOut, Broadcast };
  Mode mode = Mode::AllReads;
  bool isNoLoop = false;
  ClientId redirect = 0;                // a session of this member and of the same user; 0: none
  std::set<std::string> prefixes = {};  // for Broadcast; none begins with another
};

// A tracker must not move while it has clients.
class Tracker {
 public:
  // It may have been enabled before, in the same mode.
  void enable(RespSession& session, Options options);
  void disable(ClientId id);
  // Null unless it is enabled.
  const Options* optionsOf(ClientId id) const;
  // Options::redirect, or -1 unless it is enabled.
  std::int64_t redirectOf(ClientId id) const {
    return optionsOf(id) != nullptr ? static_cast<std::int64_t>(optionsOf(id)->redirect) : -1;
  }
  // Whether a cache relies on this connection, for its reads or for its invalidations.
  bool involves(ClientId id) const { return clients_.contains(id) || redirects_.contains(id); }

  // Call these around each request of a session, the second after its replies.
  void beginRequest(const RespSession& session, std::string_view request);
  void endRequest(ClientId id);
  // That session's request goes to the log as these bytes.
  void onProposed(ClientId id, std::string_view request);
  // Takes `changes`, which that request has made.
  void onApplied(std::string_view request);
  // Cuts off all clients. Call it between a snapshot and the next entry.
  void onSnapshotLoaded();
  // The session has another user, or other rules.
  void onUserChanged(ClientId id);
  // The target of its redirection drops all keys. The clients that redirect to it are closed, since
  // they would hear nothing more.
  void onLeft(ClientId id);

  std::uint64_t clientCount() const { return clients_.size(); }
  std::uint64_t prefixCount() const { return prefixes_.size(); }
  const KeyTable& table() const { return table_; }

  ChangeList changes = {};

 private:
  struct Invalidations {
    // The keys of one group share a message.
    void add(std::string_view group, std::string_view key);

    bool isAll = false;
    std::map<std::string, std::set<std::string>> groups = {};
    std::uint64_t bytes = 0;
  };
  struct Client {
    RespSession* session = nullptr;
    Options options = {};
    Invalidations afterReply = {};
    bool tracksScripts = false;  // of the pending request
    std::uint64_t proposal = 0;  // the hash of that request, if it has gone to the log
  };

  void track(const Client& client, std::string_view key);
  void invalidate(const KeyTable::Use& use, ClientId author);
  void invalidateAll(ClientId id, ClientId author);
  void onChange(const Change& change, ClientId author);
  bool hearsOf(ClientId id, const Change& change, ClientId author);
  Invalidations& nextFor(ClientId id, ClientId author);
  void sendDue();
  static void send(const Client& client, const Invalidations& invalidations);

  std::map<ClientId, Client> clients_ = {};
  std::map<ClientId, std::set<ClientId>> redirects_ = {};  // by their target
  std::map<std::string, std::set<ClientId>, std::less<>> prefixes_ = {};
  std::set<std::pair<std::uint64_t, ClientId>> proposals_ = {};
  std::map<ClientId, Invalidations> due_ = {};  // empty between calls
  KeyTable table_ = {};
  std::uint64_t work_ = 0;  // for the changes of one request
};

}  // namespace raft::redis::tracking
