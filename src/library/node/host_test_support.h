// A host whose clock stands still, and which does nothing that it is asked to do.
#pragma once
#include <functional>
#include <string>

#include "node/host.h"

namespace raft::node {

struct IdleHost : Host {
  Time now() override { return {}; }
  Duration wallTime() override { return {}; }
  void dial(LinkId, const std::string&) override {}
  void send(LinkId, std::string) override {}
  void close(LinkId) override {}
  void run(Worker, std::function<void()>, std::function<void()>) override {}
  void report(const Event&) override {}
};

}  // namespace raft::node
