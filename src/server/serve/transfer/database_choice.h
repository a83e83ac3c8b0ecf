// Which databases of a backup an export writes, and under which numbers.
#pragma once
#include <map>

#include "redis/keyspace/dataset.h"
#include "serve/flags/flag.h"

namespace raft::serve::transfer {

// From the number in the backup to that at the target. Empty: all, under their own numbers.
using DatabaseChoice = std::map<redis::DatabaseIndex, redis::DatabaseIndex>;

// --databases, such as "1:9,2".
Flag databasesFlag(DatabaseChoice& out);

}  // namespace raft::serve::transfer
