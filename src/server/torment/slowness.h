// Disks and links that stay slow for a whole run.
#pragma once
#include <string>

#include "raft/types.h"

namespace raft::torment {

struct Slowness {
  Duration syncTime = {};  // on top of the real one
  Duration roundTrip = {};

  // "NAME=value", for serve::MemberProcess::start().
  std::string variable() const;
  // For main(). If torment has started this process with that variable, its syncs become slow.
  static void obeyVariable();
};

}  // namespace raft::torment
