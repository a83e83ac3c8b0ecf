// Builds the value of one key from the replies to plain reads. It does no I/O.
#pragma once
#include <cstdint>
#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

#include "redis/keyspace/item.h"
#include "serve/transfer/remote.h"
#include "serve/transfer/server_clock.h"

namespace raft::serve::transfer {

// The store cannot hold a key. The text says why, as "it has …".
struct UnfitKey : std::runtime_error {
  using std::runtime_error::runtime_error;
};
// Throws an UnfitKey if no client could write a key, a string or an element of this size.
void checkSize(std::uint64_t bytes);

struct ReadOptions {
  std::uint64_t pageSize = 0;      // the elements that one command asks for
  bool checksFieldExpiry = false;  // looks for hash fields with a TTL
  const ServerClock* clock = nullptr;
};

class ValueReader {
 public:
  // `type` is the reply to TYPE. Throws an UnfitKey for one that the store lacks.
  static std::unique_ptr<ValueReader> of(std::string_view type, const std::string& key,
                                         ReadOptions options);
  virtual ~ValueReader() = default;

  // The next command. It is empty once the value is whole.
  const Words& command() const { return command_; }
  // Takes the reply to that command, which is no error. It may throw an UnfitKey.
  virtual void take(const RespReply& reply) = 0;
  // Whether several replies have made the value.
  bool hasPages() const { return pages_ > 1; }
  // The memory that the value takes, as far as that is known.
  virtual std::uint64_t bytes() const = 0;
  // Requires an empty command(). Returns null if the key has vanished.
  virtual redis::ItemPointer finish() = 0;

 protected:
  explicit ValueReader(std::string key) : key_(std::move(key)) {}

  std::string key_;
  Words command_ = {};
  std::uint64_t pages_ = 0;
};

std::unique_ptr<ValueReader> makeStreamReader(const std::string& key, ReadOptions options);

}  // namespace raft::serve::transfer
