// Carries the packets by which a recovered cluster retires the old one (members/succession.h).
#include <algorithm>
#include <format>

#include "node/limits.h"
#include "node/links/links.h"

namespace raft::node {

// A member reads nothing after the Hello of another cluster. So a notice precedes the answer to a
// dialler, and takes a connection of its own to a member that was dialled.
void Links::onOtherCluster(const Hello& hello, Link& link) {
  if (!hasCommonProtocol(hello)) return;
  const std::string& dialled = link.dialledAddress;
  if (dialled.empty()) {
    for (const std::string& address : succession_.onCall(hello))
      open(address, Handshake::Role::Prober);
    if (isRecoveredCluster(hello.cluster) && callbacks_.hasQuorum())
      append(link, QuorumNotice{roster_.cluster});
  }
  for (const RetireNotice& notice : succession_.noticesFor(hello, dialled))
    append(dialled.empty() ? link : openCourier(dialled), notice);
}

Links::Link& Links::openCourier(const std::string& address) {
  open(address, Handshake::Role::Prober);
  Link& courier = links_.at(lastId_);
  courier.handshake.refuse();
  courier.out.clear();
  return courier;
}

// The look is the first round of probes. After a restore, it also waits for a first caller,
// which may first have to give up a dial that nobody answers.
void Links::continueLook() {
  if (!succession_.awaitsAnswers() || probeAt_ == Time()) return;
  const Duration oldTimeout = std::max(settings_.electionTimeout, assumedOldTimeout);
  const Time calledBy =
      startedAt_ + (std::max(timeoutsBetweenProbes, timeoutsUntilDisconnect) + 1) * oldTimeout;
  if ((succession_.awaitsCallers() && host_.now() < calledBy) ||
      std::ranges::any_of(links_, [](const auto& each) { return each.second.isProbe(); })) {
    probeAt_ = host_.now() + settings_.electionTimeout;
  } else {
    succession_.endLook();
    probeAt_ = {};
  }
}

bool Links::mustObey(const RetireNotice& notice, Link& link) {
  if (!isPrintableAddress(notice.successor) || !ServerSet::canHold(notice.survivor)) return false;
  const auto refuse = [&](const std::string& why) {
    reportOnce(event::PeerRefused{notice.successor,
                                  std::format("it would retire this cluster, but {}. If it has "
                                              "replaced this cluster, stop this member",
                                              why)});
    return false;
  };
  if (!link.handshake.isPeer()) {
    if (link.dialledAddress.empty()) link.handshake.refuse();  // a stranger gets one guess
    if (!succession_.namesOwnCluster(notice)) return false;
    if (!succession_.provesPassword(notice)) return refuse("has another password");
  }
  if (!succession_.isFromCopy(notice, answering() | ServerSet{roster_.self.id})) return true;
  return refuse(std::format("was recovered from a copy of member {}", notice.survivor));
}

}  // namespace raft::node
