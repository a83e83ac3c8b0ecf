#include "redis/pubsub/outbox.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "redis/limits.h"

namespace raft::redis::pubsub {

Frame::Frame(std::string bytes, std::shared_ptr<const Frame> tail, std::uint64_t* total)
    : bytes_(std::move(bytes)), tail_(std::move(tail)), total_(total) {
  if (total_ != nullptr) *total_ += frameOverheadBytes + bytes_.capacity();
}

Frame::~Frame() {
  if (total_ != nullptr) *total_ -= frameOverheadBytes + bytes_.capacity();
}

std::size_t Frame::copy(std::size_t offset, std::size_t count, std::string& out) const {
  const std::size_t skipped = std::min(offset, bytes_.size());
  const std::string_view own = std::string_view(bytes_).substr(skipped, count);
  out += own;
  return own.size() + (tail_ ? tail_->copy(offset - skipped, count - own.size(), out) : 0);
}

void Outbox::add(std::shared_ptr<const Frame> message) {
  largest_ = std::max<std::uint64_t>(bytes_ == 0 ? 0 : largest_, message->size());
  bytes_ += message->size();
  total_ += deliveryOverheadBytes;
  frames_.push_back(std::move(message));
  ++unreleased_;
}

void Outbox::enqueue(std::string& replies) {
  if (replies.empty()) return;
  bytes_ += replies.size();
  replyBytes_ += frameOverheadBytes + replies.size();
  frames_.insert(frames_.end() - unreleased_,
                 std::make_shared<const Frame>(std::exchange(replies, {}), nullptr, nullptr));
}

void Outbox::release(std::string& replies) {
  if (unreleased_ == 0) return;
  enqueue(replies);
  unreleased_ = 0;
}

std::string Outbox::take(std::string& replies, std::size_t room) {
  if (frames_.empty()) return std::exchange(replies, {});
  enqueue(replies);
  unreleased_ = 0;
  std::string out;
  out.reserve(std::min<std::uint64_t>(room, bytes_));
  while (!frames_.empty() && out.size() < room) {
    takenOfFirst_ += frames_.front()->copy(takenOfFirst_, room - out.size(), out);
    if (takenOfFirst_ == frames_.front()->size()) dropFirst();
  }
  bytes_ -= out.size();
  return out;
}

void Outbox::dropFirst() {
  if (frames_.front()->isMessage()) {
    total_ -= deliveryOverheadBytes;
  } else {
    replyBytes_ -= frameOverheadBytes + frames_.front()->size();
  }
  frames_.pop_front();
  takenOfFirst_ = 0;
}

void Outbox::clear() {
  while (!frames_.empty()) dropFirst();
  unreleased_ = 0;
  bytes_ = 0;
}

}  // namespace raft::redis::pubsub
