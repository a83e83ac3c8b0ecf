// What the clients did to one object, and whether that is linearizable.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "linear/objects.h"
#include "raft/types.h"

namespace raft::torment {

using Value = std::optional<std::string>;  // nothing: the key is missing

struct Access {
  bool writes = false;
  std::string key = {};
  Value value = {};  // that is written, added or was read; a counter's is a whole number
};

// A read, a write or an addition has one access. A compare-and-set has two: the read that it
// expects, and the write. A transaction has any.
struct Invocation {
  std::string client = {};
  linear::Function function = linear::Function::Read;
  std::vector<Access> accesses = {};
};

struct CheckResult {
  linear::Verdict verdict = linear::Verdict::Linearizable;
  std::string why = {};  // if it is not linearizable, or the search has given up
};

// The object is a Register, a Counter or Registers. Each event is later than all before it.
class History {
 public:
  History(linear::ObjectKind kind, std::string name) : kind_(kind), name_(std::move(name)) {}

  // Returns the operation's number. Without a response, it may take effect at any later time.
  std::size_t call(Invocation request, Duration now);
  // `read` has a value for each access that reads, if the outcome is Ok. A compare-and-set needs
  // none.
  void respond(std::size_t operation, linear::Outcome outcome, const std::vector<Value>& read,
               Duration now);

  CheckResult check(const linear::Limits& limits) const;
  // The operations since the last compact(), for `raftlab check`. Those without any effect or
  // result are left out, so `fail` means a compare-and-set that found another value.
  std::string jsonLines() const;
  // Discards all but what later operations depend on: the last read, and the writes that may still
  // take effect. Requires that the last operation has read all keys, and that no other is open.
  void compact();

  linear::ObjectKind kind() const { return kind_; }
  const std::string& name() const { return name_; }
  std::size_t size() const { return entries_.size(); }

 private:
  struct Entry {
    Invocation request = {};
    linear::Outcome outcome = linear::Outcome::Unknown;
    std::uint32_t call = 0;
    std::uint32_t response = linear::never;
    Duration calledAt = {};
    Duration answeredAt = {};
    bool isRelevant() const;
  };

  linear::Operation operationOf(const Entry& entry, linear::Values& values) const;
  std::string lineOf(std::size_t number, const char* type, bool isCall) const;
  bool hasShown(const Entry& write) const;
  std::string describe(const Entry& entry) const;

  linear::ObjectKind kind_;
  std::string name_;
  std::vector<Entry> entries_ = {};
  std::uint32_t events_ = 0;
  std::size_t carriedOver_ = 0;  // the first entries are from compact()
};

// "12.345 s".
std::string secondsOf(Duration time);

}  // namespace raft::torment
