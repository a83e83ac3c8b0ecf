// Keeps the leader in office while the function of a read holds up a member's loop.
//
// A thread then sends signs of life. For that it must serve the sockets, so the network's events
// pass through here, and wait for the loop.
#pragma once
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <vector>

#include "node/node.h"
#include "runtime/member.h"
#include "runtime/network.h"
#include "runtime/threads.h"

namespace raft::runtime {

// The loop calls all functions.
class StandIn final : public Network::Events {
 public:
  StandIn(node::Host& host, const std::unique_ptr<node::Node>& node) : host_(host), node_(node) {}
  StandIn(const StandIn&) = delete;
  ~StandIn() override { stop(); }

  // Requires that nothing but the node uses the network's context. Without it, no thread stands by.
  void start(const void* owner, Network& network, Duration electionTimeout);
  void stop();
  // Runs the function of a read. Its exception becomes an error.
  Result<> run(const Member::Reader& reader, const machine::Machine& machine);
  // Passes on the events that have waited. Call it before each Network::wait().
  // Returns whether there were any. The windows of the senders bound them.
  bool catchUp();

 private:
  node::LinkId accepted() override { return node_->accepted(); }
  void received(node::LinkId link, std::string_view bytes) override;
  void closed(node::LinkId link, const std::string& why) override;
  void refused(node::LinkId link) override;
  void report(const node::Event& event) override { host_.report(event); }

  void setReading(bool isReading);
  void watch(Network& network, Duration interval);

  node::Host& host_;
  const std::unique_ptr<node::Node>& node_;
  std::mutex mutex_;  // the thread holds it while it stands in
  std::condition_variable stopped_;
  bool isStopped_ = false;
  bool isReading_ = false;
  int intervals_ = 0;  // that have ended during this read
  std::vector<std::function<void()>> held_ = {};
  Thread thread_;
};

}  // namespace raft::runtime
