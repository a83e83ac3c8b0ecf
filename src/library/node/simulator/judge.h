// What a judge sees of each member of a seeded run. A violation fails the timeline.
#pragma once
#include "node/event.h"
#include "node/history_reports.h"
#include "node/result.h"
#include "node/wire/protocol.h"
#include "raft/server.h"

namespace raft::node::simulator {

class SimulatedMember;

class Judge {
 public:
  virtual ~Judge() = default;

  virtual void beforeStart(SimulatedMember& /*member*/) {}
  // The error is Stopped after a crash within the start.
  virtual void afterStart(const SimulatedMember& /*member*/, const Result<>& /*started*/) {}
  virtual void beforeTurn(const SimulatedMember& /*member*/) {}
  virtual void afterTurn(const SimulatedMember& /*member*/) {}
  virtual void stepped(const SimulatedMember& /*member*/, const Effects& /*effects*/,
                       const Server& /*server*/) {}
  virtual void sent(const SimulatedMember& /*member*/, const Packet& /*packet*/) {}
  virtual void reported(const SimulatedMember& /*member*/, const Event& /*event*/) {}
  virtual void lostHistory(const SimulatedMember& /*member*/, const HistoryLoss& /*loss*/) {}
  // A command or a read has failed. `isLate`: its deadline has come.
  virtual void failed(const SimulatedMember& /*member*/, const Error& /*error*/, bool /*isLate*/) {}
};

}  // namespace raft::node::simulator
