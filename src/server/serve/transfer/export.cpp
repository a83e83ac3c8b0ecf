// The command line of `export`.
#include <memory>

#include "runtime/backup_path.h"
#include "serve/admin/folder_text.h"
#include "serve/transfer/export_job.h"
#include "serve/transfer/transfer.h"

namespace raft::serve::transfer {
namespace {

constexpr const char* exportFooter = R"(
Arguments: the backup file, then the URL of the target server, which must be empty.
No client may use the target until the export has finished. With --databases, both hold only for
the databases that it writes, and the others can stay in use.
The export checks each value afterwards. If it fails, it removes what it wrote.

Examples:
  raftlab admin backup store.backup         the data of a running cluster
  raftlab export store.backup redis://new:6379
  raftlab export --password-file password --tls-ca ca.pem store.backup rediss://new:6380
  raftlab export --databases 1:9 before.backup redis://db1:7001       then SWAPDB 1 9

More: docs/server/migrating.md, docs/server/undoing.md.
Exit codes: 0 done, 1 failed, 2 a bad flag or file, no connection, or a target that is not
empty or too open, 3 all keys are written, but the target has refused users.)";

// After a failure, `leftovers` says what the target has.
int exportBackup(const Arguments& arguments, const DatabaseChoice& choice, std::string& leftovers) {
  arguments.checkOperands(1, "FILE redis://HOST:PORT");
  const auto place = require(runtime::BackupPath::of(arguments.operands[0]), exitBadInput);
  const BackupItems backup(require(wal::openBackup(*place.folder, place.name), exitBadInput));
  Remote remote(Endpoint::of(arguments.operands[1], arguments, patienceAfterStop));
  Progress progress;
  ExportJob job(backup, choice, remote, Clocks::ofSystem(), progress);
  try {
    const Outcome outcome = job.run();
    return writeOutput(outcome.summary) ? outcome.exitCode : exitBadInput;
  } catch (...) {
    leftovers = job.undo();
    throw;
  }
}

int runExport(const Arguments& arguments, const DatabaseChoice& choice) {
  std::string leftovers = "Nothing was written.";
  return runTransfer([&] { return exportBackup(arguments, choice, leftovers); },
                     [&] { return leftovers; });
}

}  // namespace

Subcommand exportSubcommand() {
  const auto arguments = std::make_shared<Arguments>();
  const auto choice = std::make_shared<DatabaseChoice>();
  std::vector<Flag> flags = arguments->flags();
  flags.push_back(databasesFlag(*choice));
  return {.name = "export",
          .summary = "Copy a backup into empty databases of Redis, Valkey or Raftlab",
          .footer = exportFooter,
          .flags = flags,
          .run = [arguments, choice] { return runExport(*arguments, *choice); },
          .operands = &arguments->operands};
}

}  // namespace raft::serve::transfer
