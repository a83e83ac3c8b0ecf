// The verdict on small histories, and the faults of a seed.
#include <gmock/gmock.h>

#include "serve/flags/subcommand.h"
#include "torment/history.h"
#include "torment/summary.h"

namespace raft::torment::verdict_test {

using linear::Function;
using linear::ObjectKind;
using linear::Outcome;
using linear::Verdict;
using testing::HasSubstr;

// Each operation ends before the next begins.
struct Story {
  History history;

  explicit Story(ObjectKind kind = ObjectKind::Register) : history(kind, "k") {}
  Story& does(Function function, std::vector<Access> accesses, Outcome outcome,
              const std::vector<Value>& read = {}) {
    history.respond(history.call({"A1", function, std::move(accesses)}, {}), outcome, read, {});
    return *this;
  }
  Story& writes(const Value& value, Outcome outcome = Outcome::Ok) {
    return does(Function::Write, {{true, "k", value}}, outcome);
  }
  Story& adds(Outcome outcome) { return does(Function::Add, {{true, "k", "1"}}, outcome); }
  Story& reads(const Value& value) {
    return does(Function::Read, {{false, "k"}}, Outcome::Ok, {value});
  }
  Story& readsBoth(const Value& x, const Value& y) {
    return does(Function::Transact, {{false, "x"}, {false, "y"}}, Outcome::Ok, {x, y});
  }
  Story& isCompacted() {
    history.compact();
    return *this;
  }
  bool holds() const { return history.check({}).verdict == Verdict::Linearizable; }
};

TEST(TormentHistory, AStaleReadFailsWithAReason) {
  const CheckResult result = Story().writes("a").writes("b").reads("a").history.check({});
  EXPECT_EQ(result.verdict, Verdict::NotLinearizable);
  EXPECT_THAT(result.why, HasSubstr("No order has room for A1's read \"a\""));
  EXPECT_THAT(result.why, HasSubstr("had replaced it"));
}

TEST(TormentHistory, AnUnknownWriteMayHappenLateButOneThatIsNotDoneNever) {
  EXPECT_TRUE(Story().writes("a", Outcome::Unknown).writes("b").reads("b").reads("a").holds());
  EXPECT_TRUE(Story().writes("a", Outcome::Unknown).reads({}).holds());
  EXPECT_FALSE(Story().writes("a", Outcome::NotDone).reads("a").holds());
}

TEST(TormentHistory, AConditionalWriteMustCompare) {
  const std::vector<Access> aToB = {{false, "k", "a"}, {true, "k", "b"}};
  const Function function = Function::CompareAndSet;
  EXPECT_TRUE(Story().writes("a").does(function, aToB, Outcome::Ok).reads("b").holds());
  EXPECT_FALSE(Story().writes("a").does(function, aToB, Outcome::Mismatch).holds());
  EXPECT_FALSE(Story().writes("c").does(function, aToB, Outcome::Ok).holds());
}

TEST(TormentHistory, AnIncrementCountsOnce) {
  const auto counter = [] { return Story(ObjectKind::Counter).reads({}).adds(Outcome::Ok); };
  EXPECT_TRUE(counter().reads("1").holds());
  EXPECT_FALSE(counter().reads("2").holds());
  EXPECT_FALSE(counter().reads({}).holds());
  EXPECT_TRUE(counter().adds(Outcome::Unknown).reads("1").reads("2").holds());
}

TEST(TormentHistory, HalfATransactionFails) {
  Story story(ObjectKind::Registers);
  story.does(Function::Transact, {{true, "x", "a"}, {true, "y", "b"}}, Outcome::Unknown);
  EXPECT_TRUE(Story(story).readsBoth({}, {}).readsBoth("a", "b").holds());
  EXPECT_FALSE(Story(story).readsBoth("a", {}).holds());
}

TEST(TormentHistory, AnExpiredKeyMustNotReturn) {
  Story story;
  story.writes({}, Outcome::Unknown).writes("a").reads("a").reads({});
  EXPECT_TRUE(story.holds());
  EXPECT_FALSE(Story(story).reads("a").holds());
  EXPECT_FALSE(story.isCompacted().reads("a").holds());
}

TEST(TormentHistory, AShortenedHistoryShowsALossAndAllowsALateWrite) {
  Story story;
  story.writes("late", Outcome::Unknown).writes("a").writes("b").reads("b").isCompacted();
  EXPECT_EQ(story.history.size(), 2U);
  EXPECT_EQ(story.history.jsonLines(), "");
  EXPECT_TRUE(Story(story).reads("b").holds());
  EXPECT_TRUE(Story(story).reads("late").holds());
  EXPECT_FALSE(Story(story).reads("a").holds());

  Story counter(ObjectKind::Counter);
  counter.adds(Outcome::Ok).adds(Outcome::Ok).reads("2").isCompacted();
  EXPECT_TRUE(Story(counter).reads("2").holds());
  EXPECT_FALSE(Story(counter).reads("1").holds());
}

TEST(TormentVerdict, OnlyAWholeRunWithFaultsAndOperationsPasses) {
  const Summary good = {.kinds = {FaultKind::Kill},
                        .faults = {{FaultKind::Kill, {1, 1}}},
                        .hasEnoughOperations = true};
  const auto exitCodeIf = [&](auto change) {
    Summary summary = good;
    change(summary);
    return conclusionOf(summary).exitCode;
  };
  EXPECT_EQ(conclusionOf(good).exitCode, serve::exitSuccess);
  EXPECT_EQ(exitCodeIf([](Summary& own) { own.inconclusiveReason = "The search gave up."; }),
            exitInconclusive);
  EXPECT_EQ(exitCodeIf([](Summary& own) { own.hasEnoughOperations = false; }), exitInconclusive);
  EXPECT_EQ(exitCodeIf([](Summary& own) { own.faults[FaultKind::Kill].effective = 0; }),
            exitInconclusive);
  EXPECT_EQ(exitCodeIf([](Summary& own) { own.isInterrupted = true; }), serve::exitInterrupted);
  EXPECT_EQ(exitCodeIf([](Summary& own) { own.inconclusiveReason = own.failure = "Both."; }),
            serve::exitFailure);
}

std::vector<Fault> faultsOf(std::uint64_t seed, const FaultKinds& kinds) {
  using enum FaultLane;
  std::vector<Fault> faults;
  for (const FaultLane lane : {Processes, Network, Membership, Machines}) {
    Schedule schedule(seed, lane, kinds);
    for (int i = 0; i < 6 && !schedule.isEmpty(); ++i) faults.push_back(schedule.next());
  }
  return faults;
}

TEST(TormentSchedule, ASeedDrawsTheSameFaultsAndEachWantedKindEarly) {
  EXPECT_TRUE(faultsOf(7, allFaultKinds()) == faultsOf(7, allFaultKinds()));
  EXPECT_FALSE(faultsOf(7, allFaultKinds()) == faultsOf(8, allFaultKinds()));
  for (const FaultKinds& wanted : {allFaultKinds(), *parseFaultKinds("reset,bit-flip")}) {
    FaultKinds drawn;
    for (const Fault& fault : faultsOf(7, wanted)) drawn.insert(fault.kind);
    EXPECT_EQ(namesOf(drawn), namesOf(wanted));
  }
}

}  // namespace raft::torment::verdict_test
