// The judges compare commands. So they see a server and its effects with the evicted ones put back,
// from a record that the node has no part in.
#pragma once
#include <algorithm>
#include <map>

#include "node/members/stored.h"
#include "raft/evicted.h"
#include "raft/server.h"
#include "wal/memory_folder_test_support.h"

namespace raft::node::simulator {

// For one process.
class WholeEntries {
 public:
  void onStart(const Server& server, const wal::MemoryFolder& folder) {
    Log log = server.log;
    if (hasEvicted(log.from(log.baseIndex() + 1))) {
      wal::MemoryFolder copy;  // meets none of the planned faults
      for (const auto& [name, bytes] : folder.files()) copy.put(name, bytes);
      const RosterFile file = readRosterFile(copy).value().value_or(RosterFile());
      log = wal::Log::read(copy, file.roster.self.identity, false, 0).value().state().log;
    }
    add(log.baseIndex() + 1, log.from(log.baseIndex() + 1));
  }
  void onStep(const Effects& effects) {
    if (effects.write) add(effects.write->from, effects.write->entries);
  }

  static bool hasEvicted(const Entries& entries) { return std::ranges::any_of(entries, isEvicted); }
  static bool sendsEvicted(const Effects& effects) {
    return std::ranges::any_of(effects.send, [](const Send& send) {
      const auto* request = std::get_if<AppendEntries::Request>(&send.envelope.message);
      return request != nullptr && hasEvicted(request->entries);
    });
  }

  Server of(Server server) const {
    const Index base = server.log.baseIndex();
    server.log = Log(base, server.log.baseTerm(), of(base + 1, server.log.from(base + 1)));
    return server;
  }
  Effects of(Effects effects) const {
    effects.apply.entries = of(effects.apply.first, effects.apply.entries);
    for (Send& send : effects.send) {
      if (auto* request = std::get_if<AppendEntries::Request>(&send.envelope.message))
        request->entries = of(request->prevLogIndex + 1, request->entries);
    }
    return effects;
  }

 private:
  void add(Index index, const Entries& entries) {
    for (const Entry& entry : entries) written_[std::exchange(index, index + 1)] = entry;
  }
  Entries of(Index index, const Entries& entries) const {
    Log whole;
    for (const Entry& entry : entries) {
      const Entry& written = isEvicted(entry) ? written_.at(index) : entry;
      RAFT_ASSERT(written.term == entry.term && commandBytes(written) == commandBytes(entry),
                  "an evicted entry keeps its term and its size");
      whole.append(written);
      ++index;
    }
    return whole.from(1);
  }

  std::map<Index, Entry> written_ = {};
};

}  // namespace raft::node::simulator
