#include "serve/flags/subcommand.h"

#include <atomic>
#include <csignal>
#include <cstdio>

#include <unistd.h>

#include "text/text.h"

namespace raft::serve {
namespace {

std::atomic<bool> hasStopSignal = false;
std::atomic<bool> hasReloadSignal = false;

void onStopSignal(int) {
  if (hasStopSignal.exchange(true)) ::_exit(exitInterrupted);
}

}  // namespace

Invocation& invocation() {
  static Invocation typed;
  return typed;
}

std::string programVersion() { return "raftlab-server " RAFTLAB_VERSION; }

void writeError(const std::string& lines) { static_cast<void>(std::fputs(lines.c_str(), stderr)); }

void printError(std::string_view sentence) {
  const auto& [program, subcommand] = invocation();
  const std::string command = subcommand.empty() ? program : program + " " + subcommand;
  writeError(text::printable(command) + ": " + text::printable(sentence) + "\n");
}

int reportBadInput(std::string_view sentence) {
  printError(sentence);
  return exitBadInput;
}

void catchStopSignals() {
  struct sigaction action = {};
  action.sa_handler = onStopSignal;
  action.sa_flags = SA_RESTART;
  ::sigaction(SIGINT, &action, nullptr);
  ::sigaction(SIGTERM, &action, nullptr);
  static_cast<void>(std::signal(SIGPIPE, SIG_IGN));
}

bool isStopRequested() { return hasStopSignal; }

void catchReloadSignal() {
  struct sigaction action = {};
  action.sa_handler = [](int) { hasReloadSignal = true; };
  action.sa_flags = SA_RESTART;
  ::sigaction(SIGHUP, &action, nullptr);
}

bool takeReloadRequest() { return hasReloadSignal.exchange(false); }

}  // namespace raft::serve
