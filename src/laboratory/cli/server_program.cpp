#include "cli/server_program.h"

#include <cerrno>
#include <system_error>

#include <unistd.h>

#include "cli/load.h"

namespace raft::cli {
namespace {

constexpr const char* serverProgram = "raftlab-server";

bool belongsToServer(const std::string& word) {
  return word == "serve" || word == "cluster" || word == "admin" || word == "inspect" ||
         word == "recover" || word == "restore" || word == "rewind" || word == "import" ||
         word == "export" || word == "torment";
}

// Returns the error, if it returns.
int execServer(const std::string& invoked, std::vector<std::string> words) {
  const std::string beside = programFolder() / serverProgram;
  words.insert(words.begin(), invoked);
  std::vector<char*> arguments(words.size() + 1);
  for (std::size_t i = 0; i < words.size(); ++i) arguments[i] = words[i].data();
  execvp(access(beside.c_str(), F_OK) == 0 ? beside.c_str() : serverProgram, arguments.data());
  return errno;
}

}  // namespace

std::optional<int> passToServer(const std::string& invoked, const std::vector<std::string>& words) {
  const bool completes = words.size() > 3 && words[0] == "help" && words[1] == "--complete";
  if (completes && belongsToServer(words[2])) execServer(invoked, words);
  const bool wantsHelp = words.size() > 1 && words[0] == "help";
  if (wantsHelp && belongsToServer(words[1])) execServer(invoked, {words[1], "--help"});
  if (words.empty() || !belongsToServer(words[0])) return std::nullopt;
  const int error = execServer(invoked, words);
  const std::string why = error == ENOENT
                              ? "is neither in " + programFolder().string() + " nor on the PATH"
                              : "cannot be run: " + std::generic_category().message(error);
  return refuse(
      "`{0}` needs the program {1}, which {2}. In a checkout, `./raftlab {0}` builds it; to "
      "install it, see docs/installing.md",
      words[0], serverProgram, printable(why));
}

}  // namespace raft::cli
