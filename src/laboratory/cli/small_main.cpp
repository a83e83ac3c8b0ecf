// The program raftlab-small, which has the subcommands of a learner's first hour
// (cmake/RaftlabSmall.cmake).
#include "cli/command_line.h"
#include "cli/game/line_editor.h"
#include "cli/play.h"

namespace raft::cli {

// Many seeds need optimised code, so ./raftlab gives them to the whole program.
int sweep(const std::vector<Loaded>&, const Options&) {
  return refuse("--seeds needs the whole program: ./raftlab builds it for that");
}

}  // namespace raft::cli

// NOLINTNEXTLINE(bugprone-exception-escape): CLI11 throws only for a flag that is defined wrongly
int main(int argc, char** argv) {
  namespace cli = raft::cli;
  cli::game::lineEditor = cli::game::editLine;
  cli::Options options = cli::startProgram(argc > 0 ? argv[0] : "raftlab");
  CLI::App app("A part of Raftlab that is built quickly.", "raftlab");
  cli::addLearningSubcommands(app, options);
  const cli::Commands commands = {{"demo", cli::demo}, {"play", cli::playGame}, {"list", cli::list},
                                  {"show", cli::show}, {"run", cli::run},       {"why", cli::why}};
  return cli::parseAndRun(app, argc, argv, options, commands);
}
