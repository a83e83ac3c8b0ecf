// Replicas as a program uses them: with threads, sockets on loopback, and folders.
#include "runtime/replica.h"

#include <algorithm>
#include <atomic>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <future>
#include <set>

#include <gmock/gmock.h>

#include "runtime/address.h"
#include "runtime/certificates_test_support.h"
#include "runtime/cluster_test_support.h"

namespace raft::runtime::replica_test {

using namespace std::chrono_literals;
using testing::AllOf;
using testing::HasSubstr;
using testing::StartsWith;

std::size_t lengthOf(const Journal& journal) { return journal.text->size(); }

// Each read, at the next member, must have the command before it.
void proposeAndRead(Cluster<>& cluster, std::size_t caller, std::vector<std::string>& replies) {
  for (std::size_t i = 0; i < 20; ++i) {
    const Result reply = cluster[(caller + i) % 3].propose(std::to_string(caller));
    ASSERT_TRUE(reply) << shown(reply);
    replies.push_back(*reply);
    EXPECT_GE(cluster[(caller + i + 1) % 3].read(lengthOf).value_or(0), std::stoul(*reply));
  }
}

TEST(Replica, ManyThreadsProposeAndReadAtEveryMember) {
  Cluster cluster(3);
  cluster.startFounders();
  std::array<std::vector<std::string>, 9> replies;
  std::array<std::jthread, 9> callers;
  for (std::size_t i = 0; i < callers.size(); ++i) {
    callers[i] = std::jthread([&, i] { proposeAndRead(cluster, i, replies[i]); });
  }
  callers = {};
  std::set<std::string> distinct;
  for (const auto& some : replies) distinct.insert(some.begin(), some.end());
  EXPECT_EQ(distinct.size(), 180);
  EXPECT_EQ(cluster.textAt(0).size(), 180);
  EXPECT_EQ(cluster.textAt(1), cluster.textAt(0));
  EXPECT_EQ(cluster.textAt(2), cluster.textAt(0));
}

TEST(Replica, CallbacksRunOnceOnTheLoopAndCommandsKeepTheirOrder) {
  Cluster cluster(3);
  Replica<Journal>& follower = cluster[(cluster.startFounders().leader() + 1) % 3];
  std::vector<int> calls(2000);
  std::set<std::thread::id> threads;
  for (std::size_t i = 0; i < calls.size(); ++i) {
    follower.propose("x", [&, i](const Result<std::string>& reply) {
      EXPECT_EQ(shown(reply), std::to_string(i + 1));
      threads.insert(std::this_thread::get_id());
      ++calls[i];
    });
  }
  EXPECT_EQ(shown(follower.propose("x")), "2001");
  const Result loop = follower.read([](const Journal&) { return std::this_thread::get_id(); });
  follower.stop();
  EXPECT_THAT(calls, testing::Each(1));
  EXPECT_THAT(threads, testing::ElementsAre(loop.value()));
}

TEST(Replica, ACallbackMayCallButNotWait) {
  Cluster cluster(1);
  Replica<Journal>& replica = cluster.start(0);
  std::promise<std::size_t> length;
  replica.propose("abc", [&](const auto&) {
    EXPECT_THAT(shown(replica.propose("x")), StartsWith("NotDone: A call cannot wait"));
    EXPECT_EQ(replica.status().role, RoleName::Leader);
    replica.read(lengthOf, [&](const auto& read) { length.set_value(read.value_or(0)); });
  });
  EXPECT_EQ(length.get_future().get(), 3);
  replica.stop();
}

TEST(Replica, AReadMayGiveNothingOrWhatCannotBeCopiedOrThrow) {
  Cluster cluster(1);
  const Replica<Journal>& replica = cluster.start(0);
  EXPECT_THAT(shown(replica.read([](const Journal&) { throw std::out_of_range("no account"); })),
              AllOf(StartsWith("NotDone"), HasSubstr("no account")));
  EXPECT_EQ(*replica.read([](const Journal&) { return std::make_unique<int>(7); }).value(), 7);
  sigset_t mask;
  EXPECT_TRUE(replica.read([&](const Journal&) { pthread_sigmask(SIG_BLOCK, nullptr, &mask); }));
  EXPECT_EQ(sigismember(&mask, SIGINT), 1);
}

TEST(Replica, AnyTimeoutIsValid) {
  Cluster cluster(1);
  cluster.options[0].timeout = Duration::max();
  Replica<Journal>& replica = cluster.start(0);
  EXPECT_EQ(shown(replica.propose("x")), "1");
  EXPECT_EQ(shown(replica.propose("x", std::chrono::hours::max())), "2");
  EXPECT_EQ(shown(replica.propose("x", std::chrono::duration<double>(1e300))), "3");
  EXPECT_FALSE(replica.propose("x", std::chrono::hours::min()));
}

TEST(Replica, WithoutAMajorityCallsEndAndSayWhetherTheyMayStillHappen) {
  Cluster cluster(2);
  for (Options& options : cluster.options) options.electionTimeout = 300ms;
  EXPECT_THAT(shown(cluster.start(0).propose("never", 20ms)), StartsWith("NotDone"));
  std::size_t leader = 0;
  // On a slow machine, the leader may step down before it gets the command.
  EXPECT_TRUE(eventually([&] {
    cluster.start(1 - leader);
    EXPECT_EQ(cluster.textAt(leader), "");
    leader = cluster.leader();
    cluster[1 - leader].stop();
    return shown(cluster[leader].propose("maybe", 100ms)).starts_with("Unknown");
  }));
  EXPECT_THAT(shown(cluster[leader].read(lengthOf, 20ms)), StartsWith("NotDone"));
  cluster.start(1 - leader);
  EXPECT_THAT(cluster.textAt(leader), testing::AnyOf("", "maybe"));
}

TEST(Replica, AStopEndsAllCallsAndRefusesLaterOnesAtOnce) {
  Cluster cluster(3);
  Replica<Journal>& alone = cluster.start(0);
  std::vector<std::string> results;
  const auto keep = [&](const auto& result) { results.push_back(shown(result)); };
  alone.propose("x", keep);
  alone.read(lengthOf, keep);
  std::jthread other([&] { alone.stop(); });
  alone.stop();
  EXPECT_EQ(results.size(), 2);
  alone.transfer(keep);
  EXPECT_THAT(results, AllOf(testing::SizeIs(3), testing::Each(StartsWith("NotDone"))));
  EXPECT_TRUE(alone.status().isStopped);
  EXPECT_EQ(shown(Replica<Journal>::open(cluster.options[0])), "ok");  // port and folder are free
}

TEST(Replica, ACallbackMayDestroyItsReplica) {
  const Cluster cluster(1);
  auto replica = std::make_unique<Replica<Journal>>(*Replica<Journal>::open(cluster.options[0]));
  std::promise<void> called;
  std::atomic<bool> isGone = false;
  replica->propose("x", [&, after = called.get_future().share()](const auto&) {
    after.wait();
    replica.reset();
    isGone = true;
  });
  called.set_value();
  EXPECT_TRUE(eventually([&] { return isGone.load(); }));
  EXPECT_TRUE(eventually([&] { return Replica<Journal>::open(cluster.options[0]).has_value(); }));
}

void expectStopped(const auto& replica, const std::string& why) {
  EXPECT_TRUE(eventually([&] { return replica.status().isStopped; }));
  EXPECT_THAT(replica.status().problem, HasSubstr(why));
  EXPECT_THAT(shown(replica.read(lengthOf)), StartsWith("NotDone"));
}

TEST(Replica, ASnapshotOnRequestHasAllThatWasApplied) {
  Cluster cluster(1);
  ASSERT_TRUE(cluster.start(0).propose("x"));
  const Index applied = cluster[0].status().lastApplied;
  const Result saved = cluster[0].snapshot();
  ASSERT_EQ(shown(saved), "ok");
  EXPECT_GE(*saved, applied);
  EXPECT_EQ(cluster[0].status().snapshotIndex, *saved);
  cluster[0].stop();
  EXPECT_EQ(cluster[0].snapshot().error().code, Error::Code::Stopped);
}

TEST(Replica, AnExceptionOfTheMachineStopsTheMember) {
  Cluster cluster(1);
  EXPECT_THAT(shown(cluster.start(0).propose("throw")),
              AllOf(StartsWith("Unknown"), HasSubstr("no such command")));
  expectStopped(cluster[0], "no such command");
}

TEST(Replica, AnExceptionOfACallbackStopsTheMember) {
  Cluster cluster(1);
  cluster.start(0).propose("x", [](const auto&) { throw std::logic_error("a mistake"); });
  expectStopped(cluster[0], "A callback has thrown: a mistake");
}

struct Unsyncable : Journal {
  void load(SnapshotSource& source) { *text = source.read(source.left()); }
  bool hasData() const { return !text->empty(); }
  Mark storedMark() const { return mark; }
  void commit(const Mark& next) { mark = next; }
  Mark mark;
  void sync(const Mark&) const {
    if (text->starts_with('!')) throw std::runtime_error("cannot sync");
  }
};

TEST(Replica, AnExceptionOfAJobStopsTheMember) {
  Cluster<Unsyncable> cluster(1);
  cluster.options[0].snapshotAfterBytes = 1000;
  cluster.start(0).propose(std::string(5000, '!'), nullptr);
  expectStopped(cluster[0], "cannot sync");
}

// A member misses commands that the others then have in snapshots alone. Then all restart.
template <class M>
void expectSnapshotsToServe() {
  Cluster<M> cluster(3);
  for (Options& options : cluster.options) options.snapshotAfterBytes = 20'000;
  ASSERT_EQ(shown(cluster.startFounders()[2].propose("a")), "1");
  cluster[2].stop();
  std::string text = "a";
  for (char letter = 'b'; letter < 'z'; ++letter) {
    text += std::string(30'000, letter);
    ASSERT_EQ(shown(cluster[0].propose(std::string(30'000, letter))), std::to_string(text.size()));
  }
  const Index missed = cluster[2].status().lastApplied + 10;
  for (const std::size_t i : {0, 1}) {
    ASSERT_TRUE(eventually([&] { return cluster[i].status().snapshotIndex > missed; }));
  }
  cluster.start(2);
  EXPECT_TRUE(cluster.textAt(2) == text);
  for (const std::size_t i : {0, 1, 2}) cluster[i].stop();
  cluster.startFounders();
  for (const std::size_t i : {0, 1, 2}) EXPECT_TRUE(cluster.textAt(i) == text);
}

TEST(Replica, SnapshotsServeAMachineThatCannotBeCopied) { expectSnapshotsToServe<Journal>(); }

TEST(Replica, SnapshotsServeAMachineThatStreamsAndFreezes) {
  expectSnapshotsToServe<StreamedJournal>();
}

TEST(Replica, MembersAreAddedJoinAndAreRemoved) {
  Cluster cluster(3);
  ASSERT_EQ(shown(cluster.startFounders()[0].propose("a")), "1");
  EXPECT_THAT(shown(cluster[0].add("nowhere")), StartsWith("NotDone: 'nowhere' has no port"));
  cluster.start(3);
  const Result added = cluster[1].add(cluster.options[3].address);
  ASSERT_EQ(shown(added), "ok");
  EXPECT_EQ(cluster.textAt(3), "a");
  EXPECT_EQ(cluster[3].status().id, *added);
  cluster.options[4].join = {cluster.options[2].address};
  EXPECT_EQ(shown(cluster.start(4).propose("b")), "2");
  const auto voters = [&] {
    return std::ranges::count(cluster[4].status().members, true, &MemberStatus::isVoter);
  };
  EXPECT_TRUE(eventually([&] { return voters() == 5; }));
  EXPECT_EQ(shown(cluster[4].remove(cluster[0].status().id)), "ok");
  EXPECT_TRUE(eventually([&] { return cluster[0].status().isStopped && voters() == 4; }));
  EXPECT_EQ(shown(cluster[3].propose("c")), "3");
}

TEST(Replica, AStandbyReadsLocallyWithoutAQuorumAndIsPromotedOnRequest) {
  Cluster cluster(1);
  cluster.options[1].join = {cluster.options[0].address};
  cluster.options[1].standby = true;
  cluster.options[1].priority = 1;
  EXPECT_EQ(cluster.start(1).readLocal(lengthOf).error().code, Error::Code::NoState);
  ASSERT_TRUE(cluster.start(0).propose("abc"));
  EXPECT_EQ(cluster[1].readLocal(lengthOf, {.after = cluster[0].position()}).value(), 3U);
  cluster[0].stop();
  std::promise<std::size_t> promise;
  std::future length = promise.get_future();
  cluster.start(1).readLocal(lengthOf, {},
                             [to = std::move(promise)](const Result<std::size_t>& read) mutable {
                               to.set_value(read.value_or(0));
                             });
  EXPECT_EQ(length.get(), 3U);
  EXPECT_TRUE(cluster.start(0).promote(2));
  EXPECT_TRUE(eventually([&] { return cluster[1].status().role == RoleName::Leader; }));
}

TEST(Replica, LeadershipIsTransferredOnRequestAndByAStop) {
  std::array<ServerId, 3> lastLeaders = {};
  Cluster cluster(3);
  for (std::size_t i = 0; i < 3; ++i) {
    cluster.options[i].electionTimeout = 500ms;
    cluster.options[i].onEvent = [&leader = lastLeaders[i]](const node::Event& event) {
      if (const auto* it = std::get_if<node::event::LeaderElected>(&event)) leader = it->leader;
    };
  }
  const std::size_t next = (cluster.startFounders().leader() + 1) % 3;
  const std::size_t third = (next + 1) % 3;
  const ServerId id = cluster[next].status().id;
  EXPECT_EQ(cluster[third].transfer(id).value(), id);
  EXPECT_NE(cluster[next].transfer().value(), id);
  EXPECT_EQ(cluster[next].transfer(id).value(), id);
  cluster[next].stop();
  EXPECT_NE(lastLeaders[next], id);  // the stopped leader has seen its successor
  EXPECT_EQ(shown(cluster[third].propose("x")), "1");
}

void expectToReplicate(Cluster<>& cluster) {
  EXPECT_EQ(shown(cluster.startFounders()[0].propose("a")), "1");
  EXPECT_EQ(cluster.textAt(1), "a");
  EXPECT_EQ(cluster.textAt(2), "a");
}

TEST(Replica, MembersMayHaveIpv6Addresses) {
  if (!hasIpv6()) GTEST_SKIP() << "This machine has no ::1.";
  Cluster cluster(3, "[::1]");
  expectToReplicate(cluster);
}

TEST(Replica, MembersMayHaveNamesAndTlsKeepsAStrangerOut) {
  if (!resolveHost("localhost")) GTEST_SKIP() << "this system does not know the name localhost";
  Cluster cluster(3, "localhost");
  Authority ours(cluster.scratch / "ours");
  for (Options& options : cluster.options) options.tls = ours.issue("DNS:localhost");
  expectToReplicate(cluster);
  cluster.options[3].tls = Authority(cluster.scratch / "theirs").issue("DNS:localhost");
  cluster.start(3);
  EXPECT_FALSE(cluster[0].add(cluster.options[3].address, 300ms));
  EXPECT_EQ(cluster[3].status().id, 0);
}

TEST(Replica, GarbageAndSilenceAreClosedAndDoNoHarm) {
  Cluster cluster(3);
  expectToReplicate(cluster);
  const std::array<TestSocket, 4> strangers;
  for (const TestSocket& one : strangers) ASSERT_TRUE(one.connect(cluster.options[0].address));
  strangers[0].send("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n");
  strangers[1].send(std::string(100'000, '\xff'));
  strangers[2].send(std::string(3, '\0'));
  EXPECT_EQ(shown(cluster[0].propose("b")), "2");
  EXPECT_TRUE(eventually([&] { return std::ranges::all_of(strangers, &TestSocket::isClosed); }));
  EXPECT_EQ(shown(cluster[0].propose("c")), "3");
}

TEST(Replica, WrongOptionsAreRefusedBeforeTheFolderIsMade) {
  const Cluster cluster(1);
  const auto expectRefusal = [&](const std::string& why,
                                 const std::function<void(Options&)>& edit) {
    Options options = cluster.options[0];
    edit(options);
    EXPECT_THAT(shown(Replica<Journal>::open(options)),
                AllOf(StartsWith("NotDone"), HasSubstr(why)));
    EXPECT_FALSE(std::filesystem::exists(cluster.options[0].data));
  };
  expectRefusal("`data` is empty", [](Options& o) { o.data = ""; });
  expectRefusal("`address`, 'db1' has no port", [](Options& o) { o.address = "db1"; });
  expectRefusal("`cluster`, 'db2:x' has no port", [](Options& o) { o.cluster = {"db2:x"}; });
  const TestSocket taken;
  const std::string port = taken.reserve();
  ASSERT_TRUE(taken.listen());
  expectRefusal("already in use", [&](Options& o) { o.listen = "127.0.0.1:" + port; });
  expectRefusal("Set `tls`, or `insecure`", [&](Options& o) { o.listen = "0.0.0.0:" + port; });

  const Tls good = Authority(cluster.scratch / "ours").issue("IP:127.0.0.1");
  const Tls other = Authority(cluster.scratch / "theirs").issue("DNS:db1");
  const auto with = [](const Tls& tls) { return [tls](Options& o) { o.tls = tls; }; };
  expectRefusal("tls.ca: No such file", with({good.ca + "x", good.certificate, good.key}));
  expectRefusal("tls.certificate", with({good.ca, good.key, good.key}));
  expectRefusal("tls.key: key values mismatch", with({good.ca, good.certificate, other.key}));
  expectRefusal("issuer certificate", with({other.ca, good.certificate, good.key}));
  expectRefusal("IP address mismatch", with(other));
}

TEST(Replica, OpenReportsALockedFolderAndAnExceptionOfMake) {
  Cluster cluster(1);
  const auto fail = []() -> Journal { throw std::runtime_error("no settings"); };
  EXPECT_THAT(shown(Replica<Journal>::open(cluster.options[0], fail)), HasSubstr("no settings"));
  cluster.start(0);
  cluster.options[1].data = cluster.options[0].data;
  EXPECT_THAT(shown(Replica<Journal>::open(cluster.options[1])),
              AllOf(StartsWith("NotDone"), HasSubstr(cluster.options[0].data)));
}

TEST(Replica, EachLogMessageIsTheSentenceOfAnEvent) {
  std::vector<std::string> logged;
  std::vector<node::Event> events;
  Cluster cluster(1);
  cluster.options[0].log = [&](std::string_view message) { logged.emplace_back(message); };
  cluster.options[0].onEvent = [&](const node::Event& event) { events.push_back(event); };
  ASSERT_TRUE(cluster.start(0).propose("x"));
  cluster[0].stop();

  std::vector<std::string> sentences(events.size());
  std::ranges::transform(events, sentences.begin(), [](auto& it) { return node::sentenceOf(it); });
  EXPECT_EQ(sentences, logged);
  ASSERT_FALSE(events.empty());
  EXPECT_TRUE(events.front() == node::Event(node::event::Started{1, cluster.options[0].address}));
  EXPECT_TRUE(events.back() == node::Event(node::event::Stopped{}));
  EXPECT_EQ(cluster[0].propose("y").error().code, Error::Code::Stopped);
}

// A supervisor may delete a folder that is Damaged.
TEST(Replica, AFolderThatCannotBeReadIsNotCalledDamaged) {
  Cluster cluster(1);
  const std::filesystem::path member = std::filesystem::path(cluster.options[0].data) / "member";
  std::filesystem::create_directories(member);
  EXPECT_EQ(Replica<Journal>::open(cluster.options[0]).error().code, Error::Code::FolderUnusable);
  std::filesystem::remove(member);
  std::ofstream(member) << std::string(100, 'x');
  EXPECT_EQ(Replica<Journal>::open(cluster.options[0]).error().code, Error::Code::Damaged);
}

}  // namespace raft::runtime::replica_test
