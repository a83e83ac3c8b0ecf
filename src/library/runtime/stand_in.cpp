#include "runtime/stand_in.h"

#include <utility>

#include "runtime/limits.h"
#include "runtime/system.h"

namespace raft::runtime {

void StandIn::start(const void* owner, Network& network, Duration electionTimeout) {
  const Duration interval = electionTimeout / node::heartbeatsPerTimeout;
  thread_ =
      startThread("raft stand-in", owner, [this, &network, interval] { watch(network, interval); });
}

void StandIn::stop() {
  {
    const std::lock_guard lock(mutex_);
    isStopped_ = true;
  }
  stopped_.notify_one();
  if (thread_.joinable()) thread_.join();
}

Result<> StandIn::run(const Member::Reader& reader, const machine::Machine& machine) {
  Result<> result;
  setReading(true);
  try {
    reader(machine);
  } catch (...) {
    result = notDone(Error::Code::Exception, exceptionSentence("The function of the read"));
  }
  setReading(false);
  return result;
}

void StandIn::setReading(bool isReading) {
  const std::lock_guard lock(mutex_);
  isReading_ = isReading;
  intervals_ = 0;
}

bool StandIn::catchUp() {
  const auto events = std::exchange(held_, {});
  for (const auto& event : events) event();
  return !events.empty();
}

void StandIn::watch(Network& network, Duration interval) {
  std::unique_lock lock(mutex_);
  while (!stopped_.wait_for(lock, interval, [this] { return isStopped_; })) {
    if (!isReading_ || intervals_ == maxStandInHeartbeats) continue;
    if (++intervals_ == 1) continue;  // the read may have just begun
    node_->keepAlive();
    network.suspendAccepting();
    network.wait(Duration::zero());
    network.resumeAccepting();
    network.wake();  // that wait may have taken a wake() for the loop
  }
}

void StandIn::received(node::LinkId link, std::string_view bytes) {
  if (!isReading_) return node_->received(link, bytes);
  held_.emplace_back([this, link, kept = std::string(bytes)] { received(link, kept); });
}

void StandIn::closed(node::LinkId link, const std::string& why) {
  if (!isReading_) return node_->closed(link, why);
  held_.emplace_back([this, link, kept = why] { closed(link, kept); });
}

void StandIn::refused(node::LinkId link) {
  if (!isReading_) node_->refused(link);
}

}  // namespace raft::runtime
