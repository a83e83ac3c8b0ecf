#include "check/dialect.h"

#include <algorithm>
#include <format>
#include <utility>

#include "text/text.h"

namespace raft::check {
namespace {

using Kind = Form::Kind;
using linear::Function;

// Names in a note or a warning. A file may have any number.
constexpr std::size_t mostNames = 20;

bool isMap(const Form* form) { return form && form->kind == Kind::Map; }
// Whether it is missing, or as Go writes a string or a pointer that was never set.
bool isBlank(const Form* form) {
  return !form || form->kind == Kind::Nil || (form->kind == Kind::String && form->text.empty());
}

const char* nameOf(Role role) {
  switch (role) {
    case Role::Process: return "the client";
    case Role::Type: return "the type of event";
    case Role::OpId:
    case Role::Id: return "the number of the call";
    case Role::Function: return "the function";
    case Role::Key: return "the key";
    case Role::Value: return "the value";
    case Role::Expected: return "the expected value";
    case Role::Version: return "the version";
    case Role::Input: return "the input";
    case Role::Output: return "the output";
    case Role::Call: return "the time of the call";
    case Role::Return: return "the time of the return";
    case Role::Found: return "whether the key exists";
    default: return "the outcome";
  }
}

void refuseEtcd(const Form& input) {
  if (!input.find("Type") || !input.findAny({"Txn", "Range", "LeaseGrant", "LeaseRevoke"})) return;
  unreadable(input.at,
             "this is a request of etcd's robustness tests, and no model has their revisions, "
             "ranges and leases: expected operations on one key; etcd's own tests can judge it");
}

// Whether a map has the fields of a reply, and so is not itself the value that was read.
bool isEnvelope(const Fields& fields) {
  return std::ranges::any_of(fields.all, [](const Field& field) {
    return field.role == Role::Value || field.role == Role::Output || field.role >= Role::Found;
  });
}

// The value of the innermost of these maps that has the role.
const Form* readInnermost(std::vector<Fields>& maps, Role role) {
  for (std::size_t i = maps.size(); i-- > 0;) {
    if (const Form* value = maps[i].read(role)) return value;
  }
  return nullptr;
}

bool areEqual(const Form& one, const Form& other) {
  linear::Values values;
  return valueOf(one, values) == valueOf(other, values);
}

// A number could also be the value that the compare-and-set found.
bool isSwapResult(const Form& value) { return value.kind != Kind::Number && truthOf(value); }

bool isClearOutcome(const Field& field) {
  if (field.role == Role::Status) return endingOfWord(*field.value).has_value();
  if (field.role == Role::Swapped) return truthOf(*field.value).has_value();
  return field.role > Role::Status && field.value->kind == Kind::Boolean;
}

bool isError(Field& field, Function function) {
  if (field.role == Role::Status) return isErrorStatus(*field.value);
  Field* const alone = &field;
  return field.role == Role::Error && endingOf({&alone, 1}, function).ending > Ending::Absent;
}

// "from" and "to" may also be the two ends of a connection.
bool mayBeAddress(const Field& field) {
  const std::string name = plainName(field.name->text);
  return name == "from" || name == "to";
}

constexpr std::string_view mayTellFinding =
    "may say what this failed operation found: expected \"status\": not found or mismatch (in an "
    "event, the type ok with the value null, or \"error\": \"mismatch\"), or else no such field";

// Whether false may say that there was nothing to change.
bool mayBeIdle(Function function) {
  return function == Function::Delete || function == Function::Add || function == Function::Remove;
}

// Whether the value of an operation with an unknown outcome is more than a word for that.
bool isAnswer(const Form* value) { return !isZero(value) && !endingOfWord(*value); }

bool hasCondition(Fields& fields) {
  const Field* const expected = fields.find(Role::Expected);
  return expected && !isZero(expected->value) && !mayBeAddress(*expected);
}

}  // namespace

Request Dialect::requestOf(Fields& record) {
  // An event of Porcupine has its input as its value.
  if (Field* value = record.find(Role::Value);
      value && isMap(value->value) && !record.has(Role::Function) && !record.has(Role::Input) &&
      (Fields(*value->value).has(Role::Function) || value->value->findAny({"type", "Type"}))) {
    value->role = Role::Input;
  }
  const Form* const given = record.read(Role::Input);
  Fields input = isMap(given) ? Fields(*given) : Fields();
  if (isMap(given)) refuseEtcd(*given);
  for (Fields* const fields : {&input, &record}) {
    Field* const type = fields->find(Role::Type);
    const bool isNamed = input.has(Role::Function) || record.has(Role::Function);
    if (type && !type->isRead && !isNamed) type->role = Role::Function;
  }
  Request out{.isApart = input.has(Role::Function) || input.has(Role::Key) ||
                         input.has(Role::Value) || (isMap(given) && input.all.empty())};
  const bool inputFirst = input.has(Role::Function);
  const auto read = [&](Role role) {
    const Form* const first = (inputFirst ? input : record).read(role);
    return first ? first : (inputFirst ? record : input).read(role);
  };
  out.function = read(Role::Function);
  out.key = read(Role::Key);
  out.value = read(Role::Value);
  out.expected = read(Role::Expected);
  out.hasCondition = hasCondition(input) || hasCondition(record);
  if (out.isApart) doubtArguments(input, out.key);
  doubtArguments(record, out.key);
  out.version = input.read(Role::Version);
  if (!out.value && !out.isApart) out.value = given;
  if (out.function && out.function->kind == Kind::Number) {
    out.function = functionOfNumber(input, *out.function);
  }
  writesMaps_ = writesMaps_ || isMap(out.value);
  noteNames(input);
  for (const Field& field : input.all) {
    if (out.isApart && !field.isRead && unread_.size() < mostNames)
      unread_.insert(field.name->text);
  }
  return out;
}

void Dialect::doubtArguments(Fields& fields, const Form* key) {
  doubtRivals(fields, Role::Key);
  doubtRivals(fields, Role::Value);
  for (const Field& field : fields.all) {
    if (field.role != Role::Scope) continue;
    const auto idOf = [&](const Form* form) {
      return form ? valueOf(*form, scopeValues_) : linear::nil;
    };
    const linear::ValueId scope = idOf(field.value);
    if (scopes_.try_emplace({idOf(field.name), idOf(key)}, scope).first->second == scope) continue;
    doubts_.add(Doubt::Kind::Open, field.name->at,
                std::format("{} may name another object than above: expected the whole name as "
                            "\"key\", or no such field",
                            text::quoted(field.name->text)));
  }
}

// Only one field of a role counts, so the others must agree with it.
void Dialect::doubtRivals(Fields& fields, Role role) {
  const Field* const first = fields.find(role);
  for (const Field& field : fields.all) {
    if (field.role != role || &field == first || isZero(field.value) || mayBeAddress(field) ||
        areEqual(*field.value, *first->value)) {
      continue;
    }
    doubts_.add(
        Doubt::Kind::Open, field.name->at,
        std::format("{} and {} differ, and each may be {}: expected only one of them",
                    text::quoted(first->name->text), text::quoted(field.name->text), nameOf(role)));
  }
}

// Other harnesses number their functions in other ways, so the input must have just the shape of
// the course's KvInput.
const Form* Dialect::functionOfNumber(Fields& input, const Form& number) {
  static const Form names[] = {{.kind = Kind::String, .text = "get"},
                               {.kind = Kind::String, .text = "put"},
                               {.kind = Kind::String, .text = "append"}};
  const std::uint64_t op = text::parseCount(number.text).value_or(3);
  const Form* const value = input.read(Role::Value);
  const bool hasShape = input.has(Role::Function) && input.has(Role::Key) && value &&
                        value->kind == Kind::String &&
                        input.all.size() == (input.has(Role::Version) ? 4u : 3u);
  if (!hasShape || op > 2 || (op != 1 && value->text.empty() != (op == 0))) {
    unreadable(number.at,
               "{} found here: expected the name of a function; numbers are read only as in the "
               "KvInput of MIT 6.5840: 0 gets, 1 puts a value, 2 appends one",
               number.called());
  }
  numbersFunctions_ = true;
  return &names[op];
}

// Adds the maps that hold the reply, from the outside in.
void Dialect::openOutputs(std::vector<Fields>& maps, const Asked& asked) {
  for (;;) {
    Field* const output = maps.back().find(Role::Output);
    if (!output || !isMap(output->value)) return;
    Fields inner(*output->value);
    if (isQuestion(asked.function)) {
      const bool mayBeValue = !asked.isApart || !inner.has(Role::Value);
      if ((writesMaps_ && mayBeValue) || (!inner.all.empty() && !isEnvelope(inner))) {
        if (!mapRead_) mapRead_ = output->value->at;
        return;
      }
      if (!asked.isApart && !mapOpened_) mapOpened_ = output->value->at;
    }
    output->isRead = true;
    maps.push_back(std::move(inner));
  }
}

// "result": "ok" is an outcome, unless it is what a read returned.
void Dialect::findOutcomeInOutput(Fields& fields, const Asked& asked) {
  const auto outputs = std::ranges::count(fields.all, Role::Output, &Field::role);
  for (Field& field : fields.all) {
    if (field.role != Role::Output) continue;
    const Form& value = *field.value;
    const bool isResult = plainName(field.name->text) == "result";
    const Field* const written = fields.find(Role::Value);
    const bool echoes = value.text == (written ? written->value->text : asked.written);
    if (isQuestion(asked.function)) {
      const bool hasOther = outputs > 1 || !isBlank(fields.read(Role::Value));
      if (isResult && endingOfWord(value) && (hasOther || outputIsOutcome_)) {
        field.role = Role::Status;
      }
    } else if (asked.function == Function::CompareAndSet && isSwapResult(value)) {
      field.role = Role::Swapped;
    } else if (value.kind == Kind::Boolean) {
      if (!mayBeIdle(asked.function) && !echoes) field.role = Role::Succeeded;
    } else if (isWord(value) && !value.text.empty() && !echoes) {
      if (endingOfWord(value) || (isResult && asked.function != Function::Append)) {
        field.role = Role::Status;
        outputIsOutcome_ = outputIsOutcome_ || isResult;
      }
    }
  }
}

const Form* Dialect::valueIn(std::vector<Fields>& maps, const Asked& asked, bool isStated) {
  Fields& inner = maps.back();
  const bool asks = isQuestion(asked.function);
  if (maps.size() > 1 && inner.has(Role::Value)) {
    if (asks) doubtRivals(inner, Role::Value);
    const Form* const value = inner.read(Role::Value);
    // One struct is the output of all functions, and most leave its number unset.
    const bool mayTell = asks || asked.function == Function::Append ||
                         (asked.function == Function::CompareAndSet && !isStated);
    const bool isUnset = !mayTell && value->text == "0";
    return isUnset ? nullptr : value;
  }
  if (asks) doubtRivals(inner, Role::Output);
  if (const Form* output = inner.read(Role::Output)) return output;
  // A response may also be in the field for written values.
  const Field* const value = maps[0].find(Role::Value);
  const bool tellsSwap = asked.function == Function::CompareAndSet && value && !value->isRead;
  return asks || tellsSwap ? maps[0].read(Role::Value) : nullptr;
}

void Dialect::setEnding(Reply& reply, const Ended& ended, Function function) {
  reply.ending = ended.ending;
  reply.success = ended.success;
  const Field* const guess = ended.guess;
  const bool compares = function == Function::CompareAndSet;
  const bool isDenied = guess && ended.ending == Ending::Failed && guess->role > Role::Error;
  if (isDenied && !compares && !firstDenied_) firstDenied_ = guess->name->at;
  someNotDenied_ = someNotDenied_ || (!isDenied && !compares);
  if (!guess && ended.ending == Ending::Unknown && isQuestion(function) && isAnswer(reply.value)) {
    doubtUnknown(reply, reply.value->at);
  }
  if (!guess) return;
  const bool hasValue = isQuestion(function) && !isZero(reply.value);
  const Ending other = hasValue ? Ending::Done : ended.other;
  if (ended.ending == Ending::Failed && guess->role == Role::Error) {
    return doubt(reply, *guess, other, mayTellFinding);
  }
  if (ended.ending == Ending::Failed) {
    return doubt(reply, *guess, other,
                 compares ? "does not say whether this cas failed or found another value: expected "
                            "\"status\": fail, unknown or mismatch in its place"
                          : "does not say whether the operation failed, may have taken effect or "
                            "found no key: expected \"status\": fail, unknown or not found in its "
                            "place");
  }
  doubt(reply, *guess, other,
        "does not say whether the operation took effect: expected \"status\": fail if it cannot "
        "have, or else unknown");
  if (isBlank(guess->value)) {
    doubt(reply, *guess, Ending::Done, "is empty: expected \"status\": ok, fail or unknown");
  }
}

// Without a return, "ok": false and empty values only say that no answer came.
void Dialect::setUnreturned(Reply& reply, const Ended& ended, Function function, Position at) {
  const bool hasFailed =
      ended.ending == Ending::Failed && (!ended.guess || ended.guess->role == Role::Error);
  reply.ending = hasFailed ? Ending::Failed : Ending::Unknown;
  const bool hasValue =
      ended.ending == Ending::Done && isQuestion(function) && !isZero(reply.value);
  if (!ended.success.isStated && !hasValue) return;
  const std::uint32_t doubt =
      doubts_.add(Doubt::Kind::Accuses, at,
                  "this operation has a result, but no time of return: expected \"return\", or "
                  "\"status\": \"unknown\"");
  reply.others.push_back({doubt, ended.ending});
}

void Dialect::lookAtFound(Reply& reply, const Form* found, Function function) {
  const bool differs = reply.ending == Ending::Mismatch && function == Function::CompareAndSet;
  if (!found || (reply.ending != Ending::Done && !differs)) return;
  reply.success.hasFound = truthOf(*found);
  if (!isQuestion(function) || reply.success.hasFound != false) return;
  reply.ending = Ending::Absent;
  if (isZero(reply.value)) return;
  const std::uint32_t doubt =
      doubts_.add(Doubt::Kind::Accuses, found->at,
                  "this read finds no key, but has a value: expected one of the two");
  reply.others.push_back({doubt, Ending::Done});
}

Reply Dialect::replyOf(Fields& record, const Asked& asked, bool returned) {
  // An event of Porcupine has its output as its value.
  if (Field* value = record.find(Role::Value);
      value && !value->isRead && asked.isApart && !record.has(Role::Output)) {
    value->role = Role::Output;
  }
  if (Field* type = record.find(Role::Type); type && !type->isRead && eventTypeOf(*type->value)) {
    type->role = Role::Status;
  }
  std::vector<Fields> maps = {record};
  openOutputs(maps, asked);
  std::vector<Field*> fields;
  for (Fields& map : maps) {
    findOutcomeInOutput(map, asked);
    for (Field& field : map.all) fields.push_back(&field);
  }
  const Ended ended = endingOf(fields, asked.function);
  Reply out{.value = valueIn(maps, asked, ended.success.isStated),
            .version = readInnermost(maps, Role::Version)};
  if (numbersFunctions_ && asked.function == Function::Write && !isBlank(out.value) &&
      out.value->text != asked.written) {
    unreadable(out.value->at,
               "function 1 returns a value, so it is not the put of MIT 6.5840: expected the name "
               "of each function");
  }
  const Form* const found = readInnermost(maps, Role::Found);
  if (returned) {
    setEnding(out, ended, asked.function);
  } else {
    setUnreturned(out, ended, asked.function, record.all[0].name->at);
  }
  lookAtFound(out, found, asked.function);
  for (const Fields& map : maps) noteNames(map);
  for (const Field* field : fields) {
    if (!field->isRead) noteUnread(*field, out, asked.function);
  }
  return out;
}

// A recorder may copy the value from the call, and add the result as an output.
const Form* Dialect::valueOfOk(Fields& record, Function function) {
  const Form* const value = record.read(Role::Value);
  const Field* const field = record.find(Role::Output);
  if (!field || (value && field->value->kind == Kind::Nil)) return value;
  const Form& output = *field->value;
  if (!isQuestion(function)) {
    const bool denies = (output.kind == Kind::Boolean && output.text == "false") ||
                        endingOfWord(output).value_or(Ending::Done) != Ending::Done;
    const bool counts = function == Function::CompareAndSet
                            ? truthOf(output) == false
                            : mayBeIdle(function) && truthOf(output).has_value();
    return denies || counts ? record.read(Role::Output) : value;
  }
  if (!value) return record.read(Role::Output);
  if (isMap(&output) || endingOfWord(output) == Ending::Done || areEqual(*value, output)) {
    return value;
  }
  if (value->kind == Kind::Nil) return record.read(Role::Output);
  if (!isZero(&output)) {
    doubts_.add(Doubt::Kind::Open, field->name->at,
                std::format("{} differs from the value, and each may be what was read: expected "
                            "only one of them",
                            text::quoted(field->name->text)));
  }
  return value;
}

// The record's type is its outcome. Jepsen's tests add any fields to their operations, so only
// those count that clearly say something else.
Reply Dialect::replyOfOk(Fields& record, Function function) {
  Reply out{.value = valueOfOk(record, function), .success = {.isStated = true}};
  Field* const output = record.find(Role::Output);
  const bool compares = function == Function::CompareAndSet;
  const bool opens = (compares || function == Function::Delete) && output && isMap(output->value);
  Fields inner = opens ? Fields(*output->value) : Fields();
  std::vector<Field*> fields;
  for (Fields* const map : {&record, &inner}) {
    for (Field& field : map->all) {
      if (isClearOutcome(field)) {
        fields.push_back(&field);
      } else if (isError(field, function)) {
        doubt(out, field, findingIn(*field.value),
              "is in an event of the type ok: expected the type fail or info, or no error");
      } else {
        lookAtChange(out, field, function);
      }
    }
  }
  if (!fields.empty()) {
    Field type = *record.find(Role::Type);
    type.role = Role::Status;
    fields.push_back(&type);
    const Ended ended = endingOf(fields, function);
    out.ending = ended.ending;
    out.success = ended.success;
  }
  lookAtFound(out, (inner.has(Role::Found) ? inner : record).read(Role::Found), function);
  return out;
}

// To Jepsen, such an event tells nothing. But a client that has a result may have got an answer.
Reply Dialect::replyOfInfo(Fields& record, Function function, bool isEcho) {
  Reply out{Ending::Unknown, isEcho ? nullptr : record.read(Role::Value)};
  if (isZero(out.value)) out.value = record.read(Role::Output);
  if (out.value && isMap(out.value) && !writesMaps_)
    out.value = Fields(*out.value).read(Role::Value);
  // Other functions may have the text of an error there.
  const bool reads = isQuestion(function) || function == Function::Transact;
  if (out.value && !reads && out.value->kind != Kind::Number && out.value->kind != Kind::Boolean) {
    out.value = nullptr;
  }
  const Form* const swapped = record.read(Role::Swapped);
  if (isAnswer(out.value) || (swapped && truthOf(*swapped) == true)) {
    doubtUnknown(out, record.all[0].name->at);
  }
  return out;
}

void Dialect::doubtUnknown(Reply& reply, Position at) {
  const std::uint32_t doubt =
      doubts_.add(Doubt::Kind::Accuses, at,
                  "this operation has a result, but an unknown outcome: expected the outcome ok, "
                  "or no result");
  reply.others.push_back({doubt, Ending::Done});
}

// To Jepsen, a failed operation tells nothing. Its other fields may still say what it found.
Reply Dialect::replyOfFail(Fields& record, Function function) {
  Reply out{Ending::Failed, record.read(Role::Value)};
  const bool compares = function == Function::CompareAndSet;
  const Field* const error = record.find(Role::Error);
  // Beside an error, Go writes false for each flag.
  const bool flagsCount = !error || isZero(error->value);
  for (const Field& field : record.all) {
    const Role role = field.role;
    const bool isFalse = flagsCount && truthOf(*field.value) == false;
    const bool isResult =
        (role == Role::Value || role == Role::Output) && field.value->kind == Kind::Boolean;
    Ending found = Ending::Failed;
    if (isFalse && compares && (role == Role::Swapped || isResult)) {
      found = Ending::Mismatch;
    } else if (isFalse && isQuestion(function) && role == Role::Found) {
      found = Ending::Absent;
    } else if (role == Role::Error || role == Role::Status || role == Role::Output) {
      if (compares && endingOfWord(*field.value) == Ending::Mismatch) out.ending = Ending::Mismatch;
      found = endingOfWord(*field.value).value_or(findingIn(*field.value));
    }
    const bool isFinding = found == Ending::Absent || found == Ending::Mismatch;
    if (isFinding && out.ending == Ending::Failed) doubt(out, field, found, mayTellFinding);
  }
  lookAtFound(out, record.read(Role::Found), function);
  return out;
}

void Dialect::lookAtChange(Reply& reply, const Field& field, Function function) {
  if (reply.ending != Ending::Done) return;
  if (confirmsRemoval(field, function)) reply.success.hasFound = true;
  if (!deniesChange(field, function)) return;
  doubt(
      reply, field, findingOf(function),
      "may say that nothing changed: expected \"status\": mismatch or not found, or no such field");
}

void Dialect::noteUnread(const Field& field, Reply& reply, Function function) {
  // The value of a write was read with the request, and a reply may repeat it.
  if (field.role == Role::Value || field.role == Role::Key) return;
  if (mayTellOutcome(field)) {
    unreadable(field.name->at,
               "{} may tell how this operation ended, and the checker does not know it: expected "
               "the outcome as \"status\": ok, fail or unknown; rename or remove this field",
               text::quoted(field.name->text));
  }
  if (deniesChange(field, function) || confirmsRemoval(field, function)) {
    lookAtChange(reply, field, function);
  } else if (field.value->kind == Kind::Boolean && reply.ending == Ending::Done &&
             !reply.success.isStated && !isDetail(field)) {
    doubt(reply, field, function == Function::CompareAndSet ? Ending::Mismatch : Ending::Failed,
          std::format("is {}, which may mean a failure: expected \"status\": ok, fail or unknown "
                      "beside it",
                      field.value->text));
  }
  if (unread_.size() < mostNames) unread_.insert(field.name->text);
}

void Dialect::doubt(Reply& reply, const Field& field, Ending other, std::string_view sentence) {
  const std::uint32_t place =
      doubts_.add(Doubt::Kind::Accuses, field.name->at,
                  std::format("{} {}", text::quoted(field.name->text), sentence));
  reply.others.push_back({place, other});
}

void Dialect::noteNames(const Fields& fields) {
  static constexpr std::string_view plain[] = {"process", "type",      "f",     "value",
                                               "key",     "time",      "op",    "call",
                                               "return",  "client_id", "op_id", "output"};
  for (const Field& field : fields.all) {
    const std::string& name = field.name->text;
    if (!field.isRead || field.role == Role::Time || names_.size() >= mostNames) continue;
    const bool isPlain =
        std::ranges::contains(plain, name) && (name != "type" || field.role == Role::Type);
    if (!isPlain) names_.try_emplace(name, field.role);
  }
}

void Dialect::finish(std::vector<std::string>& notes, std::vector<std::string>& warnings) const {
  if (mapRead_ && !writesMaps_) {
    unreadable(*mapRead_,
               "a read returns this map, and no operation writes a map: expected the value that "
               "was read as \"value\" in it");
  }
  if (mapOpened_ && writesMaps_) {
    unreadable(
        *mapOpened_,
        "this map may be the value that was read, or hold it: expected the function and its "
        "arguments in a map \"input\", and the value that was read as \"value\" in this one");
  }
  if (firstDenied_ && !someNotDenied_) {
    unreadable(*firstDenied_,
               "according to this field all reads and writes failed, so it may mean something "
               "else: expected the outcome as \"status\": ok, fail or unknown");
  }
  std::vector<std::string> parts;
  parts.reserve(names_.size());
  for (const auto& [name, role] : names_) {
    parts.push_back(std::format("{} as {}", text::quoted(name), nameOf(role)));
  }
  if (!parts.empty()) notes.push_back("The checker reads " + text::andList(parts) + ".");
  parts.clear();
  for (const std::string& name : unread_) parts.push_back(text::quoted(name));
  if (!parts.empty()) notes.push_back("It does not read " + text::orList(parts) + ".");
  if (numbersFunctions_) {
    warnings.emplace_back(
        "The functions are numbers, read as in MIT 6.5840: 0 get, 1 put, 2 append.");
  }
}

}  // namespace raft::check
