#include "torment/ledger.h"

#include <fstream>
#include <utility>

#include <fmt/core.h>

#include "serve/flags/subcommand.h"

namespace raft::torment {
namespace {

// Each write without a response can double the work of a search.
constexpr std::uint32_t mostUnknownWrites = 6;
constexpr std::uint32_t mostUses = 300;
constexpr std::uint32_t mostUsesOfAnExpiringKey = 100;
constexpr std::uint64_t bytesForASearch = std::uint64_t{256} << 20;

// As in `raftlab check --model`.
const char* modelNameOf(linear::ObjectKind kind) {
  if (kind == linear::ObjectKind::Register) return "cas-register";
  return kind == linear::ObjectKind::Counter ? "counter" : "multi-register";
}

}  // namespace

Request readOf(const Ledger::Object& object, std::string client) {
  const bool isTransaction = object.workload == Workload::Transactions;
  Request request = {std::move(client),
                     isTransaction ? linear::Function::Transact : linear::Function::Read};
  for (const std::string& key : object.keys) request.accesses.push_back({.key = key});
  return request;
}

std::shared_ptr<Ledger::Object> Ledger::makeObject(Workload workload) {
  using enum linear::ObjectKind;
  constexpr std::array prefixes = {"register:", "counter:", "group:", expiringPrefix};
  constexpr std::array kinds = {Register, Counter, Registers, Register};
  const auto row = static_cast<std::size_t>(workload);
  const std::string name = prefixes.at(row) + std::to_string(++made_);
  std::vector<std::string> keys = {name};
  if (workload == Workload::Transactions) keys = {name + ":x", name + ":y", name + ":z"};
  auto object = std::make_shared<Object>(Object{workload, keys, History(kinds.at(row), name)});
  // The key is written once. Its expiry is a deletion at an unknown time, which happens once. So no
  // order has room for a key that returns, whatever the clocks say.
  if (workload == Workload::Expiry) {
    object->history.call({"expiry", linear::Function::Write, {{true, name}}}, trial_.now());
  }
  return object;
}

Ledger::Turn Ledger::take(Workload workload) {
  const std::lock_guard lock(mutex_);
  if (!unread_.empty()) {
    Turn turn = {.object = std::move(unread_.front()), .isLast = true};
    unread_.pop_front();
    return turn;
  }
  std::shared_ptr<Object>& object = present_.at(static_cast<std::size_t>(workload));
  if (!object) object = makeObject(workload);
  ++object->users;
  return {.object = object, .isFirst = object->uses++ == 0, .lastSeen = object->lastSeen};
}

std::size_t Ledger::call(const Turn& turn, Request request) {
  const std::lock_guard lock(mutex_);
  Object& object = *turn.object;
  if (request.accesses.back().writes) object.lastSeen = request.accesses.back().value;
  return object.history.call(std::move(request), trial_.now());
}

void Ledger::respond(const Turn& turn, std::size_t operation, linear::Outcome outcome,
                     const std::vector<Value>& read) {
  const std::lock_guard lock(mutex_);
  Object& object = *turn.object;
  object.history.respond(operation, outcome, read, trial_.now());
  if (!read.empty()) object.lastSeen = read.front();
  if (outcome == linear::Outcome::Unknown) ++object.unknownWrites;
}

void Ledger::giveBack(const Turn& turn, bool hasRead) {
  Object& object = *turn.object;
  if (turn.isLast && hasRead) {  // no other thread has this object
    judgeAndFile(object.history);
    object.history.shorten();
  }
  const std::lock_guard lock(mutex_);
  if (turn.isLast) {
    hasRead ? judged_.push_back(turn.object) : unread_.push_back(turn.object);
    return;
  }
  std::shared_ptr<Object>& present = present_.at(static_cast<std::size_t>(object.workload));
  const bool expires = object.workload == Workload::Expiry;
  const bool isUsedUp = object.uses >= (expires ? mostUsesOfAnExpiringKey : mostUses) ||
                        object.unknownWrites >= mostUnknownWrites;
  if (present == turn.object && isUsedUp) present.reset();
  if (--object.users == 0 && present != turn.object) unread_.push_back(turn.object);
}

void Ledger::judgeAndFile(const History& history) {
  const Finding finding = history.judge({.bytes = bytesForASearch, .stop = serve::isAskedToStop});
  const std::lock_guard lock(filesMutex_);
  const std::string model = modelNameOf(history.kind());
  const std::string path = folder_ / (model + ".jsonl");
  if (finding.verdict == linear::Verdict::NotLinearizable) {
    if (!trial_.failure())
      commandToCheck_ = fmt::format("raftlab check --model {} {}", model, path);
    trial_.fail(finding.why);
  } else if (finding.verdict == linear::Verdict::Unknown) {
    trial_.giveUp(finding.why);
  }
  std::ofstream file(path, std::ios::app);
  if (!(file << history.jsonLines() << std::flush)) trial_.giveUp("Cannot write " + path + ".");
}

void Ledger::finish(const std::map<std::string, std::string>* contents) {
  for (std::shared_ptr<Object>& object : present_) {
    if (object) unread_.push_back(std::exchange(object, nullptr));
  }
  judged_.insert(judged_.end(), unread_.begin(), unread_.end());
  unread_.clear();
  for (const std::shared_ptr<Object>& object : judged_) {
    History& history = object->history;
    if (contents != nullptr) {
      std::vector<Value> read;
      read.reserve(object->keys.size());
      for (const std::string& key : object->keys) {
        read.push_back(contents->contains(key) ? Value(contents->at(key)) : std::nullopt);
      }
      const std::size_t operation = history.call(readOf(*object, "the end"), trial_.now());
      history.respond(operation, linear::Outcome::Ok, read, trial_.now());
    }
    judgeAndFile(history);
  }
}

std::uint64_t Ledger::objectsJudged() const {
  const std::lock_guard lock(mutex_);
  return judged_.size();
}

std::string Ledger::commandToCheck() const { return commandToCheck_; }

}  // namespace raft::torment
