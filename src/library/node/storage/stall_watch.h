// Raises alarms while the log's syncs are slow, or a job of a worker does not end.
#pragma once
#include <cstdint>

#include "node/alarms.h"
#include "node/limits.h"
#include "node/settings.h"
#include "node/storage/log_queue.h"

namespace raft::node {

class StallWatch {
 public:
  StallWatch(Host& host, const Settings& settings, const wal::Folder& folder, const LogQueue& log,
             Alarms& alarms)
      : host_(host), settings_(settings), folder_(folder), log_(log), alarms_(alarms) {}

  // A snapshot of more data may take longer.
  void tick(std::uint64_t dataBytes);
  // Whether a write of the log does not end, as of the last tick.
  bool isLogStalled() const { return logWaited_ >= maxDiskJobTime; }

 private:
  // An empty job. It ends when the worker has done all jobs before it.
  struct Probe {
    Worker worker;
    bool isQueued = false;
    Duration waited = {};  // in the queue, or else since its end
  };
  void judgeSyncs();
  Duration advance(Probe& probe, Duration passed);

  Host& host_;
  const Settings& settings_;
  const wal::Folder& folder_;
  const LogQueue& log_;
  Alarms& alarms_;
  Time lastTickAt_ = host_.now();
  std::uint64_t logJob_ = 0;
  Duration logWaited_ = {};
  bool isSlow_ = false;
  bool isBusy_ = false;
  Probe machine_ = {Worker::Machine};
  Probe transfer_ = {Worker::Transfer};
};

}  // namespace raft::node
