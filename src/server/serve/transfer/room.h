// Keeps an export within the free memory of its target. Beyond that, the target would refuse the
// writes of other clients, or evict their keys. All failures are thrown (failure.h).
//
// Raftlab counts memory by a formula, so the need is known beforehand. Of Redis's need, only a
// lower bound is. Other clients take memory, too, so the export measures again as it writes.
#pragma once
#include <cstdint>
#include <functional>

#include "redis/keyspace/item.h"
#include "serve/transfer/remote.h"

namespace raft::serve::transfer {

class Room {
 public:
  Room(Remote& remote, bool isOfRaftlab) : remote_(remote), isOfRaftlab_(isOfRaftlab) {}

  // Call it for each item before the first write, and begin() before that item's commands.
  void plan(const redis::Item& item) { laterBytes_ += leastBytesOf(item); }
  void begin(const redis::Item& item);
  // Throws unless all planned items fit, and so many bytes more. Requires that no reply is
  // outstanding.
  void measure(std::uint64_t extraBytes = 0);
  // Call it before each command. It calls `flush` before it measures.
  void spend(const Words& command, const std::function<void()>& flush);

  // At the last measurement.
  std::uint64_t freeBytes() const { return freeBytes_; }

 private:
  std::uint64_t leastBytesOf(const redis::Item& item) const;

  Remote& remote_;
  bool isOfRaftlab_;
  std::uint64_t laterBytes_ = 0;    // of the items that have not begun
  std::uint64_t currentBytes_ = 0;  // at least so much is left of the one that has
  std::uint64_t freeBytes_ = 0;
  std::uint64_t credit_ = 0;  // what commands may take until the next measurement
};

}  // namespace raft::serve::transfer
