// What INFO tells of this process's memory and processor time, under Redis's names.
#pragma once
#include <cstdint>
#include <string>

#include "redis/session.h"

namespace raft::serve {

// Adds the field `name`, and `name`_human with a text such as 1.50M.
void addBytes(redis::Fields& fields, const std::string& name, std::uint64_t bytes);
// The resident memory, if the system tells it, and the machine's memory.
redis::Fields processMemoryFields();
redis::Fields cpuFields();

}  // namespace raft::serve
