// A recovery whose new cluster retires the old one (node/members/succession.h).
#pragma once
#include <cstdint>

#include "node/offline/rescue.h"

namespace raft::node {

// As recoverAlone(). The new cluster also retires those that the old one has retired. Refuses a
// survivor that has lost its member file.
wal::Result<std::uint64_t> recoverAndRetire(wal::Folder& folder, Survivor survivor,
                                            std::uint64_t seed);

}  // namespace raft::node
