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
    } else if (value.kind == Kind::Boolean) {
      // For the others, false may say that there was nothing to change.
      const bool mayBeIdle = asked.function == Function::Delete ||
                             asked.function == Function::Add || asked.function == Function::Remove;
      if (!mayBeIdle && !echoes) field.role = Role::Succeeded;
    } else if (isWord(value) && !value.text.empty() && !echoes) {
      if (endingOfWord(value) || (isResult && asked.function != Function::Append)) {
        field.role = Role::Status;
        outputIsOutcome_ = outputIsOutcome_ || isResult;
      } else if (asked.function != Function::Append) {
        doubt(field, "is no outcome that the checker knows: the operation counts as done");
      }
    }
  }
}

const Form* Dialect::valueIn(std::vector<Fields>& maps, const Asked& asked) {
  Fields& inner = maps.back();
  if (maps.size() > 1 && inner.has(Role::Value)) return inner.read(Role::Value);
  if (const Form* output = inner.read(Role::Output)) return output;
  // The response of a read may also be in the field for written values.
  return isQuestion(asked.function) ? maps[0].read(Role::Value) : nullptr;
}

Ending Dialect::endingIn(const std::vector<Field*>& fields, Function function, bool returned) {
  const auto [ending, guess] = endingOf(fields, function);
  // Without a return, "ok": false only says that no answer came.
  if (!returned) return ending == Ending::Failed && !guess ? ending : Ending::Unknown;
  const bool isDenied = guess && ending == Ending::Failed;
  if (isDenied) {
    doubt(*guess,
          "counts as a failure without effect; if the operation may have taken effect or found no "
          "key, write \"status\": \"unknown\" or \"not found\"");
    if (!firstDenied_) firstDenied_ = guess->name->at;
  } else if (guess) {
    doubt(*guess,
          "does not say whether the operation took effect, so it may have; if it cannot have, "
          "write \"status\": \"fail\"");
  }
  someNotDenied_ = someNotDenied_ || (!isDenied && function != Function::CompareAndSet);
  if (ending == Ending::Done) {
    const bool hasFlag = std::ranges::any_of(fields, [](const Field* field) {
      return field->role >= Role::Succeeded && field->role <= Role::Swapped;
    });
    (hasFlag ? flagged_ : unflagged_).try_emplace(function, fields[0]->name->at.line);
  }
  return ending;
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
  Reply out{.value = valueIn(maps, asked), .version = readInnermost(maps, Role::Version)};
  if (numbersFunctions_ && asked.function == Function::Write && !isBlank(out.value) &&
      out.value->text != asked.written) {
    unreadable(out.value->at,
               "function 1 returns a value, so it is not the put of MIT 6.5840: expected the name "
               "of each function");
  }
  const Form* const found = readInnermost(maps, Role::Found);
  out.ending = endingIn(fields, asked.function, returned);
  if (out.ending == Ending::Done && isQuestion(asked.function) && found &&
      truthOf(*found) == false) {
    out.ending = Ending::Absent;
  }
  for (const Fields& map : maps) noteNames(map);
  for (const Field* field : fields) {
    if (!field->isRead) noteUnread(*field);
  }
  return out;
}

// The record's type is its outcome. Jepsen's tests add any fields to their operations, so only
// those count that clearly say something else.
Reply Dialect::replyOfOk(Fields& record, Function function) {
  Reply out{.value = record.read(Role::Value)};
  if (!out.value && isQuestion(function)) out.value = record.read(Role::Output);
  std::vector<Field*> fields;
  for (Field& field : record.all) {
    if (field.role < Role::Status) continue;
    const bool isClear = field.role == Role::Status ? endingOfWord(*field.value).has_value()
                                                    : field.value->kind == Kind::Boolean;
    if (isClear) {
      fields.push_back(&field);
    } else if (Field* const alone = &field;
               field.role == Role::Error &&
               endingOf({&alone, 1}, function).ending > Ending::Absent) {
      doubt(field, "is in an event of the type ok: only the type counts");
    }
  }
  if (!fields.empty()) {
    Field type = *record.find(Role::Type);
    type.role = Role::Status;
    fields.push_back(&type);
    out.ending = endingOf(fields, function).ending;
  }
  const Form* const found = isQuestion(function) ? record.read(Role::Found) : nullptr;
  if (found && truthOf(*found) == false) out.ending = Ending::Absent;
  return out;
}

void Dialect::noteUnread(const Field& field) {
  // The value of a write was read with the request, and a reply may repeat it.
  if (field.role == Role::Value || field.role == Role::Key) return;
  if (mayTellOutcome(field)) {
    unreadable(field.name->at,
               "{} may tell how this operation ended, and the checker does not know it: expected "
               "the outcome as \"status\": ok, fail or unknown; rename or remove this field",
               text::quoted(field.name->text));
  }
  if (field.value->kind == Kind::Boolean) {
    doubt(field, "is not read; if it tells the outcome, write \"status\": ok, fail or unknown");
  }
  if (unread_.size() < mostNames) unread_.insert(field.name->text);
}

void Dialect::doubt(const Field& field, std::string_view consequence) {
  const std::string sentence = std::format("{} {}", text::quoted(field.name->text), consequence);
  if (doubts_.size() >= mostNames && !doubts_.contains(sentence)) return;
  ++doubts_.try_emplace(sentence, Doubt{field.name->at.line, 0}).first->second.count;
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
  for (const auto& [sentence, where] : doubts_) {
    const std::string more =
        where.count > 1 ? " and " + text::counted(where.count - 1, "other") : "";
    warnings.push_back(std::format("Line {}{}: {}.", where.line, more, sentence));
  }
  // Go leaves out a field with omitempty if it is false.
  for (const auto& [function, line] : unflagged_) {
    if (!flagged_.contains(function)) continue;
    warnings.push_back(std::format(
        "Line {} says that its {} succeeded, and line {} does not: it counts as done as well.",
        flagged_.at(function), linear::nameOf(function), line));
  }
}

}  // namespace raft::check
