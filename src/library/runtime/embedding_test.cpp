// Retries with an ID, views, and a stop during a save, with real members and threads.
#include <atomic>
#include <future>
#include <thread>

#include <gmock/gmock.h>

#include "runtime/cluster_test_support.h"

namespace raft::runtime::embedding_test {
namespace {

using testing::HasSubstr;

TEST(Retry, CountsOnceAtAnyMemberAlsoAfterASnapshotAndARestart) {
  Cluster cluster(3);
  EXPECT_EQ(shown(cluster.startFounders()[0].propose({"me", 1}, "a")), "1");
  EXPECT_EQ(shown(cluster[1].propose({"you", 1}, "b")), "2");
  EXPECT_EQ(shown(cluster[2].propose({"me", 1}, "a")), "1");
  ASSERT_TRUE(cluster[2].snapshot());
  EXPECT_EQ(shown(cluster.start(2).propose({"me", 1}, "a")), "1");
  EXPECT_EQ(shown(cluster[2].propose({"me", 5}, "c")), "3");
  EXPECT_EQ(cluster.textAt(0), "abc");
}

TEST(Retry, IsRefusedWithAnOlderNumberAnotherCommandOrNoClient) {
  Cluster cluster(1);
  Replica<Journal>& replica = cluster.start(0);
  ASSERT_TRUE(replica.propose({"me", 2}, "a"));
  EXPECT_THAT(shown(replica.propose({"me", 1}, "b")),
              HasSubstr("Unknown: The client has sent a higher"));
  EXPECT_THAT(shown(replica.propose({"me", 2}, "b")), HasSubstr("NotDone: The client has used"));
  EXPECT_THAT(shown(replica.propose({"", 1}, "b")), HasSubstr("1 to 128 bytes"));
  EXPECT_EQ(cluster.textAt(0), "a");
}

// Its view points into the object, to which commands only append.
struct Prefixes {
  struct View {
    std::string save() const { return {owner->bytes.data(), size}; }
    const Prefixes* owner;
    std::size_t size;
  };
  std::string apply(std::string_view command) {
    size += command.copy(bytes.data() + size, bytes.size() - size);
    return {};
  }
  View freeze() const { return {this, size}; }
  std::string save() const { return freeze().save(); }
  void load(std::string_view saved) { apply(saved); }

  std::array<char, 100> bytes = {};
  std::size_t size = 0;
};

TEST(View, OutlivesCommandsALoadAndItsMember) {
  Cluster<Prefixes> cluster(1);
  ASSERT_TRUE(cluster.start(0).propose("a"));
  const auto view = cluster[0].view().value();
  ASSERT_TRUE(cluster[0].propose("b") && cluster[0].snapshot());
  EXPECT_EQ(cluster[0].viewLocal().value()->save(), "ab");
  cluster.start(0);
  EXPECT_EQ(view->save(), "a");

  machine::MachineOf<Prefixes> machine;
  machine.apply({}, "old");
  const auto before = machine.view();
  struct NoBytes final : SnapshotSource {
    std::string_view read(std::uint64_t) override { return {}; }
    std::uint64_t left() const override { return 0; }
  } source;
  ASSERT_TRUE(machine.load(source));
  machine.apply({}, "new");
  EXPECT_EQ(before->save(), "old");
}

// The next save or load after `isNext` never ends by itself.
struct Endless : Journal {
  static void repeatIfNext(const std::function<void()>& call) {
    if (!isNext.exchange(false)) return;
    while (true) call();
  }
  struct View {
    void save(SnapshotSink& sink) const {
      repeatIfNext([&] { sink.write(""); });
      sink.write(text);
    }
    std::string text;
  };
  View freeze() const { return {*text}; }
  void load(SnapshotSource& source) {
    if (std::this_thread::get_id() != ofTest) repeatIfNext([&] { source.read(0); });
    *text = source.read(source.left());
  }
  static constexpr bool savesVary = true;  // so no check takes that turn
  static inline std::atomic<bool> isNext = false;
  static inline const std::thread::id ofTest = std::this_thread::get_id();
};

TEST(Stop, EndsTheSaveOfABackup) {
  Cluster<Endless> cluster(1);
  ASSERT_TRUE(cluster.start(0).propose("a"));
  Endless::isNext = true;
  auto backup = std::async([&] { return cluster[0].backup(cluster.scratch / "backup"); });
  EXPECT_TRUE(eventually([] { return !Endless::isNext; }));
  cluster[0].stop();
  EXPECT_FALSE(backup.get());
  EXPECT_EQ(shown(cluster.start(0).propose("b")), "2");
}

TEST(Stop, EndsTheLoadOfAFetchedSnapshot) {
  Cluster<Endless> cluster(1);
  ASSERT_TRUE(cluster.start(0).propose("a") && cluster[0].snapshot());
  cluster.start(0);  // drops the entries that it has kept for followers
  Endless::isNext = true;
  cluster.options[1].join = {cluster.options[0].address};
  cluster.start(1);
  EXPECT_TRUE(eventually([] { return !Endless::isNext; }));
  cluster[1].stop();
  EXPECT_EQ(cluster[1].status().problem, "");
  cluster.start(1);
  EXPECT_EQ(cluster.textAt(1), "a");
}

TEST(Stop, EndsALoadBehindWhichAnOlderSnapshotAwaitsItsRemoval) {
  Cluster<Endless> cluster(3);
  for (std::size_t i = 0; i < 3; ++i) cluster.start(i);
  ASSERT_TRUE(cluster[2].propose("a") && cluster[2].snapshot());
  cluster[2].stop();
  for (std::size_t i = 0; i < 2; ++i) ASSERT_TRUE(cluster[i].propose("b"));
  for (std::size_t i = 0; i < 2; ++i) cluster.start(i);  // with a snapshot, and no entries
  Endless::isNext = true;
  cluster.start(2);
  EXPECT_TRUE(eventually([] { return !Endless::isNext; }));
  cluster[2].stop();
  cluster.start(2);
  EXPECT_EQ(cluster.textAt(2), "abb");
}

}  // namespace
}  // namespace raft::runtime::embedding_test
