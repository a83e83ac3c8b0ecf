// A chart drawn with characters.
#pragma once
#include <cstdint>
#include <string>

#include "measure/chart.h"

namespace raft::measure {

// Requires 40 columns or more.
std::string plotOf(const Chart& chart, std::uint32_t width, bool ascii);

}  // namespace raft::measure
