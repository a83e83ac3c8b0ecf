// The subcommand `torment` (docs/checking.md).
#pragma once
#include "serve/flags/subcommand.h"

namespace raft::torment {

serve::Subcommand tormentSubcommand();

}  // namespace raft::torment
