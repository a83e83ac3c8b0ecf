// The body of a record of the log has for each of its writes:
//
//   0   8   n
//   8   n   raft::encode(write)
//
// Commits are the command of an entry in an extra write, whose `from` is 0. Every release can read
// such a write, and performs none of its entries.
#pragma once
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "raft/effects.h"
#include "raft/start.h"
#include "wal/commit_history.h"

namespace raft::wal {

std::string encodeBody(std::span<const Write> writes);
// Returns nothing if encodeBody() cannot have made these bytes.
std::optional<std::vector<Write>> decodeBody(std::string_view body);

// `state` is that after the body's other writes.
void appendCommits(std::span<const EntryId> commits, const Persistent& state, std::string& body);
std::vector<EntryId> commitsIn(const Write& write);

}  // namespace raft::wal
