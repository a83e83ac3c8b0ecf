// Calls while the loop is held up, and callbacks of every kind.
#include <atomic>
#include <functional>
#include <future>
#include <latch>
#include <vector>

#include <gmock/gmock.h>

#include "runtime/cluster_test_support.h"

namespace raft::runtime::waiting_test {

using namespace std::chrono_literals;
using testing::AllOf;
using testing::HasSubstr;
using testing::StartsWith;

// Holds up the loop in its next step.
struct Blocker final : StepListener {
  void started(Time, const Server&) override {}
  void stepped(Time, const Input&, const Effects&, const Server&) override {
    if (!isArmed.exchange(false)) return;
    isBlocking = true;
    released.wait();
  }
  std::atomic<bool> isArmed = false;
  std::atomic<bool> isBlocking = false;
  std::latch released{1};
};

TEST(Waiting, ACallThatTheLoopHasNotTakenIsNotDoneAndNeverHappens) {
  const auto blocker = std::make_shared<Blocker>();
  Cluster cluster(1);
  cluster.options[0].listener = blocker;
  Replica<Journal>& replica = cluster.start(0);
  ASSERT_EQ(shown(replica.propose("a")), "1");
  blocker->isArmed = true;
  replica.propose("", nullptr);
  ASSERT_TRUE(eventually([&] { return blocker->isBlocking.load(); }));
  replica.propose("b", nullptr);
  const Result late = replica.propose("never", 1ms);
  blocker->released.count_down();
  EXPECT_THAT(shown(late), AllOf(StartsWith("NotDone"), HasSubstr("held up")));
  EXPECT_EQ(late.error().code, Error::Code::Timeout);
  EXPECT_EQ(shown(replica.propose("c")), "3");
}

// A Journal whose apply() waits until the test lets it go on.
struct SlowJournal : Journal {
  std::string apply(std::string_view command) {
    isApplying = true;
    isReleased.wait(false);
    return Journal::apply(command);
  }
  static inline std::atomic<bool> isApplying;
  static inline std::atomic<bool> isReleased;
};

TEST(Waiting, ACommandThatIsBeingAppliedIsUnknown) {
  SlowJournal::isApplying = SlowJournal::isReleased = false;
  Cluster<SlowJournal> cluster(1);
  cluster.start(0);
  ASSERT_EQ(cluster.textAt(0), "");
  // On a slow machine, the time may run out before the loop has begun.
  Result<std::string> late = cluster[0].propose("a", 20ms);
  while (!late && late.error().kind == Error::Kind::NotDone) late = cluster[0].propose("a", 200ms);
  EXPECT_TRUE(eventually([] { return SlowJournal::isApplying.load(); }));
  SlowJournal::isReleased = true;
  SlowJournal::isReleased.notify_all();
  EXPECT_THAT(shown(late), StartsWith("Unknown"));
  EXPECT_EQ(cluster.textAt(0), "a");
}

// The loop takes two reads at once, and the first holds it up.
TEST(Waiting, TheFunctionOfALateReadNeverRuns) {
  Cluster cluster(1);
  Replica<Journal>& replica = cluster.start(0);
  ASSERT_EQ(cluster.textAt(0), "");
  std::latch isHeld(1), queued(1), returned(1);
  replica.read([&](const Journal&) { isHeld.count_down(), queued.wait(); }, nullptr);
  isHeld.wait();
  replica.read([&](const Journal&) { returned.wait(); }, nullptr);
  const std::jthread other([&] { std::this_thread::sleep_for(20ms), queued.count_down(); });
  bool hasRun = false;
  const Result late = replica.read([&](const Journal&) { hasRun = true; }, 50ms);
  returned.count_down();
  EXPECT_THAT(shown(late), StartsWith("NotDone"));
  EXPECT_EQ(cluster.textAt(0), "");
  replica.stop();
  EXPECT_FALSE(hasRun);
}

TEST(Waiting, AReadWaitsForItsFunctionOnceThatHasBegun) {
  Cluster cluster(1);
  const Replica<Journal>& replica = cluster.start(0);
  const auto slow = [](const Journal&) { return std::this_thread::sleep_for(2 * timeoutGrace), 7; };
  EXPECT_TRUE(eventually([&] { return replica.read(slow, 20ms).value_or(0) == 7; }));
}

// Such a read returns as soon as its function has, so it cannot wait for the end of the turn.
TEST(Waiting, ThePositionCoversAReadOnceItsFunctionHasBegun) {
  std::promise<Result<Status>> seen;
  Cluster cluster(1);
  Replica<Journal>& replica = cluster.start(0);
  ASSERT_EQ(shown(replica.propose("a")), "1");
  LogPosition next = replica.position();
  next.index = next.index + 1;
  replica.readLocal([&](const Journal&) { return replica.status(); }, {.after = next},
                    [&](Result<Status> status) { seen.set_value(std::move(status)); });
  ASSERT_EQ(shown(replica.propose("b")), "2");
  const Status status = seen.get_future().get().value();
  EXPECT_GE(status.lastApplied, next.index);
  EXPECT_GE(status.commitIndex, status.lastApplied);
}

TEST(Waiting, ALoopThatRunsNamesTheCause) {
  Cluster cluster(3);
  Replica<Journal>& alone = cluster.start(0);
  EXPECT_TRUE(
      eventually([&] { return alone.propose("x", 5ms).error().code == Error::Code::NoLeader; }));
}

TEST(Callbacks, MayOwnWhatCannotBeCopied) {
  std::atomic<int> sum = 0;
  Cluster cluster(1);
  Replica<Journal>& replica = cluster.start(0);
  const auto owning = [&] {
    return [&sum, one = std::make_unique<int>(1)](const auto&) mutable { sum += *one; };
  };
  replica.propose("x", owning());
  replica.read([own = std::make_unique<int>(1)](const Journal&) { return *own; }, owning());
  replica.add("nowhere", owning(), 1s);
  replica.remove(9, owning());
  replica.transfer(owning());
  replica.transfer(9, owning());
  replica.snapshot(owning());
  replica.setTime(owning());
  replica.reloadTls(owning());
  replica.backup(cluster.scratch / "backup", owning());
  // This one claims to be copyable.
  replica.propose("x", [&, all = std::vector<std::unique_ptr<int>>(1)](const auto&) { ++sum; });
  replica.stop();
  EXPECT_EQ(sum, 11);
}

TEST(Callbacks, MayBeEmpty) {
  Cluster cluster(1);
  Replica<Journal>& replica = cluster.start(0);
  replica.propose("x", nullptr);
  replica.propose("x", {}, patience);
  replica.propose("x", Callback<std::string>());
  replica.propose("x", std::function<void(const Result<std::string>&)>());
  replica.propose("x", std::move_only_function<void(Result<std::string>)>());
  replica.setTime(nullptr);
  replica.setTime({}, patience);
  replica.setTime(std::function<void(const Result<>&)>());
  EXPECT_EQ(shown(replica.propose("x")), "6");
  EXPECT_EQ(replica.status().problem, "");
}

}  // namespace raft::runtime::waiting_test
