// The status of a member, which its loop publishes and any thread reads.
#pragma once
#include <algorithm>
#include <cstdint>
#include <mutex>
#include <string>
#include <utility>

#include "node/status.h"

namespace raft::runtime {

// Only the loop calls its functions, except for status().
class StatusBoard {
 public:
  Status status() const {
    const std::lock_guard lock(mutex_);
    return status_;
  }
  RoleName role() const { return status_.role; }
  Term term() const { return status_.term; }
  std::optional<ServerId> leader() const { return status_.leader; }
  // The sentence about the first exception, or empty.
  const std::string& exception() const { return exception_; }

  // Publishes the node's status, with what the runtime knows beyond it.
  void publish(Status status) {
    status.isStopped = phase_ == Phase::Stopped;
    if (phase_ != Phase::Running) forgetCluster(status);
    if (!exception_.empty()) {
      status.problem = exception_;
      status.problemCode = Error::Code::Exception;
      status.noQuorum.reset();
    }
    const std::lock_guard lock(mutex_);
    std::swap(status_, status);
  }

  // Precedes the function of a read. A caller whose timeout has passed takes its result at once,
  // and may ask for its position before the turn ends.
  void noteApplied(Index index) {
    if (index == status_.lastApplied) return;
    const std::lock_guard lock(mutex_);
    status_.lastApplied = index;
    status_.commitIndex = std::max(status_.commitIndex, index);
  }
  void noteException(std::string sentence) {
    if (exception_.empty()) exception_ = std::move(sentence);
    publish(status_);
  }
  // The member takes no more part in its cluster.
  void noteClosing() { enter(Phase::Closing); }
  // By now, the member has released its port and its folder.
  void noteStopped() { enter(Phase::Stopped); }

 private:
  enum class Phase : std::uint8_t { Running, Closing, Stopped };

  void enter(Phase phase) {
    phase_ = phase;
    publish(status_);
  }

  // Nothing updates these fields any more, so they would soon be wrong.
  static void forgetCluster(Status& status) {
    status.role = RoleName::Follower;
    status.standing = Standing::Stops;
    status.leader.reset();
    status.failureTolerance = 0;
    for (MemberStatus& member : status.members) {
      member.lag.reset();
      member.lagTime.reset();
      if (member.id != status.id) {
        member.isConnected = member.answers = member.isUsable = false;
        member.health = MemberHealth::Silent;
        member.report.reset();
      }
      if (member.report) member.report->role = RoleName::Follower;
    }
  }

  Phase phase_ = Phase::Running;
  std::string exception_;
  mutable std::mutex mutex_;  // the loop needs it only to write
  Status status_;
};

}  // namespace raft::runtime
