#include "measure/json.h"

#include <nlohmann/json.hpp>

#include "text/text.h"

namespace raft::measure {

std::string jsonOf(const std::vector<Curve>& curves) {
  std::string out;
  for (const Curve& curve : curves) {
    const std::string name = text::printable(curve.name);
    for (const Sample& each : curve.samples) {
      nlohmann::json line = {
          {"measure", name}, {"seed", each.seed}, {"result", wordOf(each.result)}};
      const double at = static_cast<double>(each.at.count()) / 1000;
      if (each.result != Sample::Result::NeverBegan) line["at"] = at;
      if (each.result == Sample::Result::Ended) {
        const bool isTime = curve.unit == "ms";
        if (isTime) line["ms"] = static_cast<double>(each.value) / 1000;
        if (!isTime) line[curve.unit] = each.value / 1000;
      }
      out += line.dump() + "\n";
    }
  }
  return out;
}

}  // namespace raft::measure
