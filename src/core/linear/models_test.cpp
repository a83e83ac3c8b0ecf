// The models of sets, queues and the like, beside objects that are as plain as can be and a search
// that tries all orders.
#include <algorithm>
#include <map>
#include <optional>

#include <gtest/gtest.h>

#include "linear/linearizability.h"
#include "linear/objects.h"
#include "linear/random_test_support.h"

namespace raft::linear::models_test {
namespace {

// Whatever stands there: under the key nil, or of registers under theirs. A mutex that is held has
// one item, a versioned register a version and a value.
using State = std::map<ValueId, std::vector<std::uint64_t>>;

class Plain {
 public:
  Plain(ObjectKind kind, Values& values) : kind_(kind), values_(values) {}

  // What can be there after an operation, and what it then answers. Without `answer` it may answer
  // anything.
  std::vector<State> after(const State& before, const Operation& operation,
                           Operation* answer) const {
    State state = before;
    std::vector<std::uint64_t>& here = state[nil];
    const ValueId argument = operation.argument;
    switch (operation.function) {
      case Function::Read: return read(state, operation, answer);
      case Function::Write:
      case Function::CompareAndSet: return write(state, operation, answer);
      case Function::Add:
        if (kind_ == ObjectKind::Counter) {
          here.resize(1);
          here[0] += numberOf(argument);
        } else if (std::ranges::count(here, argument) == 0) {
          here.push_back(argument);
          std::ranges::sort(here);
        }
        return {state};
      case Function::Remove: std::erase(here, argument); return {state};
      case Function::Acquire:
      case Function::Release:
        if (here.empty() != (operation.function == Function::Acquire)) return {};
        here.empty() ? here.push_back(1) : here.clear();
        return {state};
      case Function::Enqueue:
        here.push_back(argument);
        if (kind_ == ObjectKind::Bag) std::ranges::sort(here);
        return {state};
      case Function::Dequeue: return dequeue(state, operation, answer);
      case Function::Transact: return transact(state, operation, answer);
      default: return {};
    }
  }

 private:
  std::uint64_t numberOf(ValueId value) const {
    return static_cast<std::uint64_t>(values_.wholeOf(value).value_or(0));
  }

  std::vector<State> read(State& state, const Operation& operation, Operation* answer) const {
    std::vector<std::uint64_t>& here = state[nil];
    if (kind_ == ObjectKind::Versioned) here.resize(2);
    Operation right = operation;
    if (kind_ == ObjectKind::Counter) {
      right.result = values_.atom(std::to_string(here.empty() ? 0 : here[0]));
    } else if (kind_ == ObjectKind::Versioned) {
      right.version = values_.atom(std::to_string(here[0]));
      right.result = static_cast<ValueId>(here[1]);
    } else {
      right.result = values_.list(std::vector<ValueId>(here.begin(), here.end()));
    }
    return answered(state, operation, right, answer);
  }

  std::vector<State> write(State& state, const Operation& operation, Operation* answer) const {
    std::vector<std::uint64_t>& here = state[nil];
    here.resize(2);
    Operation right = operation;
    if (operation.function == Function::CompareAndSet && here[1] != operation.expected) {
      right.outcome = Outcome::Mismatch;
      return answered(state, operation, right, answer);
    }
    here = {here[0] + 1, operation.argument};
    right.version = values_.atom(std::to_string(here[0]));
    right.outcome = Outcome::Ok;
    return answered(state, operation, right, answer);
  }

  std::vector<State> dequeue(const State& state, const Operation& operation,
                             Operation* answer) const {
    const std::vector<std::uint64_t>& here = state.at(nil);
    std::vector<State> out;
    Operation right = operation;
    right.result = nil;
    if (here.empty()) return answered(state, operation, right, answer);
    const std::size_t choices = kind_ == ObjectKind::Bag && !answer ? here.size() : 1;
    for (std::size_t i = 0; i < choices; ++i) {
      State rest = state;
      rest[nil].erase(rest[nil].begin() + static_cast<std::ptrdiff_t>(i));
      right.result = static_cast<ValueId>(here[i]);
      for (State& each : answered(rest, operation, right, answer)) out.push_back(std::move(each));
    }
    return out;
  }

  std::vector<State> transact(State& state, const Operation& operation, Operation* answer) const {
    std::vector<ValueId> steps;
    const auto asked = values_.items(operation.argument);
    for (const ValueId each : std::vector<ValueId>(asked.begin(), asked.end())) {
      const auto parts = values_.items(each);
      std::vector<ValueId> step(parts.begin(), parts.end());
      std::vector<std::uint64_t>& there = state[step[1]];
      const std::string function(values_.text(step[0]));
      if (function == "w") {
        there = {step[2]};
      } else if (function == "append") {
        there.push_back(step[2]);
      } else {
        // Each key is either written or appended to.
        const std::vector<ValueId> items(there.begin(), there.end());
        const bool isList = values_.tell(step[1]) == "1";
        step[2] = items.empty() ? nil : isList ? values_.list(items) : items[0];
      }
      steps.push_back(values_.list(step));
    }
    Operation right = operation;
    right.result = values_.list(steps);
    return answered(state, operation, right, answer);
  }

  std::vector<State> answered(const State& state, const Operation& operation,
                              const Operation& right, Operation* answer) const {
    if (answer) {
      *answer = right;
      return {state};
    }
    const bool responded = operation.response != never;
    const bool version = operation.version == untold || operation.version == right.version ||
                         right.version == untold;
    const bool result = operation.result == untold || operation.result == right.result;
    const bool outcome =
        operation.function != Function::CompareAndSet ||
        (operation.outcome == Outcome::Mismatch) == (right.outcome == Outcome::Mismatch);
    return !responded || (version && result && outcome) ? std::vector{state} : std::vector<State>{};
  }

  ObjectKind kind_;
  Values& values_;
};

bool hasOrder(const Plain& plain, const std::vector<Operation>& operations,
              std::vector<bool>& placed, const State& state) {
  bool all = true;
  for (OperationId i = 0; i < operations.size(); ++i) {
    all = all && (placed[i] || operations[i].response == never);
  }
  if (all) return true;
  for (OperationId i = 0; i < operations.size(); ++i) {
    bool next = !placed[i];
    for (OperationId j = 0; j < operations.size(); ++j) {
      next = next && (placed[j] || operations[j].response > operations[i].call);
    }
    if (!next) continue;
    placed[i] = true;
    for (const State& after : plain.after(state, operations[i], nullptr)) {
      if (hasOrder(plain, operations, placed, after)) return true;
    }
    placed[i] = false;
  }
  return false;
}

class Histories {
 public:
  Histories(ObjectKind kind, std::uint64_t seed, std::uint64_t most)
      : kind_(kind), random_{.seed = seed}, most_(most) {}

  std::vector<Operation> run() {
    const Plain plain(kind_, values);
    const std::uint64_t count = 2 + random_.below(most_ - 1);
    std::vector<OperationId> underWay;
    std::vector<bool> done;
    State state = {{nil, {}}};
    std::uint32_t now = 0;
    while (operations_.size() < count || !underWay.empty()) {
      if (operations_.size() < count && underWay.size() < 4 && random_.below(2) == 0) {
        underWay.push_back(static_cast<OperationId>(operations_.size()));
        operations_.push_back(drawn());
        operations_.back().call = now++;
        done.push_back(false);
      }
      if (underWay.empty()) continue;
      const std::uint64_t at = random_.below(underWay.size());
      Operation& operation = operations_[underWay[at]];
      if (!done[underWay[at]]) {
        Operation answer = operation;
        const std::vector<State> after = plain.after(state, operation, &answer);
        if (after.empty()) {  // it waits for ever
          underWay.erase(underWay.begin() + static_cast<std::ptrdiff_t>(at));
          continue;
        }
        state = after[0];
        operation = answer;
        done[underWay[at]] = true;
      } else if (random_.below(2) == 0) {
        if (random_.below(8) != 0) operation.response = now++;
        underWay.erase(underWay.begin() + static_cast<std::ptrdiff_t>(at));
      }
    }
    if (random_.below(3) != 0) {
      for (int i = 0; i < 3; ++i) spoil(now++);
    }
    return operations_;
  }

  Values values;

 private:
  // One answer becomes another one.
  void spoil(std::uint32_t now) {
    Operation& one = operations_[random_.below(operations_.size())];
    const Operation& other = operations_[random_.below(operations_.size())];
    if (one.function == Function::CompareAndSet) return;
    if (one.response == never) {
      one.response = now;
      one.outcome = Outcome::Ok;
    } else if (one.function == Function::Transact) {
      const auto given = values.items(one.result);
      std::vector<ValueId> steps(given.begin(), given.end());
      const auto parts = values.items(steps[0]);
      if (values.text(parts[0]) != "r") return;
      steps[0] = values.list(std::vector<ValueId>{parts[0], parts[1], nil});
      one.result = values.list(steps);
    } else if (one.function == other.function) {
      one.result = other.result;
      one.version = other.version;
    }
  }

  ValueId number(std::uint64_t below) {
    return values.atom(std::to_string(1 + random_.below(below)));
  }

  Operation drawn() {
    const bool first = random_.below(2) == 0;
    switch (kind_) {
      case ObjectKind::Versioned:
        if (random_.below(3) == 0) {
          return {
              .function = Function::CompareAndSet, .argument = number(2), .expected = number(2)};
        }
        return first ? Operation{.function = Function::Write, .argument = number(2)} : Operation{};
      case ObjectKind::Counter:
        return first ? Operation{.function = Function::Add, .argument = number(2)} : Operation{};
      case ObjectKind::Set:
        if (removes && random_.below(4) == 0) {
          return {.function = Function::Remove, .argument = number(3)};
        }
        return first ? Operation{.function = Function::Add, .argument = number(3)} : Operation{};
      case ObjectKind::Mutex: return {.function = first ? Function::Acquire : Function::Release};
      case ObjectKind::Queue:
      case ObjectKind::Bag:
        if (!first) return {.function = Function::Dequeue};
        return {.function = Function::Enqueue, .argument = number(repeats ? 2 : 1000)};
      default: return transaction();
    }
  }

  Operation transaction() {
    std::vector<ValueId> steps(1 + random_.below(2));
    for (ValueId& step : steps) {
      const ValueId key = number(2);
      const char* const changes = values.tell(key) == "1" ? "append" : "w";
      const bool reads = random_.below(2) == 0;
      step = values.list(
          std::vector<ValueId>{values.atom(reads ? "r" : changes), key, reads ? nil : number(2)});
    }
    return {.function = Function::Transact, .argument = values.list(steps)};
  }

 public:
  bool removes = false;
  bool repeats = false;

 private:
  ObjectKind kind_;
  Random random_;
  std::uint64_t most_;
  std::vector<Operation> operations_ = {};
};

std::string told(const std::vector<Operation>& operations, const Values& values) {
  std::string out;
  for (const Operation& each : operations) {
    out += std::to_string(each.call) + "-" +
           (each.response == never ? "never" : std::to_string(each.response)) + " " +
           nameOf(each.function) + " " + values.tell(each.argument) + " → " +
           values.tell(each.result) + " v" + values.tell(each.version) + "\n";
  }
  return out;
}

void compare(ObjectKind kind, bool removes = false, bool repeats = false) {
  const std::uint64_t count = scaled(30'000);
  std::uint64_t no = 0;
  for (std::uint64_t seed = 1; seed <= count; ++seed) {
    Histories histories(kind, seed, 7);
    histories.removes = removes;
    histories.repeats = repeats;
    const std::vector<Operation> operations = histories.run();
    const Plain plain(kind, histories.values);
    std::vector<bool> placed(operations.size());
    const bool expected = hasOrder(plain, operations, placed, {{nil, {}}});
    const ObjectTraits traits = traitsOf(kind, operations, histories.values);
    const auto model = modelOf(traits, operations, histories.values);
    const Linearization found = linearize(intervalsOf(operations), *model);
    ASSERT_EQ(found.verdict, expected ? Verdict::Linearizable : Verdict::NotLinearizable)
        << "seed " << seed << "\n"
        << told(operations, histories.values);
    if (expected) continue;
    ++no;
    const auto why = explain(intervalsOf(operations), *model, found);
    ASSERT_TRUE(why) << "seed " << seed;
    EXPECT_LT(why->order.size(), operations.size() + 1);
  }
  // Either verdict is frequent, or the comparison says little.
  EXPECT_GT(no, count / 100);
  EXPECT_LT(no, count - count / 10);
}

TEST(ModelsByDefinition, OfVersionedRegisters) { compare(ObjectKind::Versioned); }
TEST(ModelsByDefinition, OfCounters) { compare(ObjectKind::Counter); }
TEST(ModelsByDefinition, OfSetsThatOnlyGrow) { compare(ObjectKind::Set); }
TEST(ModelsByDefinition, OfSets) { compare(ObjectKind::Set, true); }
TEST(ModelsByDefinition, OfMutexes) { compare(ObjectKind::Mutex); }
TEST(ModelsByDefinition, OfQueues) { compare(ObjectKind::Queue); }
TEST(ModelsByDefinition, OfQueuesOfEqualItems) { compare(ObjectKind::Queue, false, true); }
TEST(ModelsByDefinition, OfUnorderedQueues) { compare(ObjectKind::Bag); }
TEST(ModelsByDefinition, OfUnorderedQueuesOfEqualItems) { compare(ObjectKind::Bag, false, true); }
TEST(ModelsByDefinition, OfTransactions) { compare(ObjectKind::Registers); }

}  // namespace
}  // namespace raft::linear::models_test
