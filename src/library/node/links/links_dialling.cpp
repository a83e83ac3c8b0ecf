// Which addresses a member dials, and when.
#include <algorithm>

#include "machine/replicated.h"
#include "node/limits.h"
#include "node/links/links.h"

namespace raft::node {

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
      const MemberRecord* advertised = machine::find(link.handshake.hello().members, member.id);
      if (advertised && link.handshake.isPeer()) addresses.insert(advertised->address);
    }
    isAnyMissing = true;
  }
  if (isAnyMissing) {  // a missing member may have moved to one of these
    addresses.insert(contacts_.addresses().begin(), contacts_.addresses().end());
  }
  for (const auto& [id, link] : links_) {
    if (link.handshake.isPeer()) addresses.erase(link.peer().address);
  }
  addresses.erase(settings_.address);
  return addresses;
}

// The name gets a head start, so that two members seldom connect at both addresses.
std::map<std::string, std::string> Links::lastAddressesToDial() const {
  std::map<std::string, std::string> named;
  for (const MemberRecord& member : roster_.members) {
    if (member.id == roster_.self.id || member.state == MemberRecord::State::Removed) continue;
    if (to(member.id) != 0 || silenceOf(member.id) < settings_.electionTimeout) continue;
    const std::string last = lastAddresses_.numericOf(member.address);
    if (!last.empty() && !memberAt(roster_.members, last)) named[last] = member.address;
  }
  return named;
}

void Links::open(const std::string& address, Handshake::Role role, const std::string& named) {
  Link link{Handshake(handshakes_, role), address, host_.now()};
  sendHandshake(link);
  links_.emplace(++lastId_, std::move(link));
  named.empty() ? host_.dial(lastId_, address) : host_.dialAt(lastId_, address, named);
}

// Exponential backoff with jitter.
void Links::dial(const std::string& address, const std::string& named) {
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
  open(address, Handshake::Role::Dialler, named);
}

void Links::dialNow(const std::string& address) {
  for (const auto& [id, link] : links_) {
    if (link.dialledAddress == address && !link.isProbe()) return;
  }
  backoffs_.erase(address);
  if (addressesToDial({}).contains(address)) dial(address);
}

bool Links::hasDialled(LinkId id, const std::string& address) const {
  const auto found = links_.find(id);
  return found != links_.end() && found->second.dialledAddress == address;
}

// A probe is anonymous, so it neither admits nor attracts a new member that waits at that address.
void Links::probe(std::set<std::string> addresses, const std::set<std::string>& dialled) {
  for (const auto& [id, link] : links_) {
    if (link.isProbe()) addresses.erase(link.dialledAddress);
    if (link.handshake.isPeer()) addresses.erase(link.peer().address);
  }
  for (const std::string& address : addresses) {
    if (!dialled.contains(address)) open(address, Handshake::Role::Prober);
  }
}

// The hosts of a retired cluster may restart empty, and must hear of it before they create another.
void Links::probeIfDue(const std::set<std::string>& dialled) {
  const Time now = host_.now();
  const bool isRoundDue = now >= probeAt_;
  if (isRoundDue) {
    probeAt_ = now + timeoutsBetweenProbes * settings_.electionTimeout;
    probe(contacts_.addresses(), dialled);
    probe(rivals_.addressesToProbe(), dialled);
  }
  if (succession_.isLooking() ? !isRoundDue : now < probeRetiredAt_) return;
  probeRetiredAt_ = now + timeoutsBetweenRetirements * settings_.electionTimeout;
  probe(succession_.addressesToProbe(), dialled);
}

std::optional<Links::Answer> Links::answerAt(const std::string& address) const {
  for (const auto& [id, link] : links_) {
    const bool isRecent =
        host_.now() - link.lastReceivedAt <= timeoutsUntilUnresponsive * settings_.electionTimeout;
    const bool isOpen = isRecent && (link.isWaiting() || link.isNewcomer());
    const std::optional<ProcessReport>& process = link.handshake.process();
    if (isOpen && process && link.dialledAddress == address)
      return Answer{link.peer(), *process, link.asksAsStandby};
  }
  return std::nullopt;
}

bool Links::seesCluster() const {
  return std::ranges::any_of(links_, [](const auto& each) {
    return each.second.isWaiting() && each.second.peer().id != ServerId{0};
  });
}

std::string Links::unlistedOwner() const {
  for (const auto& [id, link] : links_) {
    const auto isTaken = [&](const std::string& address) {
      return memberAt(link.handshake.hello().members, address) != nullptr;
    };
    if (link.handshake.state() == Handshake::State::Deferred &&
        std::ranges::all_of(settings_.bootstrap, isTaken))
      return link.peer().address;
  }
  return {};
}

std::optional<ServerId> Links::holderOfOwnAddress() const {
  std::optional<ServerId> holder;
  for (const auto& [id, link] : links_) {
    if (!link.isWaiting() || link.peer().id == ServerId{0}) continue;
    const MemberRecord* member = memberAt(link.handshake.hello().members, settings_.address);
    if (member && member->state == MemberRecord::State::Present) return member->id;
    holder = ServerId{0};
  }
  return holder;
}

}  // namespace raft::node
