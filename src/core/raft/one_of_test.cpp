#include "raft/one_of.h"

#include <memory>
#include <string>

#include <gtest/gtest.h>

namespace raft::one_of_test {

struct Empty {
  bool operator==(const Empty&) const = default;
};
struct Plain {
  int number = 0;
  bool operator==(const Plain&) const = default;
};
struct Owning {
  std::shared_ptr<int> shared = {};
  bool operator==(const Owning&) const = default;
};
struct Any {
  using Kinds = std::variant<Empty, Plain, Owning>;
};
using Value = OneOf<Any>;

TEST(OneOf, IsOfTheKindThatItWasMadeOf) {
  EXPECT_TRUE(Value().is<Empty>());
  const Value seven = Plain{7};
  EXPECT_EQ(seven.place(), 1u);
  EXPECT_TRUE((seven.is<Owning, Plain>()));
  EXPECT_FALSE((seven.is<Owning, Empty>()));
  EXPECT_EQ(seven.as<Owning>(), nullptr);
  ASSERT_NE(seven.as<Plain>(), nullptr);
  EXPECT_EQ(seven.as<Plain>()->number, 7);
}

TEST(OneOf, EqualsAnotherOfTheSameKindAndValue) {
  EXPECT_EQ(Value(Empty()), Value());
  EXPECT_EQ(Value(Plain{7}), Value(Plain{7}));
  EXPECT_NE(Value(Plain{7}), Value(Plain{8}));
  EXPECT_NE(Value(Plain{}), Value(Owning{}));
}

TEST(OneOf, CopiesMovesAndDestroysWhatItHolds) {
  const auto owned = std::make_shared<int>(1);
  {
    Value one = Owning{owned};
    Value copy = one;
    EXPECT_EQ(owned.use_count(), 3);
    Value moved = std::move(copy);
    EXPECT_EQ(owned.use_count(), 3);
    EXPECT_EQ(moved, one);
    moved = Plain{2};
    EXPECT_EQ(owned.use_count(), 2);
    moved = one;
    const Value& same = moved;
    moved = same;
    EXPECT_EQ(owned.use_count(), 3);
    EXPECT_EQ(moved, one);
  }
  EXPECT_EQ(owned.use_count(), 1);
}

TEST(OneOf, VisitsItsValue) {
  const Value seven = Plain{7};
  const std::string visited = seven.visit([]<class Kind>(const Kind& kind) {
    if constexpr (std::is_same_v<Kind, Plain>) return std::to_string(kind.number);
    return std::string("another kind");
  });
  EXPECT_EQ(visited, "7");

  Value changed = seven;
  changed.visit([]<class Kind>(Kind& kind) {
    if constexpr (std::is_same_v<Kind, Plain>) kind.number = 8;
  });
  EXPECT_EQ(changed, Value(Plain{8}));
}

}  // namespace raft::one_of_test
