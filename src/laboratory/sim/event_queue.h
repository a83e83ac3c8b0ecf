// The future events in order: messages in flight, and the next alarm of each server and client.
//
// Events are small. The messages are in slots that are reused, so a world stops allocating memory
// after its busiest moment. Events at equal times happen in the order in which they were caused.
#pragma once
#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "raft/effects.h"
#include "raft/types.h"

namespace raft::sim {

inline constexpr Time never = Time::max();

// The time of an event, and its place among events at the same time.
struct Moment {
  Time time = never;
  std::uint64_t sequence = 0;  // rises with each cause
  friend constexpr auto operator<=>(const Moment&, const Moment&) = default;
};

// What tells a message from an equal one, and when it is to arrive.
struct Ticket {
  std::uint64_t number = 0;  // on its link, from 1; a copy gets the next. 0: it has no sender
  Time due = {};
  bool operator==(const Ticket&) const = default;
};

// A message that has left its sender, and that its receiver has yet to handle.
struct Flight {
  Envelope message;
  Ticket ticket;
  bool operator==(const Flight&) const = default;
};

// Messages in flight, the earliest first: a heap of small events, and slots for the messages.
class MessageQueue {
 public:
  struct Event {
    Moment at;
    std::uint32_t slot;
    std::uint32_t life;  // the life of the paused server at which it waits; 0: it is in flight
    bool operator==(const Event&) const = default;
  };

  // When the next one arrives; {never} if there is none.
  Moment next() const { return heap_.empty() ? Moment{} : heap_.front().at; }

  void push(Moment at, Envelope&& message, Ticket ticket = {}, std::uint32_t life = 0) {
    const std::uint32_t slot = store(std::move(message));
    tickets_[slot] = ticket;
    heap_.push_back({at, slot, life});
    std::push_heap(heap_.begin(), heap_.end(), isLater);
  }
  // Removes the earliest event. Its message stays in its slot until release().
  Event pop() {
    std::pop_heap(heap_.begin(), heap_.end(), isLater);
    const Event first = heap_.back();
    heap_.pop_back();
    return first;
  }
  // The Envelope in a slot, as an input. The reference is valid until the next push().
  Input& operator[](std::uint32_t slot) { return slots_[slot]; }
  const Ticket& ticketOf(std::uint32_t slot) const { return tickets_[slot]; }
  void release(std::uint32_t slot) {
    slots_[slot] = Timeout{};  // frees the entries of the message
    free_.push_back(slot);
  }

  // The next two take time for each message, so they are for a person's actions.
  std::vector<Flight> all() const {
    std::vector<Flight> out;
    out.reserve(heap_.size());
    for (const Event& each : heap_) out.push_back({messageIn(each.slot), tickets_[each.slot]});
    return out;
  }
  void remove(const Flight& flight) {
    const auto found = std::ranges::find_if(heap_, [&](const Event& each) {
      return tickets_[each.slot] == flight.ticket && messageIn(each.slot) == flight.message;
    });
    if (found == heap_.end()) return;
    release(found->slot);
    heap_.erase(found);
    std::make_heap(heap_.begin(), heap_.end(), isLater);
  }

  bool operator==(const MessageQueue&) const = default;

 private:
  static constexpr auto isLater = [](const Event& a, const Event& b) { return b.at < a.at; };

  const Envelope& messageIn(std::uint32_t slot) const {
    return *std::get_if<Envelope>(&slots_[slot]);
  }
  std::uint32_t store(Envelope&& message) {
    if (free_.empty()) {
      tickets_.emplace_back();
      slots_.emplace_back(std::move(message));
      return static_cast<std::uint32_t>(slots_.size()) - 1;
    }
    const std::uint32_t slot = free_.back();
    free_.pop_back();
    slots_[slot].emplace<Envelope>(std::move(message));
    return slot;
  }

  std::vector<Event> heap_;
  std::vector<Input> slots_;
  std::vector<Ticket> tickets_;  // by slot
  std::vector<std::uint32_t> free_;
};

// One alarm for each of a fixed number of owners, numbered from 0.
//
// They play a tournament, in which the earlier alarm wins each match. Every heartbeat moves a
// follower's alarm to a later time. That is cheap, because it changes few matches.
class Alarms {
 public:
  Alarms() = default;
  explicit Alarms(std::uint32_t owners) : due_(owners), winners_(2 * owners) {
    for (std::uint32_t owner = 0; owner < owners; ++owner) winners_[owners + owner] = owner;
    for (std::uint32_t match = owners; match-- > 1;) winners_[match] = winners_[2 * match];
  }

  std::uint32_t size() const { return static_cast<std::uint32_t>(due_.size()); }
  // {never} if it is off.
  const Moment& of(std::uint32_t owner) const { return due_[owner]; }
  void set(std::uint32_t owner, Moment at) {
    due_[owner] = at;
    const Moment* const due = due_.data();  // all places below exist, so none needs a check
    std::uint32_t* const winners = winners_.data();
    for (std::uint32_t match = (size() + owner) / 2; match > 0; match /= 2) {
      const std::uint32_t one = winners[2 * match];
      const std::uint32_t other = winners[2 * match + 1];
      const std::uint32_t winner = due[other] < due[one] ? other : one;
      if (std::exchange(winners[match], winner) == winner && winner != owner) return;
    }
  }
  void turnOff(std::uint32_t owner) { set(owner, {}); }

  // The earliest alarm. Requires an owner.
  const Moment& next() const { return due_[nextOwner()]; }
  std::uint32_t nextOwner() const { return winners_[1]; }

  bool operator==(const Alarms&) const = default;

 private:
  std::vector<Moment> due_;             // by owner: when
  std::vector<std::uint32_t> winners_;  // [1] of the final, [i] of the match of [2i] and [2i + 1]
};

}  // namespace raft::sim
