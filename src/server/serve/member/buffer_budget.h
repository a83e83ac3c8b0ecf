// Counts what the buffers of all clients hold together, and says who has to wait.
#pragma once
#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <utility>

#include "serve/limits.h"
#include "serve/member/settings.h"

namespace raft::serve {

// Only what a client holds beyond freeBytes() counts, so small requests never wait.
class BufferBudget {
 public:
  struct Holder {
    std::uint64_t bytes = 0;
    // A client is slow if it takes long to work off what it held at some moment. This is the rest
    // of that, and the ticks since then in which it was the client's turn.
    std::uint64_t owedBytes = 0;
    std::uint64_t slowTicks = 0;
  };

  // The budget calls `eased` when a client that waits may be able to go on.
  BufferBudget(const redis::Limits& limits, std::function<void()> eased,
               const Budgets& budgets = {})
      : limit_(std::max(budgets.minTotalBufferBytes,
                        totalBufferFactor * std::max(limits.replyBytes, limits.requestBytes))),
        freeBytes_(budgets.freeBufferBytes),
        eased_(std::move(eased)) {}

  std::uint64_t limit() const { return limit_; }
  std::uint64_t freeBytes() const { return freeBytes_; }
  std::uint64_t total() const { return total_; }
  // Clients with unread replies wait, and slow ones are closed. The other half is for the others.
  bool isCrowded() const { return total_ > limit_ / 2; }
  // Large requests wait, and so do reads with large replies.
  bool isFull() const { return total_ > limit_; }
  // One holder at a time may finish its request and get its reply although the buffers are full.
  // Otherwise, requests that wait for room could fill them for ever.
  bool mayOverdraw(std::uint64_t client) {
    const auto holder = holders_.find(client);
    if (overdrawing_ == 0 && holder != holders_.end()) {
      overdrawing_ = client;
      heldBeforeOverdraft_ = holder->second.bytes;
    }
    return overdrawing_ == client;
  }

  // Notes all that the client holds now.
  void set(std::uint64_t client, std::uint64_t held) {
    const std::uint64_t bytes = held - std::min(held, freeBytes_);
    if (bytes == 0 && !holders_.contains(client)) return;
    Holder& holder = holders_[client];
    const std::uint64_t freed = holder.bytes - std::min(holder.bytes, bytes);
    const auto before = std::pair(isFull(), isCrowded());
    total_ = total_ - holder.bytes + bytes;
    holder = freed >= holder.owedBytes ? Holder{bytes, bytes, 0}
                                       : Holder{bytes, holder.owedBytes - freed, holder.slowTicks};
    if (bytes == 0) holders_.erase(client);
    const bool hasRepaid = overdrawing_ == client && (bytes < heldBeforeOverdraft_ || !isFull());
    if (hasRepaid) overdrawing_ = 0;
    if (hasRepaid || std::pair(isFull(), isCrowded()) < before) eased_();
  }

  std::map<std::uint64_t, Holder>& holders() { return holders_; }

 private:
  const std::uint64_t limit_;
  const std::uint64_t freeBytes_;
  const std::function<void()> eased_;
  std::map<std::uint64_t, Holder> holders_;  // by the client's id
  std::uint64_t total_ = 0;
  std::uint64_t overdrawing_ = 0;  // 0: nobody
  std::uint64_t heldBeforeOverdraft_ = 0;
};

}  // namespace raft::serve
