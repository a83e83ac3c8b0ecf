#include "linear/linearizability_test_support.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "linear/plain_object_test_support.h"

namespace raft::linear {
namespace {

// All orders, one after another, until `visit` says that it is enough.
class Orders {
 public:
  Orders(const ObjectTraits& traits, const std::vector<Operation>& operations, const Values& values)
      : object_{traits, values}, operations_(operations), placed_(operations.size()) {}

  template <class Visit>
  bool any(Visit visit) {
    bool all = true;
    for (OperationId i = 0; i < operations_.size(); ++i) {
      all = all && (placed_[i] || operations_[i].response == never);
    }
    if (all && visit(before_)) return true;
    for (OperationId i = 0; i < operations_.size(); ++i) {
      if (placed_[i] || !isNext(i)) continue;
      const Operation& operation = operations_[i];
      const std::map<ValueId, std::string> saved = states_;
      std::string& state = states_.try_emplace(operation.key, object_.initial()).first->second;
      before_.push_back({i, state});
      placed_[i] = true;
      const bool possible = object_.perform(state, operation, operation.response != never);
      const bool found = possible && any(visit);
      placed_[i] = false;
      before_.pop_back();
      states_ = saved;
      if (found) return true;
    }
    return false;
  }

  const std::map<ValueId, std::string>& states() const { return states_; }

 private:
  bool isNext(OperationId i) const {
    for (OperationId j = 0; j < operations_.size(); ++j) {
      if (!placed_[j] && operations_[j].response < operations_[i].call) return false;
    }
    return true;
  }

  PlainObject object_;
  const std::vector<Operation>& operations_;
  std::vector<bool> placed_;
  std::map<ValueId, std::string> states_;
  std::vector<std::pair<OperationId, std::string>>
      before_;  // what was placed, and the state before
};

// Until the event `last`.
std::vector<Operation> cut(const std::vector<Operation>& operations, std::uint32_t last) {
  std::vector<Operation> out;
  for (Operation operation : operations) {
    if (operation.call > last) continue;
    if (operation.response > last) operation.response = never;
    out.push_back(operation);
  }
  return out;
}

// The first response with which there is no order any more.
OperationId culpritOf(const ObjectTraits& traits, const std::vector<Operation>& part,
                      const Values& values) {
  std::map<std::uint32_t, OperationId> responses;
  for (OperationId i = 0; i < part.size(); ++i) {
    if (part[i].response != never) responses[part[i].response] = i;
  }
  for (const auto& [when, operation] : responses) {
    if (!isLinearizable(traits, cut(part, when), values)) return operation;
  }
  return never;
}

// In which states the culprit can have happened.
std::set<std::string> statesAround(const Operation& culprit, const ObjectTraits& traits,
                                   const std::vector<Operation>& part, const Values& values) {
  std::vector<Operation> before = cut(part, culprit.response - 1);
  const auto it = std::ranges::find(before, culprit.call, &Operation::call);
  const OperationId id = static_cast<OperationId>(it - before.begin());
  std::set<std::string> states;
  Orders(traits, before, values).any([&](const auto& order) {
    for (const auto& [operation, state] : order) {
      if (operation == id) states.insert(state);
    }
    return false;
  });
  return states;
}

}  // namespace

bool isLinearizable(const ObjectTraits& traits, const std::vector<Operation>& operations,
                    const Values& values) {
  return Orders(traits, operations, values).any([](const auto&) { return true; });
}

std::string whatIsWrongWith(const std::vector<OperationId>& order, const ObjectTraits& traits,
                            const std::vector<Operation>& part, const Values& values) {
  const PlainObject object{traits, values};
  std::string state = object.initial();
  std::vector<bool> placed(part.size());
  std::uint32_t latestCall = 0;
  for (const OperationId i : order) {
    const Operation& operation = part[i];
    const std::string name = "operation " + std::to_string(i);
    if (placed[i]) return name + " happens twice";
    placed[i] = true;
    if (operation.response < latestCall) return name + " happens after one called later";
    latestCall = std::max(latestCall, operation.call);
    if (!object.perform(state, operation, operation.response != never)) {
      return name + " would have responded otherwise";
    }
  }
  for (OperationId i = 0; i < part.size(); ++i) {
    if (!placed[i] && part[i].response != never) return std::to_string(i) + " does not happen";
  }
  return "";
}

std::string whatIsWrongWithTheExplanation(const ObjectTraits& traits,
                                          const std::vector<Operation>& operations,
                                          const Values& values) {
  for (const std::vector<Operation>& part : partsOf(operations)) {
    const OperationId culprit = culpritOf(traits, part, values);
    const std::unique_ptr<Model> model = modelOf(traits, part, values);
    const std::vector<Interval> intervals = intervalsOf(part);
    const auto found = explain(intervals, *model, linearize(intervals, *model));
    if (culprit == never) {
      if (found) return "it explains what is linearizable";
      continue;
    }
    if (!found) return "it explains nothing";
    if (found->culprit != culprit) {
      return "culprit " + std::to_string(found->culprit) + " instead of " + std::to_string(culprit);
    }
    // The order is of what had responded when the last one before the culprit did.
    std::uint32_t last = 0;
    for (const Operation& operation : part) {
      if (operation.response < part[culprit].response) last = std::max(last, operation.response);
    }
    std::vector<Operation> before = part;
    for (Operation& operation : before) {
      if (operation.response > last) operation.response = never;
    }
    const std::string wrong = whatIsWrongWith(found->order, traits, before, values);
    if (!wrong.empty()) return "the order: " + wrong;
    if (!found->exact || found->possible.empty()) return "it is not exact";
    const auto states = statesAround(part[culprit], traits, part, values);
    if (states.size() != found->possible.size()) {
      return std::to_string(found->possible.size()) + " states are possible instead of " +
             std::to_string(states.size());
    }
  }
  return "";
}

std::string text(const std::vector<Operation>& operations, const Values& values) {
  static constexpr const char* names[] = {"read", "write", "cas", "append", "delete"};
  std::string out;
  for (const Operation& operation : operations) {
    out += std::to_string(operation.call) + "-" +
           (operation.response == never ? "never" : std::to_string(operation.response)) + " " +
           values.tell(operation.key) + " " + names[static_cast<int>(operation.function)] + " " +
           values.tell(operation.expected) + " " + values.tell(operation.argument) + " → " +
           values.tell(operation.result) +
           (operation.outcome == Outcome::Mismatch ? " mismatch" : "") + "\n";
  }
  return out;
}

}  // namespace raft::linear
