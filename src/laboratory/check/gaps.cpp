// Finds what the operations of a history lack, and what their responses say beyond the model.
#include <algorithm>
#include <format>
#include <map>
#include <optional>
#include <ranges>
#include <set>

#include "check/reading.h"

namespace raft::check {
namespace {

using linear::Function;
using linear::nil;
using linear::ObjectKind;
using linear::Operation;
using linear::untold;
using linear::ValueId;

bool stores(Function function) {
  return function == Function::Write || function == Function::CompareAndSet ||
         function == Function::Append;
}

std::string withoutValue(const Call& call, std::string_view lack) {
  return std::format(
      "this {} {}: expected \"value\", also if it is null, 0 or empty (in Go, without omitempty)",
      call.told.function, lack);
}

class GapFinder {
 public:
  GapFinder(History& history, const std::vector<Call>& calls) : history_(history), calls_(calls) {}

  void find() {
    for (const Operation& operation : history_.operations) {
      if (stores(operation.function) && isZeroValue(operation.argument)) {
        keysWithZero_.insert(operation.key);
      }
    }
    for (std::size_t i = 0; i < calls_.size(); ++i) {
      const Call& call = calls_[i];
      const Operation& operation = history_.operations[i];
      if (isQuestion(call.function) && call.ending == Ending::Unknown) continue;
      if (history_.keyed) lookAtKey(call);
      if (call.argument == untold) lookAtMissingValue(call, operation);
      if (call.outcome == linear::Outcome::Mismatch) lookAtMismatch(call, operation);
      if (call.function == Function::CompareAndSet) lookAtFound(call, operation);
      if (call.ending == Ending::Done) lookAtSuccess(call, operation);
    }
  }

 private:
  void lookAtSuccess(const Call& call, const Operation& operation) {
    if (isQuestion(call.function)) return lookAtAnswer(call, operation);
    if (call.function == Function::Transact) return lookAtSteps(call, operation);
    if (call.function == Function::Write && writesTellOld_) return lookAtOldValue(call, operation);
    if (setTellsChanges_ && truthIn(call).has_value()) return lookAtChange(call, operation);
    if (saysMore(call, operation)) return doubtResult(call, operation);
    if (call.function == Function::Delete) lookAtDelete(call, operation);
  }

  // Whether any call that has succeeded has this property.
  template <class Property>
  bool anySuccess(Property property) const {
    return std::ranges::any_of(std::views::zip(calls_, history_.operations), [&](const auto& both) {
      const auto& [call, operation] = both;
      return call.ending == Ending::Done && property(call, operation);
    });
  }

  // Whether the numbers that writes return may be previous values. One constant 0 or 1 is a status.
  bool mayWritesTellNumbers() const {
    std::set<std::uint64_t> results;
    bool storesNumbers = false;
    for (const auto& [call, operation] : std::views::zip(calls_, history_.operations)) {
      storesNumbers |= stores(call.function) && values_.countOf(operation.argument).has_value();
      const std::optional<std::uint64_t> result = values_.countOf(call.result);
      const bool isEcho = call.result == call.argument;
      if (call.function == Function::Write && result && !isEcho) results.insert(*result);
    }
    return storesNumbers && (results.size() > 1 || results.upper_bound(1) != results.end());
  }

  bool isOf(ObjectKind kind) const { return history_.model->kind == kind; }
  void open(std::uint32_t line, std::string sentence) {
    history_.doubts.add(Doubt::Kind::Open, {line, 1}, std::move(sentence));
  }
  void reread(std::uint32_t line, const Operation& instead, std::string sentence) {
    Doubts& doubts = history_.doubts;
    const std::uint32_t place = doubts.add(Doubt::Kind::Accuses, {line, 1}, std::move(sentence));
    doubts.all[place].reread(instead, {line, 1});
  }
  // The text of a value that is no collection, without the colon of a keyword.
  std::string_view bareText(ValueId value) const {
    if (value == untold || values_.isList(value) || values_.isSet(value)) return {};
    const std::string_view text = values_.text(value);
    return text.substr(!values_.isString(value) && text.starts_with(':') ? 1 : 0);
  }

  Form wordOf(ValueId value) const {
    return {.kind = Form::Kind::String, .text = std::string(bareText(value))};
  }

  // Whether Go's omitempty leaves the value out.
  bool isZeroValue(ValueId value) const {
    return value == nil || isNo(value) || values_.isEmptyString(value) ||
           (values_.isList(value) && values_.items(value).empty());
  }

  void lookAtKey(const Call& call) {
    if (call.key == nil) {
      return open(call.told.callLine,
                  "this operation has no key, and others have one: expected a key in each, also "
                  "if it is 0 or empty");
    }
    if (!keys_.insert(call.key).second || bareText(call.key).empty()) return;
    const auto [first, isNew] = spellings_.emplace(bareText(call.key), call.key);
    if (isNew) return;
    open(call.told.callLine, std::format("the keys {} and {} may be one: expected one spelling",
                                         values_.tell(first->second), values_.tell(call.key)));
  }

  void lookAtMissingValue(const Call& call, Operation operation) {
    constexpr Function needValue[] = {Function::Write, Function::Append, Function::Add,
                                      Function::Remove};
    if (!std::ranges::contains(needValue, call.function)) return;
    std::string sentence = withoutValue(call, "has no value");
    if (call.function != Function::Write || !onlyEqualityCounts_) {
      return open(call.told.callLine, std::move(sentence));
    }
    // If a value that nobody reads fits here, every value does.
    operation.argument = values_.atom("#missing");
    reread(call.told.callLine, operation, std::move(sentence));
  }

  // If other reads have a value, this one has omitted a zero. That means a missing key, unless some
  // operation writes a zero.
  void lookAtMissingAnswer(const Call& call, Operation operation) {
    std::string sentence = withoutValue(call, "succeeds without a value");
    const bool isCounter = isOf(ObjectKind::Counter);
    const bool isPlain = isCounter || isOf(ObjectKind::Register) || isOf(ObjectKind::KeyValue);
    if (!isPlain || !readsTellValues_ || call.success.hasFound == true ||
        keysWithZero_.contains(call.key)) {
      return open(call.endLine, std::move(sentence));
    }
    operation.result = isCounter ? values_.atom("0") : nil;
    reread(call.endLine, operation, std::move(sentence));
  }

  void lookAtAnswer(const Call& call, const Operation& operation) {
    if (call.result == untold) return lookAtMissingAnswer(call, operation);
    const bool isNothing = call.result == nil || values_.isEmptyString(call.result);
    if (isNothing && call.success.hasFound == true && !keysWithZero_.contains(call.key) &&
        !history_.initialGiven) {
      return open(call.endLine,
                  "this read finds the key, but no value, and no operation writes an empty one: "
                  "expected the value, or \"found\": false");
    }
    if (!isOf(ObjectKind::Set) || !values_.isList(call.result)) return;
    const auto items = values_.items(call.result);
    if (std::set(items.begin(), items.end()).size() == items.size()) return;
    open(call.endLine, "this read shows an item twice, and no set does: expected each item once");
  }

  void lookAtMismatch(const Call& call, Operation operation) {
    const ValueId shown = call.result;
    if (isOf(ObjectKind::Versioned) || shown == untold || isZeroValue(shown) ||
        shown == operation.argument || shown == operation.expected || endingOfWord(wordOf(shown))) {
      return;
    }
    operation.function = Function::Read;
    operation.outcome = linear::Outcome::Ok;
    operation.argument = operation.expected = nil;
    operation.result = shown;
    reread(call.endLine, operation,
           "this cas may return the value that it found: expected a read with that value, or no "
           "result");
  }

  void lookAtDelete(const Call& call, Operation operation) {
    // Go's omitempty leaves false out.
    if (!call.success.hasFound.value_or(!deletesTellFound_)) return doubtDelete(call, operation);
    if (truthIn(call) != true && call.success.hasFound != true) return;
    operation.expected = values_.atom("true");  // the model then requires the key
    reread(call.endLine, operation,
           "this delete may say that its key existed: expected \"status\": ok instead of its "
           "result, if it only succeeded");
  }

  void lookAtFound(const Call& call, Operation operation) {
    const std::optional<bool> found = call.success.hasFound;
    const bool differs = call.outcome == linear::Outcome::Mismatch;
    if (!found || (!differs && (*found || operation.expected == nil))) return;
    operation.expected = nil;
    if (!*found) {
      operation.function = Function::Read;
      operation.outcome = linear::Outcome::Ok;
      operation.argument = operation.result = nil;
      operation.version = untold;
    }
    reread(call.endLine, operation,
           "this cas may say whether its key exists: expected \"status\": ok, mismatch or not "
           "found instead of that field");
  }

  void lookAtOldValue(const Call& call, Operation operation) {
    if (call.result == untold) return;
    const bool isMissing = isZeroValue(call.result) && !keysWithZero_.contains(call.key) &&
                           call.result != history_.traits.initial;
    operation.function = Function::CompareAndSet;
    operation.expected = isMissing ? nil : call.result;
    reread(call.endLine, operation,
           std::format("the result of this {} may be the previous value: expected that, the value "
                       "of the call or none, and any failure as the outcome",
                       call.told.function));
  }

  void lookAtChange(const Call& call, Operation operation) {
    operation.expected = values_.atom("true");  // the model then judges the outcome
    if (truthIn(call) == false) operation.outcome = linear::Outcome::Mismatch;
    reread(call.endLine, operation,
           "the result may say whether the set changed: expected that or no result, and any "
           "failure as the outcome");
  }

  void lookAtSteps(const Call& call, const Operation& operation) {
    const auto asked = values_.items(operation.argument);
    for (std::size_t i = 0; i < asked.size(); ++i) {
      const auto step = values_.items(asked[i]);
      const bool reads = values_.text(step[0]) == "r";
      if (reads && call.result == untold) {
        return open(call.endLine,
                    "this txn succeeds without a value: expected its steps, with what they read");
      }
      if (reads || operation.result == untold) continue;
      const ValueId echo = values_.items(values_.items(call.result)[i])[2];
      if (echo != nil && echo != step[2]) {
        return open(call.endLine,
                    "this txn writes other values than in its call: expected the same ones");
      }
    }
  }

  bool isNo(ValueId value) const { return bareText(value) == "false" || bareText(value) == "0"; }
  // The result as yes or no. In a set, it may be an echo instead.
  std::optional<bool> truthIn(const Call& call) const {
    if (call.isOkEvent && call.result == call.argument) return std::nullopt;
    return truthOf(wordOf(call.result));
  }

  // Whether the result of a change is more than an echo, an acknowledgement, or what the model
  // judges.
  bool saysMore(const Call& call, const Operation& operation) const {
    ValueId result = call.result;
    if (result == untold || result == call.argument) return false;
    // A zero may be a mismatch, even if it is also the old or the new value.
    if (call.function == Function::CompareAndSet && isNo(result) && !casTellsValues_) {
      return !call.success.hasSwapped();
    }
    const bool isNumbered = isOf(ObjectKind::Log) || isOf(ObjectKind::Versioned);
    if (isNumbered && values_.isList(result) && values_.items(result).size() == 2) {
      result = values_.items(result)[1];
      if (values_.isList(call.argument) && values_.items(call.argument).size() == 2 &&
          values_.items(call.argument)[1] == result) {
        return false;
      }
    } else if (operation.result != untold) {
      return false;
    }
    if (result == nil || result == operation.argument || result == operation.expected) return false;
    return !isAcknowledgement(call, result);
  }

  bool isAcknowledgement(const Call& call, ValueId result) const {
    const Form word = wordOf(result);
    if (values_.isEmptyString(result) || word.text == "true") return true;
    if (endingOfWord(word) == Ending::Done) return true;
    switch (call.function) {
      case Function::Write:
        if (writesMayTellNumbers_ && values_.countOf(result)) return false;
        [[fallthrough]];
      case Function::Append:
      case Function::Enqueue:
        // An output may be a revision or a length. But to Knossos, the value of an ok is the one
        // that was written, unless Go has left it unset.
        return call.isOkEvent ? word.text == "0" : values_.countOf(result).has_value();
      case Function::CompareAndSet:
        return word.text == "1" || (word.text == "0" && call.success.hasSwapped());
      case Function::Acquire:
      case Function::Release: return !isNo(result) && !endingOfWord(word);  // such as a token
      default: return word.text == "1" && !isOf(ObjectKind::Counter);
    }
  }

  void doubtDelete(const Call& call, Operation operation) {
    operation.function = Function::Read;
    operation.result = nil;
    reread(call.endLine, operation,
           "this delete may have failed or found no key: expected \"status\": ok, fail or "
           "not found instead of its result or \"found\"");
  }

  void doubtResult(const Call& call, Operation operation) {
    if (call.function == Function::Delete && isNo(call.result)) return doubtDelete(call, operation);
    std::string sentence = std::format(
        "this {} is answered with a value that its call does not have, and the model does not "
        "judge it: expected the value of the call or none, and any failure as the outcome",
        call.told.function);
    const bool mayBeAll = values_.isString(call.result) || values_.isList(call.result);
    if (call.function != Function::Append || !isOf(ObjectKind::KeyValue) || !mayBeAll) {
      return open(call.endLine, std::move(sentence));
    }
    // The result is the whole new value, or the old one as in MIT 6.5840.
    operation.result = call.result;
    if (values_.isString(call.result) && values_.isString(call.argument)) {
      const std::string told(values_.text(call.result));
      const std::string added(values_.text(call.argument));
      if (!told.ends_with(added)) operation.result = values_.string(told + added);
    }
    reread(call.endLine, operation, std::move(sentence));
  }

  History& history_;
  const std::vector<Call>& calls_;
  linear::Values& values_ = history_.values;
  const bool onlyEqualityCounts_ = std::ranges::none_of(calls_, [](const Call& call) {
    return call.function == Function::Append || call.outcome == linear::Outcome::Mismatch;
  });
  const bool readsTellValues_ = std::ranges::any_of(calls_, [](const Call& call) {
    return isQuestion(call.function) && call.ending == Ending::Done && call.result != untold;
  });
  const bool deletesTellFound_ = std::ranges::any_of(calls_, [](const Call& call) {
    return call.function == Function::Delete && call.success.hasFound == true;
  });
  const bool casTellsValues_ = anySuccess([this](const Call& call, const Operation&) {
    return call.function == Function::CompareAndSet && values_.countOf(call.result) > 1u;
  });
  const bool writesMayTellNumbers_ = mayWritesTellNumbers();
  const bool writesTellOld_ =
      (isOf(ObjectKind::Register) || isOf(ObjectKind::KeyValue)) &&
      anySuccess([this](const Call& call, const Operation& operation) {
        return call.function == Function::Write && saysMore(call, operation);
      });
  const bool setTellsChanges_ =
      isOf(ObjectKind::Set) && anySuccess([this](const Call& call, const Operation& operation) {
        return !isQuestion(call.function) && isNo(call.result) && saysMore(call, operation);
      });
  std::set<ValueId> keysWithZero_ = {};
  std::set<ValueId> keys_ = {};
  std::map<std::string, ValueId> spellings_ = {};
};

}  // namespace

void doubtGaps(History& history, const std::vector<Call>& calls) {
  GapFinder(history, calls).find();
}

}  // namespace raft::check
