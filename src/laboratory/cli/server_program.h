// The subcommands of the program raftlab-server, which `raftlab` runs as git runs its helpers.
#pragma once
#include <optional>
#include <string>
#include <vector>

namespace raft::cli {

// If the words are such a subcommand, or ask for its help or to complete its flags, that program
// replaces this one, under the name `invoked`. It stands in the folder of this program, or on the
// PATH. Returns an exit code if that has failed, and nothing if this program must answer.
std::optional<int> passToServer(const std::string& invoked, const std::vector<std::string>& words);

}  // namespace raft::cli
