#include "node/simulator/network.h"

#include <algorithm>
#include <iterator>
#include <vector>

#include "node/limits.h"

namespace raft::node::simulator {

void Network::listen(Endpoint& endpoint, const std::string& address) {
  listeners_[address] = &endpoint;
  const std::string ip = endpoint.ipAddress();
  if (ip.empty()) return;
  listeners_[ip + address.substr(address.rfind(':'))] = &endpoint;
  std::vector<std::string>& ips = ips_[address];
  if (ips.empty() || ips.back() != ip) ips.push_back(ip);
}

std::vector<std::string> Network::lookUp(const std::string& address) const {
  const auto found = ips_.find(address);
  if (found == ips_.end() || unknownNames.contains(address)) return {};
  const std::vector<std::string>& ips = found->second;
  return {ips.size() > 1 && staleNames.contains(address) ? ips[ips.size() - 2] : ips.back()};
}

void Network::afterDelay(End from, std::function<void()> event) {
  const Duration delay =
      oneWayDelay + distance[from.own().number] + distance[from.other().own().number];
  delay == 0s ? event() : timeline_.after(delay, std::move(event));
}

void Network::leave(Endpoint& endpoint, bool isSilent) {
  std::erase_if(listeners_, [&](const auto& each) { return each.second == &endpoint; });
  std::vector<End> ownEnds;
  for (const auto& [name, each] : open_) {
    if (name.first == endpoint.number()) ownEnds.push_back(each);
  }
  for (const End each : ownEnds) {
    forget(each);
    afterDelay(each, [this, each, isSilent] {
      end(each.other(), isSilent ? CloseNotice::OnSend : CloseNotice::Immediate);
    });
  }
}

void Network::dial(Endpoint& from, LinkId link, const std::string& address) {
  Connection& connection = connections_.emplace_back(Connection{address, {}});
  connection.sides[0] = {.endpoint = &from, .number = from.number(), .link = link};
  if (!open_.emplace(std::pair(from.number(), link), End{&connection, 0}).second) {
    timeline_.fail("a node dials with the number of an open link");
  }
  const Duration lookup = address.starts_with("host") ? lookupTime : 0s;
  timeline_.after(lookup + (2 * oneWayDelay) + timeline_.upTo(latency),
                  [this, &connection] { connect(connection); });
}

void Network::connect(Connection& connection) {
  Side& dialler = connection.sides[0];
  if (!dialler.endpoint || dialler.closeNotice != CloseNotice::None) return;
  if (staleNames.contains(connection.address)) return end({&connection, 0}, CloseNotice::Never);
  connection.isNameUnknown = unknownNames.contains(connection.address);
  if (connection.isNameUnknown) return end({&connection, 0}, CloseNotice::Immediate);
  const auto listener = listeners_.find(connection.address);
  if (listener == listeners_.end() ||
      timeline_.now() < refusingUntil_[listener->second->number()]) {
    const bool isDropped = mayDropDials && timeline_.oneIn(8);
    if (isDropped) timeline_.disturb();
    return end({&connection, 0}, isDropped ? CloseNotice::Never : CloseNotice::Immediate);
  }
  Endpoint& to = *listener->second;
  const Time held = heldUntil(dialler.number, to);
  if (held > timeline_.now()) {
    return timeline_.at(held + timeline_.upTo(latency),
                        [this, &connection] { connect(connection); });
  }
  connection.address.clear();
  Side& side = connection.sides[1];
  side.endpoint = &to;
  side.number = to.number();
  side.link = to.accepted();
  open_.emplace(std::pair(side.number, side.link), End{&connection, 1});
  schedule({&connection, 1});
}

void Network::send(Endpoint& from, LinkId link, std::string_view bytes) {
  timeline_.mix(bytes);
  const auto found = open_.find({from.number(), link});
  if (found == open_.end()) return;
  const End own = found->second;
  if (own.own().closeNotice == CloseNotice::OnSend && timeline_.oneIn(4))
    end(own, CloseNotice::Immediate);
  if (own.own().closeNotice != CloseNotice::None) return;
  afterDelay(own, [this, own, bytes = std::string(bytes)] { enqueue(own.other(), bytes); });
}

void Network::enqueue(End to, std::string_view bytes) {
  Side& side = to.own();
  if (side.closeNotice != CloseNotice::None) return;
  side.incoming += bytes;
  if (side.incoming.size() > maxUnsentBytes) {
    end(to.other(), CloseNotice::Immediate);
    end(to, CloseNotice::Immediate);
  }
  schedule(to);
}

void Network::close(Endpoint& from, LinkId link) {
  const auto found = open_.find({from.number(), link});
  if (found == open_.end()) return;
  const End own = found->second;
  forget(own);
  afterDelay(own, [this, other = own.other()] {
    if (other.own().closeNotice == CloseNotice::None) end(other, CloseNotice::Immediate);
  });
}

std::string Network::ipOfPeer(const Endpoint& from, LinkId link) const {
  const auto found = open_.find({from.number(), link});
  const Endpoint* peer = found == open_.end() ? nullptr : found->second.other().own().endpoint;
  return peer ? peer->ipAddress() : "";
}

bool Network::hasUnsent(const Endpoint& from, LinkId link) const {
  const auto found = open_.find({from.number(), link});
  return bytesPerSecond != 0 && found != open_.end() &&
         found->second.other().own().incoming.size() > bytesPerSecond / 50;
}

void Network::hold(std::uint32_t from, std::uint32_t to, Duration duration) {
  timeline_.disturb(duration);
  ++timeline_.counters["partitions"];
  Time& until = held_[{from, to}];
  until = std::max(until, timeline_.now() + duration);
}

void Network::holdAllFrom(std::uint32_t from, Duration duration) {
  for (const auto& [address, to] : listeners_) hold(from, to->number(), duration);
}

void Network::breakOne(bool isUnnoticed) {
  if (open_.empty()) return;
  const auto place = static_cast<std::int64_t>(timeline_.random.below(open_.size()));
  const End one = std::next(open_.begin(), place)->second;
  constexpr std::array notices{CloseNotice::Immediate, CloseNotice::Immediate, CloseNotice::OnSend,
                               CloseNotice::Never};
  for (const End& each : {one, one.other()})
    end(each, isUnnoticed ? CloseNotice::Never : timeline_.oneOf(notices));
  ++timeline_.counters["connections broken"];
}

void Network::dropAllOf(std::uint32_t member) {
  for (const auto& [name, each] : open_) {
    if (name.first != member) continue;
    end(each, CloseNotice::Immediate);
    end(each.other(), CloseNotice::Never);
  }
}

void Network::reset(std::uint32_t member, Duration refusing) {
  timeline_.disturb(refusing);
  refusingUntil_[member] = timeline_.now() + refusing;
  for (const auto& [name, each] : open_) {
    if (name.first != member || !each.connection->address.empty()) continue;
    for (const End side : {each, each.other()}) {
      if (bytesPerSecond != 0) side.own().incoming.clear();  // these bytes have not left the sender
      end(side, CloseNotice::Immediate);
    }
  }
}

void Network::end(End to, CloseNotice closeNotice) {
  Side& side = to.own();
  side.closeNotice = closeNotice;
  // The rest had not left the sender.
  if (timeline_.oneIn(2)) side.incoming.resize(timeline_.random.below(side.incoming.size() + 1));
  schedule(to);
}

void Network::forget(End end) {
  Side& side = end.own();
  open_.erase({side.number, side.link});
  side.endpoint = nullptr;
  side.incoming = {};
}

void Network::schedule(End to) {
  Side& side = to.own();
  if (side.isDue || !side.endpoint) return;
  if (side.incoming.empty() && side.closeNotice != CloseNotice::Immediate) return;
  side.isDue = true;
  const std::uint32_t from = to.other().own().number;
  const Time free = std::max(timeline_.now(), heldUntil(from, *side.endpoint));
  const Duration delay = timeline_.upTo(latency) + extraLatency[from] + extraLatency[side.number];
  timeline_.at(transmit(to, free, delay), [this, to] { deliver(to); });
}

// Gives the next piece its share of the link's rate, and returns when it arrives. A piece fills
// at least the delay, so the latency does not lower the rate.
Time Network::transmit(End to, Time start, Duration delay) {
  Side& side = to.own();
  side.dueBytes = 0;
  if (bytesPerSecond == 0) return start + delay;
  constexpr auto ticksPerSecond = static_cast<std::uint64_t>(Duration(1s).count());
  const auto ticks = static_cast<std::uint64_t>(std::max<Duration>(delay, 20ms).count());
  side.dueBytes =
      std::min<std::uint64_t>(side.incoming.size(), 1 + (bytesPerSecond * ticks / ticksPerSecond));
  Time& until = transmittingUntil_[{to.other().own().number, side.number}];
  until = std::max(until, start) + timeFor(side.dueBytes, bytesPerSecond);
  return std::max(until, start + delay);
}

void Network::deliver(End to) {
  Side& side = to.own();
  side.isDue = false;
  Endpoint* const endpoint = side.endpoint;
  if (!endpoint) return;
  if (heldUntil(to.other().own().number, *endpoint) > timeline_.now()) return schedule(to);
  if (side.incoming.empty()) {
    if (side.closeNotice != CloseNotice::Immediate) return;
    forget(to);
    if (to.connection->isNameUnknown) return endpoint->closed(side.link, "Name not known");
    const bool wasOpen = to.connection->address.empty();
    if (!wasOpen) endpoint->refused(side.link);
    return endpoint->closed(side.link, wasOpen ? "Connection reset by peer" : "Connection refused");
  }
  const std::uint64_t all = side.incoming.size();
  std::uint64_t size = std::min(side.dueBytes, all);
  if (size == 0) size = timeline_.oneIn(8) ? 1 + timeline_.random.below(all) : all;
  const std::string bytes = side.incoming.substr(0, size);
  side.incoming.erase(0, size);
  schedule(to);
  endpoint->received(side.link, bytes);
}

Time Network::heldUntil(std::uint32_t from, const Endpoint& to) {
  return std::max(held_[{from, to.number()}], to.pausedUntil());
}

}  // namespace raft::node::simulator
