#include "raft/configuration.h"

#include <string>
#include <string_view>

namespace raft {

// For a small cluster, all three sets fit into a command without an allocation.
Command encode(const Configuration& configuration) {
  std::string bytes;
  encode(configuration.voters, bytes);
  encode(configuration.nextVoters, bytes);
  encode(configuration.learners, bytes);
  return Command(bytes);
}

std::optional<Configuration> decode(const Command& command) {
  std::string_view bytes = command.bytes();
  Configuration all;
  const bool whole =
      decode(bytes, all.voters) && decode(bytes, all.nextVoters) && decode(bytes, all.learners);
  if (!whole || !bytes.empty() || !all.isPossible()) return std::nullopt;
  return all;
}

}  // namespace raft
