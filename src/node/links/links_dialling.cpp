// Which addresses a member dials, and when.
#include <algorithm>

#include "machine/replicated.h"
#include "node/limits.h"
#include "node/links/links.h"

namespace raft::node {

using Kind = Handshake::Kind;

std::set<std::string> Links::addressesToDial(
    const std::vector<std::string>& joiningAddresses) const {
  std::set<std::string> addresses(joiningAddresses.begin(), joiningAddresses.end());
  bool isAnyMissing = roster_.self.id == ServerId{0};
  for (const MemberRecord& member : roster_.members) {
    if (member.id == roster_.self.id || member.state == MemberRecord::State::Removed) continue;
    if (to(member.id) != 0) continue;
    addresses.insert(member.address);
    // If both have moved, only a third member may know where the other is.
    for (const auto& [id, link] : links_) {
      const MemberRecord* advertised = machine::find(link.advertised, member.id);
      if (advertised) addresses.insert(advertised->address);
    }
    isAnyMissing = true;
  }
  if (isAnyMissing) {  // it may have moved to one of these
    addresses.insert(contacts_.addresses().begin(), contacts_.addresses().end());
  }
  for (const auto& [id, link] : links_) {
    if (link.kind == Kind::Peer) addresses.erase(link.peer.address);
  }
  addresses.erase(settings_.address);
  return addresses;
}

// Exponential backoff with jitter.
void Links::dial(const std::string& address) {
  const Time now = host_.now();
  Backoff& backoff = backoffs_[address];
  if (now < backoff.notBefore) return;
  const Duration timeout = settings_.electionTimeout;
  // Only member 1 can have founded the cluster alone. If it returns with an empty folder, it must
  // hear of the others before it elects itself.
  const MemberRecord* first = machine::find(roster_.members, ServerId{1});
  const bool isUrgent =
      first && first->address == address && first->state != MemberRecord::State::Removed;
  const Duration longest = isUrgent ? timeout / dialsPerTimeout : timeoutsBetweenDials * timeout;
  backoff.delay = std::clamp(2 * backoff.delay, timeout / heartbeatsPerTimeout, longest);
  backoff.notBefore = now + random_.between(backoff.delay / 2, backoff.delay);
  Link& link = links_[++lastId_] = {.dialledAddress = address, .lastReceivedAt = now};
  host_.dial(lastId_, address);
  sendHello(link, helloOf(roster_));
}

void Links::dialNow(const std::string& address) {
  for (const auto& [id, link] : links_) {
    if (link.dialledAddress == address && !link.isProbe) return;
  }
  backoffs_.erase(address);
  if (addressesToDial({}).contains(address)) dial(address);
}

bool Links::hasDialled(LinkId id, const std::string& address) const {
  const auto found = links_.find(id);
  return found != links_.end() && found->second.dialledAddress == address;
}

// A probe is anonymous, so it neither admits nor attracts a new member that waits at that address.
void Links::probe(const std::set<std::string>& dialled) {
  const Time now = host_.now();
  if (now < probeAt_) return;
  probeAt_ = now + timeoutsBetweenProbes * settings_.electionTimeout;
  std::set<std::string> addresses = contacts_.addresses();
  for (const auto& [id, link] : links_) {
    if (link.isProbe) addresses.erase(link.dialledAddress);
    if (link.kind == Kind::Peer) addresses.erase(link.peer.address);
  }
  for (const std::string& address : addresses) {
    if (dialled.contains(address)) continue;
    Link& link =
        links_[++lastId_] = {.dialledAddress = address, .lastReceivedAt = now, .isProbe = true};
    host_.dial(lastId_, address);
    append(link, probeOf(roster_));
  }
}

std::optional<Links::Answer> Links::answerAt(const std::string& address) const {
  for (const auto& [id, link] : links_) {
    const bool isRecent =
        host_.now() - link.lastReceivedAt <= timeoutsUntilUnresponsive * settings_.electionTimeout;
    const bool isOpen = isRecent && (link.kind == Kind::Waiting || link.kind == Kind::Newcomer);
    if (isOpen && link.process && link.dialledAddress == address)
      return Answer{link.peer, *link.process};
  }
  return std::nullopt;
}

// The connection to an empty member can outlast that member. It must not pass for the successor of
// the one that has its address now.
void Links::forgetAnswerAt(const MemberRecord& member) {
  for (auto& [id, link] : links_) {
    const bool isEmpty = link.peer.identity != 0 && link.peer.id == ServerId{0};
    if (isEmpty && link.dialledAddress == member.address && link.peer.identity != member.identity)
      link.kind = Kind::Refused;
  }
}

bool Links::seesCluster() const {
  return std::ranges::any_of(links_, [](const auto& each) {
    return each.second.kind == Kind::Waiting && each.second.peer.id != ServerId{0};
  });
}

// A cluster that this member does not ask may dial it, too: its old one, after a recovery.
std::optional<ServerId> Links::holderOfOwnAddress() const {
  std::optional<ServerId> holder;
  for (const auto& [id, link] : links_) {
    const bool isAsked = !link.dialledAddress.empty() || settings_.join.empty();
    if (link.kind != Kind::Waiting || link.advertised.empty() || !isAsked) continue;
    for (const MemberRecord& member : link.advertised) {
      const bool isPresent = member.state == MemberRecord::State::Present;
      if (isPresent && member.address == settings_.address) return member.id;
    }
    holder = ServerId{0};
  }
  return holder;
}

}  // namespace raft::node
