// The command line of `import`.
#include <csignal>
#include <filesystem>
#include <memory>
#include <tuple>

#include "serve/admin/folder_text.h"
#include "serve/transfer/import_job.h"
#include "serve/transfer/transfer.h"

namespace raft::serve::transfer {
namespace {

constexpr const char* importFooter = R"(
Arguments: the URL of the source server, then the backup file. The source is only read.
Stop all writers first: the import prints its notes and fails if the source changes meanwhile.

Examples:
  raftlab import redis://old:6379 store.backup
  raftlab import --password-file password --tls-ca ca.pem rediss://reader@old:6380 store.backup
  raftlab serve --restore store.backup      a new cluster with that data

More: docs/server/migrating.md.
Exit codes: 0 done, 1 failed, 2 a bad flag or no connection, 3 saved without some keys or users.)";

bool hasBytes(const std::string& path) {
  std::error_code isMissing;
  return std::filesystem::file_size(path, isMissing) > 0 && !isMissing;
}

struct ImportArguments : Arguments {
  bool omitsUsers = false;
};

int runImport(const ImportArguments& arguments) {
  const auto run = [&] {
    arguments.checkOperands(0, "redis://HOST:PORT FILE");
    std::ignore = std::signal(SIGXFSZ, SIG_IGN);  // the write fails instead
    Remote remote(Endpoint::of(arguments.operands[0], arguments));
    const std::string& path = arguments.operands[1];
    const runtime::BackupPath place = require(runtime::BackupPath::toWrite(path), exitBadInput);
    Progress progress;
    ImportJob job(remote, place, {path, hasBytes(path), !arguments.omitsUsers}, Clocks::ofSystem(),
                  progress);
    const Outcome outcome = job.run();
    return writeOutput(outcome.summary) ? outcome.exitCode : exitBadInput;
  };
  return runTransfer(run, [] { return "No backup was saved."; });
}

}  // namespace

Subcommand importSubcommand() {
  const auto arguments = std::make_shared<ImportArguments>();
  std::vector<Flag> flags = arguments->flags();
  flags.push_back(switchFlag("no-users", arguments->omitsUsers,
                             "Copy none of the source's users and passwords"));
  return {.name = "import",
          .summary = "Copy the data of a running Redis or Valkey into a backup",
          .footer = importFooter,
          .flags = std::move(flags),
          .run = [arguments] { return runImport(*arguments); },
          .operands = &arguments->operands};
}

}  // namespace raft::serve::transfer
