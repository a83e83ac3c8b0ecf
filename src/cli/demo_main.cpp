// The program raftlab-demo, which is `raftlab demo` without flags (cmake/RaftlabDemo.cmake).
#include "cli/demo.h"

int main(int argc, char** argv) {
  namespace cli = raft::cli;
  if (argc > 1) return cli::refuse("this program takes no arguments; `raftlab demo` takes flags");
  cli::catchSignals();
  cli::catchLackOfMemory();
  cli::Options options;
  options.width = cli::terminalWidth(options.width);
  options.colour = cli::wantsColour(stdout);
  if (argc > 0) options.invoked = argv[0];
  return cli::tellDemo(options);
}
