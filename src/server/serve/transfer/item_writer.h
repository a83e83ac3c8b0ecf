// Writes items into a running Redis, by plain commands in a pipeline. It throws a Failure if Redis
// refuses one.
#pragma once
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "redis/keyspace/dataset.h"
#include "redis/keyspace/stream_groups.h"
#include "redis/waiting/parking.h"
#include "serve/transfer/remote.h"

namespace raft::serve::transfer {

class ItemWriter {
 public:
  // Redis 6 has no counters of a stream's entries.
  ItemWriter(Remote& remote, bool hasStreamCounters)
      : remote_(remote), hasStreamCounters_(hasStreamCounters) {}

  // Requires that Redis lacks the key.
  void write(redis::DatabaseIndex database, const redis::Item& item, redis::Millis now);
  // Puts the elements of a parked pop back. Returns false if their key has another type.
  bool putBack(const redis::parking::Undo& undo);
  // Unlike INFO, it is linearizable at a member of ours.
  std::uint64_t countKeys(redis::DatabaseIndex database);
  // Returns when Redis has carried out all commands.
  void flush();

 private:
  void select(redis::DatabaseIndex database);
  void send(const Words& command);
  // Adds the words of one element to the command `verb`, which is sent when it is full.
  void add(const char* verb, std::initializer_list<std::string_view> words);
  void sendAdded();

  // Leaves out the fields that have expired by `now`.
  void writeHash(redis::Elements hash, redis::Millis now);
  void writeCollection(redis::ValueType type, const redis::Elements& elements);
  void writeStream(const redis::Elements& stream);
  void writeEntries(const redis::Elements& stream, const std::vector<redis::streams::Id>& deleted);
  void writeGroup(const redis::Elements& stream, const redis::streams::Group& group);
  void writeCounters(const redis::Elements& stream);

  // A command that has no reply yet.
  struct Sent {
    std::string verb;
    std::string key;  // enough of it for a message
  };
  void check(const Sent& command, const RespReply& reply) const;

  Remote& remote_;
  bool hasStreamCounters_;
  redis::DatabaseIndex database_ = 0;
  std::string key_ = {};
  Words added_ = {};
  std::size_t addedBytes_ = 0;
  std::vector<Sent> sent_ = {};
  std::size_t sentBytes_ = 0;
};

}  // namespace raft::serve::transfer
