// Threads whose stack does not depend on `ulimit -s`, as that of a std::thread does.
#pragma once
#include <functional>
#include <future>
#include <optional>
#include <type_traits>
#include <utility>

#include <pthread.h>

namespace raft::runtime {

// The member to which this thread belongs, if any.
inline thread_local const void* ownerOfThisThread = nullptr;

// As a std::thread, with a stack of at least threadStackBytes. The destructor joins it.
class Thread {
 public:
  Thread() = default;
  // Throws a std::system_error if the system refuses the thread.
  explicit Thread(std::function<void()> body);
  Thread(Thread&& other) noexcept : handle_(std::exchange(other.handle_, std::nullopt)) {}
  Thread& operator=(Thread&& other) noexcept {
    join();
    handle_ = std::exchange(other.handle_, std::nullopt);
    return *this;
  }
  ~Thread() { join(); }

  bool joinable() const { return handle_.has_value(); }
  // Both do nothing unless it is joinable.
  void join() noexcept;
  void detach() noexcept;

 private:
  std::optional<pthread_t> handle_;
};

// Starts a thread that leaves the signals to the program. `name` has at most 15 bytes.
Thread startThread(const char* name, const void* owner, std::function<void()> body);

// Calls a function that runs a state machine, with as much stack as a member's threads have. It
// waits, and passes the value or the exception on. The function has the caller's signal mask.
template <class Function>
std::invoke_result_t<Function&> callWithFullStack(Function function) {
  std::packaged_task<std::invoke_result_t<Function&>()> task(std::move(function));
  auto result = task.get_future();
  Thread([&task] { task(); }).join();
  return result.get();
}

}  // namespace raft::runtime
