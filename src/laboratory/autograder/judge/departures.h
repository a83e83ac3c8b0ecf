// Finds departures from Figure 2 that cost only time. Each needs the `role` and the `term`.
//
// Like the judge, it reports only what certainly happened: it sees no timer, and a program may
// queue its input, or use other timeouts than it has told.
#pragma once
#include <cstdint>
#include <optional>
#include <vector>

#include "autograder/judge/rules.h"
#include "autograder/record.h"

namespace raft::autograder {

class Departures {
 public:
  // `record` must outlive it.
  explicit Departures(const Record& record) : record_(record), servers_(record.servers) {}

  // The departure that this event shows. Requires all events of the record, in order.
  std::optional<Finding> in(const Event& event);

 private:
  struct Heard {
    Time time;
    ServerId from;
    std::uint64_t term = 0;  // the sender's term
  };
  // What one server has done since its role or its term last changed.
  struct Watch {
    Time since = {};                      // that change
    Time reset = {};                      // the last possible reason to reset the timer
    std::optional<Heard> noReason = {};   // the last message since then
    std::optional<Heard> vote = {};       // that it has granted
    std::optional<Heard> heartbeat = {};  // the last; of a candidate: the first
    std::optional<Heard> newerTerm = {};  // in a response
    bool hasSent = false;
    bool beganTerm = false;  // the server is no pre-candidate
  };

  const Message* received(const Step& step) const;
  Duration longestTimeout() const;
  Duration shortestTimeout() const;
  std::optional<Finding> checkTimer(const Step& step, const Watch& watch) const;
  std::optional<Finding> checkRole(const Step& step, const Watch& watch) const;
  std::optional<Finding> checkSameVote(const Step& step, const Watch& watch) const;
  std::optional<Finding> checkCommit(const Step& step) const;
  void track(const Step& step, Watch& watch) const;
  void trackMessage(const Step& step, const Message& message, Watch& watch) const;

  const Record& record_;
  std::vector<Watch> servers_;
  Time now_ = {};
};

}  // namespace raft::autograder
