// Durability: a server restarts with what it had written.
#include <gtest/gtest.h>

#include "properties/safety_test_support.h"

namespace raft::properties::durability_test {
namespace {

// Figure 2. Persistent state on all servers: updated on stable storage before responding to RPCs.
class Durability : public ::testing::Test {
 protected:
  // Votes for s2 in term 2 with write 1, appends with write 2.
  static Server voted() {
    Server server = follower(1, 2, logOf({1}));
    server.votedFor = 2;
    server.lastWrite = 1;
    return server;
  }
  static Server appended() {
    Server server = voted();
    server.log = logOf({1, 2, 2});
    server.lastWrite = 2;
    return server;
  }
  // As it restarts from a disk that holds this much of `server`.
  static Server restored(Server server) {
    server.lastWrite = 0;
    return server;
  }
  Durability() {
    tellWrite(safety, ms(10), voted(), 0);
    tellWritten(safety, ms(20), voted());
    tellWrite(safety, ms(30), appended(), 2);
  }
  Safety safety = began(logOf({1}));
};

TEST_F(Durability, AWriteUnderWayMayBeLostOrNot) {
  for (const Server& disk : {voted(), appended()}) {
    Safety copy = safety;
    copy.started(ms(40), restored(disk), true);
    EXPECT_EQ(copy.violation(), nullptr);
    copy.started(ms(50), restored(disk), true);
    EXPECT_EQ(copy.violation(), nullptr);
  }
}

TEST_F(Durability, ALostVoteIsFound) {
  safety.started(ms(40), follower(1, 2, logOf({1})), true);
  ASSERT_EQ(propertiesOf(safety), Found{Property::Durability});
  EXPECT_EQ(safety.violation()->time, ms(40));
  EXPECT_EQ(tell(*safety.violation()),
            "s1 restarts without its vote for s2 in term 2, although its disk had it");
}

TEST_F(Durability, ALostTermIsFound) {
  safety.started(ms(40), follower(1, 1, logOf({1})), true);
  ASSERT_EQ(propertiesOf(safety), Found{Property::Durability});
  EXPECT_EQ(tell(*safety.violation()), "s1 restarts in term 1, although its disk had term 2");
}

TEST_F(Durability, ALostEntryIsFoundOnceItsWriteWasDurable) {
  tellWritten(safety, ms(40), appended());
  safety.started(ms(50), restored(voted()), true);
  ASSERT_EQ(propertiesOf(safety), Found{Property::Durability});
  EXPECT_EQ(safety.violation()->servers, (std::vector<ServerId>{1}));
  EXPECT_EQ(safety.violation()->entries, (std::vector<Position>{{1, 1}, {3, 2}}));
  EXPECT_EQ(tell(*safety.violation()),
            "s1 restarts with a log that ends in 1^1, although its disk had 3^2");
}

// A crash may tear a write; what it says of term and vote comes first.
TEST_F(Durability, OfAWriteUnderWayTheFirstEntriesMayBeThere) {
  Server half = restored(appended());
  half.log = logOf({1, 2});
  Safety copy = safety;
  copy.started(ms(40), half, true);
  EXPECT_EQ(copy.violation(), nullptr);
  copy.started(ms(50), restored(voted()), true);
  EXPECT_EQ(propertiesOf(copy), Found{Property::Durability}) << "what was found is there to stay";
  half.log = Log{{1, "another"}};
  safety.started(ms(40), half, true);
  EXPECT_EQ(safety.violations().back().property, Property::Durability);
}

TEST_F(Durability, HalfAWriteThatWasDurableIsFound) {
  tellWritten(safety, ms(40), appended());
  Server half = restored(appended());
  half.log = logOf({1, 2});
  safety.started(ms(50), half, true);
  EXPECT_EQ(propertiesOf(safety), Found{Property::Durability});
}

// A disk and a server may share the storage of their logs: all that differs must be found all the
// same.
TEST_F(Durability, WhatIsLostFromSharedStorageIsFound) {
  tellWritten(safety, ms(40), appended());
  Server server = appended();
  tellStep(safety, ms(45), server);
  const auto restartsWith = [&](const Log& log) {
    Safety copy = safety;
    copy.crashed(ms(50), server, false);
    Server restarted = restored(server);
    restarted.log = log;
    copy.started(ms(60), restarted, true);
    copy.crashed(ms(70), restarted, false);
    copy.started(ms(80), restarted, true);
    return propertiesOf(copy);
  };
  Log log = server.log;
  EXPECT_EQ(restartsWith(log), Found{});
  Log shorter = log;
  shorter.truncateFrom(3);
  EXPECT_EQ(restartsWith(shorter), Found{Property::Durability});
  Log longer = log;
  longer.append(entryAt(4, 2));
  EXPECT_EQ(restartsWith(longer), Found{Property::Durability});
  Log other = shorter;
  other.append(Entry{2, "other"});
  EXPECT_EQ(restartsWith(other), (Found{Property::LogMatching, Property::Durability}));
}

TEST_F(Durability, AnotherCommandOnTheDiskIsFound) {
  Server other = restored(voted());
  other.log = {{1, "other"}};
  safety.started(ms(40), other, true);
  EXPECT_EQ(propertiesOf(safety), (Found{Property::LogMatching, Property::Durability}));
}

}  // namespace
}  // namespace raft::properties::durability_test
