// What clients did to one queue, and whether a job is lost, duplicated or out of order.
//
// The rules use only the order of calls and replies, so a slow machine only weakens them. A pop
// without a reply may have taken the first job, and so excuses one that is missing or that others
// passed, but not one of each.
#pragma once
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "torment/messaging/call.h"

namespace raft::torment {

// A pop of unknown outcome takes no job later than this after its client gave up. The server's own
// deadline is much shorter, but counts by the cluster's time, which faults can hold back.
constexpr Duration maxPopDelay = std::chrono::seconds(15);
// A member may let its consumers wait for this long on purpose, as after a pop that has failed.
constexpr Duration maxWakeDelay = std::chrono::milliseconds(250);

struct Push {
  Call call = {};
  std::string job = {};  // no other push has it
};

struct Pop {
  Call call = {};
  std::optional<std::string> job = {};  // a pop that is done and has none has timed out
  Duration timeout = {};
  // The client left without a reply. By the call's end, any job was back, or after a move in the
  // second list. The outcome is unknown all the same: it may have held a job for a while.
  bool isReturned = false;
  // The LREM after a move. Mismatch: it did not remove exactly one job.
  Call removal = {.outcome = linear::Outcome::NotDone};
};

struct QueueHistory {
  std::string name = {};
  bool isReliable = false;  // consumers move each job to a second list, and then remove it there
  std::vector<Push> pushes = {};
  std::vector<Pop> pops = {};
  // After all other calls, one read has seen both lists.
  Call finalRead = {};
  std::vector<std::string> waiting = {};  // in the order in which pops would take them
  std::vector<std::string> moved = {};
};

struct QueueVerdict {
  std::optional<std::string> mistake = {};  // sentences
  std::uint64_t delivered = 0;
  std::uint64_t lostWithReplies = 0;  // missing, but a pop of unknown outcome may have taken each
};

QueueVerdict judgeQueue(const QueueHistory& history);
// A line for each call, in the order of their beginnings.
std::string linesOf(const QueueHistory& history);

}  // namespace raft::torment
