#include "node/links.h"

#include <algorithm>
#include <utility>

#include "machine/replicated.h"
#include "node/frame.h"
#include "node/words.h"
#include "raft/wire.h"

namespace raft::node {

namespace {

using Kind = Verdict::Kind;

constexpr std::uint64_t mostStrangers = 64;  // connections to others than members
constexpr std::uint64_t mostLinksPerPeer = 4;
constexpr std::uint64_t mostHelloBytes = std::uint64_t{128} << 10;
constexpr std::uint64_t mostFrameBytes = maxCommandBytes + (std::uint64_t{2} << 20);
constexpr std::uint64_t mostReports = 64;
constexpr int timeoutsToAnswer = 3;
constexpr int timeoutsOfSilence = 10;

void write(const Packet& packet, std::string& out) {
  const std::uint64_t begin = beginFrame(out);
  wire::Writer{out, UINT8_MAX}.put(packet);
  endFrame(out, begin);
}

}  // namespace

LinkId Links::accept() {
  links_[++lastId_].heardAt = host_.now();
  // The oldest stranger makes room, so that idle connections cannot keep members out.
  std::vector<LinkId> strangers;
  for (const auto& [id, link] : links_) {
    if (link.kind != Kind::Peer && link.dialled.empty()) strangers.push_back(id);
  }
  if (strangers.size() > mostStrangers) close(strangers.front(), {});
  return lastId_;
}

void Links::receive(LinkId id, std::string_view bytes, const Deliver& deliver) {
  const auto found = links_.find(id);
  if (found == links_.end() || found->second.kind == Kind::Refused) return;
  Link& link = found->second;
  if (link.peer.identity != 0) link.heardAt = host_.now();  // a Hello must come whole, and soon
  const bool isBuffered = !link.in.empty();
  std::string_view rest = isBuffered ? link.in.append(bytes) : bytes;
  while (link.kind != Kind::Refused) {
    const auto frame = takeFrame(rest, link.kind == Kind::Peer ? mostFrameBytes : mostHelloBytes);
    if (!frame) return close(id, frame.error());
    const std::optional<std::string_view>& body = *frame;
    if (!body) break;
    if (const char* wrong = take(id, link, *body, deliver)) return close(id, wrong);
  }
  if (!isBuffered || rest.size() != link.in.size()) link.in = std::string(rest);
}

// Returns why the connection must close, or null.
const char* Links::take(LinkId id, Link& link, std::string_view body, const Deliver& deliver) {
  const char* const malformed = "it sends a message that no member sends";
  const std::optional<Packet> packet = wire::valueOf<Packet>(body);
  if (!packet) return malformed;
  if (const auto* hello = std::get_if<Hello>(&*packet)) {
    if (link.peer.identity != 0 && link.peer.identity != hello->from.identity) return malformed;
    shakeHands(id, link, *hello);
    return nullptr;
  }
  if (link.peer.identity == 0) return malformed;
  if (link.kind != Kind::Peer || std::holds_alternative<Ping>(*packet)) return nullptr;
  return deliver(id, link.peer.id, *packet) ? nullptr : malformed;
}

// A refused connection stays open until it is silent, so that the other side reads the reason in
// this member's Hello.
void Links::shakeHands(LinkId id, Link& link, const Hello& hello) {
  const bool wasPeer = link.kind == Kind::Peer;
  const bool wasAdmitted = roster_.self.id != ServerId{0};
  const Verdict verdict = meet(roster_, hello);
  link.kind = verdict.kind == Kind::Replaced ? Kind::Refused : verdict.kind;
  link.peer = hello.from;
  if (link.kind == Kind::Peer) link.told = hello.members;
  link.version = hello.version;
  link.codec = static_cast<std::uint8_t>(std::min<std::uint32_t>(hello.codec, codecVersion));
  link.heardAt = host_.now();
  if (!link.hasGreeted || (!wasAdmitted && link.kind == Kind::Peer)) {
    Hello own = helloOf(roster_);
    if (hello.cluster != 0 && hello.cluster != own.cluster) own.members.clear();
    greet(link, own);
  }
  if (!verdict.why.empty()) {
    const std::string address = isPrintableAddress(hello.from.address) ? hello.from.address : "";
    reportOnce(event::PeerRefused{address, verdict.why});
    if (verdict.kind == Kind::Replaced) disowned_ = words(address, " refuses it: ", verdict.why);
  }
  if (link.kind == Kind::Peer && !wasPeer) {
    if (to(link.peer.id) == 0) reported_.clear();
    if (lost_.contains(link.peer.id)) {
      lost_.erase(link.peer.id);
      host_.report(event::ConnectionRestored{link.peer.id});
    }
    redials_.erase(link.dialled);
    chosen_[link.peer.id] = id;  // an older one may lead to a process that is gone
  }
  choose();
}

void Links::greet(Link& link, const Hello& hello) {
  write(hello, link.out);
  link.hasGreeted = true;
}

void Links::greetAll() {
  const Hello hello = helloOf(roster_);
  for (auto& [id, link] : links_) {
    if (link.hasGreeted && link.kind != Kind::Refused) greet(link, hello);
    const Member* member = machine::find(roster_.members, link.peer.id);
    const bool isGone = member && (member->state == Member::State::Removed ||
                                   member->identity != link.peer.identity);
    if (link.kind == Kind::Peer && isGone) link.kind = Kind::Refused;
  }
  choose();
}

// Keeps the choice of a connection as long as it works, because each change makes the member send
// its open calls again.
void Links::choose() {
  std::erase_if(chosen_, [&](const auto& choice) {
    const auto link = links_.find(choice.second);
    return link == links_.end() || link->second.kind != Kind::Peer ||
           link->second.peer.id != choice.first;
  });
  std::map<ServerId, std::uint64_t> counts;
  for (auto link = links_.rbegin(); link != links_.rend(); ++link) {
    if (link->second.kind != Kind::Peer) continue;
    const ServerId peer = link->second.peer.id;
    const bool isChosen = chosen_.try_emplace(peer, link->first).first->second == link->first;
    if (++counts[peer] > mostLinksPerPeer && !isChosen) link->second.kind = Kind::Refused;
  }
}

void Links::noteClosed(LinkId id, const std::string& why) {
  const auto found = links_.find(id);
  if (found == links_.end()) return;
  const Link link = std::move(found->second);
  links_.erase(found);
  choose();
  if (why.empty() || link.kind == Kind::Refused) return;
  if (link.kind == Kind::Peer) {
    if (to(link.peer.id) != 0) return;
    lost_.insert(link.peer.id);
    reportOnce(event::ConnectionLost{link.peer.id, why});
  } else if (link.dialled.empty()) {
    reportOnce(event::StrangerDisconnected{why});
  } else {
    reportOnce(event::DialFailed{link.dialled, why});
  }
}

void Links::close(LinkId id, const std::string& why) {
  host_.close(id);
  noteClosed(id, why);
}

void Links::closeAll() {
  while (!links_.empty()) close(links_.begin()->first, {});
}

LinkId Links::to(ServerId peer) const {
  const auto found = chosen_.find(peer);
  return found == chosen_.end() ? 0 : found->second;
}

ServerSet Links::connected() const {
  ServerSet peers;
  for (const auto& [peer, link] : chosen_) peers.insert(peer);
  return peers;
}

ServerSet Links::answering() const {
  const Time since = host_.now() - timeoutsToAnswer * settings_.electionTimeout;
  ServerSet peers;
  for (const auto& [id, link] : links_) {
    if (link.kind == Kind::Peer && link.heardAt >= since) peers.insert(link.peer.id);
  }
  return peers;
}

std::vector<Member> Links::newcomers() const {
  std::vector<Member> all;
  for (const auto& [id, link] : links_) {
    if (link.kind == Kind::Newcomer) all.push_back(link.peer);
  }
  return all;
}

void Links::send(LinkId id, const Packet& packet) {
  const auto found = links_.find(id);
  if (found != links_.end() && found->second.kind == Kind::Peer) write(packet, found->second.out);
}

void Links::send(const Envelope& envelope) {
  const auto found = links_.find(to(envelope.to));
  if (found == links_.end()) return;
  envelope_.clear();
  encode(envelope, envelope_, found->second.codec);
  write(Rpc{envelope_}, found->second.out);
}

ServerSet Links::reporting() const {
  return those(connected(), [&](ServerId peer) { return links_.at(to(peer)).version >= 2; });
}

void Links::sendToAll(const Report& report) {
  for (const ServerId peer : reporting()) send(to(peer), report);
}

void Links::flush() {
  for (auto& [id, link] : links_) {
    if (link.out.empty()) continue;
    host_.send(id, std::exchange(link.out, {}));
    link.sentAt = host_.now();
  }
}

// TCP may take minutes to notice a dead peer, and as long to resume after a partition.
void Links::tick(const std::vector<std::string>& invited) {
  const Time now = host_.now();
  std::vector<LinkId> silent;
  std::set<std::string> missing = wanted(invited);
  std::erase_if(redials_, [&](const auto& each) { return !missing.contains(each.first); });
  for (auto& [id, link] : links_) {
    missing.erase(link.dialled);
    const bool isIdle = link.out.empty() && now - link.sentAt >= settings_.electionTimeout;
    if (isIdle && link.hasGreeted && link.kind != Kind::Refused) write(Ping{}, link.out);
    if (now - link.heardAt > timeoutsOfSilence * settings_.electionTimeout) silent.push_back(id);
  }
  for (const LinkId id : silent) close(id, "it is silent");
  for (const std::string& address : missing) dial(address);
}

std::set<std::string> Links::wanted(const std::vector<std::string>& invited) const {
  std::set<std::string> addresses(invited.begin(), invited.end());
  bool isAnyMissing = roster_.self.id == ServerId{0};
  for (const Member& member : roster_.members) {
    if (member.id == roster_.self.id || member.state == Member::State::Removed) continue;
    if (to(member.id) != 0) continue;
    addresses.insert(member.address);
    // If both have moved, only a third member may know where the other is.
    for (const auto& [id, link] : links_) {
      const Member* told = machine::find(link.told, member.id);
      if (told) addresses.insert(told->address);
    }
    isAnyMissing = true;
  }
  if (isAnyMissing) {  // it may have moved to one of these
    addresses.insert(settings_.cluster.begin(), settings_.cluster.end());
    addresses.insert(settings_.join.begin(), settings_.join.end());
  }
  for (const auto& [id, link] : links_) {
    if (link.kind == Kind::Peer) addresses.erase(link.peer.address);
  }
  addresses.erase(settings_.address);
  return addresses;
}

// The pause between two attempts doubles, up to three election timeouts.
void Links::dial(const std::string& address) {
  const Time now = host_.now();
  Redial& redial = redials_[address];
  if (now < redial.notBefore) return;
  const Duration timeout = settings_.electionTimeout;
  redial.pause = std::clamp(2 * redial.pause, timeout / 6, 3 * timeout);
  redial.notBefore = now + random_.between(redial.pause / 2, redial.pause);
  Link& link = links_[++lastId_] = {.dialled = address, .heardAt = now};
  host_.dial(lastId_, address);
  greet(link, helloOf(roster_));
}

void Links::reportOnce(const Event& event) {
  if (reported_.size() >= mostReports || std::ranges::count(reported_, event) != 0) return;
  reported_.push_back(event);
  host_.report(event);
}

}  // namespace raft::node
