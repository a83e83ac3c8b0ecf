// The proxy's thread between plain sockets, which stand for the members 1, 2 and 3.
#include "torment/proxy.h"

#include <gtest/gtest.h>

#include "node/wire/frame.h"
#include "node/wire/protocol.h"
#include "raft/wire.h"
#include "runtime/loopback_test_support.h"
#include "serve/cluster/ports.h"
#include "torment/proxy_connection.h"

namespace raft::torment::proxy_test {
namespace {

using runtime::eventually;
using runtime::TestSocket;

struct Socket {
  posix::Descriptor descriptor = {};
  int error = 0;  // that ended it

  bool isReadable(std::chrono::milliseconds within = {}) const {
    pollfd wanted = {descriptor.get(), POLLIN, 0};
    return ::poll(&wanted, 1, static_cast<int>(within.count())) == 1;
  }
  std::size_t send(std::string_view bytes) const {
    const int flags = MSG_NOSIGNAL | MSG_DONTWAIT;
    return std::max<ssize_t>(::send(descriptor.get(), bytes.data(), bytes.size(), flags), 0);
  }
  // Fewer bytes only at its end.
  std::string read(std::size_t size) {
    std::string bytes(size, '\0');
    std::size_t done = 0;
    while (done < size && isReadable(runtime::patience)) {
      const ssize_t count = ::recv(descriptor.get(), &bytes[done], size - done, 0);
      if (count <= 0) {
        error = count < 0 ? errno : EPIPE;
        break;
      }
      done += count;
    }
    return bytes.substr(0, done);
  }
};

class TormentProxy : public testing::Test {
 protected:
  TormentProxy() {
    for (const int member : {1, 2, 3}) {
      ports[member] = proxy->add(member, std::stoi(listeners[member].reserve())).value();
      if (member != 3) listeners[member].listen();
    }
  }

  std::string helloOf(int member) const {
    std::string out;
    const std::uint64_t begin = node::beginFrame(out);
    out += wire::bytesOf(
        node::Packet(node::Hello{.from = {.address = serve::loopbackAt(ports[member])}}));
    node::endFrame(out, begin);
    return out;
  }
  Socket dial(int to) const {
    Socket socket = {posix::Descriptor(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0))};
    const sockaddr_in endpoint = loopbackEndpoint(ports[to]);
    const auto* address = reinterpret_cast<const sockaddr*>(&endpoint);
    const int number = socket.descriptor.get();
    if (number < 0 || ::connect(number, address, sizeof endpoint) != 0) socket.error = errno;
    return socket;
  }
  Socket accept(int member, std::chrono::milliseconds within = runtime::patience) const {
    pollfd wanted = {listeners[member].descriptor(), POLLIN, 0};
    if (::poll(&wanted, 1, static_cast<int>(within.count())) != 1) return {};
    return {posix::Descriptor(::accept4(wanted.fd, nullptr, nullptr, SOCK_CLOEXEC))};
  }
  std::pair<Socket, Socket> connect(int from, int to) const {
    Socket dialler = dial(to);
    dialler.send(helloOf(from));
    Socket listener = accept(to);
    EXPECT_EQ(listener.read(helloOf(from).size()), helloOf(from));
    return {std::move(dialler), std::move(listener)};
  }
  bool comesToHold(std::uint64_t bytes) const {
    return eventually([&] { return proxy->counts().heldBytes == bytes; });
  }

  std::array<TestSocket, 4> listeners;  // nobody listens for member 3
  std::array<std::uint16_t, 4> ports = {};
  std::unique_ptr<Proxy> proxy = Proxy::start().value();
};

TEST_F(TormentProxy, PassesBytesAndTheEndBothWays) {
  auto [one, two] = connect(1, 2);
  two.send("answer");
  two = {};
  EXPECT_EQ(one.read(100), "answer");
  EXPECT_EQ(one.error, EPIPE);
  EXPECT_EQ(proxy->counts().connections, 1U);
  EXPECT_EQ(proxy->counts().passedBytes, helloOf(1).size() + 6);
}

TEST_F(TormentProxy, ACutHoldsOneWayOfOnePairWhoeverHasDialled) {
  auto [one, two] = connect(1, 2);
  auto [twoAgain, oneAgain] = connect(2, 1);
  auto [three, twoForThree] = connect(3, 2);
  proxy->cut(1, 2);
  one.send("held");
  oneAgain.send("too");
  oneAgain = {};
  ASSERT_TRUE(comesToHold(7));
  two.send("back");
  three.send("other");
  EXPECT_EQ(one.read(4), "back");
  EXPECT_EQ(twoForThree.read(5), "other");
  EXPECT_FALSE(two.isReadable());
  EXPECT_FALSE(twoAgain.isReadable());
  proxy->heal(1, 2);
  EXPECT_EQ(two.read(4), "held");
  EXPECT_EQ(twoAgain.read(100), "too");
}

TEST_F(TormentProxy, ADialBehindACutArrivesAfterItUnlessItIsGivenUp) {
  proxy->cut(1, 2);
  const std::string hello = helloOf(1);
  dial(2).send(hello);
  const Socket patient = dial(2);
  patient.send(hello.substr(0, 20));
  ASSERT_TRUE(comesToHold(hello.size()));
  patient.send(hello.substr(20) + "patient");
  ASSERT_TRUE(comesToHold(2 * hello.size() + 7));
  EXPECT_FALSE(accept(2, {}).descriptor);
  proxy->healAll();
  EXPECT_EQ(accept(2).read(hello.size() + 7), hello + "patient");
  EXPECT_EQ(proxy->counts().connections, 1U);
}

TEST_F(TormentProxy, ACutHoldsBoundedMemoryAndTheStreamStaysWhole) {
  auto [one, two] = connect(1, 2);
  proxy->cut(1, 2);
  std::string stream;
  for (int i = 0; stream.size() < std::size_t{3} << 20; ++i) stream += std::to_string(i);
  std::thread sender([&, socket = one.descriptor.get()] {
    EXPECT_EQ(::send(socket, stream.data(), stream.size(), MSG_NOSIGNAL), std::ssize(stream));
  });
  EXPECT_TRUE(eventually([&] { return proxy->counts().heldBytes > 900'000; }));
  for (int lease = 0; lease < 50; ++lease) {  // in each, the proxy could read more
    two.send("x");
    EXPECT_EQ(one.read(1), "x");
  }
  EXPECT_LT(proxy->counts().heldBytes, 1'200'000U);
  proxy->healAll();
  EXPECT_TRUE(two.read(stream.size()) == stream);
  sender.join();
}

TEST_F(TormentProxy, ADelayEndsByItselfOrByHealingAndKeepsTheOrder) {
  auto [one, two] = connect(1, 2);
  proxy->delay(2, 1, std::chrono::hours(1));
  two.send("first");
  ASSERT_TRUE(eventually([&] { return proxy->counts().delayedBytes == 5; }));
  EXPECT_FALSE(one.isReadable());
  proxy->heal(2, 1);
  EXPECT_EQ(one.read(5), "first");
  proxy->delay(2, 1, std::chrono::milliseconds(20));
  for (const char* word : {"a", "b", "c"}) two.send(word);
  EXPECT_EQ(one.read(3), "abc");
}

TEST_F(TormentProxy, ASlowLinkTakesLittleAheadAndOutlastsHealing) {
  auto [one, two] = connect(1, 2);
  proxy->limit(1, 2, 1);
  proxy->healAll();
  const std::string block(std::size_t{64} << 10, 'x');
  ASSERT_TRUE(eventually([&] {
    one.send(block);
    return proxy->counts().slowedBytes > 120'000;
  }));
  for (int round = 0; round < 50; ++round) {  // in each, the proxy could read more
    one.send(block);
    two.send("x");
    EXPECT_EQ(one.read(1), "x");
  }
  EXPECT_LT(proxy->counts().slowedBytes, 150'000U);
  EXPECT_EQ(proxy->counts().delayedBytes, 0U);
  EXPECT_FALSE(two.isReadable());
}

TEST_F(TormentProxy, ASlowLinkKeepsTheStreamWhole) {
  auto [one, two] = connect(1, 2);
  proxy->limit(1, 2, 10'000'000);
  std::string stream;
  for (int i = 0; stream.size() < 500'000; ++i) stream += std::to_string(i);
  std::thread sender([&, socket = one.descriptor.get()] {
    EXPECT_EQ(::send(socket, stream.data(), stream.size(), MSG_NOSIGNAL), std::ssize(stream));
  });
  EXPECT_TRUE(two.read(stream.size()) == stream);
  sender.join();
  EXPECT_EQ(proxy->counts().slowedBytes, stream.size());
}

TEST_F(TormentProxy, AResetLosesBytesInFlightAndSparesLaterConnections) {
  auto [one, two] = connect(1, 2);
  proxy->reset(1, 2);
  one.send("0123456789");
  EXPECT_EQ(two.read(10), "01234");
  EXPECT_EQ(two.error, ECONNRESET);
  EXPECT_EQ(one.read(1), "");
  EXPECT_EQ(one.error, ECONNRESET);
  connect(1, 2);
  EXPECT_EQ(proxy->counts().resets, 1U);
  EXPECT_EQ(proxy->counts().lostBytes, 5U);
}

TEST_F(TormentProxy, ADialToAMemberThatIsDownFails) {
  proxy->setRunning(2, false);
  EXPECT_EQ(dial(2).error, ECONNREFUSED);
  proxy->setRunning(2, true);
  connect(1, 2);

  Socket toNobody = dial(3);
  toNobody.send(helloOf(1));
  EXPECT_EQ(toNobody.read(1), "");
  EXPECT_EQ(toNobody.error, ECONNRESET);
}

TEST_F(TormentProxy, ARemovedMemberLosesItsConnectionsAndItsFaults) {
  auto [one, two] = connect(1, 2);
  proxy->cut(1, 2);
  proxy->remove(1);
  EXPECT_EQ(two.read(1), "");
  EXPECT_EQ(two.error, EPIPE);
  const TestSocket other;
  ports[1] = proxy->add(1, std::stoi(other.reserve())).value();
  connect(1, 2);
}

TEST_F(TormentProxy, AStrangerPasses) {
  proxy->cut(1, 2);
  const Socket stranger = dial(2);
  stranger.send("GET / HTTP/1.1\r\n\r\n");
  EXPECT_EQ(accept(2).read(5), "GET /");
}

}  // namespace
}  // namespace raft::torment::proxy_test
