// Classes with a store of their own, in real members.
#include <atomic>
#include <future>
#include <map>
#include <thread>

#include <gmock/gmock.h>

#include "runtime/cluster_test_support.h"

namespace raft::runtime::kept_state_test {
namespace {

using testing::HasSubstr;

struct File {
  std::string text;
  Mark mark;
};

// What a test knows of one member's objects.
struct Place {
  File file;
  std::atomic<bool> isFull = false;
  std::atomic<bool> holdsSaves = false;
  std::atomic<bool> holdsCommands = false;
  std::atomic<int> views = 0;
  std::atomic<bool> hasOrphanedView = false;
  std::atomic<int> digests = 0;
  std::atomic<bool> hasDigestedOpenTransaction = false;
};

void waitWhile(const std::atomic<bool>& holds) {
  while (holds) std::this_thread::sleep_for(std::chrono::milliseconds(1));
}

class Store {
 public:
  explicit Store(Place& place) : place_(place), text_(place.file.text) {}
  Store(const Store&) = delete;
  ~Store() { place_.hasOrphanedView = place_.hasOrphanedView || place_.views != 0; }

  std::string apply(std::string_view command) {
    waitWhile(place_.holdsCommands);
    return text_ += command;
  }
  const Mark& storedMark() const { return place_.file.mark; }
  void commit(const Mark& mark) { place_.file = {text_, mark}; }
  void sync(const Mark&) {}
  bool hasData() const { return !text_.empty(); }
  void load(SnapshotSource& source) { text_ = source.read(source.left()); }
  std::string save() const { return freeze().save(); }
  std::uint64_t digest() const {
    ++place_.digests;
    if (text_ != place_.file.text) place_.hasDigestedOpenTransaction = true;
    return place_.file.text.size();
  }

  struct View {
    std::string save() const {
      waitWhile(place->holdsSaves);
      if (place->isFull) throw std::runtime_error("no room for a scratch file");
      return text;
    }
    std::shared_ptr<Place> place;
    std::string text;
  };
  View freeze() const {
    ++place_.views;
    return {{&place_, [](Place* place) { --place->views; }}, place_.file.text};
  }

 private:
  Place& place_;
  std::string text_;
};

class KeptState : public testing::Test {
 protected:
  ~KeptState() override {
    for (Place& place : places) place.holdsSaves = place.holdsCommands = false;
  }
  Replica<Store>& start(const Options& options, std::size_t i) {
    replicas.erase(i);
    auto opened = Replica<Store>::open(options, [this, i] { return Store(places.at(i)); });
    if (!opened) throw std::runtime_error(opened.error().message);
    return replicas.emplace(i, std::move(*opened)).first->second;
  }
  template <class Wrong>
  void expectAStopAtALoad();

  Cluster<> one{1};
  Cluster<> three{3};
  std::array<Place, 3> places;
  std::map<std::size_t, Replica<Store>> replicas;
};

TEST_F(KeptState, AStoredMarkMayBeAReference) {
  ASSERT_TRUE(start(one.options[0], 0).propose("a"));
  EXPECT_EQ(shown(start(one.options[0], 0).propose("b")), "ab");
  replicas.clear();
  EXPECT_EQ(places[0].file.text, "ab");
}

TEST_F(KeptState, AViewKeepsASecondObjectFromItsStore) {
  auto view = start(one.options[0], 0).view().value();
  replicas.clear();
  EXPECT_ANY_THROW(start(one.options[0], 0));
  view.reset();
  EXPECT_EQ(shown(start(one.options[0], 0).propose("a")), "a");
}

TEST_F(KeptState, ACommitThatDropsItsMarkServesNobody) {
  struct Unmarked : Store {
    using Store::Store;
    void commit(const Mark&) { Store::commit({}); }
  };
  auto replica =
      Replica<Unmarked>::open(one.options[0], [this] { return Unmarked(places[0]); }).value();
  EXPECT_TRUE(eventually([&] { return replica.status().isStopped; }));
  EXPECT_THAT(replica.status().problem, HasSubstr("Let commit() store the mark"));
}

struct Merging : Store {
  using Store::Store;
  void load(SnapshotSource& source) { apply(source.read(source.left())); }
};

// Its commit() writes the data only after a command.
struct CachingLoads : Store {
  explicit CachingLoads(Place& place) : Store(place), file(place.file) {}
  std::string apply(std::string_view command) {
    isDirty = true;
    return Store::apply(command);
  }
  void commit(const Mark& mark) { isDirty ? Store::commit(mark) : void(file.mark = mark); }
  File& file;
  bool isDirty = false;
};

template <class Wrong>
void KeptState::expectAStopAtALoad() {
  three.options[0].snapshotAfterBytes = three.options[1].snapshotAfterBytes = 1000;
  for (std::size_t i = 0; i < 3; ++i) start(three.options.at(i), i);
  ASSERT_TRUE(replicas.at(2).propose("a"));
  replicas.erase(2);
  const std::string missed(1000, 'b');
  for (int i = 0; i < 3; ++i) ASSERT_TRUE(replicas.at(0).propose(missed));
  ASSERT_TRUE(replicas.at(0).snapshot() && replicas.at(1).snapshot());
  const auto open = [this] {
    return Replica<Wrong>::open(three.options[2], [this] { return Wrong(places[2]); });
  };
  auto wrong = open().value();
  ASSERT_TRUE(eventually([&] { return wrong.status().isStopped; }));
  EXPECT_THAT(wrong.status().problem, HasSubstr("Let load() delete the old data"));
  wrong.stop();
  EXPECT_THAT(shown(open()), HasSubstr("Let load() delete the old data"));
}

TEST_F(KeptState, ALoadThatKeepsOldDataServesNobodyUntilItIsCorrected) {
  expectAStopAtALoad<Merging>();
  EXPECT_EQ(shown(start(three.options[2], 2).propose("c")), "a" + std::string(3000, 'b') + "c");
}

TEST_F(KeptState, ALoadThatMissesTheStoreServesNobodyUntilItIsCorrected) {
  expectAStopAtALoad<CachingLoads>();
  EXPECT_EQ(shown(start(three.options[2], 2).propose("c")), "a" + std::string(3000, 'b') + "c");
}

struct Halving : Store {
  using Store::Store;
  void load(SnapshotSource& source) {
    apply(source.read(source.left() / 2));
    source.read(source.left());
  }
  void onTimeSet(Duration, Duration) {}
};

TEST_F(KeptState, ARestoreThroughAWrongLoadFailsUntilItIsCorrected) {
  const std::string backup = one.scratch / "backup";
  ASSERT_TRUE(start(one.options[0], 0).propose("abcd") && replicas.at(0).backup(backup));
  const auto halving = [this] { return Halving(places[1]); };
  EXPECT_THAT(shown(Replica<Halving>::restore(one.options[1], backup, halving)),
              HasSubstr("to the class. Run restore() again."));
  ASSERT_TRUE(Replica<Store>::restore(one.options[1], backup, [this] { return Store(places[1]); }));
  EXPECT_EQ(shown(start(one.options[1], 1).propose("e")), "abcde");
}

TEST_F(KeptState, ARecoveryThroughAWrongLoadFailsUntilItIsCorrected) {
  expectAStopAtALoad<Merging>();
  replicas.clear();
  const std::string data = three.options[2].data;
  for (int i = 0; i < 2; ++i) {
    EXPECT_THAT(shown(Replica<Merging>::recover(data, [this] { return Merging(places[2]); })),
                HasSubstr("Let load() delete the old data"));
  }
  ASSERT_TRUE(Replica<Store>::recover(data, [this] { return Store(places[2]); }));
  EXPECT_EQ(shown(start(three.options[2], 2).propose("c")), "a" + std::string(3000, 'b') + "c");
}

TEST_F(KeptState, TheDataOfAnOnlyFounderReachesThoseThatJoin) {
  places[0].file.text = "old";
  start(one.options[0], 0);
  one.options[1].join = {one.options[0].address};
  EXPECT_EQ(shown(start(one.options[1], 1).propose("+")), "old+");
}

TEST_F(KeptState, TheDataReachesThemEvenIfTheFirstSaveThrows) {
  places[0].file.text = "old";
  places[0].isFull = true;
  start(one.options[0], 0);
  places[0].isFull = false;
  one.options[1].join = {one.options[0].address};
  Replica<Store>& newcomer = start(one.options[1], 1);
  // The founder saves only when it is asked. A command that came first might be in that snapshot,
  // and would then end with ReplyLost.
  EXPECT_EQ(shown(newcomer.read([](const Store& store) { return store.save(); })), "old");
  EXPECT_EQ(shown(newcomer.propose("+")), "old+");
}

TEST_F(KeptState, NewMembersWhoseSaveThrowsServe) {
  for (Place& place : places) place.isFull = true;
  for (std::size_t i = 0; i < 3; ++i) start(three.options.at(i), i);
  EXPECT_EQ(shown(replicas.at(0).propose("a")), "a");
}

TEST_F(KeptState, AnExceptionFromSaveRaisesAnAlarmAndAnotherTry) {
  Replica<Store>& founder = start(one.options[0], 0);
  ASSERT_TRUE(founder.propose("a") && founder.snapshot());
  places[0].isFull = true;
  one.options[1].join = {one.options[0].address};
  Replica<Store>& newcomer = start(one.options[1], 1);
  EXPECT_TRUE(
      eventually([&] { return founder.status().problemCode == Error::Code::SnapshotFails; }));
  EXPECT_THAT(founder.status().problem, HasSubstr("save() has thrown: no room"));
  ASSERT_TRUE(founder.propose("b"));
  places[0].isFull = false;
  EXPECT_EQ(shown(newcomer.read([](const Store& store) { return store.save(); })), "ab");
  EXPECT_TRUE(eventually([&] { return founder.status().alarms.empty(); }));
}

TEST_F(KeptState, DigestSeesNoOpenTransaction) {
  Replica<Store>& replica = start(one.options[0], 0);
  ASSERT_TRUE(replica.propose("a"));
  EXPECT_TRUE(eventually([&] {
    for (int i = 0; i < 10; ++i) replica.propose("b", [](const auto&) {});
    return places[0].digests > 3;
  }));
  EXPECT_FALSE(places[0].hasDigestedOpenTransaction);
}

TEST_F(KeptState, AFetchedSnapshotWaitsForTheViewOfABackup) {
  three.options[0].snapshotAfterBytes = 1000;  // so it keeps few entries for followers
  for (std::size_t i = 0; i < 3; ++i) start(three.options.at(i), i);
  ASSERT_TRUE(replicas.at(0).transfer(replicas.at(0).status().id));
  Replica<Store>& follower = replicas.at(2);
  ASSERT_TRUE(follower.propose("a"));
  places[2].holdsSaves = true;
  auto backup = std::async([&] { return follower.backup(three.scratch / "backup"); });
  EXPECT_TRUE(eventually([&] { return places[2].views == 1; }));
  // The follower's loop stands still, so it misses the entries after this one.
  places[2].holdsCommands = true;
  EXPECT_TRUE(replicas.at(0).propose("b"));
  EXPECT_TRUE(eventually([&] {
    const ServerId id = follower.status().id;
    const std::vector<MemberStatus> members = replicas.at(0).status().members;
    return !std::ranges::find(members, id, &MemberStatus::id)->isConnected;
  }));
  const std::string missed(1000, 'c');
  for (int i = 0; i < 2; ++i) EXPECT_TRUE(replicas.at(0).propose(missed));
  const Index snapshot = replicas.at(0).snapshot().value_or(0);
  places[2].holdsCommands = false;
  EXPECT_TRUE(eventually([&] { return follower.status().snapshotIndex >= snapshot; }));
  std::this_thread::sleep_for(std::chrono::milliseconds(200));  // for a load that must not come
  places[2].holdsSaves = false;
  EXPECT_EQ(shown(backup.get()), "ok");
  EXPECT_EQ(shown(follower.propose("e")), "ab" + missed + missed + "e");
  EXPECT_FALSE(places[2].hasOrphanedView);
}

}  // namespace
}  // namespace raft::runtime::kept_state_test
