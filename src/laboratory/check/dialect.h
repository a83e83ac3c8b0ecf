// The way in which the recorder of a history writes requests and replies. Internal.
#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "check/fields.h"
#include "check/outcome.h"
#include "check/reading.h"

namespace raft::check {

// These two refer to the forms of a record. Null: the record does not have it.
struct Request {
  const Form* function = nullptr;
  const Form* key = nullptr;
  const Form* value = nullptr;
  const Form* expected = nullptr;
  const Form* version = nullptr;  // that a write requires
  bool hasCondition = false;      // `expected` is set, and certainly means that
  bool isApart = false;           // the arguments are in a map of their own
};
struct Reply {
  Ending ending = Ending::Done;
  const Form* value = nullptr;
  const Form* version = nullptr;
  Success success = {};
  std::vector<OtherEnding> others = {};
};

// What the reading of a reply needs to know about its request.
struct Asked {
  linear::Function function;
  bool isApart;
  std::string_view written;  // the argument, if it is a string
};

// Reads the records of one file, and remembers how it read them. Its functions throw Unreadable.
class Dialect {
 public:
  explicit Dialect(Doubts& doubts) : doubts_(doubts) {}

  Request requestOf(Fields& record);
  // The reply of a whole operation, or of an event that is a return. `returned`: it has a time of
  // return, if it needs one.
  Reply replyOf(Fields& record, const Asked& asked, bool returned);
  // The reply of an event of the type ok.
  Reply replyOfOk(Fields& record, linear::Function function);
  // The reply of an event of the type fail.
  Reply replyOfFail(Fields& record, linear::Function function);
  // The reply of an event of the type info. `isEcho`: its value is that of the call.
  Reply replyOfInfo(Fields& record, linear::Function function, bool isEcho);
  // Remembers the names of the fields that were read.
  void noteNames(const Fields& fields);

  // Call it after the last record. Adds sentences about the reading, as in History.
  void finish(std::vector<std::string>& notes, std::vector<std::string>& warnings) const;
  bool hasUnreadFields() const { return !unread_.empty(); }

 private:
  const Form* functionOfNumber(Fields& input, const Form& number);
  void openOutputs(std::vector<Fields>& maps, const Asked& asked);
  void findOutcomeInOutput(Fields& fields, const Asked& asked);
  const Form* valueIn(std::vector<Fields>& maps, const Asked& asked, bool isStated);
  const Form* valueOfOk(Fields& record, linear::Function function);
  void setEnding(Reply& reply, const Ended& ended, linear::Function function);
  void setUnreturned(Reply& reply, const Ended& ended, linear::Function function, Position at);
  void lookAtFound(Reply& reply, const Form* found, linear::Function function);
  void lookAtChange(Reply& reply, const Field& field, linear::Function function);
  void noteUnread(const Field& field, Reply& reply, linear::Function function);
  void doubtUnknown(Reply& reply, Position at);
  void doubtArguments(Fields& fields, const Form* key);
  void doubtRivals(Fields& fields, Role role);
  // Notes that the field may give the reply another ending.
  void doubt(Reply& reply, const Field& field, Ending other, std::string_view sentence);

  Doubts& doubts_;
  std::map<std::string, Role> names_ = {};  // that were read and are not the manual's first choice
  std::set<std::string> unread_ = {};
  linear::Values scopeValues_ = {};
  // The first value of a field that may name an object, by the field's name and the key.
  std::map<std::pair<linear::ValueId, linear::ValueId>, linear::ValueId> scopes_ = {};
  bool numbersFunctions_ = false;
  bool writesMaps_ = false;
  bool outputIsOutcome_ = false;
  std::optional<Position> mapRead_ = {};      // the first read whose value is a map
  std::optional<Position> mapOpened_ = {};    // the first map that may have been a value
  std::optional<Position> firstDenied_ = {};  // the first read or write with "ok": false
  bool someNotDenied_ = false;
};

}  // namespace raft::check
