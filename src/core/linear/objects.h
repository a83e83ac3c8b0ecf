// The objects for linearizability checks: registers, stores, logs, queues and others.
//
// Operations name their values by number (values.h). Keys are independent: a history is
// linearizable if the part of each key is, so check each part separately.
#pragma once
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "linear/linearizability.h"
#include "linear/values.h"

namespace raft::linear {

enum class ObjectKind : std::uint8_t {
  Register,  // read, write, compare and set
  KeyValue,  // get, put, append, delete, compare and set; a register for each key, unless something
             // is appended: to a string if all that is appended are strings and no list is ever
             // read, to a list otherwise
  Log,       // append, which may return the position; read, of all or of one position
  Versioned,  // a register with the number of its writes
  Counter,    // add a whole number, read; begins as 0
  Set,        // add, remove, read
  Mutex,      // acquire, release, by any client
  Queue,      // enqueue, dequeue of the oldest value; nil: it is empty
  Bag,        // the same, but dequeue removes any value
  Registers,  // transactions that read, write and append to several keys
};

enum class Function : std::uint8_t {
  Read,
  Write,
  CompareAndSet,
  Append,
  Delete,
  Add,
  Remove,
  Acquire,
  Release,
  Enqueue,
  Dequeue,
  Transact,
};
// "compare-and-set".
const char* nameOf(Function function);

enum class Outcome : std::uint8_t {
  Ok,
  Mismatch,  // a compare-and-set found another value and changed nothing
  Unknown,   // it never responded
  NotDone,   // for a ClientHistory: it never responded, and it did not take effect
};

struct Operation {
  std::uint32_t process = 0;
  Function function = Function::Read;
  Outcome outcome = Outcome::Unknown;
  ValueId key = nil;
  // The value to write, append, set, add or enqueue, or the position to read (nil: all). Of a
  // transaction: the steps of the call, each [function key value] with r, w or append.
  ValueId argument = nil;
  // By a cas. Of a versioned write: its version, if any. Else any value: it says if it took effect.
  ValueId expected = nil;
  // The value read or dequeued. Of an append: its position in a log, or the whole new value. Of a
  // transaction: its steps with the values read.
  ValueId result = untold;
  ValueId version = untold;  // of a versioned register, after the operation
  std::uint32_t call = 0;    // as in Interval
  std::uint32_t response = never;
  bool operator==(const Operation&) const = default;
};

// Properties of an object, found from its whole history.
struct ObjectTraits {
  ObjectKind kind = ObjectKind::Register;
  bool appends = false;             // there are appends …
  bool lists = false;               // … to lists
  std::uint64_t firstPosition = 0;  // of a log
  ValueId initial = nil;            // the first value of each key
  bool nothingMayBeEmpty = false;   // a read of nothing may return an empty string
};
// A log's first position is 0 if an operation names position 0 or the reads show it. Otherwise it
// is 1.
ObjectTraits traitsOf(ObjectKind kind, const std::vector<Operation>& operations,
                      const Values& values);

// The operations of a key, in the order of their calls.
using Part = std::vector<Operation>;
// Requires operations in the order of their calls. The keys are in the order of their first use.
std::vector<Part> partsOf(const std::vector<Operation>& operations);
// The place of an operation of a part in all operations.
OperationId placeIn(const std::vector<Operation>& operations, const Operation& operation);

std::vector<Interval> intervalsOf(const Part& part);

// Keeps references to both.
std::unique_ptr<Model> modelOf(const ObjectTraits& traits, const Part& part, const Values& values);

// The part whose culprit responded first, with the reason.
struct Culprit {
  std::uint32_t part;
  Explanation why;
  std::unique_ptr<Model> model;  // for the states in `why`
};
// `found` has the result of linearize() for each part. Explains only the first 16 violations.
// Nothing if there is none, or if the limits are too low to decide.
std::optional<Culprit> firstCulprit(const ObjectTraits& traits, const std::vector<Part>& parts,
                                    const std::vector<Linearization>& found, const Values& values,
                                    const Limits& limits = {});

// Why the culprit has no place in the order.
struct Reason {
  std::string sentence = {};                // or two; empty: there is no short reason
  std::vector<OperationId> witnesses = {};  // in the sentence
  ValueId unwritten = untold;               // a value that no operation wrote
};
// `model` is modelOf() the culprit's part. `nameOf` names an operation: "process 3's write 2 (line
// 7)".
Reason reasonOf(const Explanation& explanation, const Model& model,
                const std::function<std::string(OperationId)>& nameOf);

}  // namespace raft::linear
