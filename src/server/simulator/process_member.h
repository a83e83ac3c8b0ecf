// A runtime::Member on a simulated node. It has the runtime's own queue of calls and status board.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "node/simulator/member.h"
#include "runtime/call_queue.h"
#include "runtime/member_test_support.h"
#include "runtime/status_board.h"

namespace raft::simulator {

// Its Process moves the calls and publishes the status, as the runtime's loop does.
class ProcessMember final : public runtime::PartialMember {
 public:
  ProcessMember(node::simulator::Timeline& timeline, node::simulator::SimulatedMember& simulated,
                Duration timeout)
      : timeline_(timeline), simulated_(simulated), timeout_(timeout) {}

  void propose(std::string command, Callback<std::string> done, TimeLimit timeout) override {
    ++openProposals;
    Callback<std::string> counted = [this, deadline = deadlineAfter(timeout),
                                     done = std::move(done)](Result<std::string> answer) {
      --openProposals;
      if (!answer) lastFailedProposal = timeline_.now();
      if (!answer) simulated_.noteFailure(answer.error(), deadline);
      done(std::move(answer));
    };
    change(&node::Node::propose, std::move(counted), timeout, std::move(command));
  }
  void read(Reader reader, Callback<> done, TimeLimit timeout) override {
    auto begin = [this, reader = std::move(reader), deadline = deadlineAfter(timeout)](
                     node::Node& node, Callback<> complete) {
      node.read(deadline,
                [this, reader, deadline, complete = std::move(complete)](const Result<>& ready) {
                  ready ? reader(*machine) : simulated_.noteFailure(ready.error(), deadline);
                  complete(ready);
                });
    };
    calls.submit(runtime::Effect::Reads, std::move(begin), std::move(done));
  }
  void add(std::string address, Callback<ServerId> done, TimeLimit timeout) override {
    change(&node::Node::add, std::move(done), timeout, std::move(address));
  }
  void remove(ServerId id, Callback<> done, TimeLimit timeout) override {
    change(&node::Node::remove, std::move(done), timeout, id);
  }
  void transfer(std::optional<ServerId> to, Callback<ServerId> done, TimeLimit timeout) override {
    change(&node::Node::transfer, std::move(done), timeout, to);
  }
  void snapshot(Callback<Index> done, TimeLimit timeout) override {
    change(&node::Node::snapshot, std::move(done), timeout);
  }
  void setTime(Callback<> done, TimeLimit timeout) override {
    change(&node::Node::setTime, std::move(done), timeout);
  }
  void expireCalls() override { simulated_.runningNode()->expireCalls(deadlineAfter({})); }
  Status status() const override { return board.status(); }
  void stop() override {
    isStopRequested = true;
    simulated_.wake();
  }

  runtime::CallQueue calls;
  runtime::StatusBoard board;
  const raft::machine::Machine* machine = nullptr;
  bool isStopRequested = false;
  std::uint64_t openProposals = 0;
  Time lastFailedProposal = {};

 private:
  Time deadlineAfter(TimeLimit timeout) const {
    return simulated_.ownTime(timeline_.now() + timeout.valueOr(timeout_));
  }

  template <class T, class Function, class... Arguments>
  void change(Function function, Callback<T> done, TimeLimit timeout, Arguments... arguments) {
    auto begin = [function, deadline = deadlineAfter(timeout),
                  ... arguments = std::move(arguments)](node::Node& node, Callback<T> complete) {
      (node.*function)(arguments..., deadline, std::move(complete));
    };
    calls.submit(runtime::Effect::Changes, std::move(begin), std::move(done));
  }

  node::simulator::Timeline& timeline_;
  node::simulator::SimulatedMember& simulated_;
  const Duration timeout_;
};

}  // namespace raft::simulator
