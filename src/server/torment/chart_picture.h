// The picture of a run's page, as SVG whose classes the page styles.
#pragma once
#include <string>
#include <string_view>

#include "torment/chart.h"

namespace raft::torment {

// Rows with the faults, the throughput and the latency, above one axis of time. A caption follows.
std::string figureOf(const Chart& chart);

// As the text of an element or of an attribute.
std::string chartText(std::string_view text);
// "1:05.3": minutes and seconds since the start.
std::string chartMoment(Chart::Time time);
// "250 µs", "1.5 ms", "12 s"
std::string chartDuration(Chart::Time time);

}  // namespace raft::torment
