// Carries calls from any thread to the node, and their results to the callbacks.
//
// The program's callbacks run after the node's turn, not within it. So they see a fresh status, and
// their exceptions do not pass through the node.
#pragma once
#include <algorithm>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "node/node.h"
#include "runtime/waiting.h"

namespace raft::runtime {

// Any thread may call submit() and withdrawLast(). Only the loop calls the other functions.
class CallQueue {
 public:
  // Queues a call, which `begin(node, complete)` later makes at the node. Returns true if the queue
  // was empty, so that the loop may need waking. After close(), `done` runs at once.
  template <class T, class Begin>
  bool submit(Effect effect, Begin begin, node::Callback<T> done) {
    auto call = std::make_unique<TypedCall<T, Begin>>(effect, std::move(begin), std::move(done));
    std::unique_lock lock(mutex_);
    if (closeReason_.empty()) {
      incoming_.push_back(std::move(call));
      return incoming_.size() == 1;
    }
    call->fail({Error::Kind::NotDone, closeReason_, Error::Code::Stopped});
    lock.unlock();
    call->finish();
    return false;
  }

  // Drops the last call of this thread if it is still queued, and returns whether it was. begin()
  // takes all calls at once, so it never leaves an earlier call of the thread in its place.
  bool withdrawLast() {
    std::unique_ptr<QueuedCall> withdrawn;  // destroyed after the lock is released
    const std::lock_guard lock(mutex_);
    const auto last = std::find_if(incoming_.rbegin(), incoming_.rend(), [](const auto& call) {
      return call->caller == std::this_thread::get_id();
    });
    if (last == incoming_.rend()) return false;
    withdrawn = std::move(*last);
    incoming_.erase(std::next(last).base());
    return true;
  }

  bool hasIncoming() const {
    const std::lock_guard lock(mutex_);
    return !incoming_.empty();
  }

  // Passes the queued calls to the node.
  void begin(node::Node& node) {
    {
      const std::lock_guard lock(mutex_);
      starting_.swap(incoming_);
    }
    for (std::unique_ptr<QueuedCall>& call : starting_) {
      call->position = inFlight_.size();
      inFlight_.emplace_back(std::move(call))->begin(node, *this);
    }
    starting_.clear();
  }

  // Fails the queued calls, which no node has seen.
  void refuseIncoming(Error::Code code, const std::string& why) {
    const std::lock_guard lock(mutex_);
    for (std::unique_ptr<QueuedCall>& call : incoming_) {
      call->fail({Error::Kind::NotDone, why, code});
      completed_.push_back(std::move(call));
    }
    incoming_.clear();
  }

  // Runs the callbacks of the completed calls. If one throws, calls `onException` in the catch
  // block.
  void finish(const auto& onException) {
    for (const std::unique_ptr<QueuedCall>& call : completed_) {
      try {
        call->finish();
      } catch (...) {
        onException();
      }
    }
    completed_.clear();
  }

  // Fails all calls with this message, and refuses later ones. The node must be destroyed first.
  void close(const std::string& why) {
    const std::lock_guard lock(mutex_);
    closeReason_ = why;
    for (auto* calls : {&inFlight_, &starting_, &incoming_}) {
      for (std::unique_ptr<QueuedCall>& call : *calls) {
        if (!call) continue;  // begin() was interrupted after this one
        const bool mayHappen = calls == &inFlight_ && call->effect == Effect::Changes;
        call->fail(
            {mayHappen ? Error::Kind::Unknown : Error::Kind::NotDone, why, Error::Code::Stopped});
        completed_.push_back(std::move(call));
      }
      calls->clear();
    }
  }

 private:
  struct QueuedCall {
    explicit QueuedCall(Effect e) : effect(e) {}
    virtual ~QueuedCall() = default;
    virtual void begin(node::Node& node, CallQueue& calls) = 0;
    virtual void fail(Error error) = 0;
    virtual void finish() = 0;

    Effect effect;
    std::thread::id caller = std::this_thread::get_id();
    std::size_t position = 0;  // in inFlight_
  };

  template <class T, class Begin>
  struct TypedCall final : QueuedCall {
    TypedCall(Effect e, Begin b, node::Callback<T> d)
        : QueuedCall(e), makeCall(std::move(b)), done(std::move(d)) {}
    void begin(node::Node& node, CallQueue& calls) override {
      makeCall(node, node::Callback<T>([this, &calls](Result<T> given) {
                 result = std::move(given);
                 calls.end(*this);
               }));
    }
    void fail(Error error) override { result = std::unexpected(std::move(error)); }
    void finish() override {
      if (done) done(std::move(result));
    }

    Begin makeCall;
    node::Callback<T> done;
    Result<T> result;
  };

  void end(const QueuedCall& call) {
    inFlight_.back()->position = call.position;
    std::swap(inFlight_.back(), inFlight_[call.position]);
    completed_.push_back(std::move(inFlight_.back()));
    inFlight_.pop_back();
  }

  mutable std::mutex mutex_;  // guards the next two
  std::vector<std::unique_ptr<QueuedCall>> incoming_;
  std::string closeReason_;
  std::vector<std::unique_ptr<QueuedCall>> starting_;
  std::vector<std::unique_ptr<QueuedCall>> inFlight_;  // the node has them
  std::vector<std::unique_ptr<QueuedCall>> completed_;
};

}  // namespace raft::runtime
