#include "sim/network.h"

#include <algorithm>

#include "raft/assert.h"
#include "sim/streams.h"

namespace raft::sim {

namespace {

constexpr std::uint32_t million = 1'000'000;

void requirePossible(const Link& link) {
  RAFT_ASSERT(Duration(0) <= link.latencyMin && link.latencyMin <= link.latencyMax,
              "a latency lies between its ends and is not negative");
  RAFT_ASSERT(!link.quantiles || (link.quantiles->front().perMillion == 0 &&
                                  link.quantiles->back().perMillion == million),
              "a distribution of latencies is about all messages");
  RAFT_ASSERT(
      !link.bitsPerSecond || (0 < *link.bitsPerSecond && *link.bitsPerSecond <= 1'000'000'000'000),
      "a bandwidth is above 0, and a terabit a second at most");
  RAFT_ASSERT(link.lossPerMillion <= million && link.duplicatePerMillion <= million,
              "of a million messages at most a million are lost or duplicated");
}

}  // namespace

Network::Network(std::uint32_t servers, const Link& link, std::uint64_t seed)
    : servers_(servers), together_(servers, ServerSet::firstServers(servers)) {
  requirePossible(link);
  wires_.assign(servers * servers, {.link = link, .chance = {}});
  reseed(seed);
}

void Network::reseed(std::uint64_t seed) {
  for (std::uint32_t from = 1; from <= servers_; ++from) {
    for (std::uint32_t to = 1; to <= servers_; ++to) {
      // The stream of a link does not depend on the size of the cluster.
      const std::uint64_t entity = from * std::uint64_t{ServerSet::maxServers + 1} + to;
      wire(from, to).chance = streamOf(seed, Purpose::Link, entity);
    }
  }
}

void Network::setLink(ServerId from, ServerId to, const Link& link) {
  requirePossible(link);
  wire(from, to).link = link;
}

void Network::partition(const std::vector<ServerSet>& groups) {
  for (std::uint32_t i = 0; i < servers_; ++i) {
    together_[i] = {};
    for (const ServerSet& group : groups) {
      if (!group.contains(i + 1)) continue;
      for (ServerId other : group) together_[i].insert(other);
    }
  }
}

void Network::heal() {
  together_.assign(servers_, ServerSet::firstServers(servers_));
  for (Wire& wire : wires_) wire.link.up = true;
}

void Network::arrange(ServerId from, ServerId to, const Carriage& carriage) {
  RAFT_ASSERT(carriage.lost.value_or(Lost::Chance) == Lost::Chance,
              "only a link or a receiver that is down loses for another reason");
  wire(from, to).arranged.push_back(carriage);
}

Duration Network::leave(ServerId from, ServerId to, Time now, std::uint64_t bytes) {
  Wire& wire = this->wire(from, to);
  const std::uint64_t speed = *wire.link.bitsPerSecond;
  const std::uint64_t bits = bytes * 8;
  const std::uint64_t took = bits / speed * million + (bits % speed * million + speed - 1) / speed;
  wire.busyUntil = std::max(wire.busyUntil, now) + Duration(static_cast<Duration::rep>(took));
  return wire.busyUntil - now;
}

Carriage Network::carry(ServerId from, ServerId to) {
  const Carriage carriage = next(from, to);
  Wire& wire = this->wire(from, to);
  wire.chance.counter += drawsPerMessage;
  if (!wire.arranged.empty()) wire.arranged.erase(wire.arranged.begin());
  return carriage;
}

Carriage Network::next(ServerId from, ServerId to) const {
  const Wire& wire = this->wire(from, to);
  const auto draw = [&](Draw purpose) {
    return Random{.seed = wire.chance.seed, .counter = wire.chance.counter + purpose};
  };
  const auto between = [&](Draw purpose) {
    const Link& link = wire.link;
    if (link.latencyMin == link.latencyMax) return link.latencyMin;
    if (link.quantiles) [[unlikely]] {
      constexpr std::uint64_t billion = 1'000'000'000;
      return latencyAt(*link.quantiles, static_cast<std::uint32_t>(draw(purpose).below(billion)));
    }
    return draw(purpose).between(link.latencyMin, link.latencyMax);
  };

  if (!isUp(from, to)) return {.lost = Lost::LinkDown};
  if (!wire.arranged.empty()) return wire.arranged.front();
  if (draw(loss).chance(wire.link.lossPerMillion)) return {.lost = Lost::Chance};
  Carriage carriage{.latency = between(latency)};
  if (draw(duplication).chance(wire.link.duplicatePerMillion)) {
    carriage.copyLatency = between(latencyOfCopy);
  }
  return carriage;
}

}  // namespace raft::sim
