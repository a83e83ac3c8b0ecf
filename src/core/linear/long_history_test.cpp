// What one client did, one operation after another, leaves a search nothing to choose: however long
// the history is, each step must be short.
#include <chrono>
#include <functional>

#include <gtest/gtest.h>

#include "linear/objects.h"

namespace raft::linear::long_history_test {
namespace {

constexpr std::uint32_t count = 150'000;

class LongHistory : public testing::Test {
 protected:
  ValueId number(std::uint32_t n) { return values.atom(std::to_string(n)); }

  void add(Operation operation) {
    operation.outcome = Outcome::Ok;
    operation.call = 2 * static_cast<std::uint32_t>(operations.size());
    operation.response = operation.call + 1;
    operations.push_back(operation);
  }
  void addEach(const std::function<Operation(std::uint32_t)>& operation) {
    for (std::uint32_t i = 0; i < count; ++i) add(operation(i));
  }

  // Far more time than it takes, and far less than it would if steps became longer.
  void expectShortSteps(ObjectKind kind) {
    const auto due = std::chrono::steady_clock::now() + std::chrono::seconds(40);
    const auto model = modelOf(traitsOf(kind, operations, values), operations, values);
    const Linearization found =
        linearize(intervalsOf(operations), *model,
                  {.stop = [due] { return std::chrono::steady_clock::now() >= due; }});
    EXPECT_EQ(found.verdict, Verdict::Linearizable);
  }

  Values values;
  std::vector<Operation> operations;
};

TEST_F(LongHistory, OfQueues) {
  addEach([&](std::uint32_t i) {
    return Operation{.function = Function::Enqueue, .argument = number(i)};
  });
  addEach([&](std::uint32_t i) {
    return Operation{.function = Function::Dequeue, .result = number(i)};
  });
  expectShortSteps(ObjectKind::Queue);
  expectShortSteps(ObjectKind::Bag);
}

TEST_F(LongHistory, OfSets) {
  addEach(
      [&](std::uint32_t i) { return Operation{.function = Function::Add, .argument = number(i)}; });
  add({.function = Function::Remove, .argument = number(7)});
  expectShortSteps(ObjectKind::Set);
}

TEST_F(LongHistory, OfLogsThatAreReadByPosition) {
  addEach([&](std::uint32_t i) {
    return Operation{.function = Function::Append, .argument = number(i)};
  });
  addEach([&](std::uint32_t i) {
    return Operation{.function = Function::Read, .argument = number(i + 1), .result = number(i)};
  });
  expectShortSteps(ObjectKind::Log);
}

TEST_F(LongHistory, OfTransactions) {
  addEach([&](std::uint32_t i) {
    const ValueId step = values.list(std::vector{values.atom("w"), number(i), number(1)});
    return Operation{.function = Function::Transact, .argument = values.list(std::vector{step})};
  });
  expectShortSteps(ObjectKind::Registers);
}

}  // namespace
}  // namespace raft::linear::long_history_test
