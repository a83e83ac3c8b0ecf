#include "linear/objects.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <span>
#include <string>
#include <tuple>
#include <utility>

#include "linear/models.h"

namespace raft::linear {

const char* nameOf(Function function) {
  switch (function) {
    case Function::Read: return "read";
    case Function::Write: return "write";
    case Function::CompareAndSet: return "compare-and-set";
    case Function::Append: return "append";
    case Function::Delete: return "delete";
    case Function::Add: return "add";
    case Function::Remove: return "remove";
    case Function::Acquire: return "acquire";
    case Function::Release: return "release";
    case Function::Enqueue: return "enqueue";
    case Function::Dequeue: return "dequeue";
    case Function::Transact: break;
  }
  return "transaction";
}

namespace {

// Whether the positions of a log count from 0, according to the longest list that was read under
// the same key.
bool countsFromZero(const std::vector<Operation>& operations, const Values& values) {
  std::map<ValueId, std::span<const ValueId>> longest;
  for (const Operation& operation : operations) {
    if (operation.function != Function::Read || !values.isList(operation.result)) continue;
    std::span<const ValueId>& items = longest[operation.key];
    if (values.items(operation.result).size() > items.size()) {
      items = values.items(operation.result);
    }
  }
  std::int64_t forZero = 0;  // operations for this, minus those against it
  for (const Operation& operation : operations) {
    const bool append = operation.function == Function::Append;
    const ValueId entry = append ? operation.argument : operation.result;
    const auto position = values.countOf(append ? operation.result : operation.argument);
    if (!position) continue;
    if (*position == 0) return true;
    const std::span<const ValueId> items = longest[operation.key];
    if (*position >= items.size()) continue;
    forZero += (items[*position] == entry ? 1 : 0) - (items[*position - 1] == entry ? 1 : 0);
  }
  return forZero > 0;
}

}  // namespace

ObjectTraits traitsOf(ObjectKind kind, const std::vector<Operation>& operations,
                      const Values& values) {
  ObjectTraits traits{.kind = kind};
  bool lists = kind == ObjectKind::Log;
  for (const Operation& operation : operations) {
    const bool append = operation.function == Function::Append;
    traits.appends = traits.appends || append;
    lists = lists || values.isList(operation.result) ||
            (append && !values.isString(operation.argument));
  }
  traits.lists = lists && (traits.appends || kind == ObjectKind::Log);
  traits.firstPosition = kind == ObjectKind::Log && !countsFromZero(operations, values) ? 1 : 0;
  return traits;
}

std::vector<Part> partsOf(const std::vector<Operation>& operations) {
  std::vector<Part> parts;
  std::map<ValueId, std::size_t> partOfKey;
  for (const Operation& operation : operations) {
    const auto [at, isNew] = partOfKey.emplace(operation.key, parts.size());
    if (isNew) parts.emplace_back();
    parts[at->second].push_back(operation);
  }
  return parts;
}

OperationId placeIn(const std::vector<Operation>& operations, const Operation& operation) {
  const auto place = std::ranges::lower_bound(operations, operation.call, {}, &Operation::call);
  return static_cast<OperationId>(place - operations.begin());
}

std::vector<Interval> intervalsOf(const Part& part) {
  std::vector<Interval> intervals;
  for (const Operation& each : part) intervals.push_back({each.call, each.response});
  // Equal operations are in the order of their responses, or else of their calls.
  std::vector<OperationId> order(part.size());
  std::iota(order.begin(), order.end(), 0u);
  std::ranges::stable_sort(order, {}, [&](OperationId i) { return part[i].response; });
  using Deed = std::tuple<bool, Function, Outcome, ValueId, ValueId, ValueId, ValueId>;
  std::map<Deed, OperationId> latest;
  for (const OperationId i : order) {
    const Operation& its = part[i];
    const bool responded = its.response != never;
    if (responded && its.function == Function::Read) continue;
    const auto [at, isNew] = latest.emplace(Deed(responded, its.function, its.outcome, its.argument,
                                                 its.expected, its.result, its.version),
                                            i);
    if (isNew) continue;
    intervals[i].equal = std::exchange(at->second, i);
  }
  return intervals;
}

std::unique_ptr<Model> modelOf(const ObjectTraits& traits, const Part& part, const Values& values) {
  const Subject subject{traits, part, values};
  switch (traits.kind) {
    case ObjectKind::Versioned: return versionedModel(subject);
    case ObjectKind::Counter: return counterModel(subject);
    case ObjectKind::Set: return setModel(subject);
    case ObjectKind::Queue: return queueModel(subject);
    case ObjectKind::Bag: return bagModel(subject);
    case ObjectKind::Registers: return registersModel(subject);
    case ObjectKind::Log: return sequenceModel(subject);
    case ObjectKind::Register:
    case ObjectKind::Mutex:
    case ObjectKind::KeyValue: break;
  }
  // If an empty string is both written and read, it does not mean a missing value.
  const auto writesEmpty = [&](const Operation& operation) {
    return operation.function != Function::Read && values.isEmptyString(operation.argument);
  };
  const auto readsEmpty = [&](const Operation& its) { return values.isEmptyString(its.result); };
  const bool keepsEmpty =
      traits.nothingMayBeEmpty && std::ranges::any_of(part, readsEmpty) &&
      (values.isEmptyString(traits.initial) || std::ranges::any_of(part, writesEmpty));
  return traits.appends || keepsEmpty ? sequenceModel(subject) : registerModel(subject);
}

std::optional<Culprit> firstCulprit(const ObjectTraits& traits, const std::vector<Part>& parts,
                                    const std::vector<Linearization>& found, const Values& values,
                                    const Limits& limits) {
  std::optional<Culprit> first;
  std::uint32_t response = never;
  std::uint32_t left = 16;
  for (std::uint32_t i = 0; i < parts.size() && left > 0; ++i) {
    if (found[i].verdict != Verdict::NotLinearizable) continue;
    --left;
    std::unique_ptr<Model> model = modelOf(traits, parts[i], values);
    std::optional<Explanation> why = explain(intervalsOf(parts[i]), *model, found[i], limits);
    if (!why || parts[i][why->culprit].response >= response) continue;
    response = parts[i][why->culprit].response;
    first = {i, std::move(*why), std::move(model)};
  }
  return first;
}

namespace {

// The possible values: "1", "1 or 2", "1, 2, 3 or one of 7 others".
std::string orList(const std::vector<StateId>& states, const Model& model) {
  constexpr std::size_t most = 3;
  const std::size_t shown = states.size() <= most + 1 ? states.size() : most;
  std::string out;
  for (std::size_t i = 0; i < shown; ++i) {
    if (i > 0) out += i + 1 == states.size() ? " or " : ", ";
    out += model.tell(states[i]);
  }
  if (shown < states.size()) {
    out += " or one of " + std::to_string(states.size() - shown) + " others";
  }
  return out;
}

struct Why : Subject {
  const Explanation& explanation;
  const ObjectModel& model;
  const std::function<std::string(OperationId)>& nameOf;
  Reason reason = {};
  const Operation& culprit = part[explanation.culprit];

  std::string named(OperationId operation) {
    reason.witnesses.push_back(operation);
    return nameOf(operation);
  }
  // The first operation with this property, or `never`.
  template <class Property>
  OperationId first(Property property) const {
    const auto found = std::ranges::find_if(part, property);
    return found == part.end() ? never : static_cast<OperationId>(found - part.begin());
  }

  // The source of a value.
  std::string whereItCameFrom(ValueId value) {
    const std::string told = values.tell(value);
    const auto makesIt = [&](const Operation& other) {
      return &other != &culprit && other.function != Function::Read &&
             other.outcome != Outcome::Mismatch && other.argument == value;
    };
    const auto isEarlier = [&](const Operation& other) { return other.call < culprit.response; };
    const OperationId maker = first(makesIt);
    if (maker == never || !isEarlier(part[maker])) {
      if (value == traits.initial) {
        const OperationId other = first([&](const Operation& put) {
          return put.function == Function::Write && put.response < culprit.call;
        });
        if (other == never) return "";
        return named(other) + " had put something there before, and nothing removes it.";
      }
      if (maker != never) return told + " is written only later, by " + named(maker) + ".";
      reason.unwritten = value;
      return "No operation wrote " + told + ".";
    }
    const auto alsoMakesIt = [&](const Operation& other) {
      return &other != &part[maker] && makesIt(other) && isEarlier(other);
    };
    if (std::ranges::any_of(part, alsoMakesIt)) return "";  // so this explains nothing
    // Another operation that certainly came after it and before the culprit.
    const OperationId other = first([&](const Operation& its) {
      const bool changes = its.function == Function::Write || its.function == Function::Delete ||
                           (its.function == Function::CompareAndSet && its.outcome == Outcome::Ok &&
                            its.expected != its.argument);
      return changes && !makesIt(its) && part[maker].response < its.call &&
             its.response < culprit.call;
    });
    if (other == never) return "";
    const std::string source = named(maker);
    return told + " came from " + source + ", and " + named(other) + " had replaced it before.";
  }

  std::string whatCanHaveBeenThere() const {
    // For a dequeue without response, the model of a bag tries only one item.
    const bool anything = std::ranges::any_of(part, [&](const Operation& operation) {
      return operation.function == Function::Dequeue && operation.response > culprit.response;
    });
    if (explanation.possible.empty() || (traits.kind == ObjectKind::Bag && anything)) return "";
    return "Between its call and its response the value can only have been " +
           orList(explanation.possible, model) + ".";
  }

  std::string positions() {
    if (explanation.possible.empty()) return "";
    const OperationId owner = first([&](const Operation& other) {
      return other.function == Function::Append && other.result == culprit.result &&
             other.response < culprit.response;
    });
    if (owner != never) return "It was told the position of " + named(owner) + ".";
    std::vector<std::uint64_t> next;
    for (StateId state : explanation.possible) next.push_back(model.nextPosition(state));
    const auto [least, most] = std::ranges::minmax(next);
    return "Its position can only have been " + std::to_string(least) +
           (most > least ? " to " + std::to_string(most) : "") + ".";
  }

  // The first of these items that no operation had added by then.
  std::string itemNobodyAdded(std::span<const ValueId> items, Function adds, const char* added) {
    std::vector<ValueId> there;
    for (const Operation& operation : part) {
      const bool isEarlier = operation.call < culprit.response;
      if (isEarlier && operation.function == adds) there.push_back(operation.argument);
    }
    std::ranges::sort(there);
    for (const ValueId item : items) {
      if (std::ranges::binary_search(there, item)) continue;
      return std::string("Nobody had ") + added + " " + values.tell(item) + " by then.";
    }
    return "";
  }
  std::string itemNobodyAppended() {
    // No append writes the items of a written list.
    const OperationId written = first([&](const Operation& other) {
      return other.call < culprit.response && other.function != Function::Read &&
             other.function != Function::Append && values.isList(other.argument);
    });
    const bool tells = values.isList(culprit.result) && !values.isList(traits.initial);
    if (!tells || written != never) return "";
    return itemNobodyAdded(values.items(culprit.result), Function::Append, "appended");
  }

  std::string sentence() {
    const bool appends = traits.kind == ObjectKind::Log || traits.appends;
    std::string cause;
    switch (culprit.function) {
      case Function::Append:
        if (traits.kind == ObjectKind::Log) return positions();
        cause = itemNobodyAppended();
        break;
      case Function::CompareAndSet:
        cause = whereItCameFrom(culprit.expected);
        if (culprit.outcome == Outcome::Mismatch) {
          cause = "It says that " + values.tell(culprit.expected) + " was not there.";
        }
        break;
      case Function::Read:
        if (appends) {
          cause = itemNobodyAppended();
        } else if (traits.kind != ObjectKind::Counter && traits.kind != ObjectKind::Set) {
          cause = whereItCameFrom(culprit.result);
        }
        break;
      case Function::Dequeue:
        if (culprit.result != nil) {
          cause = itemNobodyAdded({&culprit.result, 1}, Function::Enqueue, "enqueued");
        }
        break;
      default: break;
    }
    const std::string possible = whatCanHaveBeenThere();
    return cause + (cause.empty() || possible.empty() ? "" : " ") + possible;
  }
};

}  // namespace

Reason reasonOf(const Explanation& explanation, const Model& model,
                const std::function<std::string(OperationId)>& nameOf) {
  const auto& its = static_cast<const ObjectModel&>(model);
  Why why{its.subject(), explanation, its, nameOf};
  why.reason.sentence = why.sentence();
  return std::move(why.reason);
}

}  // namespace raft::linear
