// The subcommands of raftlab-server, and what they share. server_cli/main.cpp lists them.
#pragma once
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "serve/flags/flag.h"

namespace raft::serve {

// The numbers are those of the program raftlab (cli/terminal.h).
constexpr int exitSuccess = 0;        // also after a clean stop by a signal, and after a removal
constexpr int exitFailure = 1;        // a member has failed while it ran
constexpr int exitBadInput = 2;       // a flag, a file, a folder or a port cannot be used
constexpr int exitTryAgain = 75;      // the cause may pass by itself; EX_TEMPFAIL of sysexits.h
constexpr int exitInterrupted = 130;  // a second signal has cut the stop short

struct Subcommand {
  std::string name;
  std::string summary;
  std::string footer;  // ends the help
  std::vector<Flag> flags;
  bool hasSettings = false;  // the environment and the file of --settings set its flags, too
  std::function<int()> run;  // after the flags are set; returns the exit code
  std::vector<std::string>* operands = nullptr;  // takes the words that are no flags; null: none
  bool takesDash = false;                        // "-" is an operand
};

Subcommand serveSubcommand();
Subcommand clusterSubcommand();
Subcommand adminSubcommand();
Subcommand inspectSubcommand();
Subcommand recoverSubcommand();
Subcommand restoreSubcommand();
Subcommand rewindSubcommand();

// The program as the user has typed it, such as "./raftlab", and its subcommand. main() sets both
// before any thread starts. The subcommand is empty until it is known.
struct Invocation {
  std::string program = "raftlab-server";
  std::string subcommand = {};
};
Invocation& invocation();

// "raftlab-server 1.2.3".
std::string programVersion();
// Writes to standard error at once, and ignores a failure.
void writeError(const std::string& lines);
// Writes a line there, with the typed command as its prefix. Control characters appear as \xNN.
void printError(std::string_view sentence);
// Calls printError(), and returns exitBadInput.
int reportBadInput(std::string_view sentence);

// From now on, the first SIGINT or SIGTERM asks the program to stop, and a second one ends it at
// once. Either interrupts a poll() of the calling thread. SIGPIPE is ignored.
void catchStopSignals();
bool isStopRequested();

// From now on, SIGHUP asks for a reload, and does not end the program.
void catchReloadSignal();
// Whether one has come since the last call.
bool takeReloadRequest();

}  // namespace raft::serve
