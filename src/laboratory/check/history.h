// A history read from a file: the operations of clients on an object. docs/checking.md describes
// the formats.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "check/bytes.h"
#include "check/doubt.h"
#include "check/form.h"
#include "linear/objects.h"

namespace raft::check {

// A model that --model names.
struct ModelEntry {
  std::string flag;  // "cas-register"
  std::string text;  // "compare-and-set register"
  linear::ObjectKind kind;
  // Whether the functions of a history identify it. Others need --model: `acquire` may be of a
  // mutex, but also of a lease or a semaphore.
  bool byItself;
  std::vector<std::string> functions;  // "read"
};
extern const std::vector<ModelEntry> modelEntries;
// Requires the flag of one of them.
const ModelEntry* modelNamed(std::string_view flag);

struct HistoryOptions {
  const ModelEntry* model = nullptr;  // null: from the functions that clients call
  bool independent = false;           // treat each value as [key value]
  std::optional<Form> initial = {};   // the value before the first operation
  bool failedCasCompared = false;     // each failed cas found another value
  std::uint64_t bytes = 0;            // the memory limit; 0: none
};

// The parts of an operation for messages, beside linear::Operation.
struct Told {
  std::string_view function;  // the file's own word
  std::uint32_t callLine = 0;
  std::uint32_t responseLine = 0;  // 0: it never responded
};

struct History {
  const ModelEntry* model = nullptr;
  linear::ObjectTraits traits = {};
  linear::Values values = {};
  // In the order of their calls, without those that are known not to have happened.
  std::vector<linear::Operation> operations = {};
  std::vector<Told> told = {};              // of each
  std::vector<std::string> processes = {};  // by Operation::process
  bool keyed = false;                       // some operation names a key
  bool initialGiven = false;                // by HistoryOptions::initial
  std::vector<std::string> notes = {};      // sentences about its interpretation
  std::vector<std::string> warnings = {};   // those that --quiet prints too
  Doubts doubts = {};

  // The place of an operation in the file, also for one of a part of this history.
  const Told& toldOf(const linear::Operation& operation) const {
    return told[linear::placeIn(operations, operation)];
  }
  // "read→1"; each value shortened to about `most` characters.
  std::string labelOf(const linear::Operation& operation, std::uint32_t most) const;
  // Its approximate memory.
  std::uint64_t bytes() const {
    return values.bytes() + doubts.bytes() + linear::bytesOf(operations, told);
  }
};

struct HistoryRead {
  std::optional<History> history = {};       // absent after a mistake
  std::vector<MistakeInLine> mistakes = {};  // the first ten
  bool interrupted = false;
  bool tooLarge = false;  // for HistoryOptions::bytes
};

HistoryRead readHistory(Bytes& bytes, const HistoryOptions& options);

}  // namespace raft::check
