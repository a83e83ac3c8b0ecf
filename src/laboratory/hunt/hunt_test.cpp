#include "hunt/hunt.h"

#include <gtest/gtest.h>

#include "hunt/generate.h"
#include "hunt/shrink.h"
#include "hunt/simpler.h"
#include "raft/effort_test_support.h"
#include "scenario/language/parse.h"
#include "scenario/language/print.h"
#include "scenario/yaml.h"
#include "trace/fact_list_test_support.h"

namespace raft::hunt::hunt_test {
namespace {

using scenario::Contradictions;
using std::chrono::milliseconds;

TEST(Generate, MakesWhatAFileCanSay) {
  for (std::uint64_t seed = 1; seed <= scaled(400); ++seed) {
    const Scenario scenario = generate(seed);
    const std::string text = textOf(scenario);
    const scenario::Read read = scenario::readYaml(text, Contradictions::AreLeftToTheRun);
    ASSERT_TRUE(read.scenario) << "seed " << seed << ": " << read.mistakes[0].message << "\n"
                               << text;
    ASSERT_TRUE(*read.scenario == scenario) << text;
  }
}

TEST(Generate, DependsOnTheSeedAlone) {
  EXPECT_TRUE(generate(7) == generate(7));
  EXPECT_FALSE(generate(7) == generate(8));
}

TEST(Generate, DrawsServersThatCannotLeadAndPreferredOnesWithSlowDisks) {
  bool cannotLead = false;
  bool slowFavourite = false;
  for (std::uint64_t seed = 1; seed <= 1000; ++seed) {
    const Scenario scenario = generate(seed);
    bool somebodyCan = false;
    for (const sim::HostSettings& each : scenario.world.hosts) {
      const SettingsExtensions& its = each.raft.beyond;
      (its.canLead ? somebodyCan : cannotLead) = true;
      slowFavourite |= its.priority != 0 && its.writeTimeout != Duration(0) &&
                       each.disk.latencyMin > its.writeTimeout;
    }
    EXPECT_TRUE(somebodyCan) << "seed " << seed;
  }
  EXPECT_TRUE(cannotLead);
  EXPECT_TRUE(slowFavourite);
}

TEST(Generate, DrawsHintsWithAndWithoutLeases) {
  bool withLeases = false;
  bool withoutLeases = false;
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    const Scenario scenario = generate(seed);
    for (const scenario::Step& step : scenario.steps) {
      if (!step.actions[0].what.is<scenario::Suspect>()) continue;
      (scenario.world.hosts[0].raft.beyond.leases ? withLeases : withoutLeases) = true;
    }
  }
  EXPECT_TRUE(withLeases);
  EXPECT_TRUE(withoutLeases);
}

TEST(Run, IsTheSameEachTime) {
  const RunOutcome one = run(generate(3), true);
  const RunOutcome other = run(generate(3), true);
  EXPECT_EQ(one.events, other.events);
  EXPECT_EQ(one.end, other.end);
  EXPECT_EQ(one.coverage, other.coverage);
}

// A hunt advances by whole steps of the scenario, and asks for no reasons.
TEST(Run, CountsTheFactsThatAStoryHas) {
  for (std::uint64_t seed = 1; seed <= scaled(20); ++seed) {
    const Scenario scenario = generate(seed);
    trace::FactList list;
    trace::Narrator narrator(list);
    scenario::Run(scenario, {.skipsImpossible = true}).finish(&narrator);
    Coverage story;
    for (const trace::Fact& fact : list.facts) ++story.told[fact.what.place()];
    EXPECT_EQ(run(scenario, true).coverage.told, story.told) << "seed " << seed;
  }
}

// Messages overtake each other here, and a learner lacks thousands of entries. Its leader once sent
// them all again and again: a million events instead of 13,000.
TEST(Run, OfABusyClusterHasAnEnd) {
  Scenario scenario = generate(29'196);
  std::erase_if(scenario.steps, [](const scenario::Step& step) {
    return step.actions[0].what.is<scenario::Suspect>();  // hints lead to another run
  });
  scenario.until = Time{} + milliseconds(3600);
  EXPECT_LT(run(scenario).events, 50'000U);
}

// Without what could not be done it is a scenario that a person might have written.
TEST(Run, LeavesOutWhatCannotBeDone) {
  std::size_t skipped = 0;
  for (std::uint64_t seed = 1; seed <= scaled(20); ++seed) {
    const Scenario scenario = generate(seed);
    const RunOutcome outcome = run(scenario);
    const Scenario rest = without(scenario, outcome.skipped);
    const scenario::Read read = scenario::readYaml(textOf(rest));
    ASSERT_TRUE(read.scenario) << read.mistakes[0].message << "\n" << textOf(rest);
    const RunOutcome again = run(rest);
    EXPECT_EQ(again.events, outcome.events);
    EXPECT_TRUE(again.skipped.empty());
    skipped += outcome.skipped.size();
  }
  EXPECT_GT(skipped, scaled(20));
}

TEST(Hunt, IsTheSameForAnyNumberOfThreads) {
  const Tally one = hunt({.first = 1, .last = 30, .threads = 1});
  EXPECT_EQ(one, hunt({.first = 1, .last = 30, .threads = 3}));
  EXPECT_EQ(one.runs, 30u);
  EXPECT_GT(one.simulated, std::chrono::minutes(1));
}

TEST(Hunt, OfPartsAddUp) {
  Tally sum = hunt({.first = 1, .last = 10});
  EXPECT_EQ(sum.add(hunt({.first = 11, .last = 20})), "");
  sum.seeds = {{1, 20}};
  EXPECT_EQ(sum, hunt({.first = 1, .last = 20}));
}

TEST(Hunt, StopsWhenItIsTold) {
  int asked = 0;
  const Tally tally = hunt({.first = 1, .last = 1000, .stop = [&] { return ++asked > 5; }});
  EXPECT_EQ(tally.runs, 5u);
}

// Roles, terms, truncations, snapshots, lost writes, retries …
TEST(Hunt, MeetsWhatItIsToMeet) {
  Tally tally;
  const std::uint64_t worlds = scaled(150);
  for (std::uint64_t seed = 1; seed <= worlds; ++seed) tally.add(seed, run(generate(seed), true));
  for (const FindingClass& kind : tally.findings) {
    ADD_FAILURE() << "seed " << kind.seed << ": " << kind.finding.kind << ": "
                  << kind.finding.sentence;
  }
  if (worlds < 150) return;  // too few to meet each kind
  std::vector<std::string_view> names;
  for (std::size_t kind = 0; kind < Coverage::kinds; ++kind) names.push_back(trace::kindName(kind));
  for (const char* kind :
       {"becameLeader", "entriesTruncated", "commitHeldBack", "snapshotInstalled", "writeFailed",
        "tornTailDropped", "steppedDown", "preVoteRefused", "readsLost", "leaseExtended",
        "toldToStand", "transferGivenUp", "clientTimedOut", "replied", "membershipChange",
        "caughtUp", "entriesHeld", "fateTold"}) {
    const auto at = std::ranges::find(names, kind);
    ASSERT_NE(at, names.end()) << kind;
    EXPECT_GT(tally.coverage.runs[static_cast<std::size_t>(at - names.begin())], 0u) << kind;
  }
}

FindingClass kindOf(std::string name, std::uint64_t seed) {
  return {.finding = {.kind = std::move(name), .sentence = "a \"b\"", .time = milliseconds(seed)},
          .seed = seed};
}

TEST(Tally, KeepsTheFirstOfEachKind) {
  Tally tally;
  tally.findings = {kindOf("Durability", 7)};
  Tally other;
  other.findings = {kindOf("Durability", 5), kindOf("LogMatching", 9)};
  tally.add(other);
  ASSERT_EQ(tally.findings.size(), 2u);
  EXPECT_EQ(tally.findings[0].seed, 5u);
  EXPECT_EQ(tally.findings[0].count, 2u);
  EXPECT_EQ(tally.findingCount(), 3u);
}

TEST(Record, IsReadAsItWasWritten) {
  Tally tally = hunt({.first = 1, .last = 10});
  tally.findings = {kindOf("Durability", 7)};
  Tally read;
  EXPECT_EQ(hunt::read(textOf(tally), read), "");
  EXPECT_EQ(read, tally);
}

TEST(Record, OfSeedsThatAreThereAlreadyIsNotAdded) {
  Tally tally{.seeds = {{1, 10}}};
  EXPECT_EQ(tally.add({.seeds = {{11, 20}}}), "");
  EXPECT_EQ(tally.add({.seeds = {{5, 30}}}), "seed 5 was hunted twice: in 1..10 and in 5..30");
  EXPECT_EQ(tally.seeds.size(), 2u);
}

TEST(Record, OfAnotherKindIsRefused) {
  Tally tally;
  for (const char* text : {"", "{", "[]", "{}", "{\"seeds\": 3}", "{\"seeds\": [[1, \"x\"]]}"}) {
    EXPECT_TRUE(read(text, tally).starts_with("is no record of a hunt: ")) << text;
  }
}

// Each message fares as it did by chance.
TEST(SingleMessages, MakeTheSameRun) {
  std::ptrdiff_t messages = 0;
  for (std::uint64_t seed = 1; seed <= scaled(20); ++seed) {
    const Scenario scenario = generate(seed);
    const RunOutcome outcome = run(scenario);
    const Scenario spelledOut = withSingleMessages(scenario, outcome.end);
    const RunOutcome again = run(spelledOut);
    EXPECT_EQ(again.events, outcome.events) << "seed " << seed;
    EXPECT_EQ(again.end, outcome.end) << "seed " << seed;
    messages += std::ranges::count_if(spelledOut.steps, isOfMessage);
  }
  EXPECT_GT(messages, scaled(2000));
}

TEST(Rerun, IsTheSameAsARunFromTheBeginning) {
  for (std::uint64_t seed = 1; seed <= scaled(12); ++seed) {
    const Scenario scenario = generate(seed);
    const Rerun rerun(scenario);
    std::vector<Scenario> candidates = withSimplerSteps(scenario);
    candidates.resize(std::min<std::size_t>(candidates.size(), scaled(10)));
    for (const std::size_t part : {1u, 7u}) {
      const std::size_t end = std::min<std::size_t>(scaled(64) * part, scenario.steps.size());
      for (std::size_t from = 0; from < end; from += part) {
        candidates.push_back(withoutPart(scenario, from, part));
      }
    }
    for (const Scenario& candidate : candidates) {
      const RunOutcome outcome = run(candidate);
      const RunOutcome again = rerun.run(candidate);
      ASSERT_EQ(again.events, outcome.events) << "seed " << seed;
      ASSERT_EQ(again.end, outcome.end) << "seed " << seed;
      ASSERT_EQ(again.skipped, outcome.skipped) << "seed " << seed;
    }
    Scenario other = scenario;
    other.clients.clear();
    EXPECT_EQ(rerun.run(other).events, run(other).events) << "seed " << seed;
  }
}

TEST(Simpler, OfAMessageThatIsLateOrDoubled) {
  Scenario scenario;
  scenario.names = scenario::usualNames(3);
  const auto simpler = [&](std::string_view phrase) {
    const scenario::Arrow link{.from = {scenario::serverAlone(1)},
                               .to = {scenario::serverAlone(2)}};
    const sim::Carriage next = *scenario::parseCarriage(phrase).value;
    scenario.steps = {{.time = milliseconds(5),
                       .actions = {{.what = scenario::ArrangeMessages{{{link, {next}}}}}}}};
    std::vector<std::string> out;
    for (const Scenario& each : withSimplerSteps(scenario)) {
      out.push_back(textOf(each.steps[0].actions[0], scenario.names));
    }
    return out;
  };
  EXPECT_EQ(simpler("takes 12.345 ms and its copy 40 ms"),
            (std::vector<std::string>{"message: {A -> B: takes 12.345 ms}",
                                      "message: {A -> B: takes 40 ms}",
                                      "message: {A -> B: takes 10 ms and its copy 40 ms}",
                                      "message: {A -> B: takes 12 ms and its copy 40 ms}"}));
  EXPECT_EQ(simpler("takes 1 ms"), std::vector<std::string>{"message: {A -> B: is lost}"});
}

// Without leader stickiness, leases give old reads even if the protocol is right.
TEST(Simpler, OfALeaseKeepsTheSettingsThatItNeeds) {
  Scenario scenario = generate(1);
  for (sim::HostSettings& each : scenario.world.hosts) {
    each.raft = {.beyond = {.leases = true, .leaderStickiness = true}};
  }
  const std::vector<Scenario> all = withSimplerSettings(scenario);
  EXPECT_FALSE(all.empty());
  for (const Scenario& simpler : all) {
    const auto hosts = simpler.world.hosts;
    const auto leases = [](const sim::HostSettings& each) { return each.raft.beyond.leases; };
    const auto isSticky = [](const sim::HostSettings& each) {
      return each.raft.beyond.leaderStickiness;
    };
    EXPECT_TRUE(std::ranges::none_of(hosts, leases) || std::ranges::all_of(hosts, isSticky));
  }
}

// Steps that are about others, too, go on without it.
TEST(Simpler, OfAClusterWithoutItsLastServer) {
  const Scenario scenario = *scenario::readYaml(R"(servers: [A, B, C]
members: [A, C]
priority: {B: 1, C: 2}
steps:
  - at: 1 ms
    crash: C
  - at: 2 ms
    pause: [A, C]
  - at: 3 ms
    partition: [[A, B], [C]]
  - at: 4 ms
    cut: [A -> C, A -> B]
  - at: 5 ms
    propose: {command: x=1, to: C}
  - at: 6 ms
    members: {add: C}
  - at: 7 ms
    disk: {C: stalls}
  - at: 8 ms
    transfer: {from: A, to: B}
)",
                                                scenario::Contradictions::AreLeftToTheRun)
                                 .scenario;
  EXPECT_EQ(textOf(withFewerServers(scenario)[0]), R"(servers: [A, B]
members: A
priority: {B: 1}
steps:
  - at: 2 ms
    pause: A
  - at: 3 ms
    partition: [[A, B]]
  - at: 4 ms
    cut: A -> B
  - at: 8 ms
    transfer: {from: A, to: B}
)");
}

// A server that starts from an empty disk is no mistake of the core, so it can stand here for one.
Scenario broken(std::uint64_t seed) {
  Scenario out = generate(seed);
  const auto insert = [&](int at, scenario::Action::What what) {
    const scenario::Step step{.time = milliseconds(at), .actions = {{.what = std::move(what)}}};
    out.steps.insert(std::ranges::upper_bound(out.steps, step.time, {}, &scenario::Step::time),
                     step);
  };
  insert(1000, scenario::ChangeDisks{
                   {{{scenario::serverAlone(1)}, {.verb = scenario::DiskAction::Verb::Lose}}}});
  insert(1001, scenario::ServerAction{scenario::ServerAction::Verb::Restart, {scenario::Target{}}});
  return out;
}

TEST(Shrink, LeavesWhatTheFindNeeds) {
  std::uint64_t shrunkOnes = 0;
  for (std::uint64_t seed = 1; seed <= scaled(12); ++seed) {
    const Scenario scenario = broken(seed);
    const RunOutcome outcome = run(scenario);
    if (!outcome.finding) continue;
    const Shrunk shrunk = shrink(scenario, *outcome.finding, {.threads = 2});
    EXPECT_EQ(shrunk.finding.kind, outcome.finding->kind);
    const std::string text = textOf(described(shrunk, seed, scenario.steps.size()));
    EXPECT_LE(shrunk.scenario.steps.size(), 3u) << text;
    EXPECT_LE(std::ranges::count(text, '\n'), 22) << text;
    const scenario::Read read = scenario::readYaml(text);
    ASSERT_TRUE(read.scenario) << read.mistakes[0].message << "\n" << text;
    EXPECT_EQ(run(shrunk.scenario).finding, shrunk.finding);
    ++shrunkOnes;
  }
  EXPECT_GE(shrunkOnes, scaled(6));
}

TEST(Shrink, IsTheSameForAnyNumberOfThreads) {
  const Scenario scenario = broken(1);
  const RunOutcome outcome = run(scenario);
  ASSERT_TRUE(outcome.finding);
  const Scenario alone = shrink(scenario, *outcome.finding, {.threads = 1}).scenario;
  EXPECT_TRUE(alone == shrink(scenario, *outcome.finding, {.threads = 3}).scenario)
      << textOf(alone);
}

TEST(Shrink, KeepsWhatItHasWhenItIsStopped) {
  const Scenario scenario = broken(1);
  const RunOutcome outcome = run(scenario);
  ASSERT_TRUE(outcome.finding);
  const Shrunk shrunk = shrink(scenario, *outcome.finding, {.stop = [] { return true; }});
  EXPECT_TRUE(shrunk.scenario == scenario);
  EXPECT_EQ(shrunk.finding, *outcome.finding);
}

}  // namespace
}  // namespace raft::hunt::hunt_test
