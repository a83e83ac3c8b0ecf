#include "linear/client_history.h"

#include <algorithm>
#include <cstdio>
#include <iterator>

namespace raft::linear {
namespace {

// A requirement on callers, checked in every build. Prints the broken rule and ends the process.
void require(bool holds, const char* rule) {
  if (holds) [[likely]]
    return;
  std::fprintf(stderr, "linearizability checker: the caller broke a rule: %s\n", rule);
  __builtin_trap();
}

}  // namespace

ClientHistory::ClientHistory(ObjectKind kind) : kind_(kind) {
  using enum ObjectKind;
  require(kind != Counter && kind != Set && kind != Bag && kind != Registers,
          "bytes are the values of this object");
}

OperationId ClientHistory::called(std::uint32_t client, Function function, std::string_view key,
                                  Bytes argument) {
  operations_.push_back({.process = client,
                         .function = function,
                         .key = values_.string(key),
                         .argument = valueOf(argument),
                         .call = events_++});
  return static_cast<OperationId>(operations_.size() - 1);
}

OperationId ClientHistory::calledCompareAndSet(std::uint32_t client, std::string_view key,
                                               Bytes expected, Bytes argument) {
  const OperationId operation = called(client, Function::CompareAndSet, key, argument);
  operations_[operation].expected = valueOf(expected);
  return operation;
}

void ClientHistory::responded(OperationId operation, Outcome outcome) {
  require(operation < operations_.size(), "an operation is called before it responds");
  Operation& done = operations_[operation];
  require(done.outcome == Outcome::Unknown, "an operation responds once");
  done.outcome = outcome;
  if (outcome == Outcome::Ok || outcome == Outcome::Mismatch) done.response = events_++;
}

void ClientHistory::read(OperationId operation, Bytes seen) {
  responded(operation);
  operations_[operation].result = valueOf(seen);
}

void ClientHistory::appended(OperationId operation, std::uint64_t position) {
  responded(operation);
  operations_[operation].result = values_.atom(std::to_string(position));
}

void ClientHistory::appended(OperationId operation, std::string_view all) {
  require(kind_ != ObjectKind::Log, "a log tells positions");
  read(operation, all);
}

std::string nameOf(const Operation& operation, const Values& values) {
  constexpr std::uint32_t most = 40;
  std::string out =
      "client " + std::to_string(operation.process) + "'s " + nameOf(operation.function);
  const bool keyed = operation.key != nil && values.tell(operation.key) != "\"\"";
  if (keyed) out += " of " + values.tell(operation.key, most);
  if (operation.function == Function::CompareAndSet) {
    out += " from " + values.tell(operation.expected, most) + " to";
  }
  const bool reads = operation.function == Function::Read;
  if (operation.function != Function::Delete && (!reads || operation.argument != nil)) {
    out += " " + values.tell(operation.argument, most);
  }
  if (operation.outcome == Outcome::Mismatch) return out + "→no";
  return operation.result == untold ? out : out + "→" + values.tell(operation.result, most);
}

namespace {

void tell(const Culprit& culprit, const Part& part, const ClientHistory& history, Judgement& out) {
  const Explanation& why = culprit.why;
  const auto name = [&](OperationId i) { return nameOf(part[i], history.values()); };
  const auto place = [&](OperationId i) { return placeIn(history.operations(), part[i]); };
  const Reason reason = reasonOf(why, *culprit.model, name);
  out.culprit = place(why.culprit);
  std::ranges::transform(why.order, std::back_inserter(out.order), place);
  std::ranges::transform(reason.witnesses, std::back_inserter(out.witnesses), place);
  out.why = "No order has room for " + name(why.culprit) +
            ". Without it, the operations that responded before it can be ordered.";
  if (!reason.sentence.empty()) out.why += " " + reason.sentence;
  if (!why.exact) out.why += " It may be an earlier operation's fault: the limits were met.";
}

}  // namespace

Judgement judge(const ClientHistory& history, const Limits& limits) {
  const Values& values = history.values();
  std::vector<Operation> operations = history.operations();
  std::erase_if(operations, [](const Operation& its) { return its.outcome == Outcome::NotDone; });
  const ObjectTraits traits = traitsOf(history.kind(), operations, values);
  const std::vector<Part> parts = partsOf(operations);
  std::vector<Linearization> found;
  Judgement out;
  for (const Part& part : parts) {
    found.push_back(linearize(intervalsOf(part), *modelOf(traits, part, values), limits));
    out.configurations += found.back().configurations;
    if (found.back().verdict == Verdict::NotLinearizable) {
      out.verdict = Verdict::NotLinearizable;
      out.keysWithout.push_back(placeIn(history.operations(), part[0]));
    } else if (found.back().verdict == Verdict::Unknown && out.gaveUp == GaveUp::No) {
      out.gaveUp = found.back().gaveUp;
    }
  }
  if (out.verdict == Verdict::NotLinearizable) {
    out.gaveUp = GaveUp::No;
    const std::optional<Culprit> culprit = firstCulprit(traits, parts, found, values, limits);
    if (culprit) tell(*culprit, parts[culprit->part], history, out);
  } else if (out.gaveUp != GaveUp::No) {
    out.verdict = Verdict::Unknown;
    out.why = out.gaveUp == GaveUp::OutOfMemory ? "The memory for the search was used up."
                                                : "The search was told to stop.";
  }
  return out;
}

}  // namespace raft::linear
