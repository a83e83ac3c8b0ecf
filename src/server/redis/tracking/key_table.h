// Which client may have cached which key. As in Redis, a name stands for its key in all databases.
#pragma once
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <string>
#include <string_view>
#include <utility>

namespace raft::redis::tracking {

using ClientId = std::uint64_t;

class KeyTable {
 public:
  struct Use {
    ClientId client = 0;
    std::string key = {};
    bool isCached = false;    // the client has had a reply
    bool isInFlight = false;  // its pending request reads the key
  };

  void addInFlight(ClientId client, std::string_view key);
  // Call it after a reply. The keys in flight are cached from then on, or else forgotten.
  void settle(ClientId client, bool areCached);
  // Forgets the uses of this key for which `takes` returns true. That must not change the table.
  void takeIf(std::string_view key, const std::function<bool(const Use&)>& takes);
  // Takes the oldest keys of the client that has the most, until at most `bytes` are left.
  void shrinkTo(std::uint64_t bytes, const std::function<void(const Use&)>& take);
  void forget(ClientId client);

  bool has(ClientId client) const { return clients_.contains(client); }
  bool hasInFlight(ClientId client) const {
    return has(client) && clients_.at(client).uses.back().isInFlight;
  }
  std::uint64_t bytes() const { return bytes_; }
  std::uint64_t useCount() const { return byKey_.size(); }
  std::uint64_t keyCount() const { return keyCount_; }

 private:
  using Place = std::list<Use>::iterator;
  struct Uses {
    std::list<Use> uses = {};  // by their last read, so those in flight come last
    std::uint64_t bytes = 0;
  };

  bool hasKey(std::string_view key) const;
  void erase(Place use);

  std::map<ClientId, Uses> clients_ = {};  // those with a key
  std::map<std::pair<std::string_view, ClientId>, Place> byKey_ = {};
  std::uint64_t bytes_ = 0;
  std::uint64_t keyCount_ = 0;
};

}  // namespace raft::redis::tracking
