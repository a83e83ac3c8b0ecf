// Sessions, time and members, as entries change them.
#include "machine/replicated.h"

#include <gtest/gtest.h>

#include "raft/wire.h"

namespace raft::machine::replicated_test {
namespace {

// The commands so far, each with its time.
struct Diary {
  std::string text;
  std::string apply(const Context& context, std::string_view command) {
    return text += std::string(command) + std::to_string(context.time.count());
  }
  std::string save() const { return text; }
  void load(std::string_view bytes) { text = bytes; }
};

struct Stream final : SnapshotSink, SnapshotSource {
  std::string bytes;
  std::uint64_t place = 0;
  void write(std::string_view more) override { bytes += more; }
  std::string_view read(std::uint64_t size) override {
    const std::string_view part = std::string_view(bytes).substr(place, size);
    place += part.size();
    return part;
  }
  std::uint64_t left() const override { return bytes.size() - place; }
};

struct Cluster {
  MachineOf<Diary> diary;
  ReplicatedState state{diary};

  ReplicatedState::Effect apply(const Payload& payload, std::uint64_t time = 0) {
    std::vector<std::string> replies;
    const std::string bytes = wire::bytesOf(payload);
    return state.apply(1, wire::bytesOf(StampedPayload{time, 0, bytes}), replies).effect;
  }
};

TEST(ReplicatedState, ABatchCountsOnceInItsTurnAndTimeNeverFalls) {
  Cluster cluster;
  cluster.apply(CommandBatch{1, 1, 2, 1, {"early"}});
  cluster.apply(CommandBatch{1, 1, 1, 0, {"a", "b"}}, 7);
  cluster.apply(CommandBatch{1, 1, 1, 0, {"again"}});
  cluster.apply(CommandBatch{1, 1, 3, 1, {"c"}}, 5);  // the second was given up
  cluster.apply(CommandBatch{1, 1, 2, 1, {"late"}});
  cluster.apply(CommandBatch{1, 2, 1, 0, {"d"}}, 9);
  cluster.apply(CommandBatch{1, 1, 4, 3, {"of the last start"}});
  EXPECT_EQ(cluster.diary.state().text, "a7b7c7d9");
}

TEST(ReplicatedState, ASnapshotHasTheSessions) {
  Cluster one;
  one.apply(CommandBatch{1, 1, 1, 0, {"a"}}, 7);
  Stream stream;
  one.state.save(stream);
  Cluster other;
  ASSERT_TRUE(other.state.load(stream));
  EXPECT_EQ(other.apply(CommandBatch{1, 1, 1, 0, {"a"}}), ReplicatedState::Effect::None);
  other.apply(CommandBatch{1, 1, 2, 1, {"b"}});
  EXPECT_EQ(other.diary.state().text, "a7b7");
}

TEST(ReplicatedState, NumbersGoRoundAndTheLastMemberStays) {
  Cluster cluster;
  cluster.apply(Bootstrap{{{.id = 1, .identity = 1, .address = "first"}}});
  cluster.apply(BeginRemoval{1});
  for (std::uint32_t id = 2; id <= ServerSet::maxServers; ++id) {
    cluster.apply(AddMember{id, "other"});
    cluster.apply(BeginRemoval{id});
    cluster.apply(FinishRemoval{id});
  }
  cluster.apply(AddMember{256, "removed before"});
  cluster.apply(AddMember{1000, "first"});
  cluster.apply(AddMember{1001, "new"});
  EXPECT_EQ(*find(cluster.state.members(), 1), (MemberRecord{1, 1, "first"}));
  EXPECT_EQ(*find(cluster.state.members(), 2), (MemberRecord{2, 1001, "new"}));
}

}  // namespace
}  // namespace raft::machine::replicated_test
