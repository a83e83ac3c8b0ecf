#include "node/state/provenance.h"

#include <tuple>

#include "node/directory/directory.h"

namespace raft::node {

Provenance::Provenance(Host& host, wal::Folder& folder, bool isMarked)
    : host_(host), folder_(folder) {
  if (isMarked) copiedAt_ = 0;
}

wal::Result<> Provenance::writeMark(wal::Folder& folder) {
  return setMarker(folder, FileKind::Unconfirmed);
}

void Provenance::onFinished(Index snapshot, bool isMarked) {
  --finishing_;
  if (isMarked) copiedAt_ = snapshot;
}

// The worker of the transfers removes the mark, so that it cannot overtake the next fetch.
void Provenance::confirm(Index index) {
  if (finishing_ != 0 || !copiedAt_ || index <= *copiedAt_) return;
  copiedAt_.reset();
  const auto work = [this] { std::ignore = setMarker(folder_, FileKind::Unconfirmed, false); };
  host_.run(Worker::Transfer, work, [] {});
}

}  // namespace raft::node
