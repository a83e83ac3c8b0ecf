// Curves as tables: one for each unit, with a line for each curve.
#pragma once
#include <string>
#include <vector>

#include "measure/sample.h"

namespace raft::measure {

// Leaves out curves that never began. Empty if that is all of them.
std::string tableOf(const std::vector<Curve>& curves);

}  // namespace raft::measure
