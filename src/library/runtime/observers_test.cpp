// What a program is told of the lead, and of a stop.
#include "runtime/observers.h"

#include <atomic>
#include <vector>

#include <gmock/gmock.h>

#include "runtime/cluster_test_support.h"

namespace raft::runtime::observers_test {

using testing::ElementsAre;

std::string textOf(Leadership change) {
  return (change.leads ? "gains " : "loses ") + std::to_string(change.term.value);
}

TEST(Leadership, GainAndLossAlternateAlsoFromTermToTerm) {
  std::vector<std::string> told;
  Observers observers({.onLeadership = [&](Leadership it) { told.push_back(textOf(it)); }}, {});
  using enum RoleName;
  const std::vector<std::pair<RoleName, Term>> seen = {
      {Candidate, 1}, {Leader, 1}, {Leader, 1}, {Leader, 3}, {Follower, 4}, {Follower, 5}};
  for (const auto& [role, term] : seen) observers.reportLeadership(role, term);
  EXPECT_THAT(told, ElementsAre("gains 1", "loses 1", "gains 3", "loses 3"));
}

// Records the lead and the stop of one member.
struct Witness final : StepListener {
  static std::shared_ptr<Witness> of(Options& options) {
    auto witness = std::make_shared<Witness>();
    options.listener = witness;
    options.onLeadership = [witness](Leadership it) { witness->told.push_back(textOf(it)); };
    options.onEvent = [witness](const node::Event& event) {
      if (node::kindOf(event) == "stop") witness->logged.push_back(node::sentenceOf(event));
    };
    return witness;
  }
  void started(Time, const Server&) override {}
  void stepped(Time, const Input&, const Effects&, const Server&) override {}
  void stopped(Time, const node::event::Stopped& why) override {
    told.emplace_back(why.code == Error::Code::Exception ? "fails" : "stops");
  }
  std::vector<std::string> told;
  std::vector<std::string> logged;
};

void expectNoLeader(const Status& status) {
  EXPECT_TRUE(status.isStopped);
  EXPECT_EQ(status.role, RoleName::Follower);
  EXPECT_FALSE(status.leader);
  for (const MemberStatus& each : status.members) {
    EXPECT_EQ(each.report.value_or(MemberReport()).role, RoleName::Follower);
  }
}

TEST(Leadership, AStopTellsTheLossAndTheListener) {
  Cluster cluster(1);
  const auto witness = Witness::of(cluster.options[0]);
  ASSERT_TRUE(cluster.start(0).propose("x"));
  cluster[0].stop();
  EXPECT_THAT(witness->told, ElementsAre("gains 1", "loses 1", "stops"));
  expectNoLeader(cluster[0].status());
}

TEST(Leadership, ATransferTellsBothMembers) {
  std::array<std::atomic<std::uint64_t>, 2> leadsIn = {};
  Cluster cluster(2);
  for (const std::size_t i : {0, 1}) {
    cluster.options[i].onLeadership = [&term = leadsIn[i]](Leadership it) {
      EXPECT_EQ(term.exchange(it.leads ? it.term.value : 0), it.leads ? 0 : it.term.value);
    };
  }
  cluster.startFounders();
  for (const std::size_t i : {0, 1}) {
    EXPECT_TRUE(eventually([&] {
      return cluster[i].transfer(cluster[i].status().id) && leadsIn[1 - i] == 0 &&
             leadsIn[i] == cluster[i].status().term.value;
    }));
  }
}

TEST(Leadership, AnExceptionOfItsCallbackStopsTheMemberAndTheLossIsTold) {
  std::vector<std::string> told;
  Cluster cluster(1);
  cluster.options[0].onLeadership = [&](Leadership it) {
    told.push_back(textOf(it));
    throw std::logic_error(textOf(it));
  };
  cluster.start(0);
  ASSERT_TRUE(eventually([&] { return cluster[0].status().isStopped; }));
  EXPECT_THAT(told, ElementsAre("gains 1", "loses 1"));
  EXPECT_EQ(cluster[0].status().problem, "A callback has thrown: gains 1");
}

// Expects the same sentence in the status and in the one event of the stop.
void expectFailure(const auto& replica, const Witness& witness, const std::string& pattern) {
  ASSERT_TRUE(eventually([&] { return replica.status().isStopped; }));
  const Status status = replica.status();
  EXPECT_THAT(status.problem, testing::MatchesRegex("The state machine's " + pattern));
  EXPECT_EQ(status.problemCode, Error::Code::Exception);
  EXPECT_THAT(witness.logged, ElementsAre("This member has stopped. " + status.problem));
  EXPECT_THAT(witness.told, ElementsAre("gains 1", "loses 1", "fails"));
  expectNoLeader(status);
}

TEST(Failure, OfApplyNamesTheEntryAndTheCommand) {
  Cluster cluster(1);
  const auto witness = Witness::of(cluster.options[0]);
  ASSERT_TRUE(cluster.start(0).propose("x"));
  ASSERT_FALSE(cluster[0].propose("throw"));
  expectFailure(
      cluster[0], *witness,
      R"(apply\(\) has thrown at entry [0-9]+, for the command "throw": no such command)");
}

struct Unloadable : Journal {
  void load(std::string_view) { throw std::runtime_error("stol"); }
};

TEST(Failure, OfLoadNamesItAndTheFolder) {
  Cluster cluster(1);
  ASSERT_TRUE(cluster.start(0).propose("x"));
  cluster[0].stop();
  EXPECT_EQ(shown(Replica<Unloadable>::open(cluster.options[0])),
            "NotDone: The member of '" + cluster.options[0].data +
                "' cannot start. The state machine's load() has thrown: stol");
}

}  // namespace raft::runtime::observers_test
