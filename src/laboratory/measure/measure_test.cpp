// Measurements over many seeds, and their table.
#include <gtest/gtest.h>

#include "measure/sample.h"
#include "measure/table.h"
#include "scenario/yaml.h"

namespace raft::measure::measure_test {
namespace {

using Result = Sample::Result;

scenario::Scenario scenarioOf(const std::string& yaml) {
  const scenario::Read read = scenario::readYaml(yaml);
  EXPECT_TRUE(read.scenario) << read.mistakes[0].message;
  return read.scenario.value_or(scenario::Scenario());
}

Curve curveOfTimes(const std::vector<int>& milliseconds, std::uint64_t neverEnded = 0) {
  Curve out{.name = "downtime"};
  for (const int each : milliseconds) {
    out.samples.push_back({.seed = out.samples.size() + 1, .value = each * 1000});
  }
  for (std::uint64_t i = 0; i < neverEnded; ++i) {
    out.samples.push_back({.seed = out.samples.size() + 1, .result = Result::NeverEnded});
  }
  return out;
}

// By hand: A times out at 10 ms, and each message takes 2 ms.
const std::string byHand = R"(
servers: [A, B, C]
first election timeout: {A: 10 ms}
network: 2 ms
measure:
  election: {from: A becomes candidate, until: there is a leader}
  commit: {from: there is a leader, until: an entry commits}
)";

TEST(Measure, TakesTheTimeFromOneConditionToTheOther) {
  const Samples all = sample(scenarioOf(byHand), {.first = 1, .last = 3});
  ASSERT_EQ(all.curves.size(), 2u);
  EXPECT_EQ(all.curves[0].name, "election");
  for (const Curve& curve : all.curves) {
    ASSERT_EQ(curve.samples.size(), 3u);
    for (std::uint64_t i = 0; i < 3; ++i) {
      EXPECT_EQ(curve.samples[i].seed, i + 1);
      EXPECT_EQ(curve.samples[i].value, 4000);
    }
    EXPECT_EQ(curve.samples[0].at, Time(&curve == all.curves.data() ? 10'000 : 14'000));
  }
  EXPECT_TRUE(all.failed.empty());
}

// After A's candidacy, B and C answer, and A sends two heartbeats as the leader.
TEST(Measure, CountsWhatHappensAfterItsBeginningAndUpToItsEnd) {
  const Samples all = sample(scenarioOf(R"(
servers: [A, B, C]
first election timeout: {A: 10 ms}
network: 2 ms
measure:
  messages: {count: messages, from: A becomes candidate, until: there is a leader}
  bytes: {count: bytes, from: A becomes candidate, until: there is a leader}
  elections: {count: elections}
  terms: {count: terms, from: there is a leader}
  never: {count: messages, until: B is leader}
)"),
                             {.first = 7, .last = 7});
  EXPECT_EQ(all.curves[0].unit, "messages");
  EXPECT_EQ(all.curves[0].samples[0], (Sample{.seed = 7, .at = Time(10'000), .value = 4000}));
  EXPECT_GT(all.curves[1].samples[0].value, 4 * 8 * 1000);
  EXPECT_EQ(all.curves[2].samples[0], (Sample{.seed = 7, .value = 1000}));
  EXPECT_EQ(all.curves[3].samples[0].value, 0);
  EXPECT_EQ(all.curves[4].samples[0].result, Result::NeverEnded);
}

// A command takes 2 ms to the followers and 2 ms back. The client asks for its first one before
// there is a leader.
TEST(Measure, TakesTheTimeOfEachRequestFromWhenTheClientFirstAsks) {
  const std::string yaml = R"(
servers: [A, B, C]
first election timeout: {A: 10 ms}
network: 2 ms
clients: [{interval: 10 ms, requests: 4}]
measure:
  latency: {of: requests, from: there is a leader}
  first: {of: requests, until: there is a leader}
)";
  const Samples all = sample(scenarioOf(yaml), {});
  ASSERT_EQ(all.curves[0].samples.size(), 3u);
  for (const Sample& each : all.curves[0].samples) EXPECT_EQ(each.value, 4000);
  ASSERT_EQ(all.curves[1].samples.size(), 1u);
  EXPECT_GT(all.curves[1].samples[0].value, 14'000);
}

TEST(Measure, WaitsForTheAnswersToItsLastRequests) {
  const std::string yaml = R"(
servers: [A, B, C]
first election timeout: {A: 10 ms}
network: 2 ms
clients: [{interval: 10 ms}]
until: 93 ms
measure: {latency: {of: requests, from: there is a leader}}
)";
  const Samples all = sample(scenarioOf(yaml), {});
  ASSERT_EQ(all.curves[0].samples.size(), 3u);
  EXPECT_EQ(all.curves[0].samples[2], (Sample{.seed = 1, .at = Time(92'000), .value = 4000}));
}

TEST(Measure, IsTheSameForAnyNumberOfThreads) {
  const scenario::Scenario scenario = scenarioOf(R"(
servers: 3
network: {loss: 30 %}
steps: [{when: there is a leader, crash: leader}]
measure: {downtime: {from: leader crashes, until: there is a leader}}
)");
  const Samples one = sample(scenario, {.first = 5, .last = 60, .threads = 1});
  EXPECT_EQ(one, sample(scenario, {.first = 5, .last = 60, .threads = 7}));
  EXPECT_EQ(one.runs, 56u);
  EXPECT_EQ(Distribution(one.curves[0]).count(), 56u);
}

TEST(Measure, WaitsForAnEndAsLongAsTheFileSays) {
  const std::string yaml = R"(
servers: 3
steps: [{when: there is a leader, crash: all}]
measure: {downtime: {from: leader crashes, until: there is a leader, within: 7 s}}
)";
  const Samples all = sample(scenarioOf(yaml), {});
  EXPECT_EQ(all.curves[0].samples,
            (std::vector<Sample>{
                {.seed = 1, .at = all.curves[0].samples[0].at, .result = Result::NeverEnded}}));
}

TEST(Measure, EndsWhenAConditionBeginsToHoldForLongEnough) {
  const Samples all = sample(scenarioOf(R"(
servers: [A, B, C]
first election timeout: {A: 10 ms}
network: 2 ms
steps: [{at: 20 ms, crash: C}, {at: 25 ms, restart: C}, {at: 40 ms, crash: all}]
measure:
  moment: {from: there is a leader, until: C is down}
  briefly: {from: there is a leader, until: C is down, for: 4 ms}
  lasting: {from: there is a leader, until: C is down, for: 5 ms}
  to the last wait: {from: there is a leader, until: C is down, for: 1 s, within: 26 ms}
  elections: {count: elections, until: C is down, for: 20 s}
  later: {from: there is a leader, until: C is down, for: 5 ms, within: 25 ms}
)"),
                             {});
  std::vector<std::int64_t> values;
  for (const Curve& each : all.curves) values.push_back(each.samples[0].value);
  EXPECT_EQ(values, (std::vector<std::int64_t>{6000, 6000, 26'000, 26'000, 1000, 0}));
  EXPECT_EQ(all.curves[5].samples[0].result, Result::NeverEnded);
}

TEST(Measure, NotesWhatNeverBeganAndAnEndThatCameFirst) {
  const Samples all = sample(scenarioOf(R"(
servers: [A, B, C]
steps: [{when: there is a leader, crash: A}, {after: 1 s, crash: B}]
measure:
  backwards: {from: B crashes, until: A crashes}
  never: {from: C crashes, until: there is a leader}
)"),
                             {});
  EXPECT_EQ(all.curves[0].samples[0].result, Result::NeverEnded);
  EXPECT_EQ(all.curves[1].samples[0].result, Result::NeverBegan);
  EXPECT_TRUE(all.endsCameFirst[0]);
}

TEST(Distribution, CountsWhatNeverEndedAsLongerThanAllOthers) {
  const Distribution times(curveOfTimes({40, 10, 30, 20}, 1));
  EXPECT_EQ(times.count(), 5u);
  EXPECT_EQ(times.quantile(1), 10'000);
  EXPECT_EQ(times.quantile(500), 30'000);
  EXPECT_EQ(times.quantile(800), 40'000);
  EXPECT_EQ(times.quantile(801), std::nullopt);
  EXPECT_EQ(times.mean(), 25'000);
}

TEST(Table, HasALineForEachCurve) {
  EXPECT_EQ(tableOf({curveOfTimes({40, 10, 30, 20}, 1), {.name = "never began"}}),
            R"(ms        number   min  mean   p50    p90    p99  p99.9   max  never ended
downtime       5  10.0  25.0  30.0  never  never  never  40.0         20 %
)");
}

TEST(Table, IsOneForEachUnit) {
  Curve elections = curveOfTimes({1, 2, 2, 4});
  elections.name = elections.unit = "elections";
  EXPECT_EQ(tableOf({curveOfTimes({1, 2}), elections}),
            R"(ms        number    min   mean    p50    p90    p99  p99.9    max  never ended
downtime       2  1.000  1.500  1.000  2.000  2.000  2.000  2.000          0 %

elections  number  min  mean  p50  p90  p99  p99.9  max  never ended
elections       4    1  2.25    2    4    4      4    4          0 %
)");
}

TEST(Table, GivesLongNamesALineOfTheirOwn) {
  Curve curve = curveOfTimes({40, 10});
  curve.name = "election timeout: 150..155 ms, pre-vote: off";
  EXPECT_EQ(tableOf({curve}),
            R"(ms  number   min  mean   p50   p90   p99  p99.9   max  never ended
election timeout: 150..155 ms, pre-vote: off
         2  10.0  25.0  10.0  40.0  40.0   40.0  40.0          0 %
)");
}

}  // namespace
}  // namespace raft::measure::measure_test
