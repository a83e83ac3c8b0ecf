// Sessions, time and members, as entries change them.
#include "machine/replicated.h"

#include <gmock/gmock.h>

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

template <class M = Diary>
struct Cluster {
  MachineOf<M> diary;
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

// Each command with its version. Its snapshot names the version, too.
struct Versioned {
  static constexpr std::uint32_t machineVersion = 2;
  static constexpr bool savesVary = true;
  std::string text;
  std::string apply(const Context& context, std::string_view command) {
    return text += std::string(command) + std::to_string(context.version.value);
  }
  std::string save(MachineVersion version) const {
    return text + " saved by " + std::to_string(version.value);
  }
  void load(std::string_view bytes, MachineVersion version) {
    text = std::string(bytes) + " loaded as " + std::to_string(version.value);
  }
};

TEST(ReplicatedState, AnEntryAndASnapshotHaveTheVersionInForce) {
  Cluster<Versioned> one;
  one.apply(Bootstrap{{{.id = 1}, {.id = 2}}});
  one.apply(CommandBatch{1, 1, 1, 0, {"a"}});
  EXPECT_EQ(one.apply(RaiseVersion{2, {1}}), ReplicatedState::Effect::None);
  one.apply(CommandBatch{1, 1, 2, 1, {"b"}});
  Stream early;
  one.state.save(early);
  EXPECT_EQ(one.apply(RaiseVersion{2, {1, 2}}), ReplicatedState::Effect::Raised);
  EXPECT_EQ(one.apply(RaiseVersion{1, {1, 2}}), ReplicatedState::Effect::None);
  EXPECT_EQ(one.apply(RaiseVersion{3, {1, 2}}), ReplicatedState::Effect::Unreadable);
  one.apply(CommandBatch{1, 1, 3, 2, {"c"}});
  Stream late;
  one.state.save(late);
  Stream copy = late;

  Cluster<Versioned> other;
  ASSERT_TRUE(other.state.load(early));
  EXPECT_EQ(other.diary.state().text, "a1b1 saved by 1 loaded as 1");
  ASSERT_TRUE(other.state.load(late));
  EXPECT_EQ(other.diary.state().text, "a1b1c2 saved by 2 loaded as 2");
  Cluster older;
  EXPECT_FALSE(older.state.load(copy));
  EXPECT_EQ(older.state.version(), MachineVersion{2});
}

struct Throwing {
  std::string apply(std::string_view command) {
    return std::to_string(std::stol(std::string(command)));
  }
  std::string save() const { throw std::runtime_error("no"); }
  void load(std::string_view) {}
};

TEST(ReplicatedState, AnExceptionNamesItsFunctionEntryAndCommand) {
  Cluster<Throwing> cluster;
  EXPECT_THAT(
      [&] { cluster.apply(CommandBatch{1, 1, 1, 0, {"1", "x\n"}}); },
      testing::ThrowsMessage<std::runtime_error>(testing::StrEq(
          R"(The state machine's apply() has thrown at entry 1, for the command "x\x0a": stol)")));
  Stream stream;
  EXPECT_THAT(
      [&] { cluster.state.save(stream); },
      testing::ThrowsMessage<std::runtime_error>(testing::HasSubstr("save() has thrown: no")));
}

TEST(MachineOf, LoadGetsNothingAfterAFailedRead) {
  struct Broken final : SnapshotSource {
    std::string_view read(std::uint64_t) override { return "half"; }
    std::uint64_t left() const override { return 8; }
  } source;
  MachineOf<Diary> machine;
  EXPECT_FALSE(machine.load(source));
  EXPECT_EQ(machine.state().text, "");
}

TEST(MachineOf, ADigestThatIsNotConstCounts) {
  struct Caching : Diary {
    std::uint64_t digest() { return 7; }
  };
  EXPECT_EQ(MachineOf<Caching>().digest(), 7U);
}

}  // namespace
}  // namespace raft::machine::replicated_test
