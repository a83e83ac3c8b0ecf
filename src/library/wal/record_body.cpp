#include "wal/record_body.h"

#include <utility>

#include "raft/codec.h"
#include "raft/evicted.h"
#include "raft/wire.h"

namespace raft::wal {

namespace {

void appendWrite(const Write& write, std::string& body) {
  const std::uint64_t start = body.size();
  body.append(wordBytes, '\0');
  encode(write, body);
  storeLittleEndian(&body[start], body.size() - start - wordBytes);
}

}  // namespace

void appendCommits(std::span<const EntryId> commits, const Persistent& state, std::string& body) {
  static_assert(maxCommitHistory <= wire::mostElements);
  if (commits.empty()) return;
  const std::string bytes = wire::bytesOf(std::vector(commits.begin(), commits.end()));
  appendWrite({0, state.currentTerm, state.votedFor, 0, {Entry{0, Command(bytes)}}}, body);
}

std::vector<EntryId> commitsIn(const Write& write) {
  if (write.from != Index{0} || write.entries.empty()) return {};
  return wire::valueOf<std::vector<EntryId>>(write.entries[0].command.bytes())
      .value_or(std::vector<EntryId>());
}

std::string encodeBody(std::span<const Write> writes) {
  // About the size of the body, so that it need not move as it grows.
  std::uint64_t bytes = (writes.size() + 1) * sizeof(Write);
  for (const Write& write : writes) {
    for (const Entry& entry : write.entries) {
      RAFT_ASSERT(!isEvicted(entry), "an entry is written with its command");
      bytes += sizeof(Entry) + entry.command.bytes().size();
    }
  }
  std::string body;
  body.reserve(bytes);
  for (const Write& write : writes) appendWrite(write, body);
  return body;
}

std::optional<std::vector<Write>> decodeBody(std::string_view body) {
  std::vector<Write> writes;
  while (body.size() >= wordBytes) {
    const std::uint64_t size = loadLittleEndian(body);
    body.remove_prefix(wordBytes);
    if (size > body.size()) return std::nullopt;
    Decoded<Write> write = decodeWrite(body.substr(0, size));
    if (!write) return std::nullopt;
    writes.push_back(std::move(*write));
    body.remove_prefix(size);
  }
  if (!body.empty()) return std::nullopt;
  return writes;
}

}  // namespace raft::wal
