#include "node/calls/read_quorum.h"

#include <utility>

#include "node/limits.h"
#include "raft/quorum.h"

namespace raft::node {

void ReadQuorum::onStep() {
  isHolding_ = false;
  const Leader* leader = server_.as<Leader>();
  const Round ended = std::exchange(round_, leader ? leader->beyond.reads.round : Round{0});
  if (ended == round_) return;
  const Time now = host_.now();
  const Duration heartbeat = server_.settings.heartbeatInterval;
  if (leader && ended != Round{0} && held_.empty()) {
    chosen_ = those(server_.configuration.allVoters(), [&](ServerId voter) {
      return voter == server_.id || leader->of(voter).beyond.round >= ended;
    });
    chooseAt_ = now + heartbeat;
  }
  held_.clear();
  isHolding_ = round_ != Round{0} && now < chooseAt_ && isMajority(chosen_, server_.configuration);
  askAllAt_ = now + heartbeat / readPatienceDivisor;
}

bool ReadQuorum::hold(const Envelope& envelope) {
  if (!isHolding_ || chosen_.contains(envelope.to)) return false;
  const auto* request = std::get_if<AppendEntries::Request>(&envelope.message);
  if (request == nullptr || !request->entries.empty() || request->round < round_) return false;
  held_.push_back(envelope);
  return true;
}

void ReadQuorum::turn(Time now) {
  if (now < deadline()) return;
  for (const Envelope& envelope : held_) links_.send(envelope);
  held_.clear();
}

}  // namespace raft::node
