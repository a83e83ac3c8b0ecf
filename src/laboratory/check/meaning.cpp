// Finds the model of a history's calls, their keys, and the effect of each.
#include <algorithm>
#include <format>
#include <map>
#include <tuple>
#include <utility>

#include "check/outcome.h"
#include "check/reading.h"

namespace raft::check {
namespace {

using linear::Function;
using linear::nil;
using linear::ObjectKind;
using linear::Operation;
using linear::Outcome;
using linear::untold;
using linear::ValueId;

bool isNothing(ValueId value) { return value == untold || value == nil; }

// The steps of a transaction, each as [function key value] with the functions r, w and append.
// Untold if it is not a list of such steps.
ValueId stepsOf(ValueId transaction, linear::Values& values) {
  if (!values.isList(transaction)) return untold;
  const auto given = values.items(transaction);
  std::vector<ValueId> steps(given.begin(), given.end());
  for (ValueId& step : steps) {
    if (!values.isList(step) || values.items(step).size() != 3) return untold;
    const auto parts = values.items(step);
    std::vector<ValueId> own(parts.begin(), parts.end());
    const bool isWord = !values.isList(own[0]) && !values.isSet(own[0]);
    std::string_view function = isWord ? values.text(own[0]) : std::string_view();
    if (function.starts_with(":")) function.remove_prefix(1);
    const char* const name = function == "r" || function == "read"    ? "r"
                             : function == "w" || function == "write" ? "w"
                             : function == "append"                   ? "append"
                                                                      : nullptr;
    if (!name) return untold;
    own[0] = values.atom(name);
    step = values.list(own);
  }
  return values.list(steps);
}

// The steps of a call with the values that its response read. Untold if the response has other
// steps.
ValueId withWhatWasRead(ValueId steps, ValueId answer, linear::Values& values) {
  if (answer == untold) return untold;
  const auto asked = values.items(steps);
  const auto answered = values.items(answer);
  if (asked.size() != answered.size()) return untold;
  std::vector<ValueId> out(asked.begin(), asked.end());
  for (std::size_t i = 0; i < out.size(); ++i) {
    const auto step = values.items(out[i]);
    const auto told = values.items(answered[i]);
    if (step[0] != told[0] || step[1] != told[1]) return untold;
    if (values.text(step[0]) == "r") out[i] = answered[i];
  }
  return values.list(out);
}

class Interpreter {
 public:
  Interpreter(Calls calls, const HistoryOptions& options, MistakeList& mistakes)
      : calls_(std::move(calls)), options_(options), mistakes_(mistakes) {
    out_.values = std::move(calls_.values);
    out_.processes = std::move(calls_.processes);
    out_.notes = std::move(calls_.notes);
    out_.warnings = std::move(calls_.warnings);
    out_.doubts = std::move(calls_.doubts);
  }

  History run() {
    findKeys();
    out_.keyed = std::ranges::any_of(calls_.all, [](const Call& call) { return call.key != nil; });
    out_.model = options_.model ? options_.model : findModel();
    if (calls_.conditional) expectConditions();
    doubtOrder(calls_, out_.doubts);
    doubtOmittedFlags();
    for (const OtherEnding& other : calls_.others) reread(other);
    addOperations();
    findTraits();
    if (mistakes_.count() == 0) doubtGaps(out_, calls_.all);
    noteEmptyReads();
    return std::move(out_);
  }

 private:
  bool isOf(ObjectKind kind) const { return out_.model->kind == kind; }

  // The two items of a list of two.
  std::optional<std::pair<ValueId, ValueId>> pairOf(ValueId value) const {
    if (!values_.isList(value)) return std::nullopt;
    const auto items = values_.items(value);
    if (items.size() != 2) return std::nullopt;
    return std::pair(items[0], items[1]);
  }

  void badAnswer(const Call& call, std::string_view expected) {
    mistakes_.add({call.endLine, 1}, "{} is answered with {}: expected {}", call.told.function,
                  values_.tell(call.result), expected);
  }

  // Whether all values of the call may have the form [key value].
  bool hasKey(const Call& call) const {
    const auto asked = pairOf(call.argument);
    if (call.key != nil || !asked || asked->first == nil) return false;
    if (call.function == Function::CompareAndSet && !pairOf(asked->second)) return false;
    const bool reads = isQuestion(call.function) && call.outcome == Outcome::Ok;
    if (!reads || call.result == untold) return true;
    const auto answered = pairOf(call.result);
    return answered && answered->first == asked->first;
  }

  // jepsen.independent keeps many objects in one history, with their keys in the values.
  void findKeys() {
    if (!options_.independent && !calls_.tuples) {
      // A call that almost certainly has the form [key value]: a read of [4 nil], or a comparison
      // in [4 [1 2]].
      const auto asks = std::ranges::find_if(calls_.all, [&](const Call& call) {
        return hasKey(call) &&
               (call.function == Function::CompareAndSet ||
                (isQuestion(call.function) && pairOf(call.argument)->second == nil));
      });
      if (asks == calls_.all.end()) return;
      const auto other =
          std::ranges::find_if(calls_.all, [&](const Call& call) { return !hasKey(call); });
      if (other != calls_.all.end()) {
        // A register of lists explains such a cas, but no such read.
        if (!isQuestion(asks->function)) return;
        out_.doubts.add(
            Doubt::Kind::Open, other->at,
            std::format("line {} calls {} with {}, as if that were [key value], but "
                        "this call does not: expected that form in all calls or in none",
                        asks->told.callLine, asks->told.function, values_.tell(asks->argument)));
        return;
      }
    }
    if (!options_.independent) {
      out_.notes.push_back("The values are [key value], so each key is judged by itself.");
    }
    for (Call& call : calls_.all) unpack(call);
  }

  void unpack(Call& call) {
    if (!isNothing(call.argument)) {
      const auto asked = pairOf(call.argument);
      if (!asked) {
        return mistakes_.add(call.at, "{} found here: with --independent, expected [key value]",
                             values_.tell(call.argument));
      }
      std::tie(call.key, call.argument) = *asked;
    }
    if (isNothing(call.result)) return;
    const auto answered = pairOf(call.result);
    if (answered && answered->first == call.key) {
      call.result = answered->second;
    } else if (isQuestion(call.function) && call.outcome == Outcome::Ok) {
      mistakes_.add({call.told.responseLine, 1},
                    "{} of the key {} is answered with {}: expected [key value]",
                    call.told.function, values_.tell(call.key), values_.tell(call.result));
    }
  }

  // Whether writes have the argument [nil value] and the response [version value].
  bool tellsVersions() const {
    bool told = false;
    for (const Call& call : calls_.all) {
      if (call.function != Function::Write) continue;
      const auto asked = pairOf(call.argument);
      if (!asked || asked->first != nil) return false;
      const auto answered = pairOf(call.result);
      told = told || (answered && values_.countOf(answered->first));
    }
    return told;
  }

  const ModelEntry* findModel() const {
    if (calls_.conditional) return modelNamed("versioned-register");
    const auto uses = [&](std::string_view word) {
      return std::ranges::any_of(calls_.all,
                                 [&](const Call& call) { return call.told.function == word; });
    };
    // If all reads return strings, it is not a log.
    const auto readsString = [&](const Call& call) {
      return call.function == Function::Read && isNothing(call.argument) &&
             call.outcome == Outcome::Ok && values_.isString(call.result);
    };
    const bool keyValue = uses("get") || uses("put") || uses("delete") ||
                          (uses("append") && (uses("write") || uses("cas") ||
                                              std::ranges::any_of(calls_.all, readsString)));
    return modelNamed(keyValue          ? "kv"
                      : uses("append")  ? "log"
                      : tellsVersions() ? "versioned-register"
                      : uses("cas")     ? "cas-register"
                                        : "register");
  }

  // If one write requires a version, a write without one may mean "any version" or "version 0".
  void expectConditions() {
    const auto other = std::ranges::find_if(calls_.all, [&](const Call& call) {
      return call.function != Function::Read &&
             (call.function != Function::Write || !values_.countOf(call.expected));
    });
    if (!isOf(ObjectKind::Versioned)) {
      mistakes_.add({1, 1}, "the writes require versions, and --model {} has none: leave it out",
                    out_.model->flag);
    } else if (other != calls_.all.end()) {
      mistakes_.add(other->at,
                    "other writes require a version: expected only reads, and writes with a whole "
                    "number as their version");
    }
    out_.notes.emplace_back("A write takes effect only if its key has the version in its input.");
  }

  // Go leaves out a field with omitempty if it is false.
  void doubtOmittedFlags() {
    std::map<Function, int> flags;
    for (const Call& call : calls_.all) flags[call.function] |= call.success.flags;
    const bool readsTellFound = std::ranges::any_of(calls_.all, [](const Call& call) {
      return isQuestion(call.function) && call.success.hasFound == true;
    });
    for (std::uint32_t i = 0; i < calls_.all.size(); ++i) {
      const Call& call = calls_.all[i];
      const bool compares = call.function == Function::CompareAndSet;
      const bool lacksFlag =
          call.success.flags != flags[call.function] && (compares || !call.success.isStated);
      const bool lacksFound =
          readsTellFound && isQuestion(call.function) && !call.success.hasFound.has_value() &&
          (values_.countOf(call.result) == 0u || values_.isEmptyString(call.result));
      if (call.ending != Ending::Done || (!lacksFlag && !lacksFound)) continue;
      const std::uint32_t doubt = out_.doubts.add(
          Doubt::Kind::Either, {call.endLine, 1},
          "this operation lacks the field with which others say that they succeeded: expected it "
          "in each, also if it is false (in Go, without omitempty)");
      const Ending other = lacksFound ? Ending::Absent
                           : compares ? Ending::Mismatch
                                      : Ending::Failed;
      calls_.others.push_back({doubt, other, i});
    }
  }

  // Adds the operation of another ending to its doubt, unless it says the same.
  void reread(const OtherEnding& other) {
    const Call& call = calls_.all[other.call];
    const Operation instead = operationOf(endedAs(call, other.ending));
    const Outcome outcome = endedAs(call, call.ending).outcome;
    const bool saysNothing = outcome == Outcome::NotDone ||
                             (outcome == Outcome::Unknown && call.function == Function::Read);
    if (saysNothing && instead.outcome == Outcome::NotDone) return;
    out_.doubts.all[other.doubt].reread(instead, {call.endLine, 1});
  }

  Outcome outcomeOf(const Call& call, Ending ending) const {
    if (ending == Ending::Done) return Outcome::Ok;
    if (ending == Ending::Unknown) return Outcome::Unknown;
    const bool compares = call.function == Function::CompareAndSet;
    if (ending == Ending::Failed) {
      const bool isCompared =
          compares && options_.failedCasCompared && call.response != linear::never;
      return isCompared ? Outcome::Mismatch : Outcome::NotDone;
    }
    const bool looks = isQuestion(call.function) || call.function == Function::Delete || compares;
    if (ending == Ending::Absent && looks) return Outcome::Ok;
    return compares || call.expected != nil ? Outcome::Mismatch : Outcome::NotDone;
  }

  Call endedAs(Call call, Ending ending) const {
    call.ending = ending;
    call.outcome = outcomeOf(call, ending);
    if (ending == Ending::Absent) {
      call.result = isOf(ObjectKind::Counter) ? values_.atom("0") : nil;
    } else if (ending != Ending::Done) {
      call.version = untold;
      // A mismatch may show the value that it found.
      if (ending != Ending::Mismatch || values_.isList(call.result)) call.result = untold;
    }
    if (ending == Ending::Unknown) call.response = linear::never;
    return call;
  }

  // Leaves each call at the place of its operation.
  void addOperations() {
    for (Call& call : calls_.all) call = endedAs(call, call.ending);
    std::erase_if(calls_.all, [](const Call& call) { return call.outcome == Outcome::NotDone; });
    std::ranges::sort(calls_.all, {}, &Call::call);
    for (const Call& call : calls_.all) {
      out_.operations.push_back(operationOf(call));
      out_.told.push_back(call.told);
    }
  }

  Operation operationOf(const Call& call) {
    Operation operation = static_cast<const Operation&>(call);
    if (call.outcome == Outcome::NotDone) return operation;
    if (!calls_.conditional) operation.version = untold;
    operation.argument = nil;
    operation.result = untold;
    if (call.ending == Ending::Absent && call.outcome == Outcome::Ok &&
        !isQuestion(call.function)) {
      // A change that finds no key is a read of nothing.
      operation.function = Function::Read;
      operation.result = nil;
      return operation;
    }
    interpret(call, operation);
    if (operation.version != untold && !values_.countOf(operation.version)) {
      badAnswer(call, "[version value], with a whole number as the version");
    }
    // For a bag, the removed value is unknown, so the removal is uncertain.
    if (isOf(ObjectKind::Bag) && isQuestion(call.function) && call.result == untold) {
      operation.response = linear::never;
    }
    return operation;
  }

  // Sets the values and the version of the operation.
  void interpret(const Call& call, Operation& operation) {
    switch (call.function) {
      case Function::Read: return interpretRead(call, operation);
      case Function::Dequeue: operation.result = call.result; return;
      case Function::Delete:
      case Function::Acquire:
      case Function::Release: return;
      case Function::Transact: return interpretTransaction(call, operation);
      case Function::CompareAndSet:
      case Function::Write: return interpretWrite(call, operation);
      default: break;
    }
    if (call.argument != untold) operation.argument = call.argument;
    if (isOf(ObjectKind::Log)) {
      // The response is a position, perhaps with its value. Anything else is an echo.
      const auto pair = pairOf(call.result);
      const ValueId told = pair ? pair->first : call.result;
      if (values_.countOf(told)) operation.result = told;
    }
    if (isOf(ObjectKind::Counter) && !values_.wholeOf(operation.argument)) {
      mistakes_.add(call.at, "add is called with {}: expected a whole number",
                    values_.tell(operation.argument));
    }
    if (call.function == Function::Enqueue && operation.argument == nil) {
      mistakes_.add(call.at,
                    "enqueue is called without a value: expected one, since nil answers a dequeue "
                    "that finds nothing");
    }
  }

  void interpretWrite(const Call& call, Operation& operation) {
    const ValueId given = withoutVersion(call.argument, nullptr);
    if (pairOf(call.result)) withoutVersion(call.result, &operation.version);
    if (call.function == Function::Write) {
      if (given != untold) operation.argument = given;
    } else if (const auto values = pairOf(given)) {
      std::tie(operation.expected, operation.argument) = *values;
    } else {
      mistakes_.add(call.at, "cas is called with {}: expected {}",
                    call.argument == untold ? "no value" : values_.tell(call.argument),
                    isOf(ObjectKind::Versioned) ? "[nil [old new]]" : "[old new]");
    }
  }

  // The value of a versioned register's [version value]. Stores the version in `version`.
  ValueId withoutVersion(ValueId value, ValueId* version) const {
    const auto pair = pairOf(value);
    if (!isOf(ObjectKind::Versioned) || calls_.conditional || !pair) return value;
    if (version && pair->first != nil) *version = pair->first;
    return pair->second;
  }

  void interpretRead(const Call& call, Operation& operation) {
    const ValueId answer = call.result;
    operation.result = withoutVersion(answer, &operation.version);
    // Go reads a key that was never written as an empty string.
    if (calls_.conditional && values_.countOf(call.version) == 0u &&
        values_.isEmptyString(answer)) {
      operation.result = nil;
    }
    const auto expect = [&](ObjectKind kind, bool fits, const char* expected) {
      if (isOf(kind) && !fits) badAnswer(call, expected);
    };
    const bool isList = values_.isList(answer);
    expect(ObjectKind::Counter, answer == untold || values_.wholeOf(answer), "a whole number");
    if (!isNothing(answer)) {
      expect(ObjectKind::Versioned, calls_.conditional || pairOf(answer), "[version value]");
      expect(ObjectKind::Set, isList || values_.isSet(answer), "a list or a set");
      expect(ObjectKind::Log, isList || !isNothing(call.argument), "a list of all entries");
    }
    if (isNothing(call.argument)) return;
    if (call.told.function == "get" && out_.keyed && call.key == nil) {
      mistakes_.add(call.at, "get is called with {}: expected the key as \"key\"",
                    values_.tell(call.argument));
    }
    if (!isOf(ObjectKind::Log)) return;
    operation.argument = call.argument;
    if (!values_.countOf(call.argument)) {
      mistakes_.add(call.at, "a log is read at {}: expected a position, or nil for all of it",
                    values_.tell(call.argument));
    }
  }

  void interpretTransaction(const Call& call, Operation& operation) {
    operation.argument = stepsOf(call.argument, values_);
    if (operation.argument == untold) {
      operation.argument = values_.list({});
      return mistakes_.add(call.at,
                           "this is not a transaction: expected a list of steps, each [:r key "
                           "nil], [:w key value] or [:append key value]");
    }
    if (call.outcome != Outcome::Ok || call.result == untold) return;
    operation.result = withWhatWasRead(operation.argument, stepsOf(call.result, values_), values_);
    if (operation.result == untold) badAnswer(call, "its steps, with what they read");
  }

  void findTraits() {
    const ObjectKind kind = out_.model->kind;
    out_.traits = linear::traitsOf(kind, out_.operations, values_);
    out_.traits.nothingMayBeEmpty = kind == ObjectKind::KeyValue;
    if (!options_.initial) return;
    out_.initialGiven = true;
    out_.traits.initial = valueOf(*options_.initial, values_);
    if (kind == ObjectKind::Counter) {
      if (values_.wholeOf(out_.traits.initial)) return;
      mistakes_.add({1, 1}, "--initial: a counter begins with a whole number");
    } else if (kind != ObjectKind::Register && kind != ObjectKind::KeyValue &&
               kind != ObjectKind::Versioned) {
      mistakes_.add({1, 1}, "--model {} begins empty: leave out --initial", out_.model->flag);
    }
  }

  void noteEmptyReads() {
    const bool empty = std::ranges::any_of(out_.operations, [&](const Operation& operation) {
      return operation.function == Function::Read && values_.isEmptyString(operation.result);
    });
    if (out_.traits.nothingMayBeEmpty && empty) {
      out_.notes.push_back("A key that holds nothing may read as an empty string here.");
    }
  }

  Calls calls_;
  const HistoryOptions& options_;
  MistakeList& mistakes_;
  History out_ = {};
  linear::Values& values_ = out_.values;
};

}  // namespace

History meaningOf(Calls calls, const HistoryOptions& options, MistakeList& mistakes) {
  return Interpreter(std::move(calls), options, mistakes).run();
}

}  // namespace raft::check
