// What the sessions of a member know of the store's version and memory limit.
#include "redis/eviction.h"
#include "redis/session.h"

namespace raft::redis {
namespace {

bool neverReachesStore(const CommandSpec& command) {
  return std::holds_alternative<CommandSpec::SessionHandler>(command.handler) ||
         std::holds_alternative<CommandSpec::AdminHandler>(command.handler);
}

}  // namespace

std::optional<Rejection> ServerContext::checkInForce(const CommandSpec& command) {
  return neverReachesStore(command) ? std::nullopt : checkInForce(command.since, command.name);
}

std::optional<Rejection> ServerContext::checkInForce(MachineVersion version,
                                                     std::string_view what) {
  if (version <= seenInForce) return std::nullopt;
  std::string reason = whyNotInForce(version);
  if (!reason.empty()) {
    return Rejection{RejectionCode::NotInForce, what, version.value, std::move(reason)};
  }
  seenInForce = version;
  return std::nullopt;
}

std::uint64_t ServerContext::memoryLimit() const {
  const Dataset* known = data();
  return known != nullptr ? memoryLimitOf(*known, limits) : limits.memoryBytes;
}

}  // namespace raft::redis
