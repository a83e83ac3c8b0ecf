#include "node/state/provenance.h"

#include <tuple>

#include "wal/format.h"

namespace raft::node {

Provenance::Provenance(Host& host, wal::Folder& folder) : host_(host), folder_(folder) {
  if (folder.openToRead(wal::unconfirmedFileName)) copiedAt_ = 0;
}

// Replacing a mark would leave a moment without one.
wal::Result<> Provenance::writeMark(wal::Folder& folder) {
  if (folder.openToRead(wal::unconfirmedFileName)) return {};
  const auto file = folder.create(wal::unconfirmedFileName);
  if (!file) return std::unexpected(file.error());
  return {};
}

// The worker of the transfers removes the mark, so that it cannot overtake the next fetch.
void Provenance::confirm(Index index) {
  if (!copiedAt_ || index <= *copiedAt_) return;
  copiedAt_.reset();
  const auto work = [this] {
    if (folder_.remove(wal::unconfirmedFileName)) std::ignore = folder_.sync();
  };
  host_.run(Worker::Transfer, work, [] {});
}

}  // namespace raft::node
