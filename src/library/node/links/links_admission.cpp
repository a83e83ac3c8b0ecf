// Gives each handshake its verdict, from what all connections show together.
#include <algorithm>
#include <format>
#include <utility>

#include "machine/replicated.h"
#include "node/limits.h"
#include "node/links/links.h"

namespace raft::node {

namespace {

// A refused connection stays open until it times out. Then the dialler tries again.
constexpr int timeoutsToMeetAgain = timeoutsUntilDisconnect + (2 * timeoutsBetweenDials);

std::string printableAddressOf(const Hello& hello) {
  return isPrintableAddress(hello.from.address) ? hello.from.address : "";
}

// Whether the first is a peer, and the second another process of that member. A process that has
// yet to send its report differs only by its address.
bool areRivals(const Handshake& accepted, const Handshake& claimant) {
  const MemberRecord& peer = accepted.hello().from;
  if (!accepted.isPeer() || peer.id != claimant.hello().from.id) return false;
  if (accepted.process() && claimant.process())
    return accepted.process()->token != claimant.process()->token;
  return peer.address != claimant.hello().from.address;
}

}  // namespace

void Links::noteHello(Link& link, const Hello& hello) {
  if (isOfOtherCluster(roster_, hello)) onOtherCluster(hello, link);
  if (hello.cluster == 0 && link.isProbe()) sendRetireNotices(hello, link);
  const bool isCall =
      link.dialledAddress.empty() && link.handshake.state() == Handshake::State::Opening;
  if (isCall && hello.cluster == roster_.cluster && hasCommonProtocol(hello) &&
      callbacks_.hasQuorum())
    append(link, QuorumNotice{roster_.cluster});
  if (!link.dialledAddress.empty())
    contacts_.onAnswer(link.dialledAddress, isOfSecondCluster(roster_, hello));
  if (hello.from.id != ServerId{0}) contacts_.onMemberAt(link.dialledAddress, hello);
  if (!link.isProbe() && isFormerCluster(roster_, hello)) noteDispute(hello);
}

void Links::reportRefusedPassword(const Link& link) {
  const std::string address = link.dialledAddress.empty()
                                  ? printableAddressOf(link.handshake.hello())
                                  : link.dialledAddress;
  reportOnce(event::PeerRefused{
      address, host_.hasPassword()
                   ? "it refuses this member's password. Give all members the same one, and the "
                     "same admin password if any has one"
                   : "it asks for a password, and this member has none"});
}

void Links::reportRefusedStandby(const Link& link, const StandbyRefusal& refusal) {
  if (!link.isWaiting() || refusal.why.empty()) return;
  reportOnce(event::PeerRefused{
      link.peer().address, "it admits no standby while " + refusal.why.substr(0, maxProblemBytes)});
}

Admission Links::judge(const Link& link) const {
  const Handshake& handshake = link.handshake;
  const Hello& hello = handshake.hello();
  const std::uint64_t fingerprint = handshake.process() ? handshake.process()->fingerprint : 0;
  return admit({
      .roster = roster_,
      .hello = hello,
      .needsProof = host_.hasPassword(),
      .proof = handshake.proof(),
      .isPeer = handshake.isPeer(),
      .dialledAddress = link.dialledAddress,
      .isInvited = contacts_.invites(hello),
      .hasOtherFingerprint =
          fingerprint != 0 && process_.fingerprint != 0 && fingerprint != process_.fingerprint,
      .hasSelfMoved = callbacks_.hasMoved(),
      .ownCopyAddress = host_.now() < ownCopyRunsUntil_ ? ownCopyAddress_ : "",
      .hasAnsweringRival = answeringRivalOf(link) != 0,
      .isAnswering = answering().contains(hello.from.id),
      .mayStillAnswer =
          silenceOf(hello.from.id) < timeoutsUntilUnresponsive * settings_.electionTimeout,
  });
}

void Links::decide(LinkId id, Link& link) {
  using Kind = Admission::Kind;
  const Hello& hello = link.handshake.hello();
  const bool wasPeer = link.handshake.isPeer();
  noteOwnCopy(link.handshake);
  if (link.dialledAddress.empty() && hasSamePassword(link) && rivals_.onCall(hello))
    probe({hello.from.address}, {});
  Admission admission = judge(link);
  const bool isAccepted = admission.kind == Kind::Peer || admission.kind == Kind::Waiting;
  if (isAccepted && !mergeHello(roster_, hello))
    admission = {Kind::Refused, "its greeting is malformed"};
  link.handshake.conclude(admission.kind);
  sendHandshake(link);
  const std::string address = printableAddressOf(hello);
  if (!admission.why.empty()) reportOnce(event::PeerRefused{address, admission.why});
  if (admission.kind == Kind::Peer && !wasPeer) onNewPeer(id, link);
  if (admission.kind == Kind::Deferred) onDeferred(id, link);
  if (admission.kind == Kind::WrongPassword && hello.from.identity != 0 &&
      disputesOwnId(roster_, hello))
    noteDispute(hello);
  if (admission.kind == Kind::Replaced) {
    rejectionReason_ = std::format("{} refuses it: {}", address, admission.why);
    rejectedUntil_ = host_.now() + timeoutsUntilRejectionEnds * settings_.electionTimeout;
  }
  selectSendLinks();
}

void Links::onNewPeer(LinkId id, Link& link) {
  const MemberRecord& peer = link.peer();
  for (auto& [otherId, other] : links_) {
    // The connection to an empty member can outlast that member. It must not pass for the successor
    // of the one that has its address now.
    const bool isEmpty = other.handshake.isAccepted() && other.peer().id == ServerId{0} &&
                         other.dialledAddress == peer.address &&
                         other.peer().identity != peer.identity;
    if (isEmpty || areRivals(other.handshake, link.handshake)) other.handshake.refuse();
  }
  if (to(peer.id) == 0) reported_.clear();
  olderMembers_.erase(peer.id);
  if (link.handshake.hello().version < firstProtocolWithDraws) olderMembers_.insert(peer.id);
  rivals_.onAnswer(peer.address, link.handshake.hello(), {});
  if (lostPeers_.contains(peer.id)) {
    lostPeers_.erase(peer.id);
    host_.report(event::ConnectionRestored{peer.id});
  }
  backoffs_.erase(link.dialledAddress);
  std::erase_if(otherQuorums_, [&](const auto& it) { return it.second.address == peer.address; });
  contacts_.onAnswer(peer.address, false);
  lastAddresses_.note(peer.address, id);
  // A connection that has been silent for longer may lead to a process that is gone.
  const auto used = links_.find(to(peer.id));
  if (used == links_.end() || used->second.lastReceivedAt <= link.lastReceivedAt)
    sendLinks_[peer.id] = id;
  send(id, callbacks_.watermarks());
  send(id, callbacks_.firstLogEnd());
  if (!succession_.predecessors().members.empty()) send(id, succession_.predecessors());
  for (const auto& [otherId, other] : links_) {  // a copy may have come first
    const bool isClaim = other.handshake.state() == Handshake::State::Deferred &&
                         claimsToBeMember(roster_, other.handshake.hello());
    if (isClaim && areRivals(link.handshake, other.handshake)) onDeferred(otherId, other);
  }
}

// A rival may just have died, so it is asked. If it replies, both run at once.
void Links::onDeferred(LinkId id, const Link& link) {
  const MemberRecord& claimed = link.peer();
  if (roster_.self.id == ServerId{0}) {
    if (contacts_.addresses().contains(claimed.address)) return dialNow(claimed.address);
    return reportOnce(event::PeerRefused{
        claimed.address,
        "this member is empty, and has not found that cluster at a listed address"});
  }
  if (claimsToBeMember(roster_, link.handshake.hello())) deferredMembers_.insert(claimed.id);
  send(answeringRivalOf(link), AliveRequest{id});
}

LinkId Links::answeringRivalOf(const Link& claimant) const {
  for (const auto& [id, link] : links_) {
    if (areRivals(link.handshake, claimant.handshake) && isAnswering(id)) return id;
  }
  return 0;
}

// Only the process that has started later is told to stop, so two peers never stop both. The
// earlier one has mostly missed entries, and then stops by its watermark.
void Links::onAlive(const Link& first, LinkId secondId) {
  const auto found = links_.find(secondId);
  if (found == links_.end()) return;
  Link& second = found->second;
  if (second.handshake.state() != Handshake::State::Deferred) return;
  second.handshake.refuse();
  if (!areRivals(first.handshake, second.handshake)) return;
  const std::optional<ProcessReport>& one = first.handshake.process();
  const std::optional<ProcessReport>& other = second.handshake.process();
  const bool isEarlier = one && other && other->start < one->start;
  if (other) append(second, isEarlier ? Packet(callbacks_.watermarks()) : DuplicateNotice{});
  if (!isEarlier) callbacks_.duplicateFound(second.peer());
  reportOnce(
      event::PeerRefused{second.peer().address,
                         std::format("another process of member {} answers", second.peer().id)});
}

// A deferred connection has lost packets, so it is closed, and the next one is accepted.
void Links::reviewDeferred() {
  std::vector<LinkId> settled;
  for (const auto& [id, link] : links_) {
    if (link.handshake.isPeer()) {
      Time& heardAt = lastHeardAt_[link.peer().id];
      heardAt = std::max(heardAt, link.lastReceivedAt);
    } else if (link.handshake.state() == Handshake::State::Deferred &&
               judge(link).kind != Admission::Kind::Deferred) {
      settled.push_back(id);
    }
  }
  for (const LinkId id : settled) close(id, {});
}

// The changed roster may exclude a peer. If it admits this member, those that have greeted before
// get a new verdict. But an empty member that was dialled has not asked for this cluster.
void Links::broadcastHello() {
  for (auto& [id, link] : links_) {
    Handshake& handshake = link.handshake;
    handshake.greetAgain();
    const MemberRecord* member = machine::find(roster_.members, link.peer().id);
    const bool isGone = member && (isRemoved(*member) || member->identity != link.peer().identity);
    if (handshake.isPeer() && isGone) handshake.refuse();
    sendHandshake(link);
    const bool hasDialledEmpty = !link.dialledAddress.empty() && link.peer().id == ServerId{0};
    if (link.isWaiting() && roster_.self.id != ServerId{0} && !hasDialledEmpty) decide(id, link);
  }
  selectSendLinks();
}

// This member may be a wiped founder. But the word of a stranger must not end its folder.
void Links::noteDispute(const Hello& hello) {
  contacts_.onDispute(printableAddressOf(hello));
  disputedUntil_ = host_.now() + timeoutsUntilRejectionEnds * settings_.electionTimeout;
}

// A member may also have dialled itself.
void Links::noteOwnCopy(const Handshake& handshake) {
  const Hello& hello = handshake.hello();
  const bool isCopy = roster_.self.id != ServerId{0} && hello.cluster == roster_.cluster &&
                      hello.from.identity == roster_.self.identity &&
                      hello.from.address != roster_.self.address;
  const bool isProved = !host_.hasPassword() || handshake.proof() == Proof::Given;
  if (!isCopy || !isProved) return;
  reportOnce(event::PeerRefused{printableAddressOf(hello),
                                "it is a second process of this member. Stop the one that runs "
                                "from an earlier copy of the data directory"});
  if (!callbacks_.hasMoved()) return;
  ownCopyAddress_ = printableAddressOf(hello);
  ownCopyRunsUntil_ = host_.now() + timeoutsToMeetAgain * settings_.electionTimeout;
}

// It counts until that process becomes a peer, which mostly follows at once. A probe may get no
// proof of the password, so it only prolongs that. A member may also have dialled itself.
void Links::noteQuorum(const Link& link) {
  const std::string& address = link.peer().address;
  const bool wasNoted = otherQuorums_.erase(link.dialledAddress) != 0;
  if (!link.answer.claims || link.handshake.hello().cluster != roster_.cluster) return;
  const bool isProved = !host_.hasPassword() || link.handshake.proof() == Proof::Given ||
                        (wasNoted && link.isProbe());
  const auto isPeer = [&](const auto& it) {
    return it.second.handshake.isPeer() && it.second.peer().address == address;
  };
  if (!isProved || address == roster_.self.address || std::ranges::any_of(links_, isPeer)) return;
  otherQuorums_[link.dialledAddress] = {
      address, host_.now() + timeoutsToMeetAgain * settings_.electionTimeout};
}

std::string Links::otherQuorum() const {
  return otherQuorums_.empty() ? "" : otherQuorums_.begin()->first;
}

// The last timeout is for the next connection, and for the watermarks that precede its first RPC.
bool Links::awaitsDeferredMember() const {
  const Duration limit = (timeoutsUntilUnresponsive + 1) * settings_.electionTimeout;
  const auto isAwaited = [&](ServerId id) { return !carriesRpcsTo(id) && silenceOf(id) < limit; };
  return !those(deferredMembers_, isAwaited).empty();
}

bool Links::asksAsStandby(const MemberRecord& newcomer) const {
  return std::ranges::any_of(links_, [&](const auto& it) {
    return it.second.asksAsStandby && it.second.peer().identity == newcomer.identity;
  });
}

}  // namespace raft::node
