// The list of rows.
#include "node/simulator/swarm.h"

#include <numeric>
#include <set>
#include <string_view>

#include <gmock/gmock.h>

namespace raft::node::simulator::swarm_test {
namespace {

TEST(Rows, HaveDifferentNames) {
  std::set<std::string_view> names;
  for (const Row& row : Rows::all()) EXPECT_TRUE(names.insert(row.name).second) << row.name;
}

TEST(Rows, GiveEachSettingARunWithEachFaultOrAReason) {
  const auto isOn =
      std::views::filter([](const Row& it) { return std::ranges::max(it.percent) != 0; });
  for (const Row& setting : Rows::settings() | isOn) {
    for (const Row& fault : Rows::faults() | isOn) {
      const int shared = std::inner_product(setting.percent.begin(), setting.percent.end(),
                                            fault.percent.begin(), 0);
      EXPECT_TRUE(shared != 0 || !Rows::whyApart(setting, fault).empty())
          << "no column has both " << setting.name << " and " << fault.name;
    }
  }
}

}  // namespace
}  // namespace raft::node::simulator::swarm_test
