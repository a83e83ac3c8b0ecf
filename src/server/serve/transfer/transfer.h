// The subcommands that move data between a running Redis and a backup (docs/server/migrating.md).
#pragma once
#include "serve/flags/subcommand.h"

namespace raft::serve::transfer {

Subcommand importSubcommand();
Subcommand exportSubcommand();

}  // namespace raft::serve::transfer
