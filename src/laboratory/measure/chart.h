// The charts of curves, for the terminal and for pictures: axes, and lines without a size.
#pragma once
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "measure/sample.h"

namespace raft::measure {

struct Axis {             // it begins at 0
  std::int64_t most = 0;  // in thousandths of the unit
  std::int64_t step = 0;  // from one mark to the next
  std::string unit = {};
};

struct Line {
  std::string name;
  // The height at place `i` of `all` places across, from 0 to 1. Nothing without a sample there.
  std::function<std::optional<double>(int i, int all)> height;
};

struct Chart {
  std::string about = {};  // what the heights are
  Axis across = {};
  Axis up = {};
  std::vector<Line> lines = {};
};

// A chart for each unit: the share of the samples up to each value. The axes end at the 99th
// percentile of the highest curve. Leaves out curves without a sample that began.
std::vector<Chart> sharesOf(const std::vector<Curve>& curves);

// The same with the values over the time of the run: the lowest value that this share of the
// samples does not exceed, among those that began at about the same time.
std::vector<Chart> courseOf(const std::vector<Curve>& curves, std::uint32_t perMille);

// "0.25", "300": thousandths without trailing zeros.
std::string numberText(std::int64_t thousandths);

}  // namespace raft::measure
