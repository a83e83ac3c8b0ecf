// Writes a member's backups to files, one after the other, on a thread of its own.
#pragma once
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "machine/machine.h"
#include "node/node.h"
#include "runtime/workers.h"

namespace raft::runtime {

// The loop calls all functions, and the callbacks run within them.
class Backups {
 public:
  // The thread calls `wake` when turn() has something to do.
  Backups(const void* owner, std::function<void()> wake);

  // Freezes or copies the machine's present state, and has it written to `path`.
  void begin(machine::Machine& machine, std::uint64_t cluster, const std::string& path,
             Time deadline, const node::Callback<>& done);
  // Ends the backups that are written, or late.
  void turn();
  Time deadline() const;
  // Ends all backups, and waits for the thread.
  void stop();

 private:
  class Job;
  Result<> startWorker();

  const void* owner_;
  std::function<void()> wake_;
  std::unique_ptr<Workers> worker_;         // from the first backup on
  std::vector<std::shared_ptr<Job>> jobs_;  // until the worker has ended them
};

}  // namespace raft::runtime
