// Threads that do slow jobs for a member's loop.
#pragma once
#include <cstddef>
#include <deque>
#include <exception>
#include <functional>
#include <initializer_list>
#include <mutex>
#include <utility>
#include <vector>

#include <semaphore.h>

#include "runtime/threads.h"

namespace raft::runtime {

// Each worker is a thread that runs its jobs in order. The loop calls all functions.
class Workers {
 public:
  // The workers call `wake` when finish() has something to do.
  explicit Workers(std::function<void()> wake) : wake_(std::move(wake)) {}
  Workers(const Workers&) = delete;
  ~Workers() { stop(); }

  // Starts a worker for each name. Their numbers begin with 0.
  void start(const void* owner, std::initializer_list<const char*> names) {
    for (const char* name : names) {
      Worker& worker = workers_.emplace_back();
      worker.thread = startThread(name, owner, [this, &worker] { serve(worker); });
    }
  }

  void run(std::size_t number, std::function<void()> work, std::function<void()> then) {
    Worker& worker = workers_.at(number);
    {
      const std::lock_guard lock(mutex_);
      worker.jobs.push_back({std::move(work), std::move(then)});
    }
    ::sem_post(&worker.changes);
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
      ::sem_post(&worker.changes);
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
    Worker() { ::sem_init(&changes, 0, 0); }
    ~Worker() { ::sem_destroy(&changes); }

    std::deque<Job> jobs;
    // One for each job, and for the stop. A condition variable takes more system calls, and
    // std::counting_semaphore spins.
    sem_t changes = {};
    Thread thread;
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
    while (::sem_wait(&worker.changes) != 0) continue;  // after a signal
    const std::lock_guard lock(mutex_);
    if (isStopped_) return false;
    job = std::move(worker.jobs.front());
    worker.jobs.pop_front();
    return true;
  }

  std::function<void()> wake_;
  std::mutex mutex_;
  std::deque<Worker> workers_;
  std::vector<Job> ended_;
  bool isStopped_ = false;
};

}  // namespace raft::runtime
