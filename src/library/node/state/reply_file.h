// Keeps the clients' replies of a class on disk, which a start does not compute again.
//
// The file is never synced. So it outlives a crash of the process, and a power cut or a failed
// write may cost replies. A retry then learns only that its command was applied.
#pragma once
#include <cstdint>
#include <memory>

#include "machine/replicated.h"
#include "node/directory/directory.h"

namespace raft::node {

class ReplyFile {
 public:
  // Call it after the replay of the entries that the store has.
  static wal::Result<> restore(const Directory& directory, machine::ReplicatedState& state);

  // Adds the rows that are new. Call it before each commit.
  void write(wal::Folder& folder, const machine::ClientTable& clients);

 private:
  wal::Result<> rewrite(wal::Folder& folder, const machine::ClientTable& clients);

  std::unique_ptr<wal::File> file_ = {};  // null before the first write, and after a failed one
  std::uint64_t size_ = 0;
  std::uint64_t lastRow_ = 0;
};

}  // namespace raft::node
