// Classes that could lose their state or their leader unnoticed.
#include <filesystem>
#include <thread>

#include <gmock/gmock.h>

#include "runtime/certificates_test_support.h"
#include "runtime/cluster_test_support.h"
#include "runtime/posix_folder.h"

namespace raft::runtime::state_test {

using enum Error::Code;
using testing::HasSubstr;

std::string alarmOf(const auto& replica, Error::Code code) {
  const Status status = replica.status();
  const auto found = std::ranges::find(status.alarms, code, &Alarm::code);
  return found == status.alarms.end() ? "" : found->message;
}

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

TEST(NewObject, IsReportedIfItIsNotFresh) {
  Cluster<Leftover> cluster(1);
  Leftover::file = "first";
  ASSERT_TRUE(cluster.start(0).propose("a"));
  EXPECT_EQ(alarmOf(cluster.start(0), StateNotFresh), "");
  Leftover::file = "firsta";
  std::string log;
  cluster.options[0].log = [&](const std::string& sentence) { log += sentence; };
  EXPECT_TRUE(cluster.start(0).propose("b"));
  const std::string alarm = alarmOf(cluster[0], StateNotFresh);
  cluster[0].stop();
  cluster.options[0].log = nullptr;
  EXPECT_THAT(log, HasSubstr("storedMark()"));
  testing::internal::CaptureStderr();
  EXPECT_EQ(shown(Replica<Leftover>::recover(cluster.options[0].data)), "ok");
  EXPECT_THAT(testing::internal::GetCapturedStderr(), HasSubstr(alarm));
  ASSERT_THAT(alarm, HasSubstr(cluster.options[0].data));
  const std::size_t path = alarm.find(cluster.options[0].data);
  EXPECT_TRUE(std::filesystem::remove(alarm.substr(path, alarm.size() - path - 1)));
  EXPECT_EQ(alarmOf(cluster.start(0), StateNotFresh), "");
}

struct Counting : Journal {
  int load(std::string_view bytes) {
    return fails ? 13 : static_cast<int>(text->assign(bytes).size());
  }
  static inline bool fails = false;
};

TEST(PositiveLoad, KeepsTheLastSnapshotUnlessItIsACount) {
  Cluster<Counting> cluster(1);
  ASSERT_TRUE(cluster.start(0).propose("a"));
  Counting::fails = true;
  EXPECT_TRUE(cluster.start(0).propose("b"));
  Counting::fails = false;
  EXPECT_THAT(alarmOf(cluster[0], SnapshotFails), HasSubstr("positive number"));
  EXPECT_THAT(shown(cluster[0].snapshot()), HasSubstr("positive number"));
  EXPECT_THAT(shown(cluster[0].backup(cluster.scratch / "backup")), HasSubstr("positive number"));

  const Index kept = cluster.start(0).status().snapshotIndex;
  EXPECT_EQ(cluster.textAt(0), "ab");
  EXPECT_EQ(alarmOf(cluster[0], SnapshotFails), "");
  EXPECT_GT(cluster[0].snapshot().value_or(0), kept);
}

TEST(PositiveLoad, RestoresOnlyIfItIsACount) {
  Cluster<Counting> cluster(1);
  const std::string backup = cluster.scratch / "backup";
  ASSERT_TRUE(cluster.start(0).propose("a"));
  ASSERT_TRUE(cluster[0].backup(backup));
  const auto restore = [&] { return Replica<Counting>::restore(cluster.options[1], backup); };
  Counting::fails = true;
  EXPECT_THAT(shown(restore()), HasSubstr("positive number"));
  Counting::fails = false;
  EXPECT_EQ(shown(restore()), "ok");
}

struct Stamped : Journal {
  std::string save() const { return std::to_string(++clock) + " " + *text; }
  int load(std::string_view bytes) {
    *text = bytes.substr(bytes.find(' ') + 1);
    return static_cast<int>(bytes.size());
  }
  static inline int clock = 0;
};

TEST(TimeStamp, PreventsNeitherSnapshotsNorARecovery) {
  Cluster<Stamped> cluster(1);
  for (const char* command : {"first", "b"}) {
    ASSERT_TRUE(cluster.start(0).propose(command));
    EXPECT_EQ(shown(cluster[0].snapshot()), "ok");
  }
  cluster[0].stop();
  std::string warning;
  const RecoverOptions options{.onWarning = [&](const std::string& text) { warning = text; }};
  EXPECT_EQ(shown(Replica<Stamped>::recover(options, cluster.options[0].data)), "ok");
  EXPECT_THAT(warning, HasSubstr("begins with another state"));
  EXPECT_EQ(shown(cluster.start(0).propose("c")), "7");
}

// A failed load returns the number of unread bytes, which is the same.
struct StampedCounter {
  std::string apply(std::string_view) { return std::to_string(++count); }
  std::string save() const { return std::to_string(++clock) + std::to_string(count); }
  std::size_t load(std::string_view bytes) {
    if (!fails) count = bytes.back() - '0';
    return bytes.size();
  }
  int count = 0;
  static inline int clock = 100'000;
  static inline bool fails = false;
};

TEST(TimeStamp, InAStateOfAFixedSizeEndsSnapshotsOnlyIfTheLoadHasFailed) {
  Cluster<StampedCounter> cluster(1);
  for (const bool fails : {false, false, true, false}) {
    StampedCounter::fails = fails;
    ASSERT_TRUE(cluster.start(0).propose("a"));
    EXPECT_EQ(cluster[0].snapshot().has_value(), !fails);
  }
  EXPECT_EQ(shown(cluster[0].propose("a")), "5");
  const std::string backup = cluster.scratch / "backup";
  ASSERT_TRUE(cluster[0].backup(backup));
  EXPECT_EQ(shown(Replica<StampedCounter>::restore(cluster.options[1], backup)), "ok");
}

TEST(TimeStamp, InAStateThatNoCommandHasChangedEndsNoSnapshots) {
  StampedCounter::fails = false;
  Cluster<StampedCounter> cluster(1);
  ASSERT_TRUE(cluster.start(0).read([](const StampedCounter& it) { return it.count; }));
  ASSERT_GT(cluster[0].snapshot().value_or(0), Index{0});
  ASSERT_TRUE(cluster.start(0).propose("a"));
  EXPECT_EQ(shown(cluster[0].snapshot()), "ok");
}

// Its snapshot has no trace of a command either.
TEST(TimeStamp, AFailedLoadOfARecoveredStateEndsSnapshots) {
  StampedCounter::fails = false;
  Cluster<StampedCounter> cluster(1);
  ASSERT_TRUE(cluster.start(0).propose("a"));
  cluster[0].stop();
  ASSERT_EQ(shown(Replica<StampedCounter>::recover(cluster.options[0].data)), "ok");
  StampedCounter::fails = true;
  ASSERT_TRUE(cluster.start(0).propose("a"));
  EXPECT_FALSE(cluster[0].snapshot());
  StampedCounter::fails = false;
  EXPECT_EQ(shown(cluster.start(0).propose("a")), "3");
}

struct Viewing : Journal {
  std::string_view load(std::string_view bytes) { return fails ? bytes : *text = bytes; }
  static inline bool fails = false;
};

TEST(LoadWithAView, GetsSnapshotsAndLosesNothingIfItFails) {
  Cluster<Viewing> cluster(1);
  for (const bool fails : {false, true, false}) {
    Viewing::fails = fails;
    ASSERT_TRUE(cluster.start(0).propose("a"));
    EXPECT_EQ(cluster[0].snapshot().has_value(), !fails);
  }
  EXPECT_EQ(cluster.textAt(0), "aaa");
}

struct Stub : Journal {
  std::string save() const { return {}; }
  void load(std::string_view) {}
};

TEST(EmptySnapshot, ReplacesNoLog) {
  Cluster<Stub> cluster(1);
  EXPECT_EQ(shown(cluster.start(0).propose("a")), "1");
  EXPECT_EQ(shown(cluster.start(0).propose("b")), "2");
  EXPECT_EQ(cluster[0].snapshot().value_or(1), Index{0});
  cluster[0].stop();
  EXPECT_THAT(shown(Replica<Stub>::recover(cluster.options[0].data)), HasSubstr("gives no bytes"));
  EXPECT_EQ(shown(cluster.start(0).propose("c")), "3");
}

// A busy machine may cause an election, too. But a silent leader loses each attempt.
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
