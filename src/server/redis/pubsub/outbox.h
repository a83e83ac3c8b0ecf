// What a subscriber has yet to get. All receivers of a message share one copy of it.
#pragma once
#include <cstdint>
#include <deque>
#include <memory>
#include <string>

namespace raft::redis::pubsub {

// Bytes for clients: its own, and then those of its tail, which has no tail itself.
class Frame {
 public:
  // While it exists, it adds its memory to `*total`. That is null for a client's own replies.
  Frame(std::string bytes, std::shared_ptr<const Frame> tail, std::uint64_t* total);
  Frame(const Frame&) = delete;
  ~Frame();

  bool isMessage() const { return total_ != nullptr; }
  std::size_t size() const { return bytes_.size() + (tail_ ? tail_->bytes_.size() : 0); }
  // Appends up to `count` bytes from `offset` on, and returns their number.
  std::size_t copy(std::size_t offset, std::size_t count, std::string& out) const;

 private:
  std::string bytes_;
  std::shared_ptr<const Frame> tail_;
  std::uint64_t* total_;
};

// An outbox keeps messages and replies in one order. `replies` is the buffer to which the session
// appends. Its contents come after all that is released, and before the messages that are not.
class Outbox {
 public:
  // The outbox adds the memory of its queue to `total`, which must outlive it.
  explicit Outbox(std::uint64_t& total) : total_(total) {}
  Outbox(const Outbox&) = delete;
  ~Outbox() { clear(); }

  void add(std::shared_ptr<const Frame> message);
  // Puts the messages so far before all later replies. It may take the contents of `replies`.
  void release(std::string& replies);
  // Returns the next bytes for the client, and empties `replies`. If nothing is queued, these are
  // all replies. Otherwise they are at most `room` bytes, and may end within a message.
  std::string take(std::string& replies, std::size_t room);
  void clear();

  std::uint64_t bytes() const { return bytes_; }
  // The size of the largest message since it was last empty.
  std::uint64_t largest() const { return bytes_ == 0 ? 0 : largest_; }
  // The memory of the replies that wait behind messages. No other client shares it.
  std::uint64_t replyBytes() const { return replyBytes_; }

 private:
  void enqueue(std::string& replies);
  void dropFirst();

  std::uint64_t& total_;
  std::deque<std::shared_ptr<const Frame>> frames_ = {};
  std::ptrdiff_t unreleased_ = 0;  // the last frames
  std::uint64_t takenOfFirst_ = 0;
  std::uint64_t bytes_ = 0;
  std::uint64_t largest_ = 0;
  std::uint64_t replyBytes_ = 0;
};

}  // namespace raft::redis::pubsub
