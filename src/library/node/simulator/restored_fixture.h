// A cluster of three, with earlier copies of two members.
#pragma once
#include <array>
#include <memory>
#include <optional>

#include "node/simulator/members_fixture.h"

namespace raft::node::simulator {

class Restored : public Members {
 protected:
  void SetUp() override {
    Members::SetUp();
    timeline.run(1s);
    restored = {&cluster.copyOf(cluster.members[0]), &cluster.copyOf(cluster.members[1])};
  }
  void beginTerms(int count) {
    for (int i = 0; i < count; ++i) ASSERT_TRUE(cluster.await(leader().transfer({}, 5s)));
  }
  // A clean stop puts all entries into a snapshot.
  void loseWrites(bool stopsCleanly) {
    for (int i = 0; i < 5; ++i) ASSERT_TRUE(write(ahead, "lost"));
    timeline.run(1s);
    if (stopsCleanly) ahead.stop();
    timeline.run(1s);
    for (SimulatedMember& member : cluster.members) member.crash(Crash::Kill);
    ahead.isChecked = false;
    ahead.mayStop = true;
  }
  std::optional<std::string> call(SimulatedMember& member, const ClientRequest& request) {
    const FutureResult<std::string> reply = std::make_shared<std::optional<Result<std::string>>>();
    member.callUnchecked(request, 5s, [reply](Result<std::string> it) { *reply = std::move(it); });
    const Result<std::string> result = cluster.await(reply);
    return result ? std::optional(*result) : std::nullopt;
  }
  void restore() {
    for (SimulatedMember* member : restored) ASSERT_TRUE(member->start());
    ASSERT_TRUE(call(*restored[0], {.value = "new"}));
  }
  void restartRestored(bool stopsCleanly = false) {
    timeline.run(2s);
    for (SimulatedMember* member : restored) {
      if (stopsCleanly) member->stop();
    }
    timeline.run(2s);
    for (SimulatedMember* member : restored) member->crash(Crash::Kill);
    ASSERT_TRUE(restored[0]->start() && restored[1]->start());
  }
  void expectThatItStaysOut() {
    const Term term = restored[0]->status().term;
    const Index snapshot = ahead.status().snapshotIndex;
    ASSERT_TRUE(ahead.start());
    EXPECT_EQ(call(ahead, {.kind = ClientRequest::Kind::Read}), std::nullopt);
    ASSERT_TRUE(stops(ahead));
    EXPECT_EQ(ahead.status().problemCode, Error::Code::Stale);
    EXPECT_THAT(ahead.status().problem, testing::HasSubstr("ahead of the cluster"));
    EXPECT_EQ(ahead.status().snapshotIndex, snapshot);
    EXPECT_FALSE(ahead.start());
    EXPECT_EQ(call(*restored[1], {.kind = ClientRequest::Kind::Read}), "new");
    EXPECT_EQ(restored[0]->status().term, term);
  }
  // For a cluster that has no leader yet.
  void expectThatItStops() {
    ASSERT_TRUE(ahead.start());
    timeline.run(5s);
    ASSERT_TRUE(restored[0]->isUp() && restored[1]->isUp());
    EXPECT_EQ(call(*restored[1], {.kind = ClientRequest::Kind::Read}), "new");
    EXPECT_THAT(ahead.status().problem, testing::HasSubstr("ahead of the cluster"));
  }

  SimulatedMember& ahead = cluster.members[2];
  std::array<SimulatedMember*, 2> restored = {};
};

}  // namespace raft::node::simulator
