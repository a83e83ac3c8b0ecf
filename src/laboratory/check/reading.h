// How readHistory() works: a file has records, which are calls and responses, which are operations
// of a model. Internal.
#pragma once
#include <cstdint>
#include <format>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "check/history.h"
#include "check/outcome.h"
#include "check/times.h"

namespace raft::check {

// The first ten mistakes of a file.
class MistakeList {
 public:
  // `bytes` is the file, from which it takes the current line.
  explicit MistakeList(const Bytes& bytes) : bytes_(bytes) {}

  // Formats the message as std::format does.
  template <class... Args>
  void add(Position at, std::format_string<Args...> message, Args&&... args) {
    if (isFull()) return;
    const bool known = bytes_.lineNumber() == at.line;
    all_.push_back({{at, std::format(message, std::forward<Args>(args)...)},
                    known ? bytes_.line() : std::string()});
  }
  bool isFull() const { return all_.size() >= 10; }
  std::size_t count() const { return all_.size(); }
  std::vector<MistakeInLine> take() { return std::move(all_); }

 private:
  const Bytes& bytes_;
  std::vector<MistakeInLine> all_ = {};
};

// What a message says was expected.
extern const char* const anOperation;

// Reads Jepsen's columns, alone or in a log.
class Columns {
 public:
  // Nothing if a file that begins with this text has another format. `isFileStart`: no blank or
  // comment came before the text.
  static std::optional<Columns> detect(std::string_view text, bool isFileStart);
  // The next operation as a map, or nothing at the end. Throws Unreadable.
  std::optional<Form> next(Bytes& bytes);

 private:
  explicit Columns(bool isLog) : isLog_(isLog) {}
  Form readOperation(Bytes& bytes);
  void lookAtOtherLine(Bytes& bytes, std::string_view message);

  bool isLog_;            // it has lines that are not operations
  bool inError_ = false;  // the latest operation has an error, which may go on in the next lines
};

// Reads the operations of a history one after another, each as a map. The file has EDN, JSON or
// Jepsen's columns, and the operations may be in a vector or in a map about the whole test.
class Records {
 public:
  explicit Records(Bytes& bytes) : bytes_(bytes) {}

  // Returns nothing at the end. Throws Unreadable.
  std::optional<Form> next();
  // The position of the latest one, or of the end.
  Position at() const { return at_; }
  // The advice for a file that ends too early.
  std::string cutOff() const;

 private:
  enum class Format : std::uint8_t { Unknown, Edn, Json, Columns };

  void begin();
  std::optional<Form> nextInFile();
  bool atEnd();

  Bytes& bytes_;
  Format format_ = Format::Unknown;
  std::optional<Columns> columns_ = {};
  char closing_ = 0;  // the end of the vector of operations; 0: there is no vector
  Position opening_ = {};
  Position at_ = {};
  // The operations, if a map contains them.
  std::optional<Form> held_ = {};
  std::size_t heldAt_ = 0;
};

// A function that clients call.
struct Word {
  std::string text;
  linear::Function function;
};
// Null if the model has no such function. Without a model, searches those with byItself. Letter
// case does not count, and some functions have other names too.
const Word* findWord(const ModelEntry* model, std::string_view spelled);
// Whether any model has a function of this name.
bool isFunctionName(const Form& form);
// Whether a record is no operation, but marks a phase of the test.
bool isMark(const Form& record, Fields& fields);
// The message for a function that a model does not have.
std::string whyNoFunction(const ModelEntry* model, const std::string& word);

// An operation with the argument and the result as they are in the file.
struct Call : linear::Operation {
  Told told = {};
  Position at = {};           // of the argument, or else of the record
  std::uint32_t endLine = 0;  // of the record that tells the ending, even an unknown one
  Ending ending = Ending::Unknown;
  Success success = {};
  bool isOkEvent = false;
};

// Another reading of a call.
struct OtherEnding {
  std::uint32_t doubt;  // a place in Doubts::all
  Ending ending;
  std::uint32_t call = 0;  // a place in Calls::all
};

struct Calls {
  std::vector<Call> all = {};  // in the order of the lines
  linear::Values values = {};
  std::vector<std::string> processes = {};  // by Operation::process
  bool tuples = false;                      // some value is tagged as jepsen.independent's
  bool conditional = false;                 // writes require a version, which is their `expected`
  std::vector<std::string> notes = {};      // as in History
  std::vector<std::string> warnings = {};
  Doubts doubts = {};
  std::vector<OtherEnding> others = {};
  std::vector<Timestamp> times = {};    // of the events, if any line has one; NaN: none
  std::vector<Timestamp> indices = {};  // the same for Jepsen's :index
  bool tooLarge = false;                // for HistoryOptions::bytes: calls are missing
};

// Reads all calls of a file, or reports its mistakes.
Calls readCalls(Bytes& bytes, const HistoryOptions& options, MistakeList& mistakes);

// Turns the calls into a history.
History meaningOf(Calls calls, const HistoryOptions& options, MistakeList& mistakes);

// Adds doubts for times and indices that contradict the order of the lines. Requires the keys of
// the calls.
void doubtOrder(const Calls& calls, Doubts& doubts);
// Adds doubts about values and keys. `calls` has the call of each operation.
void doubtGaps(History& history, const std::vector<Call>& calls);

}  // namespace raft::check
