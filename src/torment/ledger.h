// The objects that the clients use, with their histories. An object takes only so many operations,
// so that its search ends. Then a client reads it once more, and it is judged, filed and shortened.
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
#include "torment/trial.h"

namespace raft::torment {

enum class Workload : std::uint8_t { Register, Counter, Transactions, Expiry };
constexpr std::size_t workloadCount = 4;
constexpr const char* expiringPrefix = "expiring:";

// Any thread may call it.
class Ledger {
 public:
  struct Object {
    const Workload workload;
    const std::vector<std::string> keys;
    // The ledger's mutex guards the rest.
    History history;
    Value lastSeen = {};  // of the first key
    std::uint32_t uses = 0;
    std::uint32_t users = 0;
    std::uint32_t unknownWrites = 0;
  };
  // A client's turn at an object, until giveBack().
  struct Turn {
    std::shared_ptr<Object> object = {};
    bool isFirst = false;
    bool isLast = false;  // the client must read all keys, and do nothing else
    Value lastSeen = {};
  };

  Ledger(Trial& trial, std::filesystem::path folder) : trial_(trial), folder_(std::move(folder)) {}

  // At an object that waits for its last read, or else at the present one of this workload.
  Turn take(Workload workload);
  // Call the first before the request leaves, and the second after its reply or its timeout.
  std::size_t call(const Turn& turn, Request request);
  void respond(const Turn& turn, std::size_t operation, linear::Outcome outcome,
               const std::vector<Value>& read = {});
  void giveBack(const Turn& turn, bool hasRead);

  // After all clients have ended: judges and files all objects. With `contents`, the values of all
  // keys, each object gets a final read first.
  void finish(const std::map<std::string, std::string>* contents);

  std::uint64_t objectsJudged() const;
  // The command that checks the file with the first object that is not linearizable, if any.
  std::string commandToCheck() const;

 private:
  std::shared_ptr<Object> makeObject(Workload workload);
  void judgeAndFile(const History& history);

  Trial& trial_;
  const std::filesystem::path folder_;
  mutable std::mutex mutex_ = {};
  std::uint64_t made_ = 0;
  std::array<std::shared_ptr<Object>, workloadCount> present_ = {};
  std::deque<std::shared_ptr<Object>> unread_ = {};
  std::vector<std::shared_ptr<Object>> judged_ = {};
  std::mutex filesMutex_ = {};
  std::string commandToCheck_ = {};
};

// The read of all keys of the object.
Request readOf(const Ledger::Object& object, std::string client);

}  // namespace raft::torment
