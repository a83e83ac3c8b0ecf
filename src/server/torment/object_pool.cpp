#include "torment/object_pool.h"

#include <format>
#include <fstream>
#include <utility>

#include "raft/fields.h"
#include "serve/flags/subcommand.h"

namespace raft::torment {
namespace {

// Each write without a response can double the work of a search.
constexpr std::uint32_t maxUnknownWrites = 6;
constexpr std::uint32_t maxUses = 300;
constexpr std::uint32_t maxExpiringKeyUses = 100;
constexpr std::uint64_t maxSearchBytes = std::uint64_t{256} << 20;

// As in `raftlab check --model`.
const char* modelNameOf(linear::ObjectKind kind) {
  if (kind == linear::ObjectKind::Register) return "cas-register";
  return kind == linear::ObjectKind::Counter ? "counter" : "multi-register";
}

}  // namespace

Invocation readOf(const ObjectPool::Object& object, std::string client) {
  const bool isTransaction = object.workload == Workload::Transactions;
  Invocation request = {std::move(client),
                        isTransaction ? linear::Function::Transact : linear::Function::Read};
  for (const std::string& key : object.keys) request.accesses.push_back({.key = key});
  return request;
}

std::shared_ptr<ObjectPool::Object> ObjectPool::makeObject(Workload workload) {
  using enum linear::ObjectKind;
  constexpr std::array prefixes = {"register:", "counter:", "group:", expiringPrefix};
  constexpr std::array kinds = {Register, Counter, Registers, Register};
  static_assert(workloadCount == enumeratorCount<Workload> && prefixes.size() == workloadCount &&
                kinds.size() == workloadCount);
  const auto row = static_cast<std::size_t>(workload);
  const std::string name = prefixes.at(row) + std::to_string(++objectCount_);
  std::vector<std::string> keys = {name};
  if (workload == Workload::Transactions) keys = {name + ":x", name + ":y", name + ":z"};
  auto object = std::make_shared<Object>(Object{workload, keys, History(kinds.at(row), name)});
  // The key is written once. Its expiry is a deletion at an unknown time, which happens once. So a
  // key that returns is not linearizable, whatever the clocks say.
  if (workload == Workload::Expiry) {
    object->history.call({"expiry", linear::Function::Write, {{true, name}}}, run_.now());
  }
  return object;
}

ObjectPool::Lease ObjectPool::acquire(Workload workload) {
  const std::lock_guard lock(mutex_);
  if (!awaitingFinalRead_.empty()) {
    Lease lease = {.object = std::move(awaitingFinalRead_.front()), .isLast = true};
    awaitingFinalRead_.pop_front();
    return lease;
  }
  std::shared_ptr<Object>& object = current_.at(static_cast<std::size_t>(workload));
  if (!object) object = makeObject(workload);
  ++object->users;
  return {.object = object, .isFirst = object->uses++ == 0, .lastSeen = object->lastSeen};
}

std::size_t ObjectPool::call(const Lease& lease, Invocation request) {
  const std::lock_guard lock(mutex_);
  Object& object = *lease.object;
  if (request.accesses.back().writes) object.lastSeen = request.accesses.back().value;
  return object.history.call(std::move(request), run_.now());
}

void ObjectPool::respond(const Lease& lease, std::size_t operation, linear::Outcome outcome,
                         const std::vector<Value>& read) {
  const std::lock_guard lock(mutex_);
  Object& object = *lease.object;
  object.history.respond(operation, outcome, read, run_.now());
  if (!read.empty()) object.lastSeen = read.front();
  if (outcome == linear::Outcome::Unknown) ++object.unknownWrites;
}

void ObjectPool::release(const Lease& lease, bool hasRead) {
  Object& object = *lease.object;
  if (lease.isLast && hasRead) {  // no other thread has this object
    checkAndSave(object.history);
    object.history.compact();
  }
  const std::lock_guard lock(mutex_);
  if (lease.isLast) {
    hasRead ? checked_.push_back(lease.object) : awaitingFinalRead_.push_back(lease.object);
    return;
  }
  std::shared_ptr<Object>& current = current_.at(static_cast<std::size_t>(object.workload));
  const bool expires = object.workload == Workload::Expiry;
  const bool isUsedUp = object.uses >= (expires ? maxExpiringKeyUses : maxUses) ||
                        object.unknownWrites >= maxUnknownWrites;
  if (current == lease.object && isUsedUp) current.reset();
  if (--object.users == 0 && current != lease.object) awaitingFinalRead_.push_back(lease.object);
}

void ObjectPool::checkAndSave(const History& history) {
  const CheckResult result =
      history.check({.bytes = maxSearchBytes, .stop = serve::isStopRequested});
  const std::lock_guard lock(filesMutex_);
  const std::string model = modelNameOf(history.kind());
  const std::string path = folder_ / (model + ".jsonl");
  if (result.verdict == linear::Verdict::NotLinearizable) {
    if (!run_.failure()) commandToCheck_ = std::format("raftlab check --model {} {}", model, path);
    run_.fail(result.why);
  } else if (result.verdict == linear::Verdict::Unknown) {
    run_.markInconclusive(result.why);
  }
  std::ofstream file(path, std::ios::app);
  if (!(file << history.jsonLines() << std::flush))
    run_.markInconclusive("Cannot write " + path + ".");
}

void ObjectPool::finish(const std::map<std::string, std::string>* contents) {
  for (std::shared_ptr<Object>& object : current_) {
    if (object) awaitingFinalRead_.push_back(std::exchange(object, nullptr));
  }
  checked_.insert(checked_.end(), awaitingFinalRead_.begin(), awaitingFinalRead_.end());
  awaitingFinalRead_.clear();
  for (const std::shared_ptr<Object>& object : checked_) {
    History& history = object->history;
    if (contents != nullptr) {
      std::vector<Value> read;
      read.reserve(object->keys.size());
      for (const std::string& key : object->keys) {
        read.push_back(contents->contains(key) ? Value(contents->at(key)) : std::nullopt);
      }
      const std::size_t operation = history.call(readOf(*object, "the end"), run_.now());
      history.respond(operation, linear::Outcome::Ok, read, run_.now());
    }
    checkAndSave(history);
  }
}

std::uint64_t ObjectPool::objectsChecked() const {
  const std::lock_guard lock(mutex_);
  return checked_.size();
}

std::string ObjectPool::commandToCheck() const { return commandToCheck_; }

}  // namespace raft::torment
