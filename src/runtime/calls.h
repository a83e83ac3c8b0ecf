// The calls at a member, on their way from any thread to the node and on to their callbacks.
//
// The program's callbacks run after the node's turn, not within it. So they see a fresh status, and
// their exceptions do not pass through the node.
#pragma once
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "node/node.h"

namespace raft::runtime {

// Any thread calls submit(), and the loop all else.
class Calls {
 public:
  enum class Effect : std::uint8_t { Reads, Changes };

  // Later, `begin(node, ended)` makes the call at the node. Returns whether no other call waits for
  // that, so that the loop may be asleep. After close(), `done` runs at once.
  template <class T, class Begin>
  bool submit(Effect effect, Begin begin, node::Callback<T> done) {
    auto call = std::make_unique<CallOf<T, Begin>>(effect, std::move(begin), std::move(done));
    std::unique_lock lock(mutex_);
    if (refusal_.empty()) {
      arrived_.push_back(std::move(call));
      return arrived_.size() == 1;
    }
    call->fail({Error::Kind::NotDone, refusal_, Error::Code::Stopped});
    lock.unlock();
    call->finish();
    return false;
  }

  bool haveArrived() const {
    const std::lock_guard lock(mutex_);
    return !arrived_.empty();
  }

  // Makes the calls that have arrived.
  void begin(node::Node& node) {
    {
      const std::lock_guard lock(mutex_);
      taken_.swap(arrived_);
    }
    for (std::unique_ptr<Call>& call : taken_) {
      call->place = open_.size();
      open_.emplace_back(std::move(call))->begin(node, *this);
    }
    taken_.clear();
  }

  // Runs the callbacks of the calls that have ended. Calls `thrown` in the handler of an exception.
  void finish(const auto& thrown) {
    for (const std::unique_ptr<Call>& call : ended_) {
      try {
        call->finish();
      } catch (...) {
        thrown();
      }
    }
    ended_.clear();
  }

  // Ends all calls with this sentence, and refuses later ones. The node must be gone.
  void close(const std::string& why) {
    const std::lock_guard lock(mutex_);
    refusal_ = why;
    for (auto* calls : {&open_, &taken_, &arrived_}) {
      for (std::unique_ptr<Call>& call : *calls) {
        if (!call) continue;  // begin() was interrupted after this one
        const bool mayHappen = calls == &open_ && call->effect == Effect::Changes;
        call->fail(
            {mayHappen ? Error::Kind::Unknown : Error::Kind::NotDone, why, Error::Code::Stopped});
        ended_.push_back(std::move(call));
      }
      calls->clear();
    }
  }

 private:
  struct Call {
    explicit Call(Effect e) : effect(e) {}
    virtual ~Call() = default;
    virtual void begin(node::Node& node, Calls& calls) = 0;
    virtual void fail(Error error) = 0;
    virtual void finish() = 0;

    Effect effect;
    std::size_t place = 0;  // in open_
  };

  template <class T, class Begin>
  struct CallOf final : Call {
    CallOf(Effect e, Begin b, node::Callback<T> d)
        : Call(e), makeCall(std::move(b)), done(std::move(d)) {}
    void begin(node::Node& node, Calls& calls) override {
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

  void end(const Call& call) {
    open_.back()->place = call.place;
    std::swap(open_.back(), open_[call.place]);
    ended_.push_back(std::move(open_.back()));
    open_.pop_back();
  }

  mutable std::mutex mutex_;  // for the next two
  std::vector<std::unique_ptr<Call>> arrived_;
  std::string refusal_;
  std::vector<std::unique_ptr<Call>> taken_;
  std::vector<std::unique_ptr<Call>> open_;  // the node has them
  std::vector<std::unique_ptr<Call>> ended_;
};

}  // namespace raft::runtime
