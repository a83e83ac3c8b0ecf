// Turns an item into the plain commands that create it. It does no I/O.
#pragma once
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "redis/keyspace/stream_groups.h"
#include "serve/transfer/command_limits.h"

namespace raft::serve::transfer {

class ItemWriter {
 public:
  using Send = std::function<void(const Words&)>;
  struct Options {
    CommandLimits limits = {};
    bool hasStreamCounters = true;  // Redis 6 has none
    // A value is built under this name if its own leaves no room for an element in a command.
    std::string scratchKey = {};
  };

  // A command passes the limits only if it has a single element.
  ItemWriter(Options options, Send send) : options_(std::move(options)), send_(std::move(send)) {}

  // Whether write() may make such a command.
  bool isNearLimit(const redis::Item& item) const;
  // Requires that the server lacks the key.
  void write(const redis::Item& item);

 private:
  bool needsShortName(const redis::Item& item) const;
  // The bytes of elements that fit into a command for key_.
  std::uint64_t roomInCommand() const;
  // Adds the words of one element to the command `verb`, which is sent when it is full.
  void add(const char* verb, std::initializer_list<std::string_view> words);
  void sendAdded();

  void writeString(std::string_view value);
  void writeHash(const redis::Elements& hash);
  void writeCollection(redis::ValueType type, const redis::Elements& elements);
  void writeStream(const redis::Elements& stream);
  void writeEntries(const redis::Elements& stream, const std::vector<redis::streams::Id>& deleted);
  void writeGroup(const redis::Elements& stream, const redis::streams::Group& group);
  void writeCounters(const redis::Elements& stream);

  Options options_;
  Send send_;
  std::string key_ = {};
  Words added_ = {};
  std::uint64_t addedBytes_ = 0;
};

}  // namespace raft::serve::transfer
