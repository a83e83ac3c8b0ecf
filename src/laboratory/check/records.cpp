#include <algorithm>
#include <array>
#include <format>

#include "check/fields.h"
#include "check/reading.h"
#include "text/text.h"

namespace raft::check {
namespace {

// Compressed formats of histories. Only gzip is supported.
constexpr struct {
  std::string_view beginning;
  const char* name;
  const char* command;
} otherFormats[] = {
    {"\x28\xb5\x2f\xfd", "packed by zstd", "zstd -dc"},
    {"\xfd\x37zXZ", "packed by xz", "xz -dc"},
    {"BZh", "packed by bzip2", "bzip2 -dc"},
    {"PK\x03\x04", "packed by zip", "unzip -p"},
};

// Whether it is a record of a client's operation.
bool isOfClient(const Form& form) {
  if (form.kind == Form::Kind::Tagged) return isOfClient(form.items[0]);
  if (form.kind != Form::Kind::Map) return false;
  Fields fields(form);
  if (const Form* process = fields.read(Role::Process)) {
    return !isNemesis(*process) &&
           (fields.has(Role::Type) || fields.has(Role::Call) || fields.has(Role::Function));
  }
  return (fields.has(Role::Call) && fields.has(Role::Input)) ||
         (fields.has(Role::Call) && fields.has(Role::Function) && fields.has(Role::Key)) ||
         (fields.has(Role::Type) && fields.has(Role::Id) && fields.has(Role::Value));
}

// The history in a map that is not an operation, under any key. Null if it has none.
Form* historyIn(Form& map) {
  if (map.findAny({"process", "call", "Call"})) return nullptr;
  Form* history = nullptr;
  for (std::size_t i = 1; i < map.items.size(); i += 2) {
    Form& value = map.items[i];
    if (value.kind != Form::Kind::List || std::ranges::none_of(value.items, isOfClient)) continue;
    if (history) {
      unreadable(value.at,
                 "this is another list of operations, after that of {}:{}: expected all operations "
                 "of a history in one list",
                 history->at.line, history->at.column);
    }
    history = &value;
  }
  return history;
}

// Whether a record has enough of an operation to be a damaged or a wrapped one.
bool resemblesOperation(Fields& fields) {
  const Field* const function = fields.find(Role::Function);
  if (function && isFunctionName(*function->value)) return true;
  const auto has = [&](Role role) { return fields.has(role); };
  const auto names = std::ranges::count_if(std::array{Role::Process, Role::Key, Role::OpId}, has);
  const bool tells = std::ranges::any_of(
      std::array{Role::Value, Role::Input, Role::Output, Role::Call, Role::Return}, has);
  if (names + (tells ? 1 : 0) >= 2) return true;
  return std::ranges::any_of(fields.all, [](const Field& field) {
    if (field.role != Role::Input || field.value->kind != Form::Kind::Map) {
      return isOfClient(*field.value);
    }
    Fields input(*field.value);
    return resemblesOperation(input);
  });
}

// The form without the tag of a record: #jepsen.history.Op{:index 0, …}.
Form asOperation(Form form) {
  while (form.kind == Form::Kind::Tagged) form = Form(std::move(form.items[0]));
  if (form.kind != Form::Kind::Map) {
    unreadable(form.at, "{} found here: expected an operation, which is a map", form.called());
  }
  return form;
}

}  // namespace

const char* const anOperation =
    "an operation, as in {:process 0, :type :invoke, :f :read, :value nil} or {\"process\": 0, "
    "\"type\": \"invoke\", \"f\": \"read\"}";

bool isMark(const Form& record, Fields& fields) {
  const bool isTimed = fields.has(Role::Call) || fields.has(Role::Return);
  if (const Field* type = fields.find(Role::Type)) {
    return eventTypeOf(*type->value) == EventType::Info && !fields.has(Role::Process) &&
           !(isTimed && resemblesOperation(fields));
  }
  const bool asks = fields.has(Role::Function) || fields.has(Role::Input);
  return !record.findAny({"process", "f", "call", "Call"}) &&
         !(asks && (isTimed || fields.has(Role::Process) || fields.has(Role::Key))) &&
         !resemblesOperation(fields);
}

// Detects the format of the file.
void Records::begin() {
  for (const auto& [beginning, name, command] : otherFormats) {
    if (bytes_.ahead(beginning.size()) != beginning) continue;
    unreadable(bytes_.at(),
               "{} stands here, as in a file that is {}: expected text; try: {} FILE | raftlab "
               "check -",
               byteText(bytes_.peek()), name, command);
  }
  // In UTF-16 and UTF-32, the first character of a history has a zero.
  if (const std::string_view first = bytes_.ahead(4); first.contains('\0')) {
    unreadable(bytes_.at(), "{}", text::firstForeignByte(first)->sentence);
  }
  skipByteOrderMark(bytes_);
  const std::uint64_t begin = bytes_.taken();
  skipToForm(bytes_);
  refuseOddBlank(bytes_);
  columns_ = Columns::detect(bytes_.ahead(1 << 16), bytes_.taken() == begin);
  if (columns_) {
    format_ = Format::Columns;
    return;
  }
  if (bytes_.peek() == '[' || bytes_.peek() == '(') {
    opening_ = bytes_.at();
    closing_ = bytes_.take() == '[' ? ']' : ')';
    skipToForm(bytes_);
  }
  format_ = beginsJson(bytes_.ahead(400)) ? Format::Json : Format::Edn;
}

std::string Records::cutOff() const {
  if (at_.line <= 1 || closing_ != 0) return "; is the file cut off?";
  return std::format("; is the file cut off? The lines above line {} can be checked alone",
                     at_.line);
}

// Whether no operation follows. Reports anything else that follows.
bool Records::atEnd() {
  const int byte = bytes_.peek();
  if (closing_ != 0 && byte == closing_) {
    bytes_.take();
    closing_ = 0;
    skipToForm(bytes_);
    if (bytes_.peek() == Bytes::end) return true;
    refuseOddBlank(bytes_);
    unreadable(bytes_.at(), "{} follows the end of the history", byteText(bytes_.peek()));
  }
  if (byte == Bytes::end) {
    if (closing_ != 0 && bytes_.wrong().empty() && !bytes_.interrupted()) {
      endsEarly(bytes_.at(), ": expected '{}' for the bracket of {}:{}", closing_, opening_.line,
                opening_.column);
    }
    return true;
  }
  if (byte != '{' && byte != '#') {
    refuseOddBlank(bytes_);
    unreadable(bytes_.at(), "{} found here: expected {}", byteText(byte), anOperation);
  }
  return false;
}

std::optional<Form> Records::nextInFile() {
  const bool isFirst = format_ == Format::Unknown;
  if (isFirst) begin();
  if (columns_) {
    std::optional<Form> operation = columns_->next(bytes_);
    if (operation) at_ = operation->at;
    return operation;
  }
  if (isFirst && bytes_.peek() == Bytes::end) return std::nullopt;
  skipToForm(bytes_);
  at_ = bytes_.at();
  if (atEnd()) return std::nullopt;
  if (format_ == Format::Edn) return asOperation(readEdn(bytes_));
  if (bytes_.peek() == '#') unreadable(at_, "'#' found here: expected an object, as above");
  return readJson(bytes_);
}

std::optional<Form> Records::next() {
  if (!held_) {
    std::optional<Form> form = nextInFile();
    Form* const history = form ? historyIn(*form) : nullptr;
    if (!history) return form;
    held_ = Form(std::move(*history));
    if (const auto more = nextInFile()) {
      unreadable(more->at,
                 "more text follows the map that holds the history: expected one history a file");
    }
  }
  if (heldAt_ == held_->items.size()) return std::nullopt;
  Form form = asOperation(std::move(held_->items[heldAt_++]));
  at_ = form.at;
  return form;
}

}  // namespace raft::check
