// Carries the packets between a recovered cluster and the old one (members/succession.h, rivals.h).
#include <algorithm>
#include <format>

#include "node/limits.h"
#include "node/links/links.h"

namespace raft::node {

// A member reads nothing after the Hello of another cluster, so all of this precedes the answer.
void Links::onOtherCluster(const Hello& hello, Link& link) {
  if (link.dialledAddress.empty() && hasCommonProtocol(hello)) {
    for (const std::string& address : succession_.onCall(hello))
      open(address, Handshake::Role::Prober);
    if (callbacks_.hasQuorum() && rivals_.claimsTo(hello))
      append(link, QuorumNotice{roster_.cluster});
  }
  sendRetireNotices(hello, link);
}

// A member that was dialled has had the Hello, so its notices take connections of their own.
void Links::sendRetireNotices(const Hello& hello, Link& link) {
  if (!hasCommonProtocol(hello)) return;
  const std::string& dialled = link.dialledAddress;
  for (const RetireNotice& notice : succession_.noticesFor(hello, dialled)) {
    append(dialled.empty() ? link : openCourier(dialled), notice);
    link.answer.getsRetireNotice = true;
  }
}

// A member without a password gets a challenge from one that has any.
bool Links::hasSamePassword(const Link& link) const {
  return link.handshake.proof() == (host_.hasPassword() ? Proof::Given : Proof::None);
}

// Takes the first Hello at an address that this member has dialled.
void Links::noteRival(const Link& link) {
  Rivals::Answer answer = link.answer;
  answer.isProved = hasSamePassword(link);
  if (!rivals_.onAnswer(link.dialledAddress, link.handshake.hello(), answer)) return;
  for (const auto& [peer, id] : sendLinks_) {
    if (links_.at(id).handshake.hello().version >= firstProtocolWithRivals)
      send(id, RivalNotice{link.dialledAddress});
  }
}

std::string Links::successorOfAddress() const {
  return host_.now() < successorOfAddress_.until ? successorOfAddress_.address : "";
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
    if (roster_.self.id == ServerId{0} && succession_.provesPassword(notice)) {
      successorOfAddress_ = {notice.successor,
                             host_.now() + timeoutsUntilRejectionEnds * settings_.electionTimeout};
    }
    if (!succession_.namesOwnCluster(notice)) return false;
    if (!succession_.provesPassword(notice)) return refuse("has another password");
  }
  if (!succession_.isFromCopy(notice, answering() | ServerSet{roster_.self.id})) return true;
  return refuse(std::format("was recovered from a copy of member {}", notice.survivor));
}

}  // namespace raft::node
