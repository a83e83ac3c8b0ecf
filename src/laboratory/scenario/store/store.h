// The key-value store (kv/) in simulated worlds: the servers of a scenario replicate it, and its
// clients use it.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "kv/machine.h"
#include "sim/world.h"

namespace raft::scenario {

// A sim::StateMachine.
struct Store : kv::Machine {
  using kv::Machine::Machine;

  sim::Outcome apply(Index index, const Entry& entry);
  bool load(std::string_view bytes);
  std::optional<Command> find(const Command& key) const;
};

// The store of a server, or null if the world replicates another state machine.
inline const kv::Machine* storeOf(const sim::World& world, ServerId server) {
  return world.machine(server).as<Store>();
}

// The requests of a client to the store.
struct StoreRequests {
  // Whether it first opens a session and makes its requests there. After the session expires, the
  // client abandons its request, which may have taken effect, and opens another one.
  bool session = false;
  std::vector<Command> commands = {};  // in order, then again from the first
  std::uint32_t keys = 0;              // without commands: random operations on this many keys
  bool operator==(const StoreRequests&) const = default;
};

// A sim::Workload. With neither commands nor keys, each command is the name of its request.
class StoreClient {
 public:
  explicit StoreClient(StoreRequests requests) : requests_(std::move(requests)) {}

  sim::Request next(std::string_view name, Random& chance);
  void answered(const Command& reply);

  bool operator==(const StoreClient&) const = default;

 private:
  std::string madeUp(std::string_view name, Random& chance);

  StoreRequests requests_;
  std::uint64_t made_ = 0;             // requests so far, without those for a session
  std::uint64_t session_ = 0;          // its number; 0: none
  std::uint64_t sequence_ = 0;         // of the last request in the session
  std::optional<Command> asked_ = {};  // the key of the current read
  std::optional<Command> read_ = {};   // the last value read
  Command readFrom_ = {};              // its key
};

}  // namespace raft::scenario
