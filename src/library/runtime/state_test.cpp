// Classes that could lose their state or their leader unnoticed, and unusual ones that do not.
#include <atomic>
#include <thread>

#include <gmock/gmock.h>

#include "runtime/certificates_test_support.h"
#include "runtime/cluster_test_support.h"
#include "runtime/posix_folder.h"

namespace raft::runtime::state_test {

using enum Error::Code;
using testing::HasSubstr;

TEST(NewObject, IsMadeOnlyWhileItsDirectoryIsLocked) {
  Cluster cluster(1);
  const std::string backup = cluster.scratch / "backup";
  ASSERT_TRUE(cluster.start(0).backup(backup));
  Options options = cluster.options[1];
  int made = 0;
  const auto make = [&] {
    ++made;
    EXPECT_FALSE(PosixFolder::open(options.data));
    return Journal();
  };
  EXPECT_EQ(shown(Replica<Journal>::restore(options, backup, make)), "ok");
  EXPECT_EQ(shown(Replica<Journal>::recover(options.data, make)), "ok");
  EXPECT_EQ(shown(Replica<Journal>::open(options, make)), "ok");
  EXPECT_GE(std::exchange(made, 0), 3);
  options.data = cluster.options[0].data;
  EXPECT_FALSE(Replica<Journal>::restore(options, backup, make));
  EXPECT_FALSE(Replica<Journal>::recover(options.data, make));
  EXPECT_FALSE(Replica<Journal>::open(options, make));
  EXPECT_EQ(made, 0);
}

struct Leftover : Journal {
  Leftover() { *text = file; }
  static inline std::string file;
};

TEST(NewObject, IsRefusedIfItIsNotFresh) {
  Cluster<Leftover> cluster(1);
  Leftover::file = "first";
  ASSERT_TRUE(cluster.start(0).propose("a"));
  cluster[0].stop();
  Leftover::file = "firsta";
  EXPECT_THAT(shown(Replica<Leftover>::open(cluster.options[0])), HasSubstr("storedMark()"));
  EXPECT_EQ(Replica<Leftover>::recover(cluster.options[0].data).error_or(Error()).code,
            StateNotFresh);
  Leftover::file = "first";
  cluster.start(0);
  EXPECT_EQ(cluster.textAt(0), "firsta");
}

TEST(NewObject, IsRefusedIfOnlyItsDigestIsNotFresh) {
  struct Unsaved : Leftover {
    std::string save() const { return {}; }
    std::uint64_t digest() const { return text->size(); }
  };
  Cluster<Unsaved> cluster(1);
  cluster.start(0).stop();
  Leftover::file += "a";
  EXPECT_THAT(shown(Replica<Unsaved>::open(cluster.options[0])), HasSubstr("storedMark()"));
}

// Whatever that class does with the directory, a correct one finds all commands in it.
template <class Wrong>
void expectNoLoss(const std::string& remedy) {
  Cluster<Wrong> cluster(1);
  const Options& options = cluster.options[0];
  ASSERT_TRUE(cluster.start(0).propose("ab"));
  EXPECT_THAT(shown(cluster[0].backup(cluster.scratch / "backup")), HasSubstr(remedy));
  EXPECT_THAT(shown(cluster[0].snapshot()), HasSubstr(remedy));
  cluster[0].stop();
  EXPECT_THAT(shown(Replica<Wrong>::recover(options.data)), HasSubstr(remedy));
  EXPECT_EQ(shown(Replica<Journal>::open(options).value().propose("c")), "3");
}

struct SaveIsStub : Journal {
  std::string save() const { return {}; }
};
struct LoadIsStub : Journal {
  void load(std::string_view) {}
};
struct LoadStopsEarly : Journal {
  void load(SnapshotSource& source) { *text = source.read(1); }
};

struct SavesOnlyNews : Journal {
  std::string save() const { return text->substr(std::exchange(saved, text->size())); }
  mutable std::size_t saved = 0;
};

TEST(WrongClass, StopsIfASaveHasOnlyWhatIsNew) {
  Cluster<SavesOnlyNews> cluster(1);
  ASSERT_TRUE(cluster.start(0).propose("ab"));
  EXPECT_THAT(shown(cluster[0].snapshot()), HasSubstr("Let each call write the whole state"));
}

TEST(WrongClass, LosesNothingWithAStubForSave) { expectNoLoss<SaveIsStub>("Let save() write"); }
TEST(WrongClass, LosesNothingWithAStubForLoad) { expectNoLoss<LoadIsStub>("Let load() restore"); }
TEST(WrongClass, LosesNothingIfLoadStopsEarly) {
  expectNoLoss<LoadStopsEarly>("1 of 2 bytes unread");
}

TEST(WrongClass, DoesNotOpenASnapshotThatItLoadsInPart) {
  Cluster cluster(1);
  ASSERT_TRUE(cluster.start(0).propose("ab") && cluster[0].snapshot());
  cluster[0].stop();
  EXPECT_THAT(shown(Replica<LoadIsStub>::open(cluster.options[0])),
              HasSubstr("Let load() restore"));
  EXPECT_THAT(shown(Replica<LoadStopsEarly>::open(cluster.options[0])), HasSubstr("unread"));
  EXPECT_EQ(shown(cluster.start(0).propose("c")), "3");
}

TEST(WrongClass, StopsBeforeTheLogOfAStubGrowsForEver) {
  Cluster<SaveIsStub> cluster(1);
  cluster.options[0].snapshotAfterBytes = 4096;
  Replica<SaveIsStub>& replica = cluster.start(0);
  for (int i = 0; i < 5000 && replica.propose(std::string(100, 'x'));) ++i;
  EXPECT_TRUE(eventually([&] { return replica.status().isStopped; }));
  EXPECT_THAT(replica.status().problem, HasSubstr("mayStayEmpty"));
}

template <class Unusual>
void expectService() {
  Cluster<Unusual> cluster(1);
  const std::string backup = cluster.scratch / "backup";
  for (int i = 0; i < 3; ++i) {
    ASSERT_TRUE(cluster.start(0).propose("a"));
    EXPECT_EQ(shown(cluster[0].snapshot()), "ok");
    EXPECT_EQ(shown(cluster[0].backup(backup)), "ok");
    EXPECT_EQ(cluster[0].status().problem, "");
  }
  const std::string text = cluster.textAt(0);
  cluster[0].stop();
  EXPECT_EQ(shown(Replica<Unusual>::recover(cluster.options[0].data)), "ok");
  EXPECT_EQ(shown(Replica<Unusual>::restore(cluster.options[1], backup)), "ok");
  for (const std::size_t i : {0, 1}) {
    cluster.start(i);
    EXPECT_EQ(cluster.textAt(i), text);
  }
}

struct Stamped : Journal {
  static constexpr bool savesVary = true;
  std::string save() const { return std::to_string(++clock) + " " + *text; }
  void load(std::string_view bytes) { *text = bytes.substr(bytes.find(' ') + 1); }
  static inline std::atomic<int> clock = 0;
};
struct Stateless : Journal {
  static constexpr bool mayStayEmpty = true;
  std::string apply(std::string_view command) { return std::string(command); }
};

TEST(UnusualClass, ServesWithBytesThatNeverRepeat) { expectService<Stamped>(); }
TEST(UnusualClass, ServesWithoutAState) { expectService<Stateless>(); }

struct Drained : Journal {
  std::string apply(std::string_view command) { return *text = command; }
};

TEST(EmptySnapshot, ReplacesOneWithBytesOfTheSameClass) {
  Cluster<Drained> cluster(1);
  for (const bool restarts : {false, true}) {
    ASSERT_TRUE(cluster.start(0).propose("job"));
    const Index full = cluster[0].snapshot().value();
    if (restarts) cluster.start(0);
    ASSERT_TRUE(cluster[0].propose(""));
    EXPECT_GT(cluster[0].snapshot().value(), full);
  }
}

// A busy machine may cause an election, too. But a silent leader loses each attempt.
void expectLongReadToKeepLeader(Cluster<>& cluster) {
  cluster.startFounders();
  EXPECT_TRUE(eventually([&] {
    const std::size_t i = cluster.leader();
    for (std::size_t each = 0; each < 3; ++each) EXPECT_TRUE(cluster[each].propose("a"));
    const Status before = cluster[i].status();
    Replica<Journal>& follower = cluster[(i + 1) % 3];
    EXPECT_TRUE(cluster[i].read([&](const Journal&) {
      follower.propose("b", [](const Result<std::string>&) {});  // arrives during the read
      std::this_thread::sleep_for(8 * cluster.options[i].electionTimeout);
    }));
    EXPECT_TRUE(follower.propose("c"));
    EXPECT_THAT(cluster.textAt(i), testing::EndsWith("abc"));
    return before.role == RoleName::Leader && follower.status().term == before.term;
  }));
}

TEST(LongRead, DeposesNoLeader) {
  Cluster cluster(3);
  expectLongReadToKeepLeader(cluster);
}

TEST(LongRead, OnTheLastFollowerDeposesNoLeader) {
  Cluster cluster(3);
  cluster.startFounders();
  const std::size_t first = cluster.leader();
  const std::size_t second = (first + 1) % 3;
  cluster[(first + 2) % 3].stop();
  EXPECT_TRUE(eventually([&] {
    EXPECT_TRUE(cluster[first].propose("a"));
    const bool isFirstLeader = cluster[first].status().role == RoleName::Leader;
    Replica<Journal>& follower = cluster[isFirstLeader ? second : first];
    const Term before = follower.status().term;
    EXPECT_TRUE(follower.read([&](const Journal&) {
      std::this_thread::sleep_for(8 * cluster.options[first].electionTimeout);
    }));
    EXPECT_TRUE(follower.propose("b"));
    return follower.status().term == before;
  }));
}

TEST(LongRead, DeposesNoLeaderWithTls) {
  Cluster cluster(3);
  Authority authority(cluster.scratch / "ca");
  for (Options& each : cluster.options) each.tls = authority.issue("IP:127.0.0.1");
  expectLongReadToKeepLeader(cluster);
}

}  // namespace raft::runtime::state_test
