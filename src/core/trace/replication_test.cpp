// What is told of replication beyond Figure 2: messages in flight, hints, back-pressure, fates.

#include <gtest/gtest.h>

#include "trace/cluster_test_support.h"
#include "trace/fact_list_test_support.h"
#include "trace/narrator.h"
#include "trace/sentence.h"

namespace raft::trace::replication_test {
namespace {

using std::chrono::milliseconds;

const Names abc({"A", "B", "C"});

Settings flowing() {
  Settings settings;
  settings.beyond.noopAtElection = false;
  settings.beyond.tellFates = true;
  return settings;
}

// The sentences of all facts of these kinds.
template <class... Kinds>
std::vector<std::string> sentences(const std::vector<Fact>& facts) {
  std::vector<std::string> all;
  for (const Fact& fact : facts) {
    if ((fact.is<Kinds>() || ...)) all.push_back(sentence(fact, abc));
  }
  return all;
}

// A leads from 14 ms on; `told` has what was told since then.
struct Led {
  explicit Led(const Settings& settings, std::vector<Persistent> disks = {{}, {}, {}})
      : narrator(told, abc),
        cluster(narrator, std::move(disks), settings,
                {milliseconds(10), milliseconds(700), milliseconds(800)}) {
    cluster.runUntil(milliseconds(30));
    EXPECT_TRUE(cluster.of(1).is<Leader>());
    told.facts.clear();
  }

  FactList told;
  Narrator narrator;
  TestCluster cluster;
};

using Sentences = std::vector<std::string>;

TEST(Replication, TellsWhatIsHeldBackAndWhy) {
  Settings settings = flowing();
  settings.beyond.maxMessagesInFlight = 2;
  Led led(settings);
  for (const char* command : {"1", "2", "3", "4"}) led.cluster.give(1, Propose{{command}});
  EXPECT_EQ((sentences<EntriesHeld, EntriesSent>(led.told.facts)),
            (Sentences{"A sends entry 1 to B and C: the nextIndex of B and C is 1 (§5.3)",
                       "A sends entry 2 to B and C: the nextIndex of B and C is 2 (§5.3)",
                       "A does not send entry 3 to B and C yet: at most 2 messages to a server may "
                       "be unanswered"}));
}

TEST(Replication, TellsWhyAMessageCarriesAPart) {
  Settings settings = flowing();
  settings.beyond.maxMessagesInFlight = 3;
  settings.beyond.maxBytesPerMessage = 4;
  settings.beyond.maxBytesInFlight = 6;
  Led led(settings);
  led.cluster.give(1, Propose{{"123", "1", "12", "1"}});
  EXPECT_EQ(
      (sentences<EntriesHeld, EntriesSent>(led.told.facts)),
      (Sentences{
          "A sends entries 1 and 2 to B and C: the nextIndex of B and C is 1; a message carries at "
          "most 4 bytes (§5.3)",
          "A sends entry 3 to B and C: the nextIndex of B and C is 3; at most 6 bytes to a server "
          "may be unanswered (§5.3)",
          "A does not send entry 4 to B and C yet: at most 6 bytes to a server may be "
          "unanswered"}));
}

TEST(Replication, TellsThatALostMessageIsSentAgain) {
  Settings settings = flowing();
  settings.beyond.maxMessagesInFlight = 4;
  Led led(settings);
  led.cluster.reaches[0] = {1, 2};
  led.cluster.give(1, Propose{{"1"}});
  led.cluster.reaches[0] = {1, 2, 3};
  led.cluster.give(1, Propose{{"2"}});
  led.cluster.runUntil(milliseconds(40));
  EXPECT_EQ((sentences<NextIndexLowered>(led.told.facts)),
            (Sentences{"A lowers C's nextIndex to 1: C refuses what follows index 1, because a "
                       "message before it was lost or is late (thesis §10.2.2)"}));
  EXPECT_EQ((sentences<PipeliningBegun>(led.told.facts)),
            (Sentences{"A starts to send to C without waiting for each answer: C's log matches its "
                       "own up to index 2 (thesis §10.2.2)"}));
}

TEST(Replication, TellsWhatAHintSays) {
  Settings settings = flowing();
  settings.beyond.conflictHints = true;
  const auto disk = [](std::initializer_list<std::uint64_t> terms) {
    Log log;
    for (std::uint64_t term : terms) log.append({.term = term, .command = "x"});
    return Persistent{.currentTerm = 7, .log = log};
  };
  FactList told;
  Narrator narrator(told, abc);
  TestCluster cluster(narrator, {disk({1, 1, 4, 4, 6}), disk({1, 1, 2, 2, 2}), disk({})}, settings,
                      {milliseconds(10), milliseconds(700), milliseconds(800)});
  cluster.runUntil(milliseconds(30));
  EXPECT_EQ((sentences<NextIndexLowered>(told.facts)),
            (Sentences{"A lowers B's nextIndex to 3: B does not have 5^6; its log can match up to "
                       "5^2, and its term 2 begins at index 3 (§5.3)",
                       "A lowers C's nextIndex to 1: C does not have 5^6, and nothing in its log "
                       "can match (§5.3)"}));
}

TEST(Replication, TellsWhyAProposalIsPutOff) {
  Settings settings = flowing();
  settings.beyond.maxUncommittedBytes = 5;
  Led led(settings);
  led.cluster.give(1, Propose{{"1234"}});
  led.cluster.give(1, Propose{{"12"}});
  EXPECT_EQ((sentences<ProposalRefused>(led.told.facts)),
            (Sentences{"A refuses a command for now: 4 bytes are not committed yet; with 2 more "
                       "they would exceed the limit of 5"}));
}

TEST(Replication, TellsWhatBecomesOfProposals) {
  Led led(flowing());
  led.cluster.give(1, Propose{{"1"}});
  led.cluster.runUntil(milliseconds(40));
  led.cluster.partition({{1}, {2, 3}});
  led.cluster.give(1, Propose{{"2"}});
  led.cluster.give(1, Propose{{"3"}});
  led.cluster.runUntil(milliseconds(900));
  ASSERT_TRUE(led.cluster.of(2).is<Leader>() || led.cluster.of(3).is<Leader>());
  led.cluster.give(led.cluster.of(2).is<Leader>() ? 2 : 3, Propose{{"4"}});
  led.cluster.heal();
  led.cluster.runUntil(milliseconds(1200));
  std::erase_if(led.told.facts, [](const Fact& fact) { return fact.server != ServerId{1}; });
  const Sentences all = sentences<FateTold>(led.told.facts);
  ASSERT_EQ(all.size(), 3u);
  EXPECT_EQ(all[0],
            "A knows that 1^1 is committed: it is applied, with this index and term (§5.3)");
  EXPECT_EQ(all[1],
            "A does not know the outcome of 2^1 to 3^1: it no longer leads, and a later leader may "
            "commit or overwrite them (§5.3)");
  EXPECT_TRUE(all[2].starts_with("A knows that 2^1 to 3^1 are lost"));
}

// No server that follows the rules sends these.
TEST(Replication, TellsWhyAForgedMessageIsIgnored) {
  Led led(flowing());
  const auto told = [&](ServerId from, ServerId to, const Message& message) {
    led.told.facts.clear();
    led.cluster.give(to, Envelope{from, to, message});
    return sentences<MessageIgnored>(led.told.facts);
  };
  const auto entries = [](const Entries& entries) {
    return AppendEntries::Request{
        .term = 1, .leaderId = 1, .prevLogIndex = 0, .prevLogTerm = 0, .entries = entries};
  };
  const Term far = Term{farthest} + 1;
  const Sentences farTerm = {"B ignores C's PreVote: no cluster ever reaches such a term"};
  EXPECT_EQ(told(3, 2, PreVote::Request{far, 3, 0, 0}), farTerm);
  EXPECT_EQ(told(3, 2, entries({})),
            Sentences{"B ignores C's heartbeat: it names A as its sender"});
  EXPECT_EQ(
      told(1, 2, entries({{2, "x"}})),
      Sentences{"B ignores A's AppendEntries: terms never fall along a log, and none is above "
                "its leader's (§5.3)"});
  EXPECT_EQ(
      told(1, 2, entries({{1, "x", EntryType::Configuration}})),
      Sentences{"B ignores A's AppendEntries: it carries a configuration that no server would "
                "append (thesis §4.1)"});
  EXPECT_EQ(told(1, 2, InstallSnapshot::Request{1, 1, 0, 0}),
            Sentences{"B ignores A's InstallSnapshot: no leader has a snapshot without entries, "
                      "without voters or from a later term (§7)"});
  EXPECT_EQ(told(2, 1, AppendEntries::Response{.term = 1, .success = true, .matchIndex = 9}),
            Sentences{"A ignores B's acknowledgement: it claims to match up to index 9, beyond the "
                      "leader's log"});
}

}  // namespace
}  // namespace raft::trace::replication_test
