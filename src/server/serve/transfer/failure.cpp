#include "serve/transfer/failure.h"

#include <csignal>

namespace raft::serve::transfer {
namespace {

// The end of a terminal's session is a stop like Ctrl-C, unless it is ignored, as under nohup.
void stopAtHangup() {
  struct sigaction action = {};
  if (::sigaction(SIGHUP, nullptr, &action) != 0 || action.sa_handler == SIG_IGN) return;
  if (::sigaction(SIGINT, nullptr, &action) == 0) ::sigaction(SIGHUP, &action, nullptr);
}

}  // namespace

int runTransfer(const std::function<int()>& run, const std::function<std::string()>& outcome) {
  catchStopSignals();
  stopAtHangup();
  try {
    return run();
  } catch (const Failure& failure) {
    if (isStopRequested()) {
      printError("Interrupted. " + outcome());
      return exitInterrupted;
    }
    printError(failure.what() + (failure.exitCode == exitBadInput ? "" : " " + outcome()));
    return failure.exitCode;
  }
}

}  // namespace raft::serve::transfer
