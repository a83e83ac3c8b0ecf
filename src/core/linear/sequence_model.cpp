// Objects with append: a log, or a string or a list under a key. The model behind objects.h.
//
// Lists are equal if the same items were appended in the same order, and strings if their bytes
// are.
#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "linear/models.h"
#include "text/text.h"

namespace raft::linear {
namespace {

constexpr std::uint64_t emptyHash = 0x9e3779b97f4a7c15;

// Works as if each byte or item were appended alone.
constexpr std::uint64_t withItem(std::uint64_t hash, std::uint64_t item) {
  return mixBits(hash + 0x9e3779b97f4a7c15 * (item + 1));
}

class SequenceModel final : public ObjectModel {
 public:
  explicit SequenceModel(const Subject& of) : ObjectModel(of) {
    lists_.numberOf({.hash = 1});          // absent
    lists_.numberOf({.hash = emptyHash});  // empty
    initial_ = stateOf(traits_.initial);
    for (const Operation& operation : part_) {
      StateId& seen = seen_.emplace_back(noState);
      const bool reads = operation.function == Function::Read;
      const bool whole = traits_.kind == ObjectKind::Log
                             ? reads && operation.argument == nil
                             : reads || operation.function == Function::Append;
      if (whole && operation.result != untold) seen = stateOf(operation.result);
      if (operation.function == Function::CompareAndSet) seen = stateOf(operation.expected);
    }
  }

  StateId initial() override { return initial_; }
  StateId step(StateId state, OperationId operation, bool responded) override {
    const Operation& deed = part_[operation];
    const StateId seen = seen_[operation];
    if (deed.function == Function::Read) {
      return !responded || reads(state, operation) ? state : noState;
    }
    if (deed.function == Function::Append) {
      const auto position = isClaim(operation) ? values_.countOf(deed.result) : std::nullopt;
      if (responded && position && *position != nextPosition(state)) return noState;
      const StateId after = appended(state, deed.argument);
      return responded && seen != noState && seen != after ? noState : after;
    }
    if (deed.function == Function::CompareAndSet) {
      const bool equal = seen == state;
      if (responded && equal == (deed.outcome == Outcome::Mismatch)) return noState;
      if (!equal) return state;
    }
    return responded && needsKey(operation) && state == absent ? noState : stateOf(deed.argument);
  }

  // For a long list, the end is more useful than the beginning.
  std::string tell(StateId state) const override {
    constexpr std::uint32_t most = 40;
    if (state == absent) return "nothing";
    if (isWhole(state)) return values_.tell(lists_[state].last);
    std::string out;
    if (!traits_.lists) {
      for (; state > empty && out.size() <= most; state = lists_[state].before) {
        out.insert(0, values_.text(lists_[state].last));
      }
      if (out.size() <= most) return text::inQuotes(out);
      return text::inQuotes(out.substr(out.size() - most)).insert(1, "…");
    }
    for (; state > empty && out.size() < most; state = lists_[state].before) {
      out.insert(0, values_.tell(lists_[state].last) + (out.empty() ? "" : " "));
      if (isWhole(state)) return out + " and more";
    }
    return (state > empty ? "[… " : "[") + out + "]";
  }

  std::uint64_t bytes() const override {
    return lists_.bytes() + living_.bytes() + bytesOf(seen_, known_, readers_, claims_);
  }

  bool begins(const std::vector<Known>& known) override {
    observers_ = wholeReads_ = writes_ = 0;
    readers_.assign(lists_.size(), 0);
    countAll(known);
    appendsAlone_ = initial_ == absent && writes_ == 0;
    seesDeadStates_ = false;
    for (OperationId i = 0; i < known.size(); ++i) {
      const bool compares = part_[i].outcome == Outcome::Mismatch || seen_[i] == noState;
      seesDeadStates_ = seesDeadStates_ || (observes(i) && compares);
    }
    living_ = {};
    for (const StateId state : {absent, empty}) living_.numberOf(lists_[state].hash);
    if (appendsAlone_) return readsFit() && claimsFit();
    for (const StateId state : seen_) {
      if (state != noState) addLiving(state);
    }
    return true;
  }

  bool placed(OperationId operation, StateId before, StateId after) override {
    count(operation, static_cast<std::uint32_t>(-1));
    if (before == after) return true;
    if (!hasResponse(operation) && observers_ == 0) return false;
    // An append of an empty string to nothing: reads of it may come before and after.
    if (after == empty) return true;
    if (!appendsAlone_) return lives(after) || mayDie(operation);
    // Values never become shorter.
    if (before < readers_.size() && readers_[before] != 0) return false;
    if (wholeReads_ != 0 && !lives(after)) return false;
    if (!traits_.lists || lists_[before].length >= claims_.size()) return true;
    const OperationId owner = claims_[lists_[before].length];
    return owner == never || owner == operation;
  }
  void takenBack(OperationId operation, StateId, StateId) override { count(operation, 1); }
  bool harmless(StateId, OperationId operation) const override {
    return onlyReads(operation) || observers_ == 0;
  }
  StateId canonical(StateId state) const override {
    if (observers_ == 0) return noState - 1;
    return appendsAlone_ || lives(state) ? state : noState - 2;
  }

  std::uint64_t nextPosition(StateId state) const override {
    return lists_[state].length + traits_.firstPosition;
  }

 private:
  static constexpr StateId absent = 0;
  static constexpr StateId empty = 1;

  // Whether the value was written as one, and is neither a string nor a list here.
  bool isWhole(StateId state) const { return state > empty && lists_[state].before == absent; }

  StateId appended(StateId state, ValueId value) {
    if (state == absent) state = empty;
    List list = lists_[state];
    list.last = value;
    if (traits_.lists) {
      list.hash = withItem(list.hash, value);
      ++list.length;
      return lists_.after(state, list);
    }
    const std::string_view bytes = values_.text(value);
    for (const char byte : bytes) list.hash = withItem(list.hash, static_cast<unsigned char>(byte));
    list.length += bytes.size();
    list.before = state;
    return bytes.empty() ? state : lists_.numberOf(list);
  }

  // The state after a write of `value`.
  StateId stateOf(ValueId value) {
    if (value == nil) return absent;
    if (traits_.lists && traits_.nothingMayBeEmpty && values_.isEmptyString(value)) return empty;
    if (traits_.lists && values_.isList(value)) {
      StateId state = empty;
      for (const ValueId item : values_.items(value)) state = appended(state, item);
      return state;
    }
    if (!traits_.lists && values_.isString(value)) return appended(empty, value);
    return lists_.numberOf({.hash = mixBits(value), .length = 1, .last = value});
  }

  bool reads(StateId state, OperationId operation) const {
    const Operation& read = part_[operation];
    const StateId seen = seen_[operation];
    // For a missing value, a read may also return an empty string or list.
    if (seen != noState) return seen == state || (state == absent && seen == empty);
    if (read.result == untold) return true;
    const std::uint64_t position = values_.countOf(read.argument).value_or(0);
    const bool isThere = position >= traits_.firstPosition && position < nextPosition(state);
    if (!isThere) return read.result == nil;
    return lists_.itemAt(state, position - traits_.firstPosition + 1) == read.result;
  }

  bool isClaim(OperationId operation) const {
    return traits_.kind == ObjectKind::Log && part_[operation].function == Function::Append &&
           part_[operation].result != untold;
  }
  // A delete that expects anything has found its key.
  bool needsKey(OperationId operation) const {
    return part_[operation].function == Function::Delete && part_[operation].expected != nil;
  }
  bool observes(OperationId operation) const {
    if (!hasResponse(operation)) return false;
    if (onlyReads(operation)) return part_[operation].result != untold;
    return seen_[operation] != noState || isClaim(operation) || needsKey(operation);
  }
  bool writes(OperationId operation) const {
    return !onlyReads(operation) && part_[operation].function != Function::Append;
  }
  // Whether the search goes on after this operation has led to a dead state. An append without a
  // response can be left out instead, and only a write leads to a value that is read.
  bool mayDie(OperationId operation) const {
    if (seesDeadStates_) return true;
    return (hasResponse(operation) || writes(operation)) && (writes_ != 0 || wholeReads_ == 0);
  }
  void count(OperationId operation, std::uint32_t difference) override {
    if (writes(operation)) writes_ += difference;
    if (!observes(operation)) return;
    observers_ += difference;
    const StateId state = seen_[operation];
    if (state == noState) return;
    wholeReads_ += difference;
    // Reads of a missing value may return the empty one.
    readers_[state == empty ? absent : state] += difference;
  }

  bool lives(StateId state) const { return living_.find(lists_[state].hash) != noState; }
  // Adds all beginnings of a value, the longest first, until one is there.
  void addLiving(StateId state) {
    if (lives(state)) return;
    const auto isNew = [&](std::uint64_t hash) {
      const std::uint32_t size = living_.size();
      return living_.numberOf(hash) == size;
    };
    if (traits_.lists || lists_[state].before != empty) {
      while (isNew(lists_[state].hash)) state = lists_[state].before;
      return;
    }
    // A string that was read or is expected is one piece.
    beginnings_.assign(1, emptyHash);
    for (const char byte : values_.text(lists_[state].last)) {
      beginnings_.push_back(withItem(beginnings_.back(), static_cast<unsigned char>(byte)));
    }
    while (isNew(beginnings_.back())) beginnings_.pop_back();
  }

  // Whether all reads are beginnings of the longest one.
  bool readsFit() {
    StateId longest = empty;
    for (OperationId i = 0; i < part_.size(); ++i) {
      if (!observes(i) || seen_[i] == noState) continue;
      if (isWhole(seen_[i])) return false;  // no append makes it
      if (lists_[seen_[i]].length > lists_[longest].length) longest = seen_[i];
    }
    addLiving(longest);
    for (OperationId i = 0; i < part_.size(); ++i) {
      if (observes(i) && seen_[i] != noState && !lives(seen_[i])) return false;
    }
    return true;
  }
  // Whether each position was returned once.
  bool claimsFit() {
    claims_.assign(part_.size(), never);
    for (OperationId i = 0; i < part_.size(); ++i) {
      const bool claims = observes(i) && isClaim(i);
      const auto position = claims ? values_.countOf(part_[i].result) : std::nullopt;
      if (!position) continue;
      const std::uint64_t place = *position - traits_.firstPosition;
      if (place >= claims_.size() || claims_[place] != never) return false;
      claims_[place] = i;
    }
    return true;
  }

  Lists lists_ = {};
  StateId initial_ = absent;
  std::vector<StateId> seen_ = {};  // the whole value that an operation reads, makes or expects

  // Foresight.
  std::uint32_t observers_ = 0;   // operations to be placed whose response depends on the state
  std::uint32_t wholeReads_ = 0;  // of those, the ones in seen_
  std::vector<std::uint32_t> readers_ = {};  // the same by state
  std::uint32_t writes_ = 0;                 // operations to be placed that may replace the value
  bool seesDeadStates_ = false;              // a response may need one, such as a mismatch
  bool appendsAlone_ = false;                // then each read begins with every earlier one
  std::vector<OperationId> claims_ = {};     // the operation whose response names the position
  // The hashes of all values with which a read or expected value begins. If there are writes, too,
  // any other state stays dead after any append, until a write.
  States<std::uint64_t> living_ = {};
  std::vector<std::uint64_t> beginnings_ = {};  // memory for addLiving()
};

}  // namespace

ModelPointer sequenceModel(const Subject& of) { return std::make_unique<SequenceModel>(of); }

}  // namespace raft::linear
