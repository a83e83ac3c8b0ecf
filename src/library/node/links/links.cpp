#include "node/links/links.h"

#include <algorithm>
#include <utility>

#include "node/limits.h"
#include "node/wire/frame.h"
#include "node/wire/nested.h"
#include "raft/assert.h"
#include "raft/evicted.h"
#include "raft/wire.h"

namespace raft::node {

namespace {

void appendPacket(const Packet& packet, std::string& out) {
  const std::uint64_t begin = beginFrame(out);
  wire::Writer{out, UINT8_MAX}.put(packet);
  endFrame(out, begin);
}

// As appendPacket() of an Rpc, but it copies the entries only once.
void appendRpc(const Envelope& envelope, std::uint8_t codec, std::string& out) {
  constexpr std::uint64_t fieldBytes = 32;  // an estimate for one message or entry
  std::uint64_t bytes = fieldBytes;
  if (const auto* request = std::get_if<AppendEntries::Request>(&envelope.message)) {
    for (const Entry& entry : request->entries) {
      RAFT_ASSERT(!isEvicted(entry), "an entry is sent with its command");
      bytes += fieldBytes + entry.command.bytes().size();
    }
  }
  out.reserve(out.size() + frameHeaderBytes + bytes + (8 * fieldBytes));
  const std::uint64_t begin = beginFrame(out);
  wire::Writer{out, UINT8_MAX}.put(Packet(Rpc{}).index());
  appendNested(out, bytes, [&] { encode(envelope, out, codec); });
  endFrame(out, begin);
}

}  // namespace

Links::Links(Host& host, wal::Folder& folder, Succession succession, const Settings& settings,
             Roster& roster, MachineVersion knownVersion, std::uint64_t seed, Callbacks callbacks)
    : host_(host),
      settings_(settings),
      roster_(roster),
      knownVersion_(knownVersion),
      random_{.seed = seed},
      callbacks_(std::move(callbacks)),
      process_{hashOf(host.nonce()), roster.starts, hashOfAddresses(settings.bootstrap),
               host.serviceSettings.bootstrapsFromBackup, settings.fingerprint},
      lastAddresses_(host, folder, roster),
      succession_(std::move(succession)) {}

void Links::append(Link& link, const Packet& packet) { appendPacket(packet, link.out); }

void Links::sendHandshake(Link& link) {
  for (const Packet& packet : link.handshake.takePackets()) append(link, packet);
}

LinkId Links::accept() {
  links_.emplace(++lastId_,
                 Link{Handshake(handshakes_, Handshake::Role::Acceptor), {}, host_.now()});
  // Closes the oldest unidentified connection, so that idle ones cannot lock members out.
  std::vector<LinkId> strangers;
  for (const auto& [id, link] : links_) {
    if (!link.handshake.isPeer() && link.dialledAddress.empty()) strangers.push_back(id);
  }
  if (strangers.size() > host_.budgets().strangerLinks) close(strangers.front(), {});
  return lastId_;
}

void Links::receive(LinkId id, std::string_view bytes, const Deliver& deliver) {
  const auto found = links_.find(id);
  if (found == links_.end() || found->second.handshake.isRefused()) return;
  Link& link = found->second;
  if (link.handshake.isAccepted())
    link.lastReceivedAt = host_.now();  // a partial Hello is no sign of life
  const bool isBuffered = !link.in.empty();
  std::string_view rest = isBuffered ? link.in.append(bytes) : bytes;
  while (!link.handshake.isRefused()) {
    const auto frame = takeFrame(rest, link.handshake.isPeer() ? maxFrameBytes : maxHelloBytes);
    if (!frame) return close(id, frame.error());
    const std::optional<std::string_view>& body = *frame;
    if (!body) break;
    if (!handleFrame(id, link, *body, deliver))
      return close(id, "it sends an invalid message, or more commands than this member can queue");
  }
  if (!isBuffered || rest.size() != link.in.size()) link.in = std::string(rest);
}

// Returns false if the connection must close.
bool Links::handleFrame(LinkId id, Link& link, std::string_view body, const Deliver& deliver) {
  const std::optional<Packet> packet = wire::valueOf<Packet>(body);
  if (!packet) return false;
  Handshake& handshake = link.handshake;
  const auto handle = [&]<class Kind>(const Kind& it) {
    if constexpr (requires { handshake.receive(it); }) {
      if constexpr (std::same_as<Kind, Hello>) noteHello(link, it);
      const bool isOpening = handshake.state() == Handshake::State::Opening;
      const Handshake::Next next = handshake.receive(it);
      if constexpr (std::same_as<Kind, Hello>) {
        if (isOpening && !link.dialledAddress.empty()) {
          noteQuorum(link);
          noteRival(link);
        }
      } else if constexpr (std::same_as<Kind, PasswordChallenge>) {
        contacts_.onNoAnswer(link.dialledAddress);  // only a Hello tells the cluster
      } else if constexpr (std::same_as<Kind, PasswordResult>) {
        if (it.isRefused) reportRefusedPassword(link);
        selectSendLinks();
      }
      sendHandshake(link);
      if (next == Handshake::Next::Decide) {
        link.lastReceivedAt = host_.now();
        decide(id, link);
      }
      return next != Handshake::Next::Close;
    } else if constexpr (std::same_as<Kind, RetireNotice>) {
      return !mustObey(it, link) || deliver(id, link.peer().id, *packet);
    } else if constexpr (std::same_as<Kind, QuorumNotice>) {
      link.answer.claims = true;
      if (!link.dialledAddress.empty()) succession_.onAnswer(link.dialledAddress, it);
      return true;
    } else {
      link.note(it);
      if (handshake.state() == Handshake::State::Opening) return false;
      if constexpr (std::same_as<Kind, StandbyRefusal>) reportRefusedStandby(link, it);
      if (!handshake.isPeer()) return true;
      if constexpr (std::same_as<Kind, FirstLogEnd>) link.hasFirstLogEnd = true;
      if constexpr (std::same_as<Kind, RivalNotice>) rivals_.yieldTo(it.address);
      if constexpr (std::same_as<Kind, AliveResponse>) onAlive(link, it.requestId);
      if constexpr (std::same_as<Kind, Predecessors>) {
        if (succession_.learn(it)) broadcast(it);
      }
      return deliver(id, link.peer().id, *packet);
    }
  };
  return std::visit(handle, *packet);
}

// The clock precedes any vote, so a new leader knows the clocks of a majority.
std::vector<Packet> Links::reports() const {
  const Time now = host_.now();  // compilers differ in the order of a call's arguments
  std::vector<Packet> all = {process_, ownVersions(), clockReport(host_.wallTime(), now)};
  if (settings_.standby && roster_.self.id == ServerId{0})
    all.insert(all.begin(), StandbyRequest{});
  return all;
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

std::optional<ServerId> Links::peerBefore(std::uint32_t protocol) const {
  for (const auto& [peer, id] : sendLinks_) {
    if (links_.at(id).handshake.hello().version < protocol) return peer;
  }
  return std::nullopt;
}

MachineVersion Links::versionToJoin() const {
  MachineVersion highest = 1;
  for (const auto& [id, link] : links_) {
    if (link.isWaiting() && link.handshake.hello().cluster == roster_.cluster && link.versions)
      highest = std::max(highest, link.versions->inForce);
  }
  return highest;
}

// Keeps the selected connection as long as it works, because each change makes the member resend
// its pending calls.
void Links::selectSendLinks() {
  std::erase_if(sendLinks_, [&](const auto& choice) {
    const auto link = links_.find(choice.second);
    return link == links_.end() || !link->second.handshake.isPeer() ||
           link->second.peer().id != choice.first;
  });
  std::map<ServerId, std::uint64_t> counts;
  for (auto link = links_.rbegin(); link != links_.rend(); ++link) {
    if (!link->second.handshake.isPeer()) continue;
    const ServerId peer = link->second.peer().id;
    const bool isSendLink = sendLinks_.try_emplace(peer, link->first).first->second == link->first;
    if (++counts[peer] > host_.budgets().linksPerPeer && !isSendLink)
      link->second.handshake.refuse();
  }
}

void Links::onRefused(LinkId id) {
  const auto found = links_.find(id);
  if (found == links_.end()) return;
  contacts_.onRefused(found->second.dialledAddress);
  rivals_.onRefused(found->second.dialledAddress);
  otherQuorums_.erase(found->second.dialledAddress);
}

void Links::onClosed(LinkId id, const std::string& why) {
  const auto found = links_.find(id);
  if (found == links_.end()) return;
  const Link link = std::move(found->second);
  links_.erase(found);
  selectSendLinks();
  if (!link.handshake.hasAnswer()) contacts_.onNoAnswer(link.dialledAddress);
  if (why.empty() || link.handshake.isRefused() || link.isProbe()) return;
  if (link.handshake.isPeer()) {
    if (to(link.peer().id) != 0) return;
    lostPeers_.insert(link.peer().id);
    reportOnce(event::ConnectionLost{link.peer().id, why});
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

bool Links::carriesRpcsTo(ServerId peer) const {
  const auto found = links_.find(to(peer));
  return found != links_.end() && found->second.hasFirstLogEnd;
}

ServerSet Links::connected() const {
  ServerSet peers;
  for (const auto& [peer, link] : sendLinks_) peers.insert(peer);
  return peers;
}

// As of the last tick.
Duration Links::silenceOf(ServerId peer) const {
  const auto heard = lastHeardAt_.find(peer);
  return host_.now() - (heard == lastHeardAt_.end() ? startedAt_ : heard->second);
}

ServerSet Links::answering() const {
  const Time since = host_.now() - timeoutsUntilUnresponsive * settings_.electionTimeout;
  ServerSet peers;
  for (const auto& [id, link] : links_) {
    if (link.handshake.isPeer() && link.lastReceivedAt >= since) peers.insert(link.peer().id);
  }
  return peers;
}

std::vector<MemberRecord> Links::newcomers() const {
  std::vector<MemberRecord> all;
  if (!contacts_.mayAdmit() || rivals_.yields()) return all;
  for (const auto& [id, link] : links_) {
    const bool isAble = link.versions && link.versions->known >= roster_.version;
    if (link.isNewcomer() && isAble) all.push_back(link.peer());
  }
  return all;
}

MachineVersion Links::versionOfNewcomers() const {
  MachineVersion lowest = knownVersion_;
  for (const auto& [id, link] : links_) {
    if (link.isNewcomer())
      lowest = std::min(lowest, link.versions.value_or(VersionReport()).allowed);
  }
  return lowest;
}

void Links::send(LinkId id, const Packet& packet) {
  const auto found = links_.find(id);
  if (found != links_.end() && found->second.handshake.isPeer())
    appendPacket(packet, found->second.out);
}

void Links::send(const Envelope& envelope) {
  const auto found = links_.find(to(envelope.to));
  if (found == links_.end() || !found->second.hasFirstLogEnd) return;
  Link& link = found->second;
  RAFT_ASSERT(link.handshake.isPeer() && link.peer().id == envelope.to,
              "a message goes to an accepted process of its member");
  const std::optional<Envelope> heartbeat =
      sentEntries_[envelope.to].replace(found->first, envelope);
  const auto codec = std::min<std::uint32_t>(link.handshake.hello().codec, codecVersion);
  appendRpc(heartbeat ? *heartbeat : envelope, static_cast<std::uint8_t>(codec), link.out);
}

bool Links::isAnswering(LinkId id) const {
  const auto found = links_.find(id);
  const Time since = host_.now() - timeoutsUntilUnresponsive * settings_.electionTimeout;
  return found != links_.end() && found->second.handshake.isPeer() &&
         found->second.lastReceivedAt >= since;
}

bool Links::isOfAnsweringPeer(LinkId id) const {
  const auto found = links_.find(id);
  return found != links_.end() && found->second.handshake.isPeer() &&
         answering().contains(found->second.peer().id);
}

std::optional<ServerId> Links::largeFrameFrom(LinkId id) const {
  const auto found = links_.find(id);
  if (found == links_.end() || !found->second.handshake.isPeer()) return std::nullopt;
  if (found->second.in.size() < largeFrameBytes) return std::nullopt;
  return found->second.peer().id;
}

void Links::excuseSilence(Duration stall) {
  const Time now = host_.now();
  for (auto& [id, link] : links_) link.lastReceivedAt = std::min(now, link.lastReceivedAt + stall);
}

void Links::broadcast(const Packet& packet) {
  for (const auto& [peer, link] : sendLinks_) send(link, packet);
}

void Links::flush() {
  for (auto& [id, link] : links_) {
    if (link.out.empty()) continue;
    host_.send(id, std::exchange(link.out, {}));
    link.lastSentAt = host_.now();
  }
}

// TCP may take minutes to notice a dead peer, and as long to resume after a partition. The
// connection on which this member sends gets less time if the peer talks on another.
bool Links::isSilent(LinkId id, const Link& link) const {
  const Duration timeout = settings_.electionTimeout;
  if (host_.now() - link.lastReceivedAt > timeoutsUntilDisconnect * timeout) return true;
  return to(link.peer().id) == id && std::ranges::any_of(links_, [&](const auto& other) {
           return other.second.handshake.isPeer() && other.second.peer().id == link.peer().id &&
                  other.second.lastReceivedAt >
                      link.lastReceivedAt + timeoutsUntilUnresponsive * timeout;
         });
}

void Links::tick(const std::vector<std::string>& joiningAddresses) {
  reviewDeferred();
  const Time now = host_.now();
  std::vector<LinkId> silent;
  std::set<std::string> missing = addressesToDial(joiningAddresses);
  lastAddresses_.tick();
  succession_.tick();
  std::map<std::string, std::string> named = lastAddressesToDial();
  std::erase_if(named, [&](const auto& each) { return !missing.insert(each.first).second; });
  std::erase_if(backoffs_, [&](const auto& each) { return !missing.contains(each.first); });
  continueLook();
  probeIfDue(missing);
  if (now >= disputedUntil_) contacts_.endDispute();
  std::erase_if(otherQuorums_, [now](const auto& each) { return now >= each.second.until; });
  // A founder must have heard of all empty members lately, by its own timeout, which may be
  // shorter.
  const Duration pingAfter =
      settings_.electionTimeout / (roster_.self.id == ServerId{0} ? heartbeatsPerTimeout : 1);
  for (auto& [id, link] : links_) {
    if (!link.isProbe()) missing.erase(link.dialledAddress);
    const bool isIdle = link.out.empty() && now - link.lastSentAt >= pingAfter;
    if (isIdle && link.handshake.hasGreeted() && !link.handshake.isRefused()) append(link, Ping{});
    if (isSilent(id, link)) silent.push_back(id);
  }
  for (const LinkId id : silent) close(id, "it is silent");
  for (const std::string& address : missing) dial(address, named[address]);
}

void Links::reportOnce(const Event& event) {
  if (reported_.size() >= maxRememberedEvents || std::ranges::count(reported_, event) != 0) return;
  reported_.push_back(event);
  host_.report(event);
}

}  // namespace raft::node
