#include "torment/messaging/message_judge.h"

#include <gmock/gmock.h>

namespace raft::torment::message_judge_test {

using linear::Outcome;
using testing::HasSubstr;
using namespace std::chrono_literals;

// A message is a letter. Capitals are on the channel y, the others on x.
Message messageOf(char letter) { return {letter < 'a' ? "y" : "x", {letter}}; }

// Each call ends before the next begins. All receipts come after the last call.
struct Story {
  MessageHistory history = {};
  Duration now = {};

  Call next(std::size_t server, Outcome outcome) {
    now += 2s;
    return {server, now - 1s, now, outcome};
  }
  Story& publish(const std::string& letters, Outcome outcome = Outcome::Ok) {
    history.publications.push_back({next(0, outcome)});
    for (const char each : letters) history.publications.back().messages.push_back(messageOf(each));
    return *this;
  }
  // A call for each.
  Story& publishEach(const std::string& letters, Outcome outcome = Outcome::Ok) {
    for (const char each : letters) publish({each}, outcome);
    return *this;
  }
  Story& gets(const std::string& letters, std::vector<std::string> channels = {"x", "y"}) {
    Subscription subscription = {next(1, Outcome::Ok), std::move(channels)};
    for (const char each : letters) subscription.receipts.push_back({messageOf(each), 100s});
    history.subscriptions.push_back(std::move(subscription));
    return *this;
  }
  std::string end() const { return judgeMessages(history).value_or(""); }
};

TEST(TormentMessages, ASubscriberGetsItsChannelsUntilItsConnectionEnds) {
  EXPECT_EQ(Story().gets("aBc").gets("ac", {"x"}).gets("a").gets("").publishEach("aBc").end(), "");
  EXPECT_THAT(Story().gets("B", {"x"}).publish("B").end(), HasSubstr("did not ask"));
}

TEST(TormentMessages, AGapIsNamedWithItsMembersAndTimes) {
  EXPECT_EQ(Story().gets("b").publishEach("ab").end(),
            "The subscription at B (1.000 s to 2.000 s) has a gap: it never got a on x, published "
            "at A (3.000 s to 4.000 s), but at 100.000 s it got the later b on x, published at A "
            "(5.000 s to 6.000 s).");
}

TEST(TormentMessages, ASubscriptionBeginsDuringItsCall) {
  EXPECT_EQ(Story().publish("a").gets("b").publish("b").end(), "");
  EXPECT_THAT(Story().publish("a").gets("a").end(), HasSubstr("began later"));
  for (const char* const letters : {"ab", "b"}) {
    Story story = Story().gets(letters).publishEach("ab");
    story.history.subscriptions[0].call.end = story.history.publications[0].call.end;
    EXPECT_EQ(story.end(), "");
  }
}

TEST(TormentMessages, NothingIsRepeatedInventedOrRefused) {
  EXPECT_THAT(Story().gets("aa").publish("a").end(), HasSubstr("had got it before"));
  EXPECT_THAT(Story().gets("a").end(), HasSubstr("nobody published"));
  EXPECT_THAT(Story().gets("a").publish("a", Outcome::NotDone).end(), HasSubstr("was refused"));
}

TEST(TormentMessages, TheOrderRespectsRealTime) {
  EXPECT_THAT(Story().gets("Ba").publishEach("aB").end(), HasSubstr("out of order"));
}

TEST(TormentMessages, AnUnknownPublicationHappensLateOrNever) {
  for (const char* const letters : {"ab", "ba", "b"}) {
    EXPECT_EQ(Story().gets(letters).publish("a", Outcome::Unknown).publish("b").end(), "");
  }
}

TEST(TormentMessages, AReceiptShowsThatAnUnknownPublicationHasHappened) {
  Story story = Story().gets("a").gets("b").publish("a", Outcome::Unknown).publish("b");
  story.history.subscriptions[0].receipts[0].time = story.history.publications[0].call.end;
  EXPECT_THAT(story.end(), HasSubstr("never got a"));
}

TEST(TormentMessages, AnUnknownPublicationDoesNotHappenAgainForALaterSubscriber) {
  Story story = Story().gets("a").publish("a", Outcome::Unknown).gets("a");
  Duration& firstReceipt = story.history.subscriptions[0].receipts[0].time;
  firstReceipt = story.history.subscriptions[1].call.begin;
  EXPECT_EQ(story.end(), "");
  firstReceipt -= 1ms;
  EXPECT_THAT(story.end(), HasSubstr("began after another had got that"));
}

TEST(TormentMessages, AllSeeOneOrderOfCallsThatOverlap) {
  const auto judge = [](const std::string& some, const std::string& others) {
    return Story().publishEach("abc", Outcome::Unknown).gets(some).gets(others).end();
  };
  EXPECT_EQ(judge("cab", "ab"), "");
  EXPECT_THAT(judge("abc", "acb"), HasSubstr("the other way round"));
  EXPECT_THAT(judge("abc", "ac"), HasSubstr("never got b"));
}

TEST(TormentMessages, TheMessagesOfOneCallStayTogether) {
  const auto judge = [](const std::string& letters, std::vector<std::string> channels) {
    Story story = Story().gets(letters, std::move(channels));
    return story.publish("c", Outcome::Unknown).publish("aB").end();
  };
  EXPECT_EQ(judge("aBc", {"x", "y"}) + judge("ca", {"x", "y"}) + judge("ac", {"x"}), "");
  EXPECT_THAT(judge("acB", {"x", "y"}), HasSubstr("not B just after it"));
  EXPECT_THAT(judge("Ba", {"x", "y"}), HasSubstr("not a just before it"));
}

}  // namespace raft::torment::message_judge_test
