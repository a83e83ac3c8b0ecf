#include "linear/plain_object_test_support.h"

namespace raft::linear {

std::string spelt(ValueId value, const Values& values) {
  if (value == nil) return "nil";
  if (values.isString(value)) return "s" + std::string(values.text(value));
  if (!values.isList(value)) return "a" + std::to_string(value);
  std::string out = "l";
  for (const ValueId item : values.items(value)) out += "," + std::to_string(item);
  return out;
}

std::vector<std::string> itemsOf(const std::string& list) {
  std::vector<std::string> items;
  for (std::size_t at = list.find(','); at != list.npos;) {
    const std::size_t end = list.find(',', at + 1);
    items.push_back(list.substr(at + 1, end - at - 1));
    at = end;
  }
  return items;
}

bool PlainObject::perform(std::string& state, const Operation& operation, bool responded) const {
  const bool told = responded && operation.result != untold;
  switch (operation.function) {
    case Function::Read: return !told || reads(state, operation);
    case Function::Write: state = spelt(operation.argument, values); return true;
    case Function::Delete: state = "nil"; return true;
    case Function::Append: {
      const std::uint64_t position = itemsOf(state).size() + traits.firstPosition;
      append(state, operation.argument);
      if (!told) return true;
      if (traits.kind != ObjectKind::Log) return spelt(operation.result, values) == state;
      return values.text(operation.result) == std::to_string(position);
    }
    case Function::CompareAndSet: {
      const bool equal = state == spelt(operation.expected, values);
      if (equal) state = spelt(operation.argument, values);
      return !responded || equal == (operation.outcome == Outcome::Ok);
    }
    default: return false;
  }
}

bool PlainObject::reads(const std::string& state, const Operation& read) const {
  if (traits.kind == ObjectKind::Log && read.argument != nil) {
    const std::vector<std::string> items = itemsOf(state);
    const std::uint64_t at =
        std::stoull(std::string(values.text(read.argument))) - traits.firstPosition;
    if (at >= items.size()) return read.result == nil;
    return items[at] == std::to_string(read.result);
  }
  const std::string seen = spelt(read.result, values);
  if (seen == state || state != "nil") return seen == state;
  const bool appends = traits.appends || traits.kind == ObjectKind::Log;
  return (appends && seen == (traits.lists ? "l" : "s")) ||
         (traits.nothingMayBeEmpty && seen == "s");
}

void PlainObject::append(std::string& state, ValueId value) const {
  if (traits.lists) {
    state = (state == "nil" ? "l" : state) + "," + std::to_string(value);
  } else {
    state = (state == "nil" ? "s" : state) + std::string(values.text(value));
  }
}

}  // namespace raft::linear
