// The threads of a member.
#pragma once
#include <array>
#include <condition_variable>
#include <csignal>
#include <deque>
#include <exception>
#include <functional>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

#include <pthread.h>

#include "node/host.h"

namespace raft::runtime {

// The member to which this thread belongs, if any.
inline thread_local const void* ownerOfThisThread = nullptr;

// Blocks all signals in this thread for its lifetime, except those of the thread's own faults.
class BlockedSignals {
 public:
  BlockedSignals() {
    sigset_t blocked;
    sigfillset(&blocked);
    for (const int fault : {SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGSEGV, SIGSYS, SIGTRAP}) {
      sigdelset(&blocked, fault);
    }
    pthread_sigmask(SIG_BLOCK, &blocked, &before_);
  }
  BlockedSignals(const BlockedSignals&) = delete;
  ~BlockedSignals() { pthread_sigmask(SIG_SETMASK, &before_, nullptr); }

 private:
  sigset_t before_ = {};
};

// Starts a thread that leaves the signals to the program. `name` has at most 15 bytes.
inline std::thread startThread(const char* name, const void* owner, std::function<void()> body) {
  const BlockedSignals inherited;
  return std::thread([name, owner, body = std::move(body)] {
    pthread_setname_np(pthread_self(), name);
    ownerOfThisThread = owner;
    body();
  });
}

// One thread for each node::Worker. The loop calls all functions.
class Workers {
 public:
  // The workers call `wake` when finish() has something to do.
  explicit Workers(std::function<void()> wake) : wake_(std::move(wake)) {}
  Workers(const Workers&) = delete;
  ~Workers() { stop(); }

  void start(const void* owner) {
    constexpr std::array names = {"raft log", "raft machine", "raft transfer"};
    for (std::size_t i = 0; i < workers_.size(); ++i) {
      workers_[i].thread = startThread(names[i], owner, [this, i] { serve(workers_[i]); });
    }
  }

  void run(node::Worker which, std::function<void()> work, std::function<void()> then) {
    Worker& worker = workers_.at(std::to_underlying(which));
    {
      const std::lock_guard lock(mutex_);
      worker.jobs.push_back({std::move(work), std::move(then)});
    }
    worker.changed.notify_one();
  }

  // Runs `then` for each finished job, or rethrows the exception of its work.
  void finish() {
    std::vector<Job> ended;
    {
      const std::lock_guard lock(mutex_);
      ended.swap(ended_);
    }
    for (const Job& job : ended) {
      if (job.thrown) std::rethrow_exception(job.thrown);
      if (job.then) job.then();
    }
  }

  // Waits for the running jobs, and drops the others.
  void stop() {
    {
      const std::lock_guard lock(mutex_);
      isStopped_ = true;
    }
    for (Worker& worker : workers_) {
      worker.changed.notify_one();
      if (worker.thread.joinable()) worker.thread.join();
      worker.jobs.clear();
    }
    ended_.clear();
  }

 private:
  struct Job {
    std::function<void()> work = {};
    std::function<void()> then = {};
    std::exception_ptr thrown = {};
  };
  struct Worker {
    std::deque<Job> jobs;
    std::condition_variable changed;
    std::thread thread;
  };

  void serve(Worker& worker) {
    for (Job job; take(worker, job);) {
      try {
        job.work();
      } catch (...) {
        job.thrown = std::current_exception();
      }
      job.work = nullptr;  // what it holds may be large, so it is not freed on the loop
      {
        const std::lock_guard lock(mutex_);
        if (job.thrown) isStopped_ = true;  // later jobs may depend on this one
        ended_.push_back(std::exchange(job, {}));
      }
      wake_();
    }
  }

  bool take(Worker& worker, Job& job) {
    std::unique_lock lock(mutex_);
    worker.changed.wait(lock, [&] { return isStopped_ || !worker.jobs.empty(); });
    if (isStopped_) return false;
    job = std::move(worker.jobs.front());
    worker.jobs.pop_front();
    return true;
  }

  std::function<void()> wake_;
  std::mutex mutex_;
  std::array<Worker, 3> workers_;
  std::vector<Job> ended_;
  bool isStopped_ = false;
};

}  // namespace raft::runtime
