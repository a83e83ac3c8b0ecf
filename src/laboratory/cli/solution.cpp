#include "cli/solution.h"

#include <string>
#include <vector>

#include "cli/terminal.h"

namespace raft::cli {

int playSolution(const Options& options) {
  if (solutionMain == nullptr)
    return refuse("only the program raftlab contains the small Raft; type: raftlab solution");
  std::vector<std::string> words = options.files;
  words.insert(words.begin(), options.invoked + " solution");
  std::vector<char*> arguments(words.size() + 1);
  for (std::size_t i = 0; i < words.size(); ++i) arguments[i] = words[i].data();
  return solutionMain(static_cast<int>(words.size()), arguments.data());
}

}  // namespace raft::cli
