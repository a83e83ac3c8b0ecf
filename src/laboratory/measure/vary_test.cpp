#include "measure/vary.h"

#include <gtest/gtest.h>

#include "scenario/yaml.h"

namespace raft::measure::vary_test {
namespace {

Variants varied(const std::vector<std::string>& texts) {
  return variantsOf(*scenario::parseYaml("servers: 3\nelection timeout: 1 s\n").root, texts);
}

TEST(Vary, MakesAllCombinations) {
  const Variants variants =
      varied({"election timeout: [150..155 ms, 2 s]", "network: [1 ms, {loss: 30 %}]"});
  EXPECT_EQ(variants.wrong, "");
  std::vector<std::string> names;
  for (const Variant& each : variants.all) names.push_back(each.name);
  EXPECT_EQ(names, (std::vector<std::string>{
                       "election timeout: 150..155 ms, network: 1 ms",
                       "election timeout: 150..155 ms, network: {loss: 30 %}",
                       "election timeout: 2 s, network: 1 ms",
                       "election timeout: 2 s, network: {loss: 30 %}",
                   }));
  EXPECT_EQ(variants.all[1].scenario.world.link.lossPerMillion, 300'000u);
  EXPECT_EQ(variants.all[3].scenario.world.hosts[0].raft.electionTimeoutMin,
            std::chrono::seconds(2));
}

TEST(Vary, LeavesTheFileAsItIsWithoutATextToVaryIt) {
  const Variants variants = varied({});
  ASSERT_EQ(variants.all.size(), 1u);
  EXPECT_EQ(variants.all[0].name, "");
}

TEST(Vary, SaysWhatIsWrongWithAText) {
  EXPECT_EQ(varied({"pre-vote"}).wrong,
            "'pre-vote' is no key with a list of values: expected such as 'pre-vote: [off, on]'");
  EXPECT_EQ(varied({"pre-vote: []"}).wrong,
            "'pre-vote: []' is no key with a list of values: expected such as 'pre-vote: [off, "
            "on]'");
  EXPECT_EQ(varied({"pre-vot: [on]"}).wrong,
            "with pre-vot: on, a scenario has no key 'pre-vot'; did you mean 'pre-vote'?");
  EXPECT_EQ(varied({"servers: [3, 0]"}).wrong,
            "with servers: 0, a cluster has at least 1 server, this one has '0'");
}

}  // namespace
}  // namespace raft::measure::vary_test
