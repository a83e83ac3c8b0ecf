#include "torment/history.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <format>
#include <map>
#include <utility>

#include "serve/json.h"
#include "text/text.h"

namespace raft::torment {
namespace {

using linear::Function;
using linear::ObjectKind;
using linear::Outcome;
using serve::Json;

Json jsonOfValue(const Value& value, ObjectKind kind) {
  if (!value) return kind == ObjectKind::Counter ? Json(0) : Json();
  Json number = kind == ObjectKind::Counter ? Json::parse(*value, nullptr, false) : Json();
  return number.is_number() ? number : Json(text::printable(*value));
}

// The field `value` of a line. At its call, an operation does not know what it will read.
Json jsonOfRequest(const Invocation& request, ObjectKind kind, bool isCall) {
  const bool isTransaction = request.function == Function::Transact;
  Json items = Json::array();
  for (const Access& access : request.accesses) {
    const bool isKnown = access.writes || !isCall || request.function == Function::CompareAndSet;
    const Json value = isKnown ? jsonOfValue(access.value, kind) : Json();
    items.push_back(isTransaction ? Json::array({access.writes ? "w" : "r", access.key, value})
                                  : value);
  }
  return isTransaction || items.size() != 1 ? items : items.front();
}

const char* jepsenName(Function function) {
  if (function == Function::CompareAndSet) return "cas";
  return function == Function::Transact ? "txn" : linear::nameOf(function);
}

}  // namespace

std::string secondsOf(Duration time) {
  return std::format("{:.3f} s", std::chrono::duration<double>(time).count());
}

bool History::Entry::isRelevant() const {
  if (outcome != Outcome::Unknown) return outcome != Outcome::NotDone;
  return std::ranges::any_of(request.accesses, &Access::writes);
}

std::size_t History::call(Invocation request, Duration now) {
  entries_.push_back({.request = std::move(request), .call = events_++, .calledAt = now});
  return entries_.size() - 1;
}

void History::respond(std::size_t operation, Outcome outcome, const std::vector<Value>& read,
                      Duration now) {
  Entry& entry = entries_.at(operation);
  entry.outcome = outcome;
  entry.answeredAt = now;
  if (outcome == Outcome::Unknown || outcome == Outcome::NotDone) return;
  entry.response = events_++;
  if (entry.request.function == Function::CompareAndSet) return;
  std::size_t next = 0;
  for (Access& access : entry.request.accesses) {
    if (!access.writes) access.value = read.at(next++);
  }
}

linear::Operation History::operationOf(const Entry& entry, linear::Values& values) const {
  const auto valueOf = [&](const Access& access) {
    if (kind_ == ObjectKind::Counter) return values.atom(access.value.value_or("0"));
    return access.value ? values.string(*access.value) : linear::nil;
  };
  const std::vector<Access>& accesses = entry.request.accesses;
  linear::Operation operation = {.function = entry.request.function,
                                 .outcome = entry.outcome,
                                 .call = entry.call,
                                 .response = entry.response};
  if (operation.function == Function::Transact) {
    std::vector<linear::ValueId> steps;
    steps.reserve(accesses.size());
    for (const Access& access : accesses) {
      steps.push_back(values.list(std::array{values.atom(access.writes ? "w" : "r"),
                                             values.string(access.key), valueOf(access)}));
    }
    operation.argument = values.list(steps);
    if (entry.outcome == Outcome::Ok) operation.result = operation.argument;
  } else if (operation.function == Function::Read) {
    operation.result = valueOf(accesses.front());
  } else {
    operation.argument = valueOf(accesses.back());
    if (operation.function == Function::CompareAndSet) operation.expected = valueOf(accesses[0]);
  }
  return operation;
}

std::string History::describe(const Entry& entry) const {
  const std::string value =
      serve::toUtf8Json(jsonOfRequest(entry.request, kind_, entry.outcome == Outcome::Unknown));
  if (carriedOver_ > 0 && &entry == entries_.data()) {
    return std::format("the state {} that {} read at {}", value, entry.request.client,
                       secondsOf(entry.answeredAt));
  }
  return std::format("{}'s {}{} {} ({} to {})", entry.request.client,
                     entry.outcome == Outcome::Mismatch ? "failed " : "",
                     linear::nameOf(entry.request.function), value, secondsOf(entry.calledAt),
                     entry.response == linear::never ? "never" : secondsOf(entry.answeredAt));
}

CheckResult History::check(const linear::Limits& limits) const {
  linear::Values values;
  linear::Part part;
  std::vector<const Entry*> sources;
  for (const Entry& entry : entries_) {
    if (!entry.isRelevant()) continue;
    part.push_back(operationOf(entry, values));
    sources.push_back(&entry);
  }
  const linear::ObjectTraits traits = linear::traitsOf(kind_, part, values);
  const std::vector<linear::Interval> intervals = linear::intervalsOf(part);
  const linear::Linearization found =
      linear::linearize(intervals, *linear::modelOf(traits, part, values), limits);
  if (found.verdict == linear::Verdict::Linearizable) return {};
  if (found.verdict == linear::Verdict::Unknown) {
    return {found.verdict, "The search for an order of the operations on " + name_ + " gave up."};
  }
  std::string why = "The history of " + name_ + " is not linearizable.";
  const auto model = linear::modelOf(traits, part, values);
  if (const auto explanation = linear::explain(intervals, *model, found, limits)) {
    const auto name = [&](linear::OperationId i) { return describe(*sources[i]); };
    why += " No order has room for " + name(explanation->culprit) + ". " +
           linear::reasonOf(*explanation, *model, name).sentence;
  }
  return {found.verdict, std::string(text::trimmed(why))};
}

std::string History::lineOf(std::size_t number, const char* type, bool isCall) const {
  const Entry& entry = entries_[number];
  const Duration time = isCall ? entry.calledAt : entry.answeredAt;
  Json line = {{"process", entry.request.client},
               {"op_id", number},
               {"type", type},
               {"f", jepsenName(entry.request.function)},
               {"key", name_},
               {"value", jsonOfRequest(entry.request, kind_, isCall)},
               {"at", std::round(std::chrono::duration<double>(time).count() * 1e4) / 1e4}};
  // Without this, `raftlab check` learns nothing from a failed compare-and-set.
  if (!isCall && entry.outcome == Outcome::Mismatch) line["error"] = "mismatch";
  return serve::toUtf8Json(line) + "\n";
}

std::string History::jsonLines() const {
  std::map<std::uint32_t, std::string> byEvent;
  for (std::size_t i = carriedOver_; i < entries_.size(); ++i) {
    const Entry& entry = entries_[i];
    if (!entry.isRelevant()) continue;
    byEvent[entry.call] = lineOf(i, "invoke", true);
    if (entry.outcome == Outcome::Unknown) {
      byEvent[entry.call] += lineOf(i, "info", true);
    } else {
      byEvent[entry.response] = lineOf(i, entry.outcome == Outcome::Ok ? "ok" : "fail", false);
    }
  }
  std::string lines;
  for (const auto& [event, line] : byEvent) lines += line;
  return lines;
}

// Whether an operation has read a value that this one alone writes. A sum names no addition.
bool History::hasShown(const Entry& write) const {
  const auto countOf = [&](const Access& wanted, bool writes) {
    return std::ranges::count_if(entries_, [&](const Entry& entry) {
      return (writes || entry.outcome == Outcome::Ok) &&
             std::ranges::any_of(entry.request.accesses, [&](const Access& it) {
               return it.writes == writes && it.key == wanted.key && it.value == wanted.value;
             });
    });
  };
  return kind_ != ObjectKind::Counter &&
         std::ranges::any_of(write.request.accesses, [&](const Access& it) {
           return it.writes && it.value && countOf(it, true) == 1 && countOf(it, false) > 0;
         });
}

// A write without a response stays, unless a read proves that it has taken effect.
void History::compact() {
  Entry state = entries_.back();
  for (Access& access : state.request.accesses) access.writes = true;
  if (kind_ == ObjectKind::Register) state.request.function = Function::Write;
  if (kind_ == ObjectKind::Counter) state.request.function = Function::Add;
  state.call = 0;
  state.response = 1;
  events_ = 2;
  std::vector<Entry> kept = {std::move(state)};
  for (const Entry& entry : entries_) {
    if (entry.outcome != Outcome::Unknown || !entry.isRelevant() || hasShown(entry)) continue;
    kept.emplace_back(entry).call = events_++;
  }
  entries_ = std::move(kept);
  carriedOver_ = entries_.size();
}

}  // namespace raft::torment
