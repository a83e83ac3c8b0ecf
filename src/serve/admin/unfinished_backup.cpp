#include "serve/admin/unfinished_backup.h"

#include <array>
#include <climits>
#include <csignal>
#include <tuple>

#include <unistd.h>

#include "serve/flags/subcommand.h"

namespace raft::serve {
namespace {

std::array<char, PATH_MAX> unfinishedBackup = {};

void removeBackupAndExit(int) {
  ::unlink(unfinishedBackup.data());
  ::_exit(exitInterrupted);
}

}  // namespace

void removeOnSignal(const std::string& path) {
  path.copy(unfinishedBackup.data(), unfinishedBackup.size() - 1);
  for (const int stop : {SIGINT, SIGTERM, SIGHUP}) {
    // A signal that is ignored, as under nohup, stays ignored.
    if (std::signal(stop, removeBackupAndExit) == SIG_IGN) std::ignore = std::signal(stop, SIG_IGN);
  }
  std::ignore = std::signal(SIGXFSZ, SIG_IGN);  // the write fails instead
}

}  // namespace raft::serve
