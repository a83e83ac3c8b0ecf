// Which client may have cached which key. As in Redis, a name stands for its key in all databases.
#pragma once
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "redis/limits.h"

namespace raft::redis::tracking {

using ClientId = std::uint64_t;

class KeyTable {
 public:
  struct Use {
    ClientId client = 0;
    std::string_view key = {};
    bool isCached = false;    // the client has had a reply
    bool isInFlight = false;  // its pending request reads the key
  };

  void addInFlight(ClientId client, std::string_view key);
  // Call it after a reply. The keys in flight are cached from then on, or else forgotten.
  void settle(ClientId client, bool areCached);
  // Forgets the uses of this key for which `takes` returns true. That must not change the table.
  void takeIf(std::string_view key, const std::function<bool(const Use&)>& takes);
  // Takes the oldest keys of the client that has the most, until bytes() is at most `most`.
  void shrinkTo(std::uint64_t most, const std::function<void(const Use&)>& take);
  void forget(ClientId client);

  bool has(ClientId client) const { return readers_.contains(client); }
  bool hasInFlight(ClientId client) const;
  std::uint64_t bytes() const { return keyBytes_ + (bytesPerTrackingClient * useCount_); }
  std::uint64_t useCount() const { return useCount_; }
  std::uint64_t keyCount() const { return byName_.size(); }

 private:
  using KeyNumber = std::uint32_t;  // in `keys_`
  struct Holder {
    ClientId client = 0;
    std::uint32_t read = 0;  // the place of its last read in Reader::reads
    bool isCached = false;
    bool isInFlight = false;
  };
  // All clients share it.
  struct Key {
    std::string name = {};
    std::vector<Holder> holders = {};  // by client
  };
  struct Reader {
    // In their order. One counts only while it is the Holder::read of its key.
    std::vector<KeyNumber> reads = {};
    std::uint32_t oldest = 0;   // none before it counts
    std::uint32_t settled = 0;  // none before it is in flight
    std::uint64_t keys = 0;
    std::uint64_t bytes = 0;  // if it had its keys to itself
  };

  KeyNumber numberOf(std::string_view key);
  const Holder* holderOf(ClientId client, const Reader& reader, std::uint32_t read) const;
  Holder* holderOf(ClientId client, const Reader& reader, std::uint32_t read) {
    return const_cast<Holder*>(std::as_const(*this).holderOf(client, reader, read));
  }
  void compact(ClientId client, Reader& reader);
  void takeOldest(ClientId client, const std::function<void(const Use&)>& take);
  void countOut(const Key& key, ClientId client);
  void dropIfUnused(KeyNumber number);

  std::deque<Key> keys_ = {};
  std::vector<KeyNumber> unused_ = {};
  std::map<std::string_view, KeyNumber> byName_ = {};
  std::map<ClientId, Reader> readers_ = {};  // those with a key
  std::uint64_t keyBytes_ = 0;
  std::uint64_t useCount_ = 0;
};

}  // namespace raft::redis::tracking
