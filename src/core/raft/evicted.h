// Not in the thesis: entries whose commands a host has dropped from memory, since they are on disk.
//
// An evicted entry keeps its term and its command's size, which is all that the rules and the flow
// control need. The host reads the command back before it sends or applies the entry. It evicts
// only durable entries, so no write contains one.
#pragma once
#include <cstdint>
#include <string>

#include "raft/little_endian.h"
#include "raft/log.h"

namespace raft {

// It is no enumerator, so no decoder accepts it.
// NOLINTNEXTLINE(clang-analyzer-optin.core.EnumCastOutOfRange)
constexpr auto evictedType = static_cast<EntryType>(UINT8_MAX);
// Commands up to this size stay, since the entry itself takes nearly as much.
constexpr std::uint64_t maxResidentCommandBytes = 48;

inline bool isEvicted(const Entry& entry) { return entry.type == evictedType; }

// The size of its command, whether that is evicted or not.
inline std::uint64_t commandBytes(const Entry& entry) {
  const std::string_view bytes = entry.command.bytes();
  return isEvicted(entry) ? loadLittleEndian(bytes) : bytes.size();
}

// The index after which the log's newest commands have at most `bytes` together.
inline Index startOfWindow(const Log& log, std::uint64_t bytes) {
  Index index = log.lastIndex();
  for (; index > log.baseIndex() && commandBytes(log[index]) <= bytes; index = index - 1) {
    bytes -= commandBytes(log[index]);
  }
  return index;
}

// The bytes that evict() copies. Evicting less than that at a time would take quadratic time.
inline std::uint64_t costOfEvicting(const Log& log) {
  return sizeof(Entry) * (log.lastIndex().value - log.baseIndex().value);
}

// Evicts the commands up to `last`. Copies of the log keep theirs. Requires !log.isChanged().
inline void evict(Log& log, Index last) {
  if (last <= log.baseIndex()) return;
  Log smaller(log.baseIndex(), log.baseTerm(), {});
  for (const Entry& entry : log.from(log.baseIndex() + 1)) {
    if (smaller.lastIndex() >= last || entry.type != EntryType::Command ||
        commandBytes(entry) <= maxResidentCommandBytes) {
      smaller.append(entry);
      continue;
    }
    std::string size;
    appendLittleEndian(size, commandBytes(entry));
    smaller.append({entry.term, Command(size), evictedType});
  }
  smaller.takeChange();
  log = std::move(smaller);
}

}  // namespace raft
