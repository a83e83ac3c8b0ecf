#include <algorithm>
#include <map>
#include <string_view>

#include "linear/linearizability_test_support.h"
#include "linear/plain_object_test_support.h"
#include "linear/random_test_support.h"

namespace raft::linear {
namespace {

class Generator {
 public:
  Generator(std::uint64_t seed, const Chances& chances, Values& values)
      : random_{.seed = seed}, chances_(chances), values_(values) {}

  std::vector<Operation> run() {
    const std::uint64_t count = 2 + random_.below(chances_.most - 1);
    std::vector<OperationId> underWay;
    std::vector<bool> done;
    const std::uint32_t processes =
        2 + static_cast<std::uint32_t>(random_.below(chances_.most / 2));
    std::uint32_t now = 0;
    while (operations_.size() < count || !underWay.empty()) {
      const bool calls = operations_.size() < count && underWay.size() < processes &&
                         (underWay.empty() || random_.below(2) == 0);
      if (calls) {
        underWay.push_back(static_cast<OperationId>(operations_.size()));
        done.push_back(false);
        operations_.push_back(called(now++));
        continue;
      }
      const std::uint64_t at = random_.below(underWay.size());
      const OperationId operation = underWay[at];
      if (!done[operation] && random_.below(4) != 0) {
        happen(operations_[operation]);
        done[operation] = true;
      } else {
        if (!done[operation]) happen(operations_[operation]);
        respond(operations_[operation], now++);
        underWay.erase(underWay.begin() + static_cast<std::ptrdiff_t>(at));
      }
    }
    if (random_.below(3) != 0) {
      for (int i = 0; i < 4; ++i) spoil();
    }
    return operations_;
  }

 private:
  Operation called(std::uint32_t now) {
    Operation operation{.process = now, .call = now};
    operation.key = keyOf(random_.below(chances_.keys));
    std::uint64_t draw = random_.below(4 + chances_.write + chances_.append + chances_.remove +
                                       chances_.compareAndSet);
    const auto isBelow = [&](std::uint32_t share) {
      if (draw < share) return true;
      draw -= share;
      return false;
    };
    if (isBelow(chances_.write)) {
      operation.function = Function::Write;
    } else if (isBelow(chances_.append)) {
      operation.function = Function::Append;
    } else if (isBelow(chances_.remove)) {
      operation.function = Function::Delete;
    } else if (isBelow(chances_.compareAndSet)) {
      operation.function = Function::CompareAndSet;
      operation.expected = random_.below(8) == 0 ? nil : put();
    }
    if (operation.function == Function::Append) operation.argument = value();
    if (operation.function == Function::Write || operation.function == Function::CompareAndSet) {
      operation.argument = put();
    }
    if (chances_.log && operation.function == Function::Read && random_.below(2) == 0) {
      operation.argument = number(1 + random_.below(4));
    }
    return operation;
  }

  ValueId number(std::uint64_t n) { return values_.atom(std::to_string(n)); }
  ValueId keyOf(std::uint64_t n) { return values_.string("k" + std::to_string(n)); }
  ValueId value() {
    if (chances_.strings) {
      // So that one may be made in several ways, of nothing too.
      constexpr std::string_view some[] = {"a", "b", "ab", ""};
      return values_.string(some[random_.below(std::size(some))]);
    }
    return number(chances_.values == 0 ? ++fresh_ : 1 + random_.below(chances_.values));
  }
  // What is put where one appends to lists may be a list.
  ValueId put() {
    const bool lists = chances_.append != 0 && !chances_.strings && !chances_.log;
    if (!lists || random_.below(2) == 0) return value();
    std::vector<ValueId> items(random_.below(3));
    for (ValueId& item : items) item = value();
    return values_.list(items);
  }

  // The object answers.
  void happen(Operation& operation) {
    ObjectTraits traits{.kind = chances_.log ? ObjectKind::Log : ObjectKind::KeyValue,
                        .appends = chances_.append != 0,
                        .lists = chances_.append != 0 && !chances_.strings,
                        .firstPosition = 1};
    setBeginning(traits, chances_, values_);
    const PlainObject object{traits, values_};
    std::string& state = states_.try_emplace(operation.key, object.initial()).first->second;
    operation.outcome = Outcome::Ok;
    if (operation.function == Function::Append && chances_.log) {
      if (random_.below(4) != 0) operation.result = number(itemsOf(state).size() + 1);
    }
    if (operation.function == Function::Read) operation.result = seen(state, operation.argument);
    if (operation.function == Function::CompareAndSet) {
      const bool equal = state == spelt(operation.expected, values_);
      operation.outcome = equal ? Outcome::Ok : Outcome::Mismatch;
      if (!equal) return;
    }
    Operation untoldOne = operation;
    untoldOne.result = untold;
    object.perform(state, untoldOne, false);
    const bool tells = operation.function == Function::Append && !chances_.log;
    if (tells && random_.below(2) == 0) operation.result = seen(state, nil);
  }

  ValueId seen(const std::string& state, ValueId position) {
    const auto isSame = [&](ValueId value) { return spelt(value, values_) == state; };
    const std::vector<std::string> items = itemsOf(state);
    const auto at = values_.countOf(position);
    if (chances_.log && at) {
      return *at <= items.size() ? static_cast<ValueId>(std::stoul(items[*at - 1])) : nil;
    }
    if (state == "nil" && chances_.empties && random_.below(2) == 0) return values_.string("");
    if (state[0] == 's') return values_.string(state.substr(1));
    if (state[0] == 'l') {
      std::vector<ValueId> list;
      for (const std::string& item : items) list.push_back(static_cast<ValueId>(std::stoul(item)));
      return values_.list(list);
    }
    for (ValueId value = 0; value < values_.size(); ++value) {
      if (isSame(value)) return value;
    }
    return nil;
  }

  void respond(Operation& operation, std::uint32_t now) {
    const bool dropped = operation.outcome == Outcome::Mismatch && !chances_.mismatches;
    if (dropped || random_.below(10) < chances_.unanswered) {
      operation.outcome = Outcome::Unknown;
      operation.result = untold;
    } else {
      operation.response = now;
    }
  }

  // One answer becomes another one.
  void spoil() {
    Operation& one = operations_[random_.below(operations_.size())];
    if (one.response == never) return;
    if (one.function == Function::CompareAndSet && chances_.mismatches) {
      one.outcome = one.outcome == Outcome::Ok ? Outcome::Mismatch : Outcome::Ok;
    }
    if (one.function == Function::Append && chances_.log) one.result = number(1 + random_.below(4));
    const bool tellsAll = one.function == Function::Append && !chances_.log;
    if (tellsAll && one.result != untold) one.result = someOf(one.key);
    if (one.function != Function::Read) return;
    if (chances_.append != 0 && one.argument == nil) {
      one.result = someOf(one.key);
    } else {
      one.result = random_.below(4) == 0 ? nil : value();
    }
  }

  // What some of the appends make, in the order of calls or backwards.
  ValueId someOf(ValueId key) {
    std::vector<ValueId> items;
    for (const Operation& operation : operations_) {
      const bool appends = operation.function == Function::Append && operation.key == key;
      if (appends && random_.below(3) != 0) items.push_back(operation.argument);
    }
    if (random_.below(2) == 0) std::ranges::reverse(items);
    if (!chances_.strings) return values_.list(items);
    std::string bytes;
    for (const ValueId item : items) bytes += values_.text(item);
    return values_.string(bytes);
  }

  Random random_;
  const Chances& chances_;
  Values& values_;
  std::vector<Operation> operations_;
  std::map<ValueId, std::string> states_;
  std::uint64_t fresh_ = 0;
};

}  // namespace

void setBeginning(ObjectTraits& traits, const Chances& chances, Values& values) {
  if (chances.begins) traits.initial = chances.strings ? values.string("a") : values.atom("1");
  traits.nothingMayBeEmpty = chances.empties;
}

std::vector<Operation> smallHistory(std::uint64_t seed, const Chances& chances, Values& values) {
  return Generator(seed, chances, values).run();
}

}  // namespace raft::linear
