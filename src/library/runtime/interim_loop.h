// Stands in for a member's loop during a long start, so that its service can answer clients.
#pragma once
#include <functional>
#include <future>
#include <utility>

#include "runtime/limits.h"
#include "runtime/threads.h"

namespace raft::runtime {

class InterimLoop {
 public:
  // After quickStart, a thread of its own calls `turn` again and again. `wake` ends a turn's wait.
  InterimLoop(const void* owner, std::function<void()> turn, std::function<void()> wake)
      : wake_(std::move(wake)),
        task_([turn = std::move(turn), end = end_.get_future()] {
          if (end.wait_for(quickStart) == std::future_status::ready) return;
          while (end.wait_for(Duration::zero()) != std::future_status::ready) turn();
        }),
        thread_(startThread("raft start", owner, [this] { task_(); })) {}
  InterimLoop(const InterimLoop&) = delete;
  ~InterimLoop() { stop(); }

  // Waits for the last turn, and passes its exception on. Call it at most once.
  void finish() {
    stop();
    task_.get_future().get();
  }

 private:
  void stop() {
    if (!thread_.joinable()) return;
    end_.set_value();
    wake_();
    thread_.join();
  }

  std::function<void()> wake_;
  std::promise<void> end_;
  std::packaged_task<void()> task_;
  Thread thread_;
};

}  // namespace raft::runtime
