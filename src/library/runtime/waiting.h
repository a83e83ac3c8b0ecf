// How a thread waits for a call at a member. Replica<M> uses it; a program does not.
#pragma once
#include <chrono>
#include <cstdint>
#include <future>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "node/result.h"
#include "runtime/member.h"

namespace raft::runtime {

// How long a blocking call waits beyond its timeout. Within that time, the event loop normally ends
// the call itself, with a more precise error.
constexpr Duration timeoutGrace = std::chrono::milliseconds(100);

enum class Effect : std::uint8_t { Reads, Changes };

// Makes a call by `begin(done)`, and returns its result. If the loop is held up, it gives up
// shortly after the timeout.
template <class T>
Result<T> waitFor(Member& member, Effect effect, Duration timeout, const auto& begin) {
  if (member.ownsThisThread()) {
    return notDone(Error::Code::WouldDeadlock,
                   "A call cannot wait on the member's own thread. Give it a callback.");
  }
  const auto promise = std::make_shared<std::promise<Result<T>>>();
  std::future<Result<T>> future = promise->get_future();
  begin(Callback<T>([promise](Result<T> result) { promise->set_value(std::move(result)); }));
  // Two waits, so that the loop also has its grace after a pause of the whole process.
  for (const Duration length : {timeout, timeoutGrace}) {
    if (future.wait_for(length) == std::future_status::ready) return future.get();
  }
  const std::string why =
      "Its deadline passed while the member's thread was held up, such as by a slow command, "
      "callback or listener.";
  if (member.withdrawLastCall() || effect == Effect::Reads) {
    return notDone(Error::Code::Timeout, "The call was not done. " + why);
  }
  return unknown(Error::Code::Timeout, "The call may still take effect. " + why);
}

// Lets the loop use what is on a caller's stack, until that caller closes it.
class Gate {
 public:
  void runIfOpen(const auto& function) {
    const std::lock_guard lock(mutex_);
    if (isOpen_) function();
  }
  // Waits for a function that is running.
  void close() {
    const std::lock_guard lock(mutex_);
    isOpen_ = false;
  }

 private:
  std::mutex mutex_;
  bool isOpen_ = true;
};

}  // namespace raft::runtime
