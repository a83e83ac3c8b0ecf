// Clients that repeat each command, at any member, until it is answered. The checks see one call,
// so they object if it takes effect twice, or gets another reply than its own.
#pragma once
#include <array>
#include <cstdint>
#include <memory>
#include <string>

#include "node/simulator/swarm.h"

namespace raft::node::simulator {

class Retries {
 public:
  // Does nothing unless the run has that row.
  Retries(Swarm& swarm, Time end);
  Retries(const Retries&) = delete;

 private:
  struct Client {
    RequestId id = {};
    std::uint64_t call = 0;
    std::string command = {};
  };

  void beginCommand(Client& client);
  void keepTrying(Client& client);
  void onAnswer(Client& client, const Result<std::string>& reply);

  Cluster& cluster_;
  Timeline& timeline_ = cluster_.timeline;
  Time end_;
  std::array<Client, 3> clients_ = {};
};

}  // namespace raft::node::simulator
