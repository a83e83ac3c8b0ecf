#include "node/links/links.h"

#include <algorithm>
#include <utility>

#include "machine/replicated.h"
#include "node/limits.h"
#include "node/links/frame.h"
#include "node/links/nested.h"
#include "node/words.h"
#include "raft/assert.h"
#include "raft/wire.h"

namespace raft::node {

namespace {

using Kind = Handshake::Kind;

void appendPacket(const Packet& packet, std::string& out) {
  const std::uint64_t begin = beginFrame(out);
  wire::Writer{out, UINT8_MAX}.put(packet);
  endFrame(out, begin);
}

// As appendPacket() of an Rpc, but it copies the entries only once.
void appendRpc(const Envelope& envelope, std::uint8_t codec, std::string& out) {
  constexpr std::uint64_t fieldBytes = 32;  // about those of a message, or of an entry
  std::uint64_t bytes = fieldBytes;
  if (const auto* request = std::get_if<AppendEntries::Request>(&envelope.message)) {
    for (const Entry& entry : request->entries) bytes += fieldBytes + entry.command.bytes().size();
  }
  out.reserve(out.size() + frameHeaderBytes + bytes + (8 * fieldBytes));
  const std::uint64_t begin = beginFrame(out);
  wire::Writer{out, UINT8_MAX}.put(Packet(Rpc{}).index());
  appendNested(out, bytes, [&] { encode(envelope, out, codec); });
  endFrame(out, begin);
}

}  // namespace

Links::Links(Host& host, const Settings& settings, Roster& roster, MachineVersion knownVersion,
             std::uint64_t seed, Callbacks callbacks)
    : host_(host),
      settings_(settings),
      roster_(roster),
      knownVersion_(knownVersion),
      random_{.seed = seed},
      callbacks_(std::move(callbacks)),
      process_{hashOf(host.nonce()), roster.starts, hashOfAddresses(settings.bootstrap),
               host.serviceSettings.bootstrapsFromBackup, settings.fingerprint} {}

void Links::append(Link& link, const Packet& packet) { appendPacket(packet, link.out); }

LinkId Links::accept() {
  links_[++lastId_].lastReceivedAt = host_.now();
  // Closes the oldest unidentified connection, so that idle ones cannot lock members out.
  std::vector<LinkId> strangers;
  for (const auto& [id, link] : links_) {
    if (link.kind != Kind::Peer && link.dialledAddress.empty()) strangers.push_back(id);
  }
  if (strangers.size() > maxStrangerLinks) close(strangers.front(), {});
  return lastId_;
}

void Links::receive(LinkId id, std::string_view bytes, const Deliver& deliver) {
  const auto found = links_.find(id);
  if (found == links_.end() || found->second.kind == Kind::Refused) return;
  Link& link = found->second;
  if (link.peer.identity != 0)
    link.lastReceivedAt = host_.now();  // a partial Hello is no sign of life
  const bool isBuffered = !link.in.empty();
  std::string_view rest = isBuffered ? link.in.append(bytes) : bytes;
  while (link.kind != Kind::Refused) {
    const auto frame = takeFrame(rest, link.kind == Kind::Peer ? maxFrameBytes : maxHelloBytes);
    if (!frame) return close(id, frame.error());
    const std::optional<std::string_view>& body = *frame;
    if (!body) break;
    if (const char* error = handleFrame(id, link, *body, deliver)) return close(id, error);
  }
  if (!isBuffered || rest.size() != link.in.size()) link.in = std::string(rest);
}

// Returns why the connection must close, or null.
const char* Links::handleFrame(LinkId id, Link& link, std::string_view body,
                               const Deliver& deliver) {
  const char* const malformed = "it sends a message that no member sends";
  const std::optional<Packet> packet = wire::valueOf<Packet>(body);
  if (!packet) return malformed;
  if (const auto* hello = std::get_if<Hello>(&*packet)) {
    if (link.peer.identity != 0 && link.peer.identity != hello->from.identity) return malformed;
    return receiveHello(id, link, *hello);
  }
  if (const auto* challenge = std::get_if<PasswordChallenge>(&*packet))
    return onChallenge(link, *challenge) ? nullptr : malformed;
  if (const auto* response = std::get_if<PasswordResponse>(&*packet))
    return onResponse(id, link, *response) ? nullptr : malformed;
  if (const auto* result = std::get_if<PasswordResult>(&*packet))
    return onResult(link, *result) ? nullptr : malformed;
  if ((link.heldHello || link.claim) && std::holds_alternative<Ping>(*packet)) return nullptr;
  if (link.peer.identity == 0 && !link.claim) return malformed;
  return handlePeerPacket(id, link, *packet, deliver) ? nullptr : malformed;
}

bool Links::handlePeerPacket(LinkId id, Link& link, const Packet& packet, const Deliver& deliver) {
  if (const auto* process = std::get_if<ProcessReport>(&packet)) onProcessReport(link, *process);
  decideClaim(id, link);
  if (const auto* versions = std::get_if<VersionReport>(&packet)) link.versions = *versions;
  if (link.kind != Kind::Peer) return true;
  if (const auto* request = std::get_if<AliveRequest>(&packet))
    append(link, AliveResponse{request->requestId});
  if (const auto* response = std::get_if<AliveResponse>(&packet))
    onAlive(link, response->requestId);
  return deliver(id, link.peer.id, packet);
}

// Returns as handleFrame().
const char* Links::receiveHello(LinkId id, Link& link, const Hello& hello) {
  if (!link.dialledAddress.empty()) {
    link.hasAnswered = true;
    contacts_.onAnswer(link.dialledAddress, isOfSecondCluster(roster_, hello));
  }
  if (link.isProbe) return "it has answered";
  if (isFormerCluster(roster_, hello)) noteDispute(hello);
  if (checkPassword(link, hello)) onTrustedHello(id, link, hello);
  return nullptr;
}

// A refused connection stays open until it times out, so that the other side can read this member's
// Hello and learn the reason.
void Links::onHello(LinkId id, Link& link, const Hello& hello) {
  const bool isFirst = link.peer.identity == 0;
  const bool wasPeer = link.kind == Kind::Peer;
  const bool wasAdmitted = roster_.self.id != ServerId{0};
  const Handshake handshake = processHello(roster_, hello);
  link.kind = handshake.kind == Kind::Replaced ? Kind::Refused : handshake.kind;
  link.peer = hello.from;
  if (link.kind == Kind::Peer || link.kind == Kind::Waiting) link.advertised = hello.members;
  link.cluster = hello.cluster;
  link.version = hello.version;
  if (link.version < versionedProtocol) link.versions = VersionReport{};
  link.codec = static_cast<std::uint8_t>(std::min<std::uint32_t>(hello.codec, codecVersion));
  link.lastReceivedAt = host_.now();
  if (!link.hasSentHello || (!wasAdmitted && link.kind == Kind::Peer)) {
    const bool isStranger = hello.from.identity == 0 || isOfOtherCluster(roster_, hello);
    sendHello(link, isStranger ? anonymousHelloOf(roster_) : helloOf(roster_));
  } else if (isFirst) {
    sendVersions(link);
  }
  if (!handshake.why.empty()) {
    const std::string address = isPrintableAddress(hello.from.address) ? hello.from.address : "";
    reportOnce(event::PeerRefused{address, handshake.why});
    if (handshake.kind == Kind::Replaced) {
      rejectionReason_ = words(address, " refuses it: ", handshake.why);
      rejectedUntil_ = host_.now() + timeoutsUntilRejectionEnds * settings_.electionTimeout;
    }
  }
  if (link.kind == Kind::Peer && !wasPeer) {
    if (to(link.peer.id) == 0) reported_.clear();
    if (lostPeers_.contains(link.peer.id)) {
      lostPeers_.erase(link.peer.id);
      host_.report(event::ConnectionRestored{link.peer.id});
    }
    backoffs_.erase(link.dialledAddress);
    contacts_.onAnswer(link.peer.address, false);
    forgetAnswerAt(link.peer);
    sendLinks_[link.peer.id] = id;  // an older one may lead to a process that is gone
    if (link.version >= identityProtocol) append(link, callbacks_.watermarks());
  }
  selectSendLinks();
}

void Links::sendHello(Link& link, const Hello& hello) {
  appendPacket(hello, link.out);
  link.hasSentHello = true;
  sendVersions(link);
}

// The clock precedes any vote, so a new leader knows the clocks of a majority.
void Links::sendVersions(Link& link) const {
  if (link.version >= identityProtocol) appendPacket(process_, link.out);
  if (link.version >= versionedProtocol) appendPacket(ownVersions(), link.out);
  if (link.version < clockProtocol) return;
  const Time now = host_.now();
  appendPacket(clockReport(host_.wallTime(), now), link.out);
}

VersionReport Links::ownVersions() const {
  const MachineVersion allowed =
      std::min(knownVersion_, settings_.maxVersion.value_or(knownVersion_));
  return {knownVersion_, allowed, roster_.version};
}

std::optional<VersionReport> Links::versionsOf(ServerId member) const {
  if (member == roster_.self.id) return ownVersions();
  const auto found = links_.find(to(member));
  return found == links_.end() ? std::nullopt : found->second.versions;
}

MachineVersion Links::versionToJoin() const {
  MachineVersion highest = 1;
  for (const auto& [id, link] : links_) {
    if (link.kind != Kind::Waiting || link.cluster != roster_.cluster || !link.versions) continue;
    highest = std::max(highest, link.versions->inForce);
  }
  return highest;
}

void Links::broadcastHello() {
  const Hello hello = helloOf(roster_);
  for (auto& [id, link] : links_) {
    if (link.hasSentHello && link.kind != Kind::Refused) sendHello(link, hello);
    const MemberRecord* member = machine::find(roster_.members, link.peer.id);
    const bool isGone = member && (member->state == MemberRecord::State::Removed ||
                                   member->identity != link.peer.identity);
    const bool isTooOld = link.version < hello.oldestVersion;
    if (link.kind == Kind::Peer && (isGone || isTooOld)) link.kind = Kind::Refused;
    // It has greeted before this member was admitted, and has no cause to greet again.
    const bool asks = link.kind == Kind::Waiting && link.peer.identity != 0 &&
                      link.peer.id == ServerId{0} &&
                      (link.cluster == 0 || link.cluster == roster_.cluster);
    if (asks && roster_.self.id != ServerId{0}) link.kind = Kind::Newcomer;
  }
  selectSendLinks();
}

// Keeps the selected connection as long as it works, because each change makes the member resend
// its pending calls.
void Links::selectSendLinks() {
  std::erase_if(sendLinks_, [&](const auto& choice) {
    const auto link = links_.find(choice.second);
    return link == links_.end() || link->second.kind != Kind::Peer ||
           link->second.peer.id != choice.first;
  });
  std::map<ServerId, std::uint64_t> counts;
  for (auto link = links_.rbegin(); link != links_.rend(); ++link) {
    if (link->second.kind != Kind::Peer) continue;
    const ServerId peer = link->second.peer.id;
    const bool isSendLink = sendLinks_.try_emplace(peer, link->first).first->second == link->first;
    if (++counts[peer] > maxLinksPerPeer && !isSendLink) link->second.kind = Kind::Refused;
  }
}

void Links::onClosed(LinkId id, const std::string& why) {
  const auto found = links_.find(id);
  if (found == links_.end()) return;
  const Link link = std::move(found->second);
  links_.erase(found);
  selectSendLinks();
  if (!link.hasAnswered) contacts_.onNoAnswer(link.dialledAddress);
  if (why.empty() || link.kind == Kind::Refused || link.isProbe) return;
  if (link.kind == Kind::Peer) {
    if (to(link.peer.id) != 0) return;
    lostPeers_.insert(link.peer.id);
    reportOnce(event::ConnectionLost{link.peer.id, why});
  } else if (link.dialledAddress.empty()) {
    reportOnce(event::StrangerDisconnected{why});
  } else {
    reportOnce(event::DialFailed{link.dialledAddress, why});
  }
}

void Links::close(LinkId id, const std::string& why) {
  host_.close(id);
  onClosed(id, why);
}

void Links::closeAll() {
  while (!links_.empty()) close(links_.begin()->first, {});
}

LinkId Links::to(ServerId peer) const {
  const auto found = sendLinks_.find(peer);
  return found == sendLinks_.end() ? 0 : found->second;
}

ServerSet Links::connected() const {
  ServerSet peers;
  for (const auto& [peer, link] : sendLinks_) peers.insert(peer);
  return peers;
}

ServerSet Links::answering() const {
  const Time since = host_.now() - timeoutsUntilUnresponsive * settings_.electionTimeout;
  ServerSet peers;
  for (const auto& [id, link] : links_) {
    if (link.kind == Kind::Peer && link.lastReceivedAt >= since) peers.insert(link.peer.id);
  }
  return peers;
}

std::vector<MemberRecord> Links::newcomers() const {
  std::vector<MemberRecord> all;
  for (const auto& [id, link] : links_) {
    const bool isAble = link.version >= oldestProtocolOf(roster_) && link.versions &&
                        link.versions->known >= roster_.version;
    if (link.kind == Kind::Newcomer && isAble) all.push_back(link.peer);
  }
  return all;
}

void Links::send(LinkId id, const Packet& packet) {
  const auto found = links_.find(id);
  if (found != links_.end() && found->second.kind == Kind::Peer)
    appendPacket(packet, found->second.out);
}

void Links::send(const Envelope& envelope) {
  const auto found = links_.find(to(envelope.to));
  if (found == links_.end()) return;
  RAFT_ASSERT(found->second.kind == Kind::Peer && found->second.peer.id == envelope.to,
              "a message goes to an accepted process of its member");
  const std::optional<Envelope> heartbeat =
      sentEntries_[envelope.to].replace(found->first, envelope);
  appendRpc(heartbeat ? *heartbeat : envelope, found->second.codec, found->second.out);
}

bool Links::isAnswering(LinkId id) const {
  const auto found = links_.find(id);
  const Time since = host_.now() - timeoutsUntilUnresponsive * settings_.electionTimeout;
  return found != links_.end() && found->second.kind == Kind::Peer &&
         found->second.lastReceivedAt >= since;
}

std::optional<ServerId> Links::largeFrameFrom(LinkId id) const {
  const auto found = links_.find(id);
  if (found == links_.end() || found->second.kind != Kind::Peer) return std::nullopt;
  if (found->second.in.size() < largeFrameBytes) return std::nullopt;
  return found->second.peer.id;
}

void Links::excuseSilence(Duration stall) {
  const Time now = host_.now();
  for (auto& [id, link] : links_) link.lastReceivedAt = std::min(now, link.lastReceivedAt + stall);
}

ServerSet Links::speaking(std::uint32_t protocol) const {
  return those(connected(), [&](ServerId peer) { return speaks(peer, protocol); });
}

bool Links::speaks(ServerId peer, std::uint32_t protocol) const {
  const auto found = links_.find(to(peer));
  return found != links_.end() && found->second.version >= protocol;
}

void Links::broadcast(const Packet& packet, std::uint32_t protocol) {
  for (const ServerId peer : speaking(protocol)) send(to(peer), packet);
}

void Links::flush() {
  for (auto& [id, link] : links_) {
    if (link.out.empty()) continue;
    host_.send(id, std::exchange(link.out, {}));
    link.lastSentAt = host_.now();
  }
}

// TCP may take minutes to notice a dead peer, and as long to resume after a partition.
void Links::tick(const std::vector<std::string>& joiningAddresses) {
  reviewClaims();
  const Time now = host_.now();
  std::vector<LinkId> silent;
  std::set<std::string> missing = addressesToDial(joiningAddresses);
  std::erase_if(backoffs_, [&](const auto& each) { return !missing.contains(each.first); });
  probe(missing);
  if (now >= disputedUntil_) contacts_.endDispute();
  for (auto& [id, link] : links_) {
    if (!link.isProbe) missing.erase(link.dialledAddress);
    const bool isIdle = link.out.empty() && now - link.lastSentAt >= settings_.electionTimeout;
    if (isIdle && link.hasSentHello && link.kind != Kind::Refused) appendPacket(Ping{}, link.out);
    if (now - link.lastReceivedAt > timeoutsUntilDisconnect * settings_.electionTimeout)
      silent.push_back(id);
  }
  for (const LinkId id : silent) close(id, "it is silent");
  for (const std::string& address : missing) dial(address);
}

void Links::reportOnce(const Event& event) {
  if (reported_.size() >= maxRememberedEvents || std::ranges::count(reported_, event) != 0) return;
  reported_.push_back(event);
  host_.report(event);
}

}  // namespace raft::node
