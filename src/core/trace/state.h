// The state of a server in words, for sentences. notation.h has the short form, for tables.
#pragma once
#include <string>

#include "trace/notation.h"

namespace raft::trace {

// What follows "B is": "a follower of A in term 2; its log holds 1^1 2^2, and it has committed up
// to index 1".
std::string stateInWords(const Server& server, const Names& names);
// What a leader knows: "; B matches up to index 1 and gets index 2 next". Empty for other servers.
std::string progressInWords(const Server& server, const Names& names);

}  // namespace raft::trace
