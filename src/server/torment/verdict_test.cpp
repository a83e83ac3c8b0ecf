// The verdict on small histories, and the faults of a seed.
#include <gmock/gmock.h>

#include "serve/flags/subcommand.h"
#include "torment/history.h"
#include "torment/run_state.h"
#include "torment/summary.h"
#include "torment/time_rules.h"

namespace raft::torment::verdict_test {

using linear::Function;
using linear::ObjectKind;
using linear::Outcome;
using linear::Verdict;
using testing::HasSubstr;
using testing::Optional;
using namespace std::chrono_literals;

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

TEST(TormentHistory, TheFileSaysThatAFailedConditionalWriteHasCompared) {
  const auto linesAfter = [](Outcome outcome) {
    const std::vector<Access> aToB = {{false, "k", "a"}, {true, "k", "b"}};
    return Story().does(Function::CompareAndSet, aToB, outcome).history.jsonLines();
  };
  EXPECT_THAT(linesAfter(Outcome::Mismatch), HasSubstr(R"("error":"mismatch")"));
  EXPECT_FALSE(linesAfter(Outcome::Ok).contains("error"));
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

TEST(TormentHistory, AnUnknownWriteThatWasReadDoesNotExcuseALaterLoss) {
  const auto returns = [](Story story) {
    story.writes("a", Outcome::Unknown).reads("a").writes("b").reads("b");
    return story.isCompacted().reads("a").holds();
  };
  EXPECT_FALSE(returns(Story()));
  EXPECT_TRUE(returns(Story().writes("a")));  // the read may have seen this one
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
  EXPECT_EQ(exitCodeIf([](Summary& own) { own.elections.withoutCause = {{5s, 0}}; }),
            serve::exitFailure);
}

TEST(TormentVerdict, AFullDiskExcusesRefusalsOnlyUntilAllHaveRoomAgain) {
  RunState run;
  const Duration before = run.now();
  EXPECT_FALSE(run.mayLackRoom(before));
  run.noteFullDisk();
  run.noteRoom(before);  // that look is outdated
  EXPECT_TRUE(run.mayLackRoom(run.now()));
  run.noteRoom(run.now() + 1us);
  EXPECT_TRUE(run.mayLackRoom(before - 1us));
  EXPECT_FALSE(run.mayLackRoom(run.now()));
}

TEST(TormentTime, ItIsNeverAheadAndInACalmNotBehind) {
  EXPECT_FALSE(whyTimeIsWrong({.call = 100s, .reply = 160s, .told = 159s, .isCalm = true}));
  EXPECT_FALSE(whyTimeIsWrong({.call = 100s, .reply = 160s, .told = 100s, .isCalm = true}));
  EXPECT_FALSE(whyTimeIsWrong({.call = 100s, .reply = 101s, .told = 90s}));
  EXPECT_THAT(whyTimeIsWrong({.call = 100s, .reply = 101s, .told = 102s}),
              Optional(HasSubstr("1.00 s ahead")));
  EXPECT_THAT(whyTimeIsWrong({.call = 100s, .reply = 101s, .told = 90s, .isCalm = true}),
              Optional(HasSubstr("10.00 s behind")));
}

constexpr TimedLock lockOfTwoSeconds = {{.call = 100s, .reply = 105s, .told = 101s}, 2s};

TEST(TormentTime, ALockThatEndsEarlyIsFound) {
  const TimedLock quick = {{.call = 100s, .reply = 100s, .told = 100s}, 2s};
  EXPECT_THAT(whyLockIsWrong(quick, {.call = 101s, .reply = 101s}, false),
              Optional(HasSubstr("is gone after 1.00 s")));
  EXPECT_FALSE(whyLockIsWrong(quick, {.call = 101s, .reply = 101s}, true));
  EXPECT_FALSE(whyLockIsWrong(quick, {.call = 101s, .reply = 102s}, false));  // a slow read
  EXPECT_FALSE(whyLockIsWrong(lockOfTwoSeconds, {.call = 105s, .reply = 105s}, false));
}

TEST(TormentTime, ALagExcusesAnEarlyEndOnlyByItsOwnLength) {
  const TimedLock lagging = {{.call = 100s, .reply = 100s, .told = 99s}, 3s};
  EXPECT_FALSE(whyLockIsWrong(lagging, {.call = 101s, .reply = 102s - maxTimeLead}, false));
  EXPECT_TRUE(whyLockIsWrong(lagging, {.call = 101s, .reply = 102s - maxTimeLead - 1ms}, false));
}

TEST(TormentTime, ALockThatNeverEndsIsFound) {
  const auto ifHeld = [](TimedCall read) { return whyLockIsWrong(lockOfTwoSeconds, read, true); };
  EXPECT_FALSE(ifHeld({.call = 106s, .reply = 200s, .told = 103s, .isCalm = true}));
  EXPECT_FALSE(ifHeld({.call = 110s, .reply = 110s, .told = 101s}));
  EXPECT_THAT(ifHeld({.call = 110s, .reply = 110s, .told = 101s, .isCalm = true}),
              Optional(HasSubstr("is still held after 5.00 s")));
  EXPECT_TRUE(ifHeld({.call = 106s, .reply = 106s, .told = 104s}));
}

bool hasCause(const ElectionJudge& judge, Duration time) {
  return judge.tally({{time, 0}}, 100s).withoutCause.empty();
}

TEST(TormentElections, OneInACalmHasNoCause) {
  ElectionJudge judge;
  judge.noteWhole(1s, 2s);
  judge.beginFault(10s);
  EXPECT_TRUE(hasCause(judge, 1s));
  EXPECT_FALSE(hasCause(judge, 5s));
  EXPECT_TRUE(hasCause(judge, 11s));
  EXPECT_EQ(judge.tally({}, 100s).judged, 8s);
}

TEST(TormentElections, FaultsAreACauseUntilAllHaveEndedAndTheClusterIsWhole) {
  ElectionJudge judge;
  judge.beginFault(1s);
  judge.beginFault(2s);
  judge.endFault(3s);
  judge.noteWhole(10s, 11s);
  judge.endFault(20s);
  judge.noteWhole(20s, 30s);  // this check has looked too early
  EXPECT_FALSE(judge.isCalmSince(35s));
  judge.noteWhole(40s, 41s);
  EXPECT_TRUE(judge.isCalmSince(41s));
  EXPECT_FALSE(judge.isCalmSince(40s));
  for (const Duration time : {15s, 35s, 40s}) EXPECT_TRUE(hasCause(judge, time));
  EXPECT_FALSE(hasCause(judge, 42s));
}

TEST(TormentElections, AnOverloadedMachineIsACause) {
  ElectionJudge judge;
  judge.noteWhole(0s, 0s);
  judge.noteOverload(10s, 11s);
  judge.noteOverload(9s, 12s);
  judge.noteOverload(50s, 51s);
  for (const Duration time : {9s, 15s, 54s}) EXPECT_TRUE(hasCause(judge, time));
  for (const Duration time : {8s, 17s, 56s}) EXPECT_FALSE(hasCause(judge, time));
  EXPECT_EQ(judge.tally({}, 100s).calm, 100s);
  EXPECT_EQ(judge.tally({}, 100s).judged, 96s - 2 * ElectionJudge::overloadAftermath);
}

TEST(TormentSchedule, HarmlessFaultsGetAFifthOfTheTimeAlone) {
  EXPECT_EQ(restOfTruce(allFaultKinds(), 30s, 1s), 5s);
  EXPECT_EQ(restOfTruce(allFaultKinds(), 30s, 7s), 0s);
  EXPECT_EQ(restOfTruce(allFaultKinds(), 15min, 4min), 24s);
  EXPECT_EQ(restOfTruce({FaultKind::Kill}, 30s, 1s), 0s);
}

std::vector<Fault> faultsOf(std::uint64_t seed, const FaultKinds& kinds) {
  std::vector<Fault> faults;
  for (const FaultLane lane : faultLanes) {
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
