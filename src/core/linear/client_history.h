// Records the operations of clients on one object, and checks if they are linearizable. For tests
// and simulated runs. objects.h and linearizability.h have the parts.
//
//   ClientHistory history(ObjectKind::KeyValue);
//   const OperationId put = history.called(0, Function::Write, "x", "1");
//   history.responded(put);
//   const OperationId get = history.called(1, Function::Read, "x");
//   history.read(get, std::nullopt);
//   const Judgement judged = judge(history);  // not linearizable, with a reason
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "linear/objects.h"

namespace raft::linear {

// A value: equal calls make equal histories. Keys and values are bytes.
class ClientHistory {
 public:
  using Bytes = std::optional<std::string_view>;

  // Not for counters, sets, bags and several registers, whose operations have other values.
  explicit ClientHistory(ObjectKind kind);

  // Each event is later than all recorded before. An operation without a response may take effect
  // at any time after its call, or never. A client may call again without waiting for a response.
  OperationId called(std::uint32_t client, Function function, std::string_view key = {},
                     Bytes argument = {});
  OperationId calledCompareAndSet(std::uint32_t client, std::string_view key, Bytes expected,
                                  Bytes argument);
  // The operation took effect. Mismatch: a compare-and-set found another value. NotDone: it did not
  // take effect, and never will. Call this or one of the next functions at most once for each
  // operation.
  void responded(OperationId operation, Outcome outcome = Outcome::Ok);
  // A read returned this value, or nothing.
  void read(OperationId operation, Bytes seen);
  // An append to a log got this position.
  void appended(OperationId operation, std::uint64_t position);
  // An append to a key made this value.
  void appended(OperationId operation, std::string_view all);

  ObjectKind kind() const { return kind_; }
  const std::vector<Operation>& operations() const { return operations_; }
  const Values& values() const { return values_; }

 private:
  ValueId valueOf(Bytes bytes) { return bytes ? values_.string(*bytes) : nil; }

  ObjectKind kind_;
  Values values_ = {};
  std::vector<Operation> operations_ = {};
  std::uint32_t events_ = 0;
};

// "client 1's read of "x"→nil".
std::string nameOf(const Operation& operation, const Values& values);

// An OperationId is a place in the history's operations.
struct Judgement {
  Verdict verdict = Verdict::Linearizable;    // of all keys together
  GaveUp gaveUp = GaveUp::No;                 // why it is unknown
  std::optional<OperationId> culprit = {};    // the first whose response allows no order
  std::vector<OperationId> order = {};        // of the culprit's key, without the culprit
  std::vector<OperationId> witnesses = {};    // operations that the sentence names
  std::string why = {};                       // the reason; empty: it is linearizable
  std::uint64_t configurations = 0;           // that were looked at
  std::vector<OperationId> keysWithout = {};  // an operation for each key that has no order
};

// Checks each key separately, with the limits for each.
Judgement judge(const ClientHistory& history, const Limits& limits = {});

}  // namespace raft::linear
