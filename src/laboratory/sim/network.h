// The network between the servers: a link for each direction of each pair.
//
// A link has a latency, and loses and duplicates messages at random. It is down while it is cut, or
// while a partition separates its ends. A message in flight is lost if the link is down when it
// should arrive.
#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "raft/assert.h"
#include "raft/random.h"
#include "raft/server_set.h"
#include "trace/observer.h"

namespace raft::sim {

using trace::Link;
using trace::Lost;
using trace::operator==;  // the parts of a network are equal if all their fields are

// What the network does with one message.
struct Carriage {
  std::optional<Lost> lost = {};
  Duration latency = {};                     // until it arrives, if it is not lost
  std::optional<Duration> copyLatency = {};  // of a duplicate, if there is one
};

class Network {
 public:
  Network() = default;
  // All links are alike. Each has its own stream of random numbers.
  Network(std::uint32_t servers, const Link& link, std::uint64_t seed);

  // Begins these streams again, from another seed.
  void reseed(std::uint64_t seed);

  const Link& link(ServerId from, ServerId to) const { return wire(from, to).link; }
  void setLink(ServerId from, ServerId to, const Link& link);

  // Whether a message can leave or arrive now.
  bool isUp(ServerId from, ServerId to) const {
    return link(from, to).up && together_[from.value - 1].contains(to);
  }
  // The servers that share a group of the partition with this one, and itself.
  ServerSet groupOf(ServerId server) const {
    return together_[server.value - 1] | ServerSet{server};
  }
  // Cuts the links between servers without a common group, in place of an earlier partition. A
  // server may be in several groups (a bridge) or in none (alone).
  void partition(const std::vector<ServerSet>& groups);
  // Ends all cuts and the partition. Latency and loss stay as they are.
  void heal();

  // Lets one direction pass a partition. The rest of the partition stays.
  void join(ServerId from, ServerId to) { together_[from.value - 1].insert(to); }

  // The number of the next message or copy on this link.
  std::uint64_t takeNumber(ServerId from, ServerId to) { return ++wire(from, to).messages; }
  // Decides the outcome of a message that is sent now: as arranged, otherwise at random.
  Carriage carry(ServerId from, ServerId to);
  // The next result of carry().
  Carriage next(ServerId from, ServerId to) const;
  // Sets the outcome of the next message on this link that has no arranged one, if the link is up.
  // The random numbers of all other messages stay the same.
  void arrange(ServerId from, ServerId to, const Carriage&);
  // Whether the outcome of the next message on this link is arranged.
  bool isArranged(ServerId from, ServerId to) const {
    return !wire(from, to).arranged.empty() && isUp(from, to);
  }

  // The time until a message of this size has left a link with a bandwidth: it waits for all
  // earlier ones, and takes its own time.
  Duration leave(ServerId from, ServerId to, Time now, std::uint64_t bytes);

  bool operator==(const Network&) const = default;

 private:
  // Each message uses this many random numbers of its link. So the latency of the hundredth message
  // does not depend on whether the link also loses messages.
  enum Draw : std::uint64_t { latency, loss, duplication, latencyOfCopy, drawsPerMessage };
  struct Wire {
    Link link;
    Random chance;
    std::uint64_t messages = 0;           // so far, with their copies
    Time busyUntil = Time(0);             // with the messages that leave it
    std::vector<Carriage> arranged = {};  // of the next messages, in order
  };

  Wire& wire(ServerId from, ServerId to) {
    return const_cast<Wire&>(std::as_const(*this).wire(from, to));
  }
  const Wire& wire(ServerId from, ServerId to) const {
    const Wire* its = wires_.data() + ((from.value - 1) * servers_ + (to.value - 1));
    RAFT_ASSERT(its < std::to_address(wires_.end()), "a link joins two servers of the world");
    return *its;  // by address, since the size of a vector costs a division
  }

  std::uint32_t servers_ = 0;
  std::vector<Wire> wires_;          // by sender, then by receiver
  std::vector<ServerSet> together_;  // by server: the servers in its groups
};

}  // namespace raft::sim
