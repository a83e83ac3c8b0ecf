// A program that runs on a simulated member's loop, such as the Redis server.
#pragma once
#include <memory>

#include "machine/machine.h"
#include "node/event.h"

namespace raft::node::simulator {

// It outlives the member's processes.
class Service {
 public:
  virtual ~Service() = default;

  // A process begins. Returns the state machine for its node.
  virtual std::unique_ptr<machine::Machine> attach() = 0;
  virtual void onStarted() = 0;
  virtual void beforeTurn() = 0;
  virtual void afterTurn() = 0;
  virtual void onEvent(const Event& event) = 0;
  // Begins a clean stop, as SIGTERM does.
  virtual void stop() = 0;
  // The process has ended, perhaps within its start.
  virtual void detach() = 0;
  // An empty state machine for the offline tools.
  virtual std::unique_ptr<machine::Machine> blankMachine() const = 0;
};

}  // namespace raft::node::simulator
