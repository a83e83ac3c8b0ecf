// Linearizability: whether there is an order in which concurrent operations took effect one after
// another, each at a moment between its call and its response.
//
// The search is that of Wing and Gong with Lowe's memoisation ("Testing for linearizability",
// 2017), as in Porcupine. docs/checking.md describes the additions. An object is a Model: objects.h
// has registers, stores, logs, queues and others, and you can write your own.
#pragma once
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace raft::linear {

inline constexpr std::uint32_t never = 0xffffffff;

// An operation's number: its place in the vector of Intervals.
using OperationId = std::uint32_t;

// The call and the response of an operation, as places in one order of all events. No two are
// equal. An operation without a response may take effect at any time after its call, or never. One
// with call == never is ignored.
struct Interval {
  std::uint32_t call;
  std::uint32_t response = never;
  // An interchangeable operation: one with an equal response that came earlier, or, without a
  // response, one that was called earlier and has none either. If both are possible, the search
  // tries only that one.
  OperationId equal = never;
};

// The states of an object are numbered by its model: 0, 1, 2 … (states.h helps).
using StateId = std::uint32_t;
inline constexpr StateId noState = 0xffffffff;

// The known part of an operation in a search: explain() cuts histories short.
enum class Known : std::uint8_t { Nothing, Call, CallAndResponse };

// A sequential object. Only the first two functions are necessary. The others make a search faster,
// and must be exact: otherwise the verdict is wrong.
class Model {
 public:
  virtual ~Model() = default;

  virtual StateId initial() = 0;
  // The state after `operation` in `state`, or noState if its response is impossible there.
  // `responded` is false if the response is unknown.
  virtual StateId step(StateId state, OperationId operation, bool responded) = 0;

  // Whether an operation leaves every state as it is.
  virtual bool onlyReads(OperationId) const { return false; }
  // The state as text: "4", "[1 2 3]".
  virtual std::string tell(StateId state) const { return "state " + std::to_string(state); }
  // The memory that the states take.
  virtual std::uint64_t bytes() const { return 0; }

  // Called when a search begins, with the known part of each operation. False: there is no order.
  virtual bool begins(const std::vector<Known>&) { return true; }
  // The search places an operation. False: the remaining operations cannot all follow.
  virtual bool placed(OperationId, StateId /*before*/, StateId /*after*/) { return true; }
  // The search removes the operation that it placed last.
  virtual void takenBack(OperationId, StateId /*before*/, StateId /*after*/) {}
  // Whether an operation that is possible in `state` can be placed there at once, because
  // everything that could follow without it can still follow. True for reads.
  virtual bool harmless(StateId, OperationId operation) const { return onlyReads(operation); }
  // The same state for all states that the remaining operations cannot distinguish.
  virtual StateId canonical(StateId state) const { return state; }
};

enum class Verdict : std::uint8_t { Linearizable, NotLinearizable, Unknown };
enum class GaveUp : std::uint8_t { No, OutOfMemory, Stopped };

struct Limits {
  std::uint64_t bytes = std::uint64_t{1} << 30;  // for a search, without the history
  std::function<bool()> stop = {};               // called regularly; true: give up
};

struct Linearization {
  Verdict verdict = Verdict::Unknown;
  GaveUp gaveUp = GaveUp::No;           // why it is unknown
  std::vector<OperationId> order = {};  // if there is one
  std::uint64_t configurations = 0;     // (placed operations, state) that the search visited
  std::uint64_t steps = 0;              // operations that were tried
  std::uint64_t bytes = 0;              // used by the search
  std::uint32_t responsesPlaced = 0;    // how many of the earliest responses have an order
};

Linearization linearize(const std::vector<Interval>& operations, Model& model,
                        const Limits& limits = {});

// Why a history is not linearizable. There is an order for all responses before the culprit's, but
// none that includes it.
struct Explanation {
  OperationId culprit = never;
  std::vector<OperationId> order = {};  // an order for all earlier responses
  std::vector<StateId> possible = {};   // all states around the culprit; empty: unknown
  bool exact = true;  // false: because of the limits, the culprit may be an earlier operation
};

// Nothing if the history is linearizable, or if the limits are too low to decide.
std::optional<Explanation> explain(const std::vector<Interval>& operations, Model& model,
                                   const Linearization& found, const Limits& limits = {});

}  // namespace raft::linear
