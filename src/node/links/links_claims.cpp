// Which process is a member. A copy of a data directory has its member's identity, so a Hello with
// a known identity is only a claim.
//
// A claim is refused while another process of that member answers. That one may just have died, so
// it is asked: if it replies, both run at once, and the claimant is told. A claim from a new
// address also waits until the member has been silent for a while, and must prove the password.
#include <algorithm>
#include <utility>

#include "machine/replicated.h"
#include "node/limits.h"
#include "node/links/links.h"
#include "node/words.h"

namespace raft::node {

void Links::onTrustedHello(LinkId id, Link& link, const Hello& hello) {
  const bool isClaim = link.kind != Handshake::Kind::Peer && hello.cluster == roster_.cluster &&
                       hello.from.id != roster_.self.id && isPresentMember(roster_, hello.from) &&
                       isPrintableAddress(hello.from.address);
  link.claim.reset();
  if (!isClaim) return onHello(id, link, hello);
  link.claim = hello;
  link.version = hello.version;
  if (link.version < identityProtocol || link.process) return decideClaim(id, link);
  // The peer's ProcessReport follows once it knows this member's protocol.
  link.hasSentHello ? sendVersions(link) : sendHello(link, helloOf(roster_));
}

// The report precedes each Rpc and each admission. So no entry passes between two members that
// would apply it differently, and only a majority of one kind serves.
void Links::onProcessReport(Link& link, const ProcessReport& process) {
  link.process = process;
  const std::uint64_t own = process_.fingerprint;
  if (own == 0 || process.fingerprint == 0 || process.fingerprint == own) return;
  const std::string address = link.claim ? link.claim->from.address : link.peer.address;
  link.claim.reset();
  link.kind = Handshake::Kind::Refused;
  selectSendLinks();
  reportOnce(event::PeerRefused{
      isPrintableAddress(address) ? address : "",
      "it computes other results than this member, so their data would diverge. Replace one of "
      "them, so that all members have the same kind of processor and system"});
}

void Links::decideClaim(LinkId id, Link& link) {
  if (!link.claim) return;
  const Hello hello = *link.claim;
  if (isContested(link, hello.from)) {
    link.kind = Handshake::Kind::Refused;
    const LinkId rival = answeringRivalOf(link, hello.from);
    if (awaitsDial(link, hello.from))
      reportOnce(event::PeerRefused{
          hello.from.address, "its password differs, so it must first answer at that address"});
    if (rival == 0) return;
    if (links_.at(rival).version >= identityProtocol) return send(rival, AliveRequest{id});
    return reportOnce(event::PeerRefused{
        hello.from.address, words("member ", hello.from.id, " answers at another address")});
  }
  link.claim.reset();
  // A cluster without a password asks for no proof, so a copy with a password must refuse it.
  const bool mayBeCopy =
      callbacks_.hasMoved() && !link.hasPassword && link.version >= passwordProtocol;
  if ((hasMoved(hello.from) || mayBeCopy) && host_.hasPassword() && !link.hasProved)
    return refuseStranger(link, hello);
  for (auto& [otherId, other] : links_) {
    if (areRivals(other, link, hello.from)) other.kind = Handshake::Kind::Refused;
  }
  onHello(id, link, hello);
}

// The processes of an earlier release differ only by their addresses.
bool Links::areRivals(const Link& accepted, const Link& claimant, const MemberRecord& claimed) {
  if (accepted.kind != Handshake::Kind::Peer || accepted.peer.id != claimed.id) return false;
  if (accepted.process && claimant.process)
    return accepted.process->token != claimant.process->token;
  return accepted.peer.address != claimed.address;
}

LinkId Links::answeringRivalOf(const Link& claimant, const MemberRecord& claimed) const {
  for (const auto& [id, link] : links_) {
    if (areRivals(link, claimant, claimed) && isAnswering(id)) return id;
  }
  return 0;
}

bool Links::hasMoved(const MemberRecord& claimed) const {
  const MemberRecord* known = machine::find(roster_.members, claimed.id);
  return known != nullptr && known->address != claimed.address;
}

// Anybody can name the known address. Without the password, only a dial shows who is there.
bool Links::awaitsDial(const Link& claimant, const MemberRecord& claimed) const {
  const bool hasOtherPassword =
      host_.hasPassword() && !claimant.hasProved && claimant.version >= passwordProtocol;
  return hasOtherPassword && !hasMoved(claimed) && claimant.dialledAddress != claimed.address &&
         !answering().contains(claimed.id);
}

// After a start or a broken connection, the member at the known address gets time to answer first.
bool Links::isContested(const Link& claimant, const MemberRecord& claimed) const {
  if (answeringRivalOf(claimant, claimed) != 0 || awaitsDial(claimant, claimed)) return true;
  const auto heard = lastHeardAt_.find(claimed.id);
  const Duration silence = host_.now() - (heard == lastHeardAt_.end() ? startedAt_ : heard->second);
  return hasMoved(claimed) && silence < timeoutsUntilUnresponsive * settings_.electionTimeout;
}

// Only the process that has started later is told to stop, so two peers never stop both. The
// earlier one has mostly missed entries, and then stops by its watermark.
void Links::onAlive(const Link& first, LinkId second) {
  const auto found = links_.find(second);
  if (found == links_.end()) return;
  Link& link = found->second;
  const std::optional<Hello> claim = std::exchange(link.claim, std::nullopt);
  if (!claim || !areRivals(first, link, claim->from)) return;
  const bool isEarlier =
      link.process && first.process && link.process->start < first.process->start;
  if (link.process) append(link, isEarlier ? Packet(callbacks_.watermarks()) : DuplicateNotice{});
  if (!isEarlier) callbacks_.duplicateFound(claim->from);
  reportOnce(event::PeerRefused{claim->from.address,
                                words("another process of member ", claim->from.id, " answers")});
}

// A refused connection has lost packets, so it is closed, and the next one is accepted.
void Links::reviewClaims() {
  std::vector<LinkId> settled;
  for (const auto& [id, link] : links_) {
    if (link.kind == Handshake::Kind::Peer) {
      Time& heardAt = lastHeardAt_[link.peer.id];
      heardAt = std::max(heardAt, link.lastReceivedAt);
    } else if (link.kind == Handshake::Kind::Refused && link.claim &&
               !isContested(link, link.claim->from)) {
      settled.push_back(id);
    }
  }
  for (const LinkId id : settled) close(id, {});
}

// This member may be a wiped founder. But the word of a stranger must not end its folder.
void Links::noteDispute(const Hello& hello) {
  contacts_.onDispute(isPrintableAddress(hello.from.address) ? hello.from.address : "");
  disputedUntil_ = host_.now() + timeoutsUntilRejectionEnds * settings_.electionTimeout;
}

}  // namespace raft::node
