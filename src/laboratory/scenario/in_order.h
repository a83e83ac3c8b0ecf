// Many runs on several threads, with their results in order.
#pragma once
#include <algorithm>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <system_error>
#include <thread>
#include <type_traits>
#include <utility>
#include <vector>

#include "check/cores.h"

namespace raft::scenario {

using check::cores;

// Calls `work` for each number from `first` to `last`, on several threads. Calls `take` with each
// number and its result: one at a time and in order. Once `stop` returns true, no more work begins.
template <class Work>
void inOrder(std::uint64_t first, std::uint64_t last, std::uint32_t threads,
             const std::function<bool()>& stop, Work work, auto take) {
  constexpr std::uint64_t mostAhead = 10'000;  // results that wait for an earlier one
  std::mutex mutex;
  std::condition_variable taken;
  std::map<std::uint64_t, std::invoke_result_t<Work, std::uint64_t>> ready;
  std::uint64_t next = first;
  std::uint64_t due = first;
  const auto worker = [&] {
    std::unique_lock lock(mutex);
    // `next <= last` would always hold if `last` is the largest number.
    while (next - first <= last - first && !(stop && stop())) {
      const std::uint64_t number = next++;
      lock.unlock();
      auto result = work(number);
      lock.lock();
      ready.emplace(number, std::move(result));
      for (; !ready.empty() && ready.begin()->first == due; ++due) {
        take(due, ready.begin()->second);
        ready.erase(ready.begin());
      }
      taken.notify_all();
      taken.wait(lock, [&] { return next - due < mostAhead; });
    }
  };
  std::vector<std::jthread> others;
  for (std::uint64_t i = 1; i < threads && i <= last - first; ++i) {
    try {
      others.emplace_back(worker);
    } catch (const std::system_error&) {
      break;  // the system allows no more threads, and fewer give the same result
    }
  }
  worker();
}

}  // namespace raft::scenario
