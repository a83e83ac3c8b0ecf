// Not in the thesis: how a cluster stays available with voters that lack the setting canLead.
//
// Such a voter counts for a commit, so it may be the only running server with a committed entry. It
// then refuses every candidate (§5.4.1), and nobody else can pass that entry on. So it stands in:
// it starts an election after all, and hands over once a voter that can lead has caught up
// (priority.cpp).
//
// A leader learns from each answer whether its sender can lead. It makes no change of members after
// which none of the voters can.
#include <algorithm>

#include "raft/beyond_figure2.h"

namespace raft {

namespace {

// Another server may still win. After this many election timeouts, that is unlikely.
constexpr std::uint32_t timeoutsToWait = 3;

}  // namespace

// This server has refused a vote or a pre-vote, and the candidate's log is older than its own.
void BeyondFigure2::noteOlderLog(ServerId candidate) {
  if (settings.beyond.canLead || is<Leader>() || !configuration.isVoter(candidate)) return;
  inTheWay = std::max(inTheWay, std::uint32_t{1});
}

void BeyondFigure2::noteTimeoutInTheWay() {
  if (inTheWay != 0 && !standsIn()) ++inTheWay;
}

bool BeyondFigure2::standsIn() const { return inTheWay > timeoutsToWait; }

// Those that can lead, or have not told this leader yet.
ServerSet BeyondFigure2::whoCanLead(const ServerSet& servers) const {
  return those(servers, [&](ServerId server) {
    if (server == id) return settings.beyond.canLead;
    return !configuration.contains(server) || as<Leader>()->of(server).beyond.canLead;
  });
}

bool BeyondFigure2::removesVoters(const Configuration& target) const {
  return !(configuration.voters - target.voters).empty();
}

bool BeyondFigure2::leavesNoLeader(const Configuration& target) const {
  return removesVoters(target) && whoCanLead(target.voters).empty();
}

// Whether one of these voters is known to start elections: it can lead, and it has the latest
// configuration, so it knows that it is a voter.
bool BeyondFigure2::hasSuccessorIn(const ServerSet& voters) const {
  const Index configured = std::max({configurationIndex, log.baseIndex(), Index{1}});
  const auto knows = [&](ServerId server) {
    return server == id || as<Leader>()->of(server).matchIndex >= configured;
  };
  return !those(whoCanLead(voters), knows).empty();
}

// Whether the old voters are still needed, because only they would start an election.
bool BeyondFigure2::awaitsSuccessorIn(const ServerSet& voters) const {
  return !whoCanLead(voters).empty() && !hasSuccessorIn(voters);
}

}  // namespace raft
