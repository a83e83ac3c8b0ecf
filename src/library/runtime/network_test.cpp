// The transport alone, on loopback. Only the lookups of names have threads.
#include "runtime/network.h"

#include <atomic>
#include <fstream>
#include <future>
#include <map>

#include <fcntl.h>
#include <gmock/gmock.h>
#include <netinet/tcp.h>
#include <sys/resource.h>

#include "node/limits.h"
#include "runtime/certificates_test_support.h"
#include "runtime/loopback_test_support.h"

namespace raft::runtime::network_test {

using testing::HasSubstr;

constexpr node::LinkId firstAccepted = 101;

// A network, and what it has told.
struct Side : Network::Events {
  explicit Side(const std::optional<Tls>& tls = {}, const Network::Resolve& resolve = resolveHost)
      : network(Network::open({.address = address, .tls = tls}, *this, resolve).value()) {}

  node::LinkId accepted() override { return nextLink++; }
  void received(node::LinkId link, std::string_view more) override { bytes[link] += more; }
  void closed(node::LinkId link, const std::string& why) override {
    EXPECT_TRUE(ends.emplace(link, why).second);
  }
  void report(const node::Event& event) override { reports.push_back(node::sentenceOf(event)); }

  void send(node::LinkId link, const std::string& to, const std::string& text) const {
    network->dial(link, to);
    network->send(link, text);
  }

  TestSocket reservation;
  std::string port = reservation.reserve();
  std::string address = "127.0.0.1:" + port;
  node::LinkId nextLink = firstAccepted;
  std::map<node::LinkId, std::string> bytes;
  std::map<node::LinkId, std::string> ends;
  std::vector<std::string> reports;
  std::unique_ptr<Network> network;
};

bool runUntil(Side& a, Side& b, const std::function<bool()>& condition) {
  return eventually([&] {
    a.network->wait({});
    b.network->wait({});
    return condition();
  });
}

void expectBytesInOrder(Side& a, Side& b) {
  std::string all;
  a.network->dial(1, b.address);
  for (int i = 0; i < 2000; ++i) {
    const std::string piece =
        std::to_string(i) + std::string(i % 500 == 1 ? 3'000'000 : i % 7, 'x');
    all += piece;
    a.network->send(1, piece);
    if (i % 300 == 299) a.network->wait({});
  }
  ASSERT_TRUE(runUntil(a, b, [&] { return b.bytes[firstAccepted].size() >= all.size(); }));
  EXPECT_TRUE(b.bytes[firstAccepted] == all);
  b.network->send(firstAccepted, "last words");
  b.network->close(firstAccepted);
  ASSERT_TRUE(runUntil(a, b, [&] { return a.ends.contains(1); }));
  EXPECT_EQ(a.bytes[1], "last words");
  EXPECT_EQ(a.ends[1], "Connection closed by peer");
  EXPECT_TRUE(b.ends.empty());
}

TEST(Network, BytesArriveInOrderAndThenTheEnd) {
  Side a;
  Side b;
  expectBytesInOrder(a, b);
}

TEST(Network, BytesArriveInOrderThroughTls) {
  const Scratch scratch;
  Authority ours(scratch / "ours");
  Side a(ours.issue("IP:127.0.0.1"));
  Side b(ours.issue("IP:127.0.0.1"));
  expectBytesInOrder(a, b);
}

TEST(Network, AFailedDialIsALaterEventUnlessTheLinkIsClosed) {
  Side a({}, [](const std::string&) { return notDone("No such name"); });
  const TestSocket deaf;
  a.network->dial(1, "no address");
  a.network->close(1);
  a.network->dial(2, "no address");
  a.network->dial(3, "127.0.0.1:" + deaf.reserve());
  a.network->dial(4, "nobody:1");
  EXPECT_TRUE(a.ends.empty());
  ASSERT_TRUE(runUntil(a, a, [&] { return a.ends.size() == 3; }));
  EXPECT_THAT(a.ends[2], HasSubstr("'no address' has no port"));
  EXPECT_EQ(a.ends[3], "Connection refused");
  EXPECT_EQ(a.ends[4], "No such name");
}

TEST(Network, ANameThatHangsHoldsUpNeitherOthersNorTheEnd) {
  std::promise<void> release;
  const auto hanging = std::make_shared<std::atomic<int>>(0);
  Side a({}, [hanging, released = release.get_future().share()](const std::string& host) {
    if (host == "hangs") {
      ++*hanging;
      released.wait();
    }
    return std::vector<std::string>{"127.0.0.1"};
  });
  Side b;
  for (node::LinkId link = 1; link < 10; ++link) a.network->dial(link, "hangs:" + b.port);
  a.send(10, "answers:" + b.port, "hello");
  EXPECT_TRUE(runUntil(a, b, [&] { return b.bytes[firstAccepted] == "hello" && *hanging > 0; }));
  EXPECT_EQ(*hanging, 1);
  a.network.reset();
  release.set_value();
  EXPECT_TRUE(eventually([&] { return hanging.use_count() == 1; }));
}

TEST(Network, APeerThatNeverReadsLosesItsLinkAndSlowsNobody) {
  Side a;
  Side b;
  const TestSocket stuck;
  const std::string address = "127.0.0.1:" + stuck.reserve();
  ASSERT_TRUE(stuck.listen());
  a.send(1, address, std::string(node::maxUnsentBytes / 2, 'x'));
  a.send(2, b.address, "hello");
  ASSERT_TRUE(runUntil(a, b, [&] { return b.bytes[firstAccepted] == "hello"; }));
  EXPECT_TRUE(a.ends.empty());
  a.network->send(1, std::string(node::maxUnsentBytes, 'x'));
  a.network->send(2, " again");
  ASSERT_TRUE(runUntil(a, b, [&] { return b.bytes[firstAccepted] == "hello again"; }));
  EXPECT_THAT(a.ends, testing::ElementsAre(testing::Pair(1, HasSubstr("MiB are unsent"))));
}

TEST(Network, SendingToAClosedPeerRaisesNoSignal) {
  Side a;
  Side b;
  a.send(1, b.address, "hello");
  ASSERT_TRUE(runUntil(a, b, [&] { return !b.bytes.empty(); }));
  b.network->shutDown();
  for (int i = 0; i < 10; ++i) a.network->send(1, std::string(40'000, 'x'));  // several writes
  EXPECT_TRUE(runUntil(a, a, [&] { return a.ends.contains(1); }));
}

int optionOf(int descriptor, int level, int name) {
  int value = 0;
  socklen_t size = sizeof value;
  return ::getsockopt(descriptor, level, name, &value, &size) == 0 ? value : 0;
}

TEST(Network, BothSidesSendAtOnceAndCloseOnExec) {
  Side a;
  a.send(1, a.address, "hello");
  ASSERT_TRUE(runUntil(a, a, [&] { return !a.bytes.empty(); }));
  int found = 0;
  for (int descriptor = 3; descriptor < 256; ++descriptor) {
    if (optionOf(descriptor, IPPROTO_TCP, TCP_NODELAY) == 0) continue;
    EXPECT_EQ(::fcntl(descriptor, F_GETFD), FD_CLOEXEC);
    ++found;
  }
  EXPECT_EQ(found, 2);
}

TEST(Network, ALackOfDescriptorsIsReportedOnceAndPasses) {
#ifdef RAFTLAB_SANITIZERS
  GTEST_SKIP() << "UndefinedBehaviorSanitizer needs descriptors itself.";
#endif
  Side a;
  const TestSocket client;
  ASSERT_TRUE(client.connect(a.address));
  client.send("hello");
  rlimit before = {};
  ASSERT_EQ(::getrlimit(RLIMIT_NOFILE, &before), 0);
  const rlimit none = {.rlim_cur = 0, .rlim_max = before.rlim_max};
  ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &none), 0);
  const bool isReported = runUntil(a, a, [&] { return !a.reports.empty(); });
  a.network->wait(patience);  // until the next attempt
  ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &before), 0);
  EXPECT_TRUE(isReported);
  EXPECT_TRUE(runUntil(a, a, [&] { return a.bytes[firstAccepted] == "hello"; }));
  EXPECT_THAT(a.reports, testing::ElementsAre(HasSubstr("Too many open files")));
}

// Returns why the link from a to b has ended: a's reason, then b's. No byte may pass.
std::string refusalOf(Side& a, Side& b, const std::string& address) {
  a.send(1, address, "a secret that is longer than a record's header");
  EXPECT_TRUE(runUntil(a, b, [&] { return !a.ends.empty() && !b.ends.empty(); }));
  EXPECT_TRUE(b.bytes.empty());
  return "dialler: " + a.ends[1] + " listener: " + b.ends[firstAccepted];
}

TEST(Network, TlsRefusesAForeignCertificateOnEitherSide) {
  const Scratch scratch;
  Authority ours(scratch / "ours");
  Authority theirs(scratch / "theirs");
  const Tls good = ours.issue("IP:127.0.0.1");
  const Tls foreign = theirs.issue("IP:127.0.0.1");
  // The foreign side trusts our authority.
  std::ofstream(foreign.ca, std::ios::app) << std::ifstream(good.ca).rdbuf();
  for (const bool isForeignDialler : {true, false}) {
    Side a(isForeignDialler ? foreign : good);
    Side b(isForeignDialler ? good : foreign);
    const std::string judge = isForeignDialler ? "listener" : "dialler";
    EXPECT_THAT(refusalOf(a, b, b.address),
                HasSubstr(judge + ": TLS: the peer's certificate is refused: "));
  }
}

TEST(Network, TlsRefusesAnotherNameAndAPeerWithoutTls) {
  const Scratch scratch;
  const Tls tls = Authority(scratch / "ours").issue("IP:127.0.0.1");
  Side a(tls, [](const std::string&) { return std::vector<std::string>{"127.0.0.1"}; });
  Side b(tls);
  EXPECT_THAT(refusalOf(a, b, "other:" + b.port), HasSubstr("hostname mismatch"));
  Side plain;
  Side c(tls);
  EXPECT_THAT(refusalOf(plain, c, c.address), HasSubstr("listener: TLS: wrong version number"));
}

TEST(Network, ALastAddressNeedsNoLookupButTheCertificateOfTheName) {
  const Scratch scratch;
  Authority ours(scratch / "ours");
  Side a(ours.issue("IP:127.0.0.1"), [](const std::string&) { return notDone("No such name"); });
  Side b(ours.issue("IP:127.0.0.1,DNS:db2"));
  a.network->dialAt(1, b.address, "db2:" + b.port);
  a.network->send(1, "hello");
  ASSERT_TRUE(runUntil(a, b, [&] { return b.bytes[firstAccepted] == "hello"; }));
  EXPECT_EQ(a.network->ipOf(1), "127.0.0.1");
  EXPECT_EQ(b.network->ipOf(firstAccepted), "127.0.0.1");
  a.network->dialAt(2, b.address, "db3:" + b.port);
  ASSERT_TRUE(runUntil(a, b, [&] { return a.ends.contains(2); }));
  EXPECT_THAT(a.ends[2], HasSubstr("certificate"));
}

TEST(Address, HasANameOrAnIpAddressAndAPort) {
  EXPECT_EQ(parseAddress("db-1.local:65535")->port, 65535);
  EXPECT_EQ(parseAddress("[::1]:8001")->host, "::1");
  EXPECT_TRUE(parseAddress("127.0.0.1:1")->isNumeric);
  EXPECT_TRUE(parseAddress("[::]:1"));
  for (const char* bad :
       {"", "db", "db:", ":1", "db:0", "db:65536", "db:-1", "db:1x", "::1:1", "[::1]", "[db]:1",
        "[:1", "127.1:1", "256.0.0.1:1", "a b:1", "[::]:1", "0.0.0.0:1", "tcp://db:1"}) {
    EXPECT_FALSE(parseMemberAddress(bad)) << bad;
  }
  EXPECT_FALSE(parseAddress(std::string(300, 'a') + ":1"));
}

}  // namespace raft::runtime::network_test
