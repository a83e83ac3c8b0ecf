// The objects that the clients use, with their histories. An object takes few operations, to keep
// the linearizability search short. After a final read, its history is checked and compacted.
#pragma once
#include <array>
#include <cstdint>
#include <deque>
#include <filesystem>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "torment/history.h"
#include "torment/run_state.h"

namespace raft::torment {

enum class Workload : std::uint8_t { Register, Counter, Transactions, Expiry };
constexpr std::size_t workloadCount = 4;
constexpr const char* expiringPrefix = "expiring:";

// Any thread may call it.
class ObjectPool {
 public:
  struct Object {
    const Workload workload;
    const std::vector<std::string> keys;
    // The pool's mutex guards the rest.
    History history;
    Value lastSeen = {};  // the value of the first key
    std::uint32_t uses = 0;
    std::uint32_t users = 0;
    std::uint32_t unknownWrites = 0;
  };
  // A client's use of an object, until release().
  struct Lease {
    std::shared_ptr<Object> object = {};
    bool isFirst = false;
    bool isLast = false;  // the client must read all keys, and do nothing else
    Value lastSeen = {};
  };

  ObjectPool(RunState& run, std::filesystem::path folder) : run_(run), folder_(std::move(folder)) {}

  // Leases an object that awaits its final read, or else the current one of this workload.
  Lease acquire(Workload workload);
  // Call the first before the request leaves, and the second after its reply or its timeout.
  std::size_t call(const Lease& lease, Invocation request);
  void respond(const Lease& lease, std::size_t operation, linear::Outcome outcome,
               const std::vector<Value>& read = {});
  void release(const Lease& lease, bool hasRead);

  // After all clients have ended: checks and saves all histories. With `contents`, the values of
  // all keys, each object gets a final read first.
  void finish(const std::map<std::string, std::string>* contents);

  std::uint64_t objectsChecked() const;
  // The command that checks the file with the first object that is not linearizable, if any.
  std::string commandToCheck() const;

 private:
  std::shared_ptr<Object> makeObject(Workload workload);
  void checkAndSave(const History& history);

  RunState& run_;
  const std::filesystem::path folder_;
  mutable std::mutex mutex_ = {};
  std::uint64_t objectCount_ = 0;
  std::array<std::shared_ptr<Object>, workloadCount> current_ = {};
  std::deque<std::shared_ptr<Object>> awaitingFinalRead_ = {};
  std::vector<std::shared_ptr<Object>> checked_ = {};
  std::mutex filesMutex_ = {};
  std::string commandToCheck_ = {};
};

// The read of all keys of the object.
Invocation readOf(const ObjectPool::Object& object, std::string client);

}  // namespace raft::torment
