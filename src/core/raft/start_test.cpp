// A host that hands in what cannot work is told so before anything happens.
#include "raft/start.h"

#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "raft/raft_test_support.h"

namespace raft::start_test {
namespace {

// The sentence that ends the process, or nothing.
template <class Start>
std::string refusal(Start start) {
  const ThrowingAssertions handler;
  try {
    start();
  } catch (const BrokenAssertion& broken) {
    return broken.meaning;
  }
  return "";
}

std::string refusalOf(const Settings& its) {
  return refusal([&] { return Server::start(1, three, its, 7, ms(0)); });
}

std::string refusalOf(const Persistent& durable) {
  return refusal([&] { return Server::start(1, three, {}, 7, ms(0), durable); });
}

using Cases = std::vector<std::pair<Settings, std::string>>;

TEST(Start, RefusesSettingsThatCannotWork) {
  const Cases all{{{.electionTimeoutMin = ms(0)}, "electionTimeoutMin"},
                  {{.heartbeatInterval = ms(0)}, "heartbeatInterval"},
                  {{.electionTimeoutMin = ms(400)}, "electionTimeoutMax"},
                  {{.beyond = {.writeTimeout = ms(-1)}}, "writeTimeout"},
                  {{.beyond = {.writeTimeout = Duration::max()}}, "100 years"},
                  {{.beyond = {.snapshotChunkBytes = 0}}, "snapshotChunkBytes"},
                  {{.beyond = {.maxMessagesInFlight = 0}}, "maxMessagesInFlight"}};
  for (const auto& [settings, word] : all) {
    EXPECT_NE(refusalOf(settings).find(word), std::string::npos) << word;
    EXPECT_EQ(refusalOf(settings), problem(settings));
    EXPECT_NE(refusal([&] { return Server::startUnchecked(1, three, settings, 7, ms(0)); }), "");
  }
  EXPECT_EQ(refusalOf(Settings{}), "");
}

// A simulator may have them, to show what comes of it.
TEST(Start, RefusesSettingsThatAreUnsafeUnlessItIsASimulatorsServer) {
  const Cases all{{{.heartbeatInterval = ms(150)}, "heartbeatInterval"},
                  {{.beyond = {.leases = true}}, "leaderStickiness"},
                  {{.beyond = {.clockDriftBound = 1'000'000}}, "clockDriftBound"}};
  for (const auto& [settings, word] : all) {
    EXPECT_NE(refusalOf(settings).find(word), std::string::npos) << word;
    EXPECT_EQ(refusal([&] { return Server::startUnchecked(1, three, settings, 7, ms(0)); }), "");
  }
}

TEST(Start, RefusesNumbersThatNoServerCanHave) {
  const Configuration votingLearner{.voters = {1}, .learners = {1}};
  for (ServerId id : {0u, 257u}) {
    EXPECT_NE(refusal([&] { return Server::start(id, three, {}, 7, ms(0)); }), "");
  }
  EXPECT_NE(refusal([&] { return Server::start(1, votingLearner, {}, 7, ms(0)); }), "");
  EXPECT_EQ(refusal([&] { return Server::start(9, {}, {}, 7, ms(0)); }), "");  // it is to join
}

// Server::start() would go on from it, and break promises that were never on that disk.
TEST(Start, RefusesADiskThatNoServerLeaves) {
  const Entry unreadable{.term = 1, .command = "?", .type = EntryType::Configuration};
  const Snapshot snapshot{.lastIncludedIndex = 9, .lastIncludedTerm = 2, .configuration = three};
  const std::vector<std::pair<Persistent, std::string>> all{
      {{.currentTerm = 4, .log = logOf({1, 5})}, "above currentTerm"},
      {{.currentTerm = 4, .log = logOf({3, 2})}, "never fall"},
      {{.currentTerm = 4, .log = logOf({0})}, "never fall"},
      {{.currentTerm = 4, .log = {unreadable, {2}}}, "can be read"},
      {{.currentTerm = 4, .votedFor = ServerId{300}}, "votedFor"},
      {{.currentTerm = ~0ull}, "2^64"},
      {{.currentTerm = 4, .log = logOf({1}), .snapshot = snapshot}, "where the snapshot ends"},
      {{.currentTerm = 4, .log = logAfter(9, 2, {1}), .snapshot = snapshot}, "never fall"}};
  for (const auto& [durable, words] : all) {
    EXPECT_NE(refusalOf(durable).find(words), std::string::npos) << words;
  }
  EXPECT_EQ(refusalOf({4, ServerId{2}, logAfter(9, 2, {2, 4}), snapshot}), "");
}

// A disk in memory, as tests and simulations have one.
TEST(Perform, BringsWhatIsDurableToWhatTheWriteSays) {
  Persistent durable{.currentTerm = 2, .log = logOf({1, 2, 2})};
  const Snapshot upTo2{2, 2, three, "state"};
  perform({.id = 1, .currentTerm = 3, .votedFor = ServerId{2}, .snapshot = upTo2}, durable);
  EXPECT_EQ(durable, (Persistent{3, ServerId{2}, logAfter(2, 2, {2}), upTo2}));
  perform({.id = 2, .currentTerm = 3, .from = 3, .entries = entriesFrom(3, {3, 3})}, durable);
  EXPECT_EQ(durable, (Persistent{3, std::nullopt, logAfter(2, 2, {3, 3}), upTo2}));
}

}  // namespace
}  // namespace raft::start_test
