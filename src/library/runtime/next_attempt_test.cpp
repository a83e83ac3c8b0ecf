// Lookups and backups run on threads. However one ends, the next attempt has its chance.
#include <atomic>
#include <future>
#include <map>
#include <set>

#include <gmock/gmock.h>

#include "runtime/backups.h"
#include "runtime/limits.h"
#include "runtime/loopback_test_support.h"
#include "runtime/network.h"

namespace raft::runtime::next_attempt_test {
namespace {

using Ips = Result<std::vector<std::string>>;

// Two networks have one port, at 127.0.0.1 and at 127.0.0.2. The first dials a name.
struct Redial : testing::Test, Network::Events {
  node::LinkId accepted() override { return ++lastLink; }
  void received(node::LinkId, std::string_view) override { hasArrived = true; }
  void closed(node::LinkId link, const std::string& why) override { ends[link] = why; }
  void report(const node::Event&) override {}

  // Returns the IP address that a new link reaches, or why it fails.
  std::string dial(const Ips& lookup) {
    ips = lookup;
    hasArrived = false;
    const node::LinkId link = ++lastLink;
    first->dial(link, "peer:" + port);
    first->send(link, "x");
    EXPECT_TRUE(eventually([&] {
      first->wait({});
      second->wait({});
      return hasArrived || ends.contains(link);
    }));
    return hasArrived ? first->ipOf(link) : ends[link];
  }
  std::unique_ptr<Network> listenAt(const std::string& ip) {
    const auto resolve = [this](const std::string&) { return ips; };
    return Network::open({.address = ip + ":" + port}, *this, resolve).value();
  }

  TestSocket reservation;
  std::string port = reservation.reserve();
  Ips ips;
  node::LinkId lastLink = 0;
  bool hasArrived = false;
  std::map<node::LinkId, std::string> ends;
  std::unique_ptr<Network> first = listenAt("127.0.0.1");
  std::unique_ptr<Network> second = listenAt("127.0.0.2");
};

TEST_F(Redial, ANameIsLookedUpAgainAfterAFailureAndAfterASuccess) {
  for (const char* ip : {"127.0.0.1", "127.0.0.2"}) {
    const std::vector<std::string> found = {ip};
    ASSERT_EQ(dial(found), ip);
    ASSERT_EQ(dial(notDone("No such name")), "No such name");
    EXPECT_EQ(first->lastLookupOf("peer:" + port), found);
  }
}

// The network's random numbers have a fixed seed.
TEST_F(Redial, EachAddressOfANameSometimesComesFirst) {
  const std::vector<std::string> both = {"127.0.0.1", "127.0.0.2"};
  std::set<std::string> reached;
  for (int i = 0; i < 20; ++i) reached.insert(dial(both));
  EXPECT_THAT(reached, testing::ElementsAreArray(both));
}

// Its frozen state is saved only when the gate opens.
struct GatedMachine final : machine::Machine {
  std::string apply(const Context&, std::string_view) override { return {}; }
  void save(SnapshotSink&) const override {}
  bool load(SnapshotSource&) override { return false; }
  std::optional<std::uint64_t> digest() const override { return std::nullopt; }
  Frozen freeze() override {
    return [opened = gate](SnapshotSink& sink) {
      opened.wait();
      sink.write("state");
    };
  }

  std::shared_future<void> gate;
};

struct BackupSlots : testing::Test {
  // Begins one backup too many, which is refused. Returns the results of the others.
  std::vector<Result<>> fill(const std::string& name, Time deadline) {
    std::promise<void> gate;
    state.gate = gate.get_future().share();
    ended = 0;
    for (std::size_t i = 0; i <= maxBackups; ++i) {
      backups.begin(state, 1, scratch / name, deadline,
                    [this](const Result<>& result) { results.push_back(result); });
    }
    const std::size_t refused = std::exchange(results, {}).size();
    EXPECT_EQ(refused, 1U);
    backups.turn();
    gate.set_value();
    EXPECT_TRUE(eventually([&] { return ended + refused > maxBackups; }));
    backups.turn();
    EXPECT_EQ(results.size(), maxBackups);
    return std::exchange(results, {});
  }

  Scratch scratch;
  GatedMachine state;
  std::vector<Result<>> results;
  std::atomic<std::size_t> ended = 0;
  Backups backups{this, [this] { ++ended; }};
};

TEST_F(BackupSlots, AllAreFreeAfterTimeoutsAndAfterFailures) {
  for (const Result<>& result : fill("late", Time())) {
    EXPECT_TRUE(!result && result.error().code == Error::Code::Timeout);
  }
  EXPECT_TRUE(std::filesystem::is_empty(scratch / ""));
  std::filesystem::create_directory(scratch / "directory");
  for (const Result<>& result : fill("directory", Time::max())) EXPECT_FALSE(result);
  for (const Result<>& result : fill("good", Time::max())) EXPECT_TRUE(result);
}

}  // namespace
}  // namespace raft::runtime::next_attempt_test
