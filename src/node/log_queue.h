// Group commit: one job at a time writes all that has come since the last one, with one sync.
#pragma once
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "node/host.h"
#include "wal/log.h"

namespace raft::node {

class LogQueue {
 public:
  // Gives the server a Written or a WriteFailed.
  using Step = std::function<void(const Input&)>;

  // After a failure, it tries again after `pause`. After as much idle time, it seals the log.
  LogQueue(Host& host, wal::Folder& folder, wal::Log log, Duration pause, Step step);

  void add(Write write) { queued_.push_back(std::move(write)); }
  // Writes the member file, before the writes that are added later.
  void addMemberFile(std::string contents) { memberFile_ = std::move(contents); }

  // Whether the message may leave. Otherwise release() returns it when its write is durable.
  bool letsPass(const Send& send);
  std::optional<Envelope> release();

  // Begins a job if one is due. With `closing`, a seal is due at once, and nothing after a
  // failure.
  void turn(bool closing);
  bool isBusy() const { return isBusy_; }
  // Why the last job failed. Empty if it did not.
  const std::string& problem() const { return problem_; }
  // The last included index of the snapshot that the log on the disk names.
  Index durableSnapshot() const { return durableSnapshot_; }

 private:
  struct Job {
    std::optional<std::string> memberFile;
    std::vector<Write> writes;
    wal::Result<> result = {};
  };
  void perform(Job& job);
  void succeed(const Job& job);
  void fail(Job& job);

  Host& host_;
  wal::Folder& folder_;
  wal::Log log_;  // the lane has it while a job runs
  Duration pause_;
  Step step_;
  std::vector<Write> queued_ = {};
  std::optional<std::string> memberFile_ = {};
  std::deque<Send> held_ = {};
  WriteId durable_ = 0;
  Index durableSnapshot_;
  bool isBusy_ = false;
  bool isWitnessed_ = false;
  Time endedAt_ = {};  // the last job
  std::string problem_ = {};
};

}  // namespace raft::node
