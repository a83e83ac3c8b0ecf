// A register, with compare-and-set: the model behind objects.h. Its states are its values. A mutex
// is one that is nil while it is free, and `untold` while somebody holds it.
#include <algorithm>
#include <bit>
#include <cstdint>
#include <utility>
#include <vector>

#include "linear/models.h"

namespace raft::linear {
namespace {

class RegisterModel final : public ObjectModel {
 public:
  explicit RegisterModel(const Subject& of)
      : ObjectModel(of), states_(valuesIn(of)), initial_(states_.numberOf(traits_.initial)) {
    for (const Operation& operation : part_) {
      Deed& deed = deeds_.emplace_back();
      if (traits_.kind == ObjectKind::Mutex) {
        deed = {.needs = initial_, .makes = states_.numberOf(untold)};
        if (operation.function == Function::Release) std::swap(deed.needs, deed.makes);
      } else if (operation.function != Function::Read) {
        deed.makes = states_.numberOf(operation.argument);
        deed.differs = operation.outcome == Outcome::Mismatch;
        const bool compares = operation.function == Function::CompareAndSet;
        if (compares) deed.needs = states_.numberOf(operation.expected);
      } else if (operation.result != untold) {
        // An empty string that no operation wrote may mean a missing value.
        const bool empty = traits_.nothingMayBeEmpty && values_.isEmptyString(operation.result);
        deed.needs = states_.numberOf(empty ? nil : operation.result);
      }
    }
  }

  StateId initial() override { return initial_; }
  StateId step(StateId state, OperationId operation, bool responded) override {
    const auto& [needs, makes, differs] = deeds_[operation];
    const bool fits = needs == noState || needs == state;
    if (makes == noState) return fits || !responded ? state : noState;
    if (responded && needsKey(operation) && state == makes) return noState;
    if (responded && fits == differs) return noState;
    return fits ? makes : state;
  }

  std::string tell(StateId state) const override {
    if (traits_.kind == ObjectKind::Mutex) return state == initial_ ? "nobody" : "a holder";
    return values_.tell(states_[state]);
  }
  std::uint64_t bytes() const override {
    return states_.bytes() + bytesOf(deeds_, known_, outlook_, steps_, next_);
  }

  bool begins(const std::vector<Known>& known) override {
    outlook_.assign(states_.size(), {});
    unequal_ = finders_ = 0;
    const bool compares = std::ranges::any_of(
        deeds_, [](const Deed& deed) { return deed.needs != noState && deed.makes != noState; });
    steps_.assign(compares && states_.size() <= few ? few * few : 0, 0);
    next_.assign(steps_.empty() ? 0 : few, 0);
    countAll(known);
    for (StateId state = 0; state < outlook_.size(); ++state) {
      const Outlook& its = outlook_[state];
      if (its.needed != 0 && its.given == 0 && state != initial_) return false;
      if (!isGivenAsOftenAsTaken(state, initial_)) return false;
    }
    return reachesAllFrom(initial_) && zonesFit();
  }

  bool placed(OperationId operation, StateId before, StateId after) override {
    count(operation, static_cast<std::uint32_t>(-1));
    if (!isGivenAsOftenAsTaken(before, after) || !isGivenAsOftenAsTaken(after, after)) return false;
    if (before == after) return true;
    if (!reachesAllFrom(after)) return false;
    // An overwritten value must not be needed again, unless it is written again.
    if (outlook_[before].needed != 0 && outlook_[before].given == 0) return false;
    // An operation without response may have had no effect, so try it only if it helps.
    return hasResponse(operation) || !unused(after) || (finders_ != 0 && states_[before] == nil);
  }
  void takenBack(OperationId operation, StateId, StateId) override { count(operation, 1); }
  // If no operation needs the current value, an unneeded write does no harm.
  bool harmless(StateId state, OperationId operation) const override {
    const auto& [needs, makes, differs] = deeds_[operation];
    if (makes == noState) return true;
    return needs == noState && finders_ == 0 && unused(state) && unused(makes);
  }
  StateId canonical(StateId state) const override {
    return unused(state) && (finders_ == 0 || states_[state] != nil) ? states_.size() : state;
  }

 private:
  // A read needs a value, a write makes one, and a compare-and-set does both.
  struct Deed {
    StateId needs = noState;  // for a read, also: any
    StateId makes = noState;
    bool differs = false;  // a compare-and-set found another value than it needs
  };
  // The uses of a value in the remaining operations.
  struct Outlook {
    std::uint32_t needed = 0;  // operations with a response that need it
    std::uint32_t allows = 0;  // operations without a response that need it
    // If the value before was another one:
    std::uint32_t given = 0;  // operations that may write it …
    std::uint32_t wrote = 0;  // … without a condition
    // Compare-and-sets with a response that replace it.
    std::uint32_t taken = 0;
  };

  // A delete that expects anything has found its key.
  bool needsKey(OperationId operation) const {
    return part_[operation].function == Function::Delete && part_[operation].expected != nil;
  }

  void count(OperationId operation, std::uint32_t difference) override {
    const auto& [needs, makes, differs] = deeds_[operation];
    const bool responded = hasResponse(operation);
    if (responded && needsKey(operation)) finders_ += difference;
    if (differs && responded) {
      unequal_ += difference;
      return;
    }
    if (needs != noState && responded) outlook_[needs].needed += difference;
    if (makes == noState) return;
    if (needs != noState && !responded) outlook_[needs].allows += difference;
    if (makes == needs) return;
    outlook_[makes].given += difference;
    if (needs == noState) {
      outlook_[makes].wrote += difference;
      return;
    }
    if (responded) outlook_[needs].taken += difference;
    if (steps_.empty()) return;
    std::uint32_t& steps = steps_[needs * few + makes];
    steps += difference;
    const std::uint64_t bit = std::uint64_t{1} << makes;
    next_[needs] = steps != 0 ? next_[needs] | bit : next_[needs] & ~bit;
  }

  // A value that only one operation writes is there once, from before the first response of an
  // operation with it until after the last call of one. Gibbons and Korach ("Testing shared
  // memories", 1997) call that its zone. This checks if the register can have had these values one
  // after another. It is sufficient if each value has one write, otherwise only necessary.
  bool zonesFit() const {
    struct Zone {  // events count from 1, because the initial value comes before them
      std::uint32_t firstResponse = never;
      std::uint32_t lastCall = 0;
      std::uint32_t written = 0;
    };
    std::vector<Zone> zones(states_.size());
    zones[initial_].firstResponse = 0;
    for (OperationId i = 0; i < deeds_.size(); ++i) {
      const auto& [needs, makes, differs] = deeds_[i];
      if (known_[i] == Known::Nothing || differs) continue;
      const std::uint32_t call = part_[i].call + 1;
      const std::uint32_t response = hasResponse(i) ? part_[i].response + 1 : never;
      const bool changes = makes != noState && makes != needs;
      if (changes) zones[makes].written = call;
      for (const StateId state : {changes ? makes : noState, hasResponse(i) ? needs : noState}) {
        if (state == noState) continue;
        zones[state].firstResponse = std::min(zones[state].firstResponse, response);
        zones[state].lastCall = std::max(zones[state].lastCall, call);
      }
    }
    std::vector<Zone> once;
    for (StateId state = 0; state < zones.size(); ++state) {
      const std::uint32_t writes = state == initial_ ? 0 : 1;
      if (outlook_[state].given != writes || outlook_[state].needed == 0) continue;
      if (zones[state].firstResponse < zones[state].written) return false;  // read too early
      once.push_back(zones[state]);
    }
    std::ranges::sort(once, {},
                      [](const Zone& zone) { return std::min(zone.firstResponse, zone.lastCall); });
    std::uint32_t until = 0;
    for (const Zone& zone : once) {
      if (zone.firstResponse < until) return false;
      // Between its first response and its last call, the value was always there, and otherwise at
      // some time between its last call and its first response.
      if (zone.firstResponse < zone.lastCall) until = zone.lastCall;
    }
    return true;
  }

  // Whether the value can be there as often as compare-and-sets replace it, if the current value is
  // `state`. Each time needs another write.
  bool isGivenAsOftenAsTaken(StateId value, StateId state) const {
    return outlook_[value].taken <= outlook_[value].given + (value == state ? 1 : 0);
  }
  // Whether the remaining operations lead from `state` to every needed value.
  bool reachesAllFrom(StateId state) const {
    if (steps_.empty()) return true;
    std::uint64_t needed = 0;
    std::uint64_t reached = std::uint64_t{1} << state;
    for (StateId value = 0; value < states_.size(); ++value) {
      const std::uint64_t bit = std::uint64_t{1} << value;
      if (outlook_[value].needed != 0) needed |= bit;
      if (outlook_[value].wrote != 0) reached |= bit;
    }
    for (std::uint64_t left = reached; left != 0 && (needed & ~reached) != 0;) {
      const auto value = static_cast<std::uint32_t>(std::countr_zero(left));
      const std::uint64_t more = next_[value] & ~reached;
      reached |= more;
      left = (left & (left - 1)) | more;
    }
    return (needed & ~reached) == 0;
  }

  bool unused(StateId state) const {
    return unequal_ == 0 && outlook_[state].needed == 0 && outlook_[state].allows == 0;
  }

  States<ValueId> states_;
  const StateId initial_;
  std::vector<Deed> deeds_ = {};
  std::vector<Outlook> outlook_ = {};
  std::uint32_t unequal_ = 0;  // remaining operations that need another value
  std::uint32_t finders_ = 0;  // remaining deletes that need any value
  // For few values: the number of remaining compare-and-sets from one value to another ([from * few
  // + to]), and as bits the values that each one leads to.
  static constexpr std::uint32_t few = 64;
  std::vector<std::uint32_t> steps_ = {};
  std::vector<std::uint64_t> next_ = {};
};

}  // namespace

ModelPointer registerModel(const Subject& of) { return std::make_unique<RegisterModel>(of); }

}  // namespace raft::linear
