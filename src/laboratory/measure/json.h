// Samples as JSON lines: {"at":425.0,"measure":"downtime","ms":312.417,"result":"ended","seed":1}
#pragma once
#include <string>
#include <vector>

#include "measure/sample.h"

namespace raft::measure {

std::string jsonOf(const std::vector<Curve>& curves);

}  // namespace raft::measure
