// Charts as an SVG picture, one below the other. It suits a light and a dark page, and needs no
// colour.
#pragma once
#include <string>
#include <vector>

#include "measure/chart.h"

namespace raft::measure {

// An empty title is left out.
std::string svgOf(const std::vector<Chart>& charts, const std::string& title);

}  // namespace raft::measure
