#include "torment/messaging/call.h"

#include <format>

#include "torment/history.h"
#include "torment/testbed.h"

namespace raft::torment {

std::string whereAndWhen(const Call& call) {
  const char* const outcome = call.outcome == linear::Outcome::Unknown   ? ", unknown"
                              : call.outcome == linear::Outcome::NotDone ? ", not done"
                                                                         : "";
  return std::format("at {} ({} to {}{})", letterOf(call.server), secondsOf(call.begin),
                     secondsOf(call.end), outcome);
}

}  // namespace raft::torment
