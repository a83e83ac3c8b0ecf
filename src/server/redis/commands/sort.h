// What others need to know of SORT, whose words decide whether it writes.
#pragma once
#include "redis/commands/command.h"

namespace raft::redis {

// The key after STORE, if the words are valid and have one.
Args destinationOfSort(Args args);
// Whether this is a SORT without STORE, which sortAsRead() can run.
inline bool isSortWithoutStore(const CommandSpec& command, Args args) {
  return command.operands == Operands::Sort && destinationOfSort(args).empty();
}
void sortAsRead(const ReadCall& call);

}  // namespace raft::redis
