// Objects whose states are tables: a set, an unordered queue, several registers. The models behind
// objects.h.
#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "linear/models.h"

namespace raft::linear {
namespace {

// Tables from keys to numbers, which are 0 by default: the items of a set, the counts of a bag, the
// values of several registers.
//
// Only the *open* table is in memory as a whole. Each other one is a change of one number in a
// table nearer to the open one (Baker, "Shallow binding makes functional arrays fast", 1991). A
// search usually opens a neighbour next, which takes one step. Equal tables have equal hashes, and
// others differ except with probability 2^-64. Not for several threads at once.
class Tables {
 public:
  static constexpr StateId empty = 0;

  Tables() { hashes_.numberOf(0); }

  std::uint32_t at(StateId table, std::uint32_t key) const {
    open(table);
    return key < now_.size() ? now_[key] : 0;
  }
  StateId with(StateId table, std::uint32_t key, std::uint32_t value) {
    const std::uint32_t there = at(table, key);
    if (there == value) return table;
    if (key >= now_.size()) now_.resize(key + 1);
    const StateId out = hashes_.numberOf(hash(table) - hashOf(key, there) + hashOf(key, value));
    changes_.resize(hashes_.size());
    changes_[out] = {table, key, value};  // one step away, even if it was known before
    return out;
  }
  // The sum over all keys whose number is not 0.
  std::uint64_t hash(StateId table) const { return hashes_[table]; }
  static std::uint64_t hashOf(std::uint32_t key, std::uint32_t value) {
    return value == 0 ? 0 : mixBits(mixBits(std::uint64_t{key} << 32 | value) + 1);
  }

  // The first key whose number is not 0. Requires that there is one.
  std::uint32_t firstKey(StateId table) const {
    open(table);
    std::uint32_t key = 0;
    while (now_[key] == 0) ++key;
    return key;
  }
  // The number of each key.
  const std::vector<std::uint32_t>& all(StateId table) const {
    open(table);
    return now_;
  }
  std::uint64_t bytes() const { return hashes_.bytes() + bytesOf(changes_, now_); }

 private:
  struct Change {
    StateId from = empty;
    std::uint32_t key = 0;
    std::uint32_t value = 0;
  };

  void open(StateId table) const {
    for (; table != open_; table = changes_[table].from) way_.push_back(table);
    for (; !way_.empty(); way_.pop_back()) {
      const Change next = changes_[way_.back()];
      changes_[open_] = {way_.back(), next.key, std::exchange(now_[next.key], next.value)};
      open_ = way_.back();
    }
  }

  States<std::uint64_t> hashes_ = {};
  mutable std::vector<Change> changes_ = {{}};  // by table, except the open one
  mutable StateId open_ = empty;
  mutable std::vector<std::uint32_t> now_ = {};  // the open table
  mutable std::vector<StateId> way_ = {};
};

using Item = std::uint32_t;  // the number of a value

// A set or an unordered queue.
class CollectionModel : public ObjectModel {
 public:
  using ObjectModel::ObjectModel;

  StateId initial() override { return Tables::empty; }
  // "{1 1 3}".
  std::string tell(StateId state) const override {
    std::vector<ValueId> items;
    const std::vector<std::uint32_t>& counts = tables_.all(state);
    for (Item item = 0; item < counts.size(); ++item) {
      items.insert(items.end(), counts[item], numbers_[item]);
    }
    std::ranges::sort(items);
    return "{" + tellItems(items, 10, values_) + "}";
  }

 protected:
  States<ValueId> numbers_ = {};
  Tables tables_ = {};
};

class SetModel final : public CollectionModel {
 public:
  explicit SetModel(const Subject& of) : CollectionModel(of) {
    for (const Operation& operation : part_) {
      std::vector<Item>& items = items_.emplace_back();
      if (operation.function != Function::Read) {
        items.push_back(numbers_.numberOf(operation.argument));
      } else if (operation.result != nil && operation.result != untold) {
        for (const ValueId value : values_.items(operation.result)) {
          items.push_back(numbers_.numberOf(value));
        }
        std::ranges::sort(items);
        items.erase(std::ranges::unique(items).begin(), items.end());
      }
      std::uint64_t& hash = hashes_.emplace_back(0);
      for (const Item item : items) hash += Tables::hashOf(item, 1);
    }
  }

  StateId step(StateId state, OperationId operation, bool responded) override {
    const Operation& deed = part_[operation];
    if (deed.function != Function::Read) {
      const StateId after =
          tables_.with(state, items_[operation][0], deed.function == Function::Add ? 1 : 0);
      const bool fits = (after == state) == (deed.outcome == Outcome::Mismatch);
      return fits || !responded || !tellsChange(operation) ? after : noState;
    }
    const bool told = responded && deed.result != untold;
    return !told || tables_.hash(state) == hashes_[operation] ? state : noState;
  }
  std::uint64_t bytes() const override {
    std::uint64_t items = 0;
    for (const std::vector<Item>& each : items_) items += bytesOf(each);
    return items + numbers_.bytes() + tables_.bytes() +
           bytesOf(items_, hashes_, shown_, tellers_, known_);
  }

  bool begins(const std::vector<Known>& known) override {
    onlyGrows_ = true;
    for (OperationId i = 0; i < part_.size(); ++i) {
      const bool removes = part_[i].function == Function::Remove;
      onlyGrows_ = onlyGrows_ && !(removes && known[i] != Known::Nothing);
    }
    readsLeft_ = 0;
    shown_.assign(numbers_.size(), 0);
    tellers_.assign(numbers_.size(), 0);
    countAll(known);
    return !onlyGrows_ || readsFit();
  }

  bool placed(OperationId operation, StateId before, StateId after) override {
    count(operation, static_cast<std::uint32_t>(-1));
    if (before == after) return true;
    // An operation without response may have had no effect, so try it only if it can be seen.
    const Item item = items_[operation][0];
    if (!hasResponse(operation) && readsLeft_ == 0 && tellers_[item] == 0) return false;
    return !onlyGrows_ || shown_[item] == readsLeft_;
  }
  void takenBack(OperationId operation, StateId, StateId) override { count(operation, 1); }
  bool harmless(StateId, OperationId operation) const override {
    if (onlyReads(operation)) return true;
    const Item item = items_[operation][0];
    const bool tells = hasResponse(operation) && tellsChange(operation);
    if (tells && part_[operation].outcome == Outcome::Mismatch) return true;
    if (tellers_[item] > (tells ? 1u : 0u)) return false;
    return readsLeft_ == 0 || (onlyGrows_ && shown_[item] == readsLeft_);
  }

 private:
  // An add or a remove that expects anything changes the set, unless its outcome is a mismatch.
  bool tellsChange(OperationId operation) const { return part_[operation].expected != nil; }
  // Whether the operation has a known result.
  bool shows(OperationId operation) const {
    return hasResponse(operation) && onlyReads(operation) && part_[operation].result != untold;
  }
  void count(OperationId operation, std::uint32_t difference) override {
    if (hasResponse(operation) && tellsChange(operation)) {
      tellers_[items_[operation][0]] += difference;
    }
    if (!shows(operation)) return;
    readsLeft_ += difference;
    for (const Item item : items_[operation]) shown_[item] += difference;
  }
  // Without removals, this decides: reads show more and more, each at the earliest time when all
  // its items can have been added.
  bool readsFit() const {
    std::vector<OperationId> reads;
    std::vector<std::uint32_t> call(numbers_.size(), never);      // the first that adds the item
    std::vector<std::uint32_t> response(numbers_.size(), never);  // the first
    for (OperationId i = 0; i < part_.size(); ++i) {
      if (shows(i)) reads.push_back(i);
      if (known_[i] == Known::Nothing || part_[i].function != Function::Add) continue;
      const Item item = items_[i][0];
      call[item] = std::min(call[item], part_[i].call);
      if (hasResponse(i)) response[item] = std::min(response[item], part_[i].response);
    }
    std::ranges::stable_sort(reads, {}, [&](OperationId i) { return items_[i].size(); });
    std::uint32_t now = 0;  // the time of the latest read; events count from 1 here
    std::vector<bool> isThere(numbers_.size());
    std::uint64_t there = 0;
    for (const OperationId read : reads) {
      const std::uint32_t before = now;
      now = std::max(now, part_[read].call + 1);
      for (const Item item : items_[read]) {
        if (isThere[item]) continue;
        // An earlier read would have shown an item that was certainly there.
        if (call[item] == never || response[item] < before) return false;
        now = std::max(now, call[item] + 1);
        isThere[item] = true;
        ++there;
      }
      if (there != items_[read].size() || now > part_[read].response) return false;
    }
    for (Item item = 0; item < isThere.size(); ++item) {
      if (!isThere[item] && response[item] < now) return false;
    }
    return true;
  }

  std::vector<std::vector<Item>> items_ = {};  // that an operation adds, removes or shows
  std::vector<std::uint64_t> hashes_ = {};     // of the same

  // Foresight without removals: all later reads show the items of a read.
  bool onlyGrows_ = false;
  std::uint32_t readsLeft_ = 0;              // to be placed
  std::vector<std::uint32_t> shown_ = {};    // for each item, the number of remaining reads with it
  std::vector<std::uint32_t> tellers_ = {};  // remaining operations with tellsChange(), by item
};

// An unordered queue: a dequeue removes any item.
class BagModel final : public CollectionModel {
 public:
  explicit BagModel(const Subject& of) : CollectionModel(of) {
    numbers_ = valuesIn(of);
    for (OperationId i = 0; i < part_.size(); ++i) {
      items_.push_back(numbers_.numberOf(enqueues(i) ? part_[i].argument : part_[i].result));
    }
  }

  // A dequeue without response takes the first item. That suffices: such dequeues matter only if a
  // later one finds the queue empty, and by then they must have taken all remaining items.
  StateId step(StateId state, OperationId operation, bool responded) override {
    const ValueId taken = part_[operation].result;
    const bool isEmpty = tables_.hash(state) == 0;
    Item item = items_[operation];
    if (enqueues(operation)) return tables_.with(state, item, tables_.at(state, item) + 1);
    if (!responded || taken == untold) {
      if (isEmpty) return state;
      item = tables_.firstKey(state);
    } else if (taken == nil) {
      return isEmpty ? state : noState;
    }
    const std::uint32_t count = tables_.at(state, item);
    return count == 0 ? noState : tables_.with(state, item, count - 1);
  }
  std::uint64_t bytes() const override {
    return numbers_.bytes() + tables_.bytes() + bytesOf(items_, uses_, known_);
  }

  bool begins(const std::vector<Known>& known) override {
    uses_.assign(numbers_.size(), {});
    findNothing_ = 0;
    countAll(known);
    return std::ranges::all_of(uses_, [](const Uses& its) { return its.dequeued <= its.enqueued; });
  }
  bool placed(OperationId operation, StateId, StateId) override {
    count(operation, static_cast<std::uint32_t>(-1));
    if (hasResponse(operation)) return true;
    // An operation without response may have had no effect, so try it only if it helps.
    return enqueues(operation) ? uses_[items_[operation]].dequeued != 0 : findNothing_ != 0;
  }
  void takenBack(OperationId operation, StateId, StateId) override { count(operation, 1); }
  bool harmless(StateId, OperationId operation) const override {
    if (enqueues(operation)) return findNothing_ == 0;
    return dequeues(operation) && part_[operation].result != nil &&
           uses_[items_[operation]].dequeued == 1;
  }

 private:
  struct Uses {  // by the remaining operations
    std::uint32_t enqueued = 0;
    std::uint32_t dequeued = 0;
  };

  bool enqueues(OperationId operation) const {
    return part_[operation].function == Function::Enqueue;
  }
  // Whether the operation is known to have dequeued an item or found none.
  bool dequeues(OperationId operation) const {
    return !enqueues(operation) && hasResponse(operation) && part_[operation].result != untold;
  }
  void count(OperationId operation, std::uint32_t difference) override {
    Uses& its = uses_[items_[operation]];
    if (enqueues(operation)) {
      its.enqueued += difference;
    } else if (dequeues(operation)) {
      (part_[operation].result == nil ? findNothing_ : its.dequeued) += difference;
    }
  }

  std::vector<Item> items_ = {};   // that an operation enqueues or dequeues
  std::vector<Uses> uses_ = {};    // of each item
  std::uint32_t findNothing_ = 0;  // remaining dequeues that find nothing
};

// Several registers, with transactions that read and write some of them at once. Lists support
// append, and an empty list equals a missing value.
class RegistersModel final : public ObjectModel {
 public:
  explicit RegistersModel(const Subject& of) : ObjectModel(of) {
    contentOf(nil);
    for (const Operation& operation : part_) {
      std::vector<Step>& steps = steps_.emplace_back();
      // The values that were read are only in the response, at the same places.
      const bool told = operation.result != untold;
      for (const ValueId each : values_.items(told ? operation.result : operation.argument)) {
        const auto parts = values_.items(each);
        const char function = values_.text(parts[0])[0];
        const Content content = function == 'a' ? parts[2] : contentOf(parts[2]);
        steps.push_back({function, parts[1], content, told});
      }
    }
  }

  StateId initial() override { return Tables::empty; }
  StateId step(StateId state, OperationId operation, bool responded) override {
    for (const auto& [function, key, content, told] : steps_[operation]) {
      const Content there = tables_.at(state, key);
      if (function == 'r') {
        if (responded && told && there != content) return noState;
      } else {
        const bool writes = function == 'w';
        state = tables_.with(state, key, writes ? content : contents_.numberOf({there, content}));
      }
    }
    return state;
  }

  bool onlyReads(OperationId operation) const override {
    return std::ranges::all_of(steps_[operation], [](const Step& s) { return s.function == 'r'; });
  }
  std::string tell(StateId state) const override {
    std::string out;
    const std::vector<Content>& contents = tables_.all(state);
    for (ValueId key = 0; key < contents.size(); ++key) {
      if (contents[key] == 0) continue;
      out += (out.empty() ? "" : ", ") + values_.tell(key) + " " + tellContent(contents[key]);
    }
    return "{" + out + "}";
  }
  std::uint64_t bytes() const override {
    std::uint64_t steps = 0;
    for (const std::vector<Step>& each : steps_) steps += bytesOf(each);
    return steps + bytesOf(steps_) + contents_.bytes() + tables_.bytes();
  }

 private:
  // 0: nothing. Otherwise an earlier content and an item after it, or `noState` and a value.
  using Content = StateId;
  struct Step {
    char function;  // r, w or a
    ValueId key;
    Content content;  // that is read or written, or the value that is appended
    bool told;        // whether a read value is known
  };

  Content contentOf(ValueId value) {
    if (!values_.isList(value)) return contents_.numberOf({noState, value});
    Content content = 0;
    for (const ValueId item : values_.items(value)) content = contents_.numberOf({content, item});
    return content;
  }
  std::string tellContent(Content content) const {
    if (contents_[content].first == noState) return values_.tell(contents_[content].second);
    std::vector<ValueId> items;
    for (; contents_[content].first != noState; content = contents_[content].first) {
      items.insert(items.begin(), contents_[content].second);
    }
    return "[" + values_.tell(items) + "]";
  }

  std::vector<std::vector<Step>> steps_ = {};  // of each operation
  States<std::pair<Content, ValueId>> contents_ = {};
  Tables tables_ = {};
};

}  // namespace

ModelPointer setModel(const Subject& of) { return std::make_unique<SetModel>(of); }
ModelPointer bagModel(const Subject& of) { return std::make_unique<BagModel>(of); }
ModelPointer registersModel(const Subject& of) { return std::make_unique<RegistersModel>(of); }

}  // namespace raft::linear
