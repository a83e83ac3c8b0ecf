// Keeps a data directory that moves to another CPU architecture from replaying to another state.
//
// Lua leaves some results to the CPU (docs/server/commands.md). An empty file `cpu-NAME-INDEX` says
// that NAME has applied the entries after INDEX. Entries before any such file count as x86-64's.
#pragma once
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "node/directory/directory.h"
#include "raft/types.h"
#include "redis/keyspace/script_cache.h"
#include "wal/folder.h"

namespace raft::serve {

class CpuHistory {
 public:
  static wal::Result<CpuHistory> read(wal::Folder& folder);

  // Whether another architecture has applied the latest entries.
  bool hasMoved() const;
  // Records durably that this architecture applies the entries after `snapshot`.
  wal::Result<> adopt(wal::Folder& folder, Index snapshot) const;

  // Returns the result of `apply`, which applies this request of the entry at `index`.
  std::string watch(Index index, std::string_view request, const redis::ScriptCache& scripts,
                    const std::function<std::string()>& apply);
  // If a watched request may have had other effects than at first: the cause, and what to do.
  const std::optional<std::string>& refusal() const { return refusal_; }

 private:
  explicit CpuHistory(const node::Directory& directory);

  std::string path_;
  std::map<Index, std::string_view> cpuAfter_ = {};
  std::optional<std::string> refusal_ = {};
};

}  // namespace raft::serve
