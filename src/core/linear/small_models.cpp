// A counter, a register with versions, and a queue. The models behind objects.h.
#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "linear/models.h"

namespace raft::linear {
namespace {

// Its numbers are modulo 2^64.
class CounterModel final : public ObjectModel {
 public:
  explicit CounterModel(const Subject& of) : ObjectModel(of) {
    for (OperationId i = 0; i < part_.size(); ++i) {
      numbers_.push_back(numberOf(onlyReads(i) ? part_[i].result : part_[i].argument));
    }
  }

  StateId initial() override { return states_.numberOf(numberOf(traits_.initial)); }
  StateId step(StateId state, OperationId operation, bool responded) override {
    const std::uint64_t number = numbers_[operation];
    if (!onlyReads(operation)) return states_.numberOf(states_[state] + number);
    const bool told = responded && part_[operation].result != untold;
    return !told || states_[state] == number ? state : noState;
  }
  std::string tell(StateId state) const override {
    return std::to_string(static_cast<std::int64_t>(states_[state]));
  }
  std::uint64_t bytes() const override { return states_.bytes() + bytesOf(numbers_); }

 private:
  std::uint64_t numberOf(ValueId value) const {
    return static_cast<std::uint64_t>(values_.wholeOf(value).value_or(0));
  }

  std::vector<std::uint64_t> numbers_ = {};  // that operations add or read
  States<std::uint64_t> states_ = {};
};

// Each write, and each successful compare-and-set, creates the next version.
class VersionedModel final : public ObjectModel {
 public:
  using ObjectModel::ObjectModel;

  StateId initial() override { return states_.numberOf({0, traits_.initial}); }
  StateId step(StateId state, OperationId operation, bool responded) override {
    const Operation& deed = part_[operation];
    const auto [version, value] = states_[state];
    const auto isVersion = [&](std::uint64_t expected) {
      return !responded || values_.countOf(deed.version).value_or(expected) == expected;
    };
    if (deed.function == Function::Read) {
      const bool fits = !responded || deed.result == untold || deed.result == value;
      return fits && isVersion(version) ? state : noState;
    }
    const bool compares = deed.function == Function::CompareAndSet;
    if (compares || deed.expected != nil) {
      const bool equal =
          compares ? deed.expected == value : values_.countOf(deed.expected) == version;
      if (responded && equal != (deed.outcome == Outcome::Ok)) return noState;
      if (!equal) return state;
    }
    if (!isVersion(version + 1)) return noState;
    return states_.numberOf({version + 1, deed.argument});
  }

  std::string tell(StateId state) const override {
    const auto& [version, value] = states_[state];
    return values_.tell(value) + " as version " + std::to_string(version);
  }
  std::uint64_t bytes() const override { return states_.bytes(); }

 private:
  States<std::pair<std::uint64_t, ValueId>> states_ = {};  // the number of writes, and the value
};

// A state is the list of all enqueued items. Its length tells which are left: the latest ones.
class QueueModel final : public ObjectModel {
 public:
  explicit QueueModel(const Subject& of) : ObjectModel(of) {
    lists_.numberOf({});
    for (std::size_t i = 0; i < part_.size(); ++i) powers_.push_back(powers_.back() * hashBase);
  }

  StateId initial() override { return 0; }
  StateId step(StateId state, OperationId operation, bool responded) override {
    const Operation& deed = part_[operation];
    List list = lists_[state];
    if (deed.function == Function::Enqueue) {
      list.hash = list.hash * hashBase + hashOfItem(deed.argument);
      ++list.length;
      list.last = deed.argument;
      return lists_.after(state, list);
    }
    const bool told = responded && deed.result != untold;
    if (list.length == 0) return told && deed.result != nil ? noState : state;
    const ValueId item = lists_.itemAt(state, list.depth - list.length + 1);
    if (told && deed.result != item) return noState;
    --list.length;
    list.hash -= hashOfItem(item) * powers_[list.length];
    return lists_.numberOf(list);
  }

  std::string tell(StateId state) const override {
    std::vector<ValueId> items(lists_[state].length);
    for (auto item = items.rbegin(); item != items.rend(); ++item) {
      *item = lists_[state].last;
      state = lists_[state].before;
    }
    return "[" + tellItems(items, 5, values_) + "]";
  }
  std::uint64_t bytes() const override {
    return lists_.bytes() + bytesOf(powers_, leaving_, byLeaving_, isPlaced_);
  }

  bool begins(const std::vector<Known>& known) override {
    struct Uses {
      std::uint32_t enqueued = 0;
      std::uint32_t dequeued = 0;
      Leaving leaving = {};
    };
    std::map<ValueId, Uses> uses;
    bool anyMayLeave = false;  // some dequeue took an unknown item
    for (OperationId i = 0; i < part_.size(); ++i) {
      if (known[i] == Known::Nothing) continue;
      const Operation& deed = part_[i];
      if (enqueues(i)) {
        ++uses[deed.argument].enqueued;
      } else if (known[i] == Known::Call || deed.result == untold) {
        anyMayLeave = true;
      } else if (deed.result != nil) {
        Uses& its = uses[deed.result];
        ++its.dequeued;
        its.leaving = {deed.call, deed.response};
      }
    }
    leaving_.assign(part_.size(), {});
    byLeaving_.clear();
    for (OperationId i = 0; i < part_.size(); ++i) {
      if (known[i] == Known::Nothing || !enqueues(i)) continue;
      const Uses& its = uses[part_[i].argument];
      if (its.enqueued == 1 && its.dequeued == 1) leaving_[i] = its.leaving;
      // Items that are never dequeued come after all others.
      if (its.dequeued == 0 && !anyMayLeave) leaving_[i].earliest = never;
      byLeaving_.push_back(i);
    }
    std::ranges::sort(byLeaving_, {}, [&](OperationId i) { return leaving_[i].latest; });
    for (std::uint32_t i = 0; i < byLeaving_.size(); ++i) leaving_[byLeaving_[i]].place = i;
    isPlaced_.assign(part_.size(), 0);
    next_ = 0;
    return std::ranges::all_of(
        uses, [](const auto& its) { return its.second.dequeued <= its.second.enqueued; });
  }

  bool placed(OperationId operation, StateId, StateId) override {
    if (!enqueues(operation)) return true;
    isPlaced_[operation] = 1;
    while (next_ < byLeaving_.size() && isPlaced_[byLeaving_[next_]]) ++next_;
    return next_ == byLeaving_.size() ||
           leaving_[byLeaving_[next_]].latest >= leaving_[operation].earliest;
  }
  void takenBack(OperationId operation, StateId, StateId) override {
    if (!enqueues(operation)) return;
    isPlaced_[operation] = 0;
    next_ = std::min(next_, leaving_[operation].place);
  }

 private:
  static constexpr std::uint64_t hashBase = 0x9e3779b97f4a7c15;
  static std::uint64_t hashOfItem(ValueId item) { return mixBits(std::uint64_t{item} + 1); }
  // The time when a value that is enqueued and dequeued once leaves.
  struct Leaving {
    std::uint32_t earliest = 0;    // the call
    std::uint32_t latest = never;  // the response
    std::uint32_t place = 0;       // in byLeaving_
  };

  bool enqueues(OperationId operation) const {
    return part_[operation].function == Function::Enqueue;
  }

  Lists lists_ = {};
  std::vector<std::uint64_t> powers_ = {1};

  // Foresight: the first item to leave must have come first.
  std::vector<Leaving> leaving_ = {};        // of each enqueue
  std::vector<OperationId> byLeaving_ = {};  // enqueues, in order of Leaving::latest
  std::vector<std::uint8_t> isPlaced_ = {};
  std::uint32_t next_ = 0;  // the first remaining one in byLeaving_
};

}  // namespace

ModelPointer counterModel(const Subject& of) { return std::make_unique<CounterModel>(of); }
ModelPointer versionedModel(const Subject& of) { return std::make_unique<VersionedModel>(of); }
ModelPointer queueModel(const Subject& of) { return std::make_unique<QueueModel>(of); }

}  // namespace raft::linear
