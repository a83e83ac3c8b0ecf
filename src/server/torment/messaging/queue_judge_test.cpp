#include "torment/messaging/queue_judge.h"

#include <gmock/gmock.h>

namespace raft::torment::queue_judge_test {

using linear::Outcome;
using testing::HasSubstr;
using namespace std::chrono_literals;
using enum linear::Outcome;

// Each call takes a second, and ends a second before the next begins. Pushes are at A, pops at B.
struct Story {
  QueueHistory history = {.name = "q"};
  Duration now = {};

  Call next(std::size_t server, Outcome outcome = Ok) {
    now += 2s;
    return {server, now - 1s, now, outcome};
  }
  Story& reliable() {
    history.isReliable = true;
    return *this;
  }
  Story& push(const std::string& job, Outcome outcome = Ok) {
    history.pushes.push_back({next(0, outcome), job});
    return *this;
  }
  Story& pop(const std::optional<std::string>& job, Outcome removal = Ok) {
    history.pops.push_back({.call = next(1), .job = job, .timeout = 1s});
    history.pops.back().removal.outcome = removal;
    return *this;
  }
  Story& popFails(Outcome outcome) {
    history.pops.push_back({next(1, outcome)});
    return *this;
  }
  Story& leave() {
    popFails(Unknown).history.pops.back().isReturned = true;
    return *this;
  }
  Story& wait(Duration length) {
    now += length;
    return *this;
  }
  QueueVerdict verdict(std::vector<std::string> waiting = {}, std::vector<std::string> moved = {}) {
    history.finalRead = next(2);
    history.waiting = std::move(waiting);
    history.moved = std::move(moved);
    return judgeQueue(history);
  }
  std::string end(std::vector<std::string> waiting = {}, std::vector<std::string> moved = {}) {
    return verdict(std::move(waiting), std::move(moved)).mistake.value_or("");
  }
};

TEST(TormentQueue, ALostJobIsNamedWithItsMemberAndTimes) {
  EXPECT_EQ(Story().push("a").push("b").pop("a").end({"b"}), "");
  EXPECT_THAT(Story().push("a").end(),
              HasSubstr("In q, the job a is lost: its push at A (1.000 s to 2.000 s) was "
                        "acknowledged, no consumer got it, and the final read at C (3.000 s to "
                        "4.000 s) lacks it."));
}

TEST(TormentQueue, AnUnknownPopExcusesOneLoss) {
  const QueueVerdict verdict = Story().push("a").push("b").popFails(Unknown).pop("b").verdict();
  EXPECT_EQ(verdict.mistake, std::nullopt);
  EXPECT_EQ(verdict.delivered, 1);
  EXPECT_EQ(verdict.lostWithReplies, 1);
  EXPECT_THAT(Story().push("a").push("b").popFails(Unknown).end(), HasSubstr("b is lost"));
}

TEST(TormentQueue, NeitherARefusedPopNorAClientThatLeftExcusesALoss) {
  EXPECT_THAT(Story().push("a").popFails(NotDone).end(), HasSubstr("a is lost"));
  EXPECT_THAT(Story().push("a").leave().end(), HasSubstr("a is lost"));
}

TEST(TormentQueue, TheTimesOfAnUnknownPopMustFit) {
  EXPECT_EQ(Story().popFails(Unknown).push("a").end(), "");
  EXPECT_THAT(Story().popFails(Unknown).wait(maxPopDelay).push("a").end(), HasSubstr("is lost"));
  EXPECT_THAT(Story().push("a").push("b").pop("b").popFails(Unknown).end(), HasSubstr("a is lost"));
}

TEST(TormentQueue, EachLossGetsThePopThatNoOtherCanUse) {
  Story story;
  story.popFails(Unknown).push("a").wait(maxPopDelay).push("b").popFails(Unknown);
  std::ranges::reverse(story.history.pops);
  EXPECT_EQ(story.end(), "");
}

TEST(TormentQueue, AnUnknownPushMayShowLateButARefusedOneNever) {
  EXPECT_EQ(Story().push("a", Unknown).end(), "");
  EXPECT_EQ(Story().push("a", Unknown).push("b").pop("b").pop({}).pop("a").end(), "");
  EXPECT_THAT(Story().push("a", NotDone).pop("a").end(), HasSubstr("was refused"));
  EXPECT_THAT(Story().pop("a").end(), HasSubstr("nobody pushed"));
}

TEST(TormentQueue, NothingExcusesADuplicatedJob) {
  EXPECT_THAT(Story().push("a").leave().pop("a").pop("a").end(), HasSubstr("a is duplicated"));
  EXPECT_THAT(Story().push("a", Unknown).pop("a").end({"a"}), HasSubstr("a is duplicated"));
  EXPECT_THAT(Story().reliable().push("a").leave().end({"a"}, {"a"}), HasSubstr("a is duplicated"));
}

TEST(TormentQueue, JobsKeepTheOrderOfTheirPushes) {
  EXPECT_THAT(Story().push("a").push("b").pop("b").pop("a").end(), HasSubstr("a is out of order"));
  EXPECT_THAT(Story().push("a").push("b").end({"b", "a"}), HasSubstr("a is out of order"));
}

TEST(TormentQueue, CallsThatOverlapHaveNoOrder) {
  Story pushes = Story().push("a").push("b").pop("b").pop("a");
  Story pops = pushes;
  pushes.history.pushes[1].call.begin = pushes.history.pushes[0].call.end;
  pops.history.pops[1].call.begin = pops.history.pops[0].call.end;
  EXPECT_EQ(pushes.end(), "");
  EXPECT_EQ(pops.end(), "");
}

TEST(TormentQueue, OthersMayPassOneJobWhileItsClientLeaves) {
  EXPECT_EQ(Story().push("a").push("b").leave().pop("b").pop("a").end(), "");
  EXPECT_THAT(Story().leave().push("a").push("b").pop("b").end({"a"}), HasSubstr("out of order"));
  EXPECT_THAT(Story().push("a").push("b").push("c").leave().pop("c").end({"a", "b"}),
              HasSubstr("b is out of order"));
}

TEST(TormentQueue, OnePopDoesNotExcuseBothALossAndAReordering) {
  Story story = Story().push("a").push("b").push("c").popFails(Unknown).pop("b").pop("a");
  EXPECT_EQ(Story(story).end({"c"}), "");
  EXPECT_THAT(Story(story).end(), HasSubstr("c is lost"));
  EXPECT_EQ(story.popFails(Unknown).end(), "");
}

TEST(TormentQueue, AnUnknownPopExcusesOnlyTheFirstJob) {
  Story story = Story().push("a").push("b").popFails(Unknown);
  EXPECT_EQ(Story(story).end({"b"}), "");
  EXPECT_THAT(Story(story).end({"a"}), HasSubstr("b is lost"));
  EXPECT_THAT(Story(story).reliable().end({"a"}, {"b"}), HasSubstr("still has the earlier a"));
  EXPECT_EQ(story.leave().end({"a"}), "");
}

TEST(TormentQueue, AnUnknownMoveExcusesOnlyAJobInTheSecondList) {
  Story story = Story().reliable().push("a").push("b").popFails(Unknown).pop("b");
  EXPECT_EQ(Story(story).end({}, {"a"}), "");
  EXPECT_THAT(story.pop("a").end(), HasSubstr("a is out of order"));
}

TEST(TormentQueue, AMoveLosesNothing) {
  const auto moved = [] { return Story().reliable().push("a").popFails(Unknown); };
  EXPECT_EQ(moved().end({}, {"a"}), "");
  EXPECT_THAT(moved().end(), HasSubstr("a is lost"));
  EXPECT_THAT(Story().reliable().push("a").end({}, {"a"}), HasSubstr("went to no consumer"));
}

TEST(TormentQueue, AMovedJobStaysUntilItIsRemoved) {
  const auto removed = [](Outcome outcome) {
    return Story().reliable().push("a").pop("a", outcome);
  };
  EXPECT_EQ(removed(Ok).end() + removed(NotDone).end({}, {"a"}), "");
  EXPECT_EQ(removed(Unknown).end() + removed(Unknown).end({}, {"a"}), "");
  EXPECT_THAT(removed(Ok).end({}, {"a"}), HasSubstr("removed it, but"));
  EXPECT_THAT(removed(NotDone).end(), HasSubstr("lacks it"));
  EXPECT_THAT(removed(Mismatch).end(), HasSubstr("exactly once"));
}

TEST(TormentQueue, APopDoesNotTimeOutBesideAnOlderJob) {
  EXPECT_THAT(Story().push("a").pop({}).pop("a").end(), HasSubstr("a lay there"));
  EXPECT_EQ(Story().push("a").leave().pop({}).pop("a").end(), "");
}

TEST(TormentQueue, AWaitingConsumerGetsAJobThatItsMemberHasKnownForTwoMorePushes) {
  const auto waitsAt = [](std::size_t server, Duration timeout) {
    Story story = Story().push("a").push("b").push("c").pop({});
    story.history.pops[0] = {.call = {server, 0s, story.now}, .timeout = timeout};
    return story.end({"a", "b", "c"});
  };
  EXPECT_THAT(waitsAt(0, 7s), HasSubstr("a lay there while a consumer waited"));
  EXPECT_EQ(waitsAt(0, 5s), "");
  EXPECT_EQ(waitsAt(1, 7s), "");  // that member may lag
}

TEST(TormentQueue, TheKeptHistoryHasALineForEachCall) {
  Story story = Story().push("a").leave().pop("a").push("b", Unknown);
  story.end({"b"});
  EXPECT_EQ(linesOf(story.history),
            "push at A (1.000 s to 2.000 s): a\n"
            "pop at B (3.000 s to 4.000 s, unknown): its client left, and any job went back\n"
            "pop at B (5.000 s to 6.000 s): a\n"
            "push at A (7.000 s to 8.000 s, unknown): b\n"
            "final read at C (9.000 s to 10.000 s): waiting are [b], moved are []\n");
}

}  // namespace raft::torment::queue_judge_test
