// Measures the data directory and its disk. A worker does that, since a disk may hang.
#pragma once
#include <memory>

#include "node/host.h"
#include "runtime/limits.h"
#include "runtime/posix_folder.h"

namespace raft::runtime {

class DiskMeter {
 public:
  // Begins the next measurement if it is due.
  void turn(node::Host& host, PosixFolder& folder) {
    if (host.now() < measureAt_) return;
    measureAt_ = Time::max();
    const auto found = std::make_shared<node::DiskUsage>();
    const auto then = [this, &host, found] {
      usage = *found;
      measureAt_ = host.now() + diskUsageInterval;
    };
    host.run(node::Worker::Transfer, [&folder, found] { *found = folder.usage(); }, then);
  }

  node::DiskUsage usage = {};

 private:
  Time measureAt_ = {};
};

}  // namespace raft::runtime
